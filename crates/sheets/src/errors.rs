//! The errors and warnings of spreadsheets, with their translations.

tandem_protocol::errors! {
    pub(crate) sheet_encoding_unclear(): BadRequest, "the file is neither UTF-8 nor clearly in another encoding: save it as UTF-8, or name its encoding, such as windows-1250", "无法确定文件的编码：请另存为 UTF-8，或指定编码（如 gbk、big5）";
    pub(crate) sheet_encoding_unknown(name): BadRequest, "{name:?} is not an encoding", "“{name}”不是编码名称";
    pub(crate) sheet_encoding_wrong(name): BadRequest, "the file is not {name}", "文件不是 {name} 编码";
    pub(crate) sheet_encoding_guessed(name): BadRequest, "the encoding was guessed to be {name}: check that names and texts look right", "文件编码推测为 {name}，请检查姓名和文字是否正确";
    pub(crate) sheet_quote_open(line, column): BadRequest, "line {line}, column {column}: the quote that begins here does not end", "第 {line} 行第 {column} 列：引号没有闭合";
    pub(crate) sheet_text_after_quote(line, column): BadRequest, "line {line}, column {column}: text after a closing quote: write a quote inside a text twice", "第 {line} 行第 {column} 列：引号闭合后还有文字，文本中的引号请写两次";
    pub(crate) sheet_too_wide(line, limit): BadRequest, "line {line}: there are more than {limit} columns", "第 {line} 行：超过 {limit} 列";
    pub(crate) sheet_too_long(limit): TooLarge, "a file has at most {limit} rows; split it", "一个文件最多 {limit} 行，请拆分文件";
    pub(crate) sheet_is_web_page(): BadRequest, "this is a web page or XML, whatever its name says: open it in Excel and save it as XLSX", "该文件实际上是网页或 XML，请用 Excel 打开并另存为 XLSX";
    pub(crate) workbook_too_large(): BadRequest, "the workbook is too large; split it, or save it as CSV", "工作簿过大，请拆分或另存为 CSV";
    pub(crate) workbook_unreadable(cause): BadRequest, "the workbook cannot be read: {cause}", "无法读取工作簿：{cause}";
    pub(crate) workbook_has_password(): BadRequest, "the workbook has a password: save it without one", "工作簿有密码，请取消密码后重新保存";
    pub(crate) sheet_mapping_invalid(entry): BadRequest, "the mapping {entry:?} does not fit this file or import; examples are 1.C:phone and 2:skip", "对应关系“{entry}”不适用于此文件或此类导入，示例：1.C:phone、2:skip";
    pub(crate) sheet_nothing_to_read(): BadRequest, "the file has no rows, or only in hidden or skipped sheets", "文件没有数据行，或数据只在隐藏或已跳过的工作表中";
    pub(crate) sheet_headings_missing(needed, found): BadRequest, "the file needs the headings {needed}; found: {found}", "文件需要表头 {needed}；现有：{found}";
    pub(crate) sheet_heading_twice(place, heading): BadRequest, "{place}: two columns are called {heading:?}, or mean the same", "有两列的表头都是“{heading}”或含义相同（{place}）";
    pub(crate) sheet_rows_refused(problems): BadRequest, "{problems}", "以下各行有误，未导入任何内容：\n{problems}";
    pub(crate) sheet_hidden(): BadRequest, "this sheet is hidden, and is not imported", "此工作表已隐藏，不会导入";
    pub(crate) sheet_without_table(needed): BadRequest, "this sheet is not imported, because it lacks the headings {needed}", "此工作表缺少表头 {needed}，不会导入";
    pub(crate) sheet_hidden_rows(count): BadRequest, "hidden or filtered rows are imported too: {count}", "{count} 个隐藏或被筛选掉的行也会导入";
    pub(crate) sheet_column_of_phones(column): BadRequest, "column {column} seems to hold phone numbers, but is not imported as a phone number", "{column} 列看起来是电话号码，但不会作为电话号码导入";
    pub(crate) sheet_columns_unused(columns): BadRequest, "these columns have content, but are not imported: {columns}", "以下各列有内容，但不会导入：{columns}";
    pub(crate) sheet_column_counts_rows(column): BadRequest, "column {column} counts the rows from 1, and each row replaces the existing entry with its number; if these are only row numbers, do not import the column", "{column} 列从 1 开始编号，每行会覆盖编号相同的已有记录；如果这只是行号，请不要导入此列";
    pub(crate) row_above_headings(): BadRequest, "it is above the headings", "位于表头上方";
    pub(crate) row_of_headings(): BadRequest, "it repeats or continues the headings", "是重复或延续的表头";
    pub(crate) row_hidden(): BadRequest, "it is hidden", "已隐藏";
    pub(crate) row_without_data(): BadRequest, "it has nothing to import", "没有可导入的内容";
    pub(crate) row_is_total(): BadRequest, "it is a total", "是合计行";
    pub(crate) row_too_many_cells(cells, headings): BadRequest, "it has more cells ({cells}) than there are headings ({headings}); put text with a separator in quotes", "该行有 {cells} 个单元格，但只有 {headings} 个表头；含分隔符的文本请加引号";
    pub(crate) cell_has_error(error): BadRequest, "the cell has the error {error}", "单元格含有错误 {error}";
    pub(crate) sheet_answers_invalid(): BadRequest, "`answers` must be a JSON object of texts, by the keys in `file.questions`", "`answers` 须为 JSON 对象，键取自 `file.questions`，值为文本";
    pub(crate) cell_word_unknown(text): BadRequest, "{text:?} is unknown: choose its meaning in the preview", "无法识别“{text}”，请在预览中选择其含义";
    pub(crate) cell_date_invalid(text): BadRequest, "{text:?} is not a date such as 2026-12-24 or 2026-12-24 17:30", "“{text}”不是日期（例如 2026-12-24 或 2026-12-24 17:30）";
    pub(crate) cell_date_order(text): BadRequest, "choose an order of day, month and year in the preview that fits {text:?}", "请在预览中选择与“{text}”相符的年月日顺序";
    pub(crate) cell_date_not_past(text): BadRequest, "{text:?} is not between 1980 and now: check the date and the time zone", "“{text}”不在 1980 年至今之间，请检查日期和时区";
    pub(crate) cell_garbled(): BadRequest, "the cell has lost characters through a wrong encoding", "单元格因编码错误而含有乱码";
    pub(crate) cell_digits_lost(text): BadRequest, "{text:?} has lost digits: format the column as text, and enter the number again", "“{text}”已丢失部分数字，请将该列设为文本格式后重新输入";
    pub(crate) cell_numbers_joined(text): BadRequest, "{text:?} seems to be several numbers: write each in full, with 15 digits at most, and separate them by a semicolon", "“{text}”像是多个号码，请写全每个号码（最多 15 位）并用分号分隔";
}
