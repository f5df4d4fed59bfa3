//! Questions in CSV and XLSX files, a row each, with the headings and answers that trainers type.
//!
//! Columns that it does not know, such as a running number or a difficulty, are passed over. What could be meant in
//! two ways is refused with its line, and so is the whole file.

use std::collections::{BTreeMap, BTreeSet};

use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_store::sheets::digits::counted;
use tandem_store::sheets::escape::plain;
use tandem_store::sheets::sheet::{Row, SheetError};
use tandem_store::words::narrow;

use super::bank::QUESTIONS_MAX;
use super::command::Line;
use super::items::Stored;
use super::needs;
use super::question::{ExamQuestion, ExamQuestionKind, OPTIONS_MAX, letter};
use crate::errors;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Column {
    Kind,
    Text,
    /// All options in one cell.
    Options,
    Option(usize),
    Answer,
    Points,
    Explanation,
    Article,
    Number,
}

/// What people call the columns.
const COLUMNS: [(Column, &str); 8] = [
    (Column::Kind, "kind type questiontype 题型 类型 题目类型 试题类型"),
    (
        Column::Text,
        "question questions questiontext text stem 题目 题干 问题 试题 题目内容 试题内容",
    ),
    (Column::Options, "options choices 选项 备选答案"),
    (
        Column::Answer,
        "answer answers right correct key rightanswer correctanswer correctanswers correctoption 答案 正确答案 参考答案 标准答案 正确选项",
    ),
    (Column::Points, "points point score marks mark 分值 分数 得分"),
    (Column::Explanation, "explanation feedback 解析 答案解析 试题解析 题目解析 说明"),
    (Column::Article, "article 文章 文章编号"),
    (Column::Number, "tandemid"),
];

/// And the kinds.
const KINDS: [(ExamQuestionKind, &str); 4] = [
    (ExamQuestionKind::One, "one single singlechoice singleanswer 单选 单选题 单项选择 单项选择题"),
    (
        ExamQuestionKind::Many,
        "many multi multiple multiselect multipleanswer multipleanswers multipleresponse 多选 多选题 多项选择 多项选择题 不定项 不定项选择题",
    ),
    (ExamQuestionKind::TrueFalse, "truefalse trueorfalse tf yesno 判断 判断题 是非题"),
    (
        ExamQuestionKind::Text,
        "text essay open shortanswer 简答 简答题 问答 问答题 论述题 填空 填空题",
    ),
];

/// Kinds that say only that there are options: the answer says how many are right.
const CHOICE: &str = "multiplechoice choice mc mcq 选择 选择题";

/// The headings and the rows.
#[must_use]
pub fn rows(questions: Vec<Stored<ExamQuestion>>) -> Vec<Vec<String>> {
    let width = questions.iter().map(|of| of.it.options.len()).fold(4, usize::max);
    let head = (["kind", "question"].map(String::from).into_iter())
        .chain((0..width).map(|at| letter(at).to_string()))
        .chain(["answer", "points", "explanation", "article", "tandem_id"].map(String::from));
    let row = |Stored { number, it, .. }: Stored<ExamQuestion>| {
        let ExamQuestion { kind, text, mut options, right, points, explanation, article } = it;
        let answer = match kind == ExamQuestionKind::TrueFalse {
            true => right.contains(&0).to_string(),
            false => right.into_iter().map(letter).collect(),
        };
        options.resize(width, String::new());
        let article = article.map(|of| of.to_string()).unwrap_or_default();
        let last = [answer, points.to_string(), explanation, article, number.to_string()];
        [word(&kind), text].into_iter().chain(options).chain(last).collect()
    };
    [head.collect()].into_iter().chain(questions.into_iter().map(row)).collect()
}

/// The questions of a file.
///
/// # Errors
/// It is no table of questions, or one of them is wrong.
pub fn lines(file: &[u8]) -> Result<Vec<Line>, ErrorBody> {
    let mut rows = table(file)?.into_iter();
    let Some(head) = rows.find(is_head) else {
        return Err(errors::question_headings_missing());
    };
    let columns: Vec<Option<Column>> = head.cells.iter().map(|cell| column(cell)).collect();
    for (at, one) in columns.iter().enumerate().filter(|(_, one)| one.is_some()) {
        needs(!columns[..at].contains(one), || {
            errors::question_columns_repeat(head.line, format_args!("{:.40}", head.cells[at]))
        })?;
    }
    let (mut lines, mut seen) = (Vec::<Line>::new(), BTreeMap::new());
    for Row { line, cells } in rows.filter(|row| row.cells != head.cells) {
        let at_line = |error: ErrorBody| {
            ErrorBody::new(error.code, format!("line {line}: {}", error.message))
        };
        let beyond = cells.iter().skip(columns.len()).all(|cell| cell.trim().is_empty());
        needs(beyond, errors::question_cells_too_many).map_err(at_line)?;
        let cells = columns.iter().zip(&cells).map(|(column, cell)| (column, cell.trim()));
        let cells: BTreeMap<Column, String> = cells
            .filter_map(|(column, cell)| {
                column.filter(|_| !cell.is_empty()).map(|of| (of, plain(cell)))
            })
            .collect();
        // A form has its running numbers and kinds filled in below the last question.
        if cells.keys().all(|of| matches!(of, Column::Kind | Column::Points | Column::Number)) {
            continue;
        }
        let (number, question) = read(cells).map_err(at_line)?;
        let said = (question.text.clone(), question.options.clone());
        let (first, place) = *seen.entry(said).or_insert((line, lines.len()));
        match lines.get(place) {
            Some((_, same)) => {
                needs(*same == question, || errors::question_conflicts(first)).map_err(at_line)?;
            }
            None => lines.push((number, question)),
        }
    }
    needs(!lines.is_empty(), errors::question_file_empty)?;
    Ok(lines)
}

fn table(file: &[u8]) -> Result<Vec<Row>, ErrorBody> {
    let bad = |error: SheetError| ErrorBody::new(ErrorCode::BadRequest, error.to_string());
    let rows = tandem_store::sheets::table(file, is_head, QUESTIONS_MAX + 1).map_err(bad)?;
    if rows.len() > QUESTIONS_MAX + 1 {
        return Err(errors::question_file_too_many(QUESTIONS_MAX));
    }
    Ok(rows)
}

fn is_head(row: &Row) -> bool {
    let has = |wanted| row.cells.iter().any(|cell| column(cell) == Some(wanted));
    has(Column::Text) && (has(Column::Answer) || has(Column::Kind))
}

fn column(heading: &str) -> Option<Column> {
    // Forms say in brackets what to fill in.
    let heading = squeezed(heading.split(['(', '（']).next().unwrap_or_default());
    let option = ["option", "choice", "answer", "选项", "答案", ""].into_iter().find_map(|word| {
        let place = heading.strip_prefix(word).filter(|_| !word.is_empty());
        let place = place.or(heading.strip_suffix(word))?;
        let number = place.parse::<usize>().ok().filter(|_| !word.is_empty());
        number.and_then(|of| of.checked_sub(1)).or(place.parse().ok().and_then(place_of))
    });
    option.filter(|at| *at < OPTIONS_MAX + 2).map(Column::Option).or(named(&COLUMNS, &heading))
}

fn read(mut cells: BTreeMap<Column, String>) -> Result<Line, ErrorBody> {
    let options = options(&cells)?;
    let mut cell = |column| cells.remove(&column).unwrap_or_default();
    let (kind, text, answer) = (cell(Column::Kind), cell(Column::Text), cell(Column::Answer));
    let said = named(&KINDS, &squeezed(&kind));
    let is_known =
        said.is_some() || kind.is_empty() || CHOICE.split(' ').any(|of| of == squeezed(&kind));
    needs(is_known, || errors::question_kind_unknown(format_args!("{kind:.40}")))?;
    needs(!text.is_empty(), errors::question_text_missing)?;
    let mut explanation = cell(Column::Explanation);
    let (kind, right) = match said {
        Some(ExamQuestionKind::Text) => (ExamQuestionKind::Text, BTreeSet::new()),
        _ if answer.is_empty() => return Err(errors::question_answer_missing()),
        Some(ExamQuestionKind::TrueFalse) => {
            (ExamQuestionKind::TrueFalse, [judged(&answer, &options)?].into())
        }
        None if options.is_empty() && kind.is_empty() => match truth(&answer) {
            Some(right) => (ExamQuestionKind::TrueFalse, [right].into()),
            None => {
                let is_letters = squeezed(&answer).chars().all(|of| ('a'..='f').contains(&of));
                needs(!is_letters, errors::question_options_missing)?;
                (ExamQuestionKind::Text, BTreeSet::new())
            }
        },
        Some(ExamQuestionKind::One | ExamQuestionKind::Many) | None => {
            let right = chosen(&answer, &options)?;
            let seen = if right.len() > 1 { ExamQuestionKind::Many } else { ExamQuestionKind::One };
            (said.unwrap_or(seen), right)
        }
    };
    if kind == ExamQuestionKind::Text {
        explanation = format!("{answer}\n{explanation}");
    }
    let options = options.into_values().filter(|_| kind != ExamQuestionKind::TrueFalse).collect();
    let points = number("points", &cell(Column::Points))?.unwrap_or(1.0);
    let article = number("an article", &cell(Column::Article))?;
    let question = ExamQuestion { kind, text, options, right, points, explanation, article };
    Ok((number("tandem_id", &cell(Column::Number))?, question.checked()?))
}

/// By their letters, of which some may be left out.
fn options(cells: &BTreeMap<Column, String>) -> Result<BTreeMap<usize, String>, ErrorBody> {
    let own = cells.range(Column::Option(0)..=Column::Option(usize::MAX));
    let mut options: BTreeMap<usize, String> =
        own.filter_map(|(column, cell)| {
            if let Column::Option(at) = column { Some((*at, cell.clone())) } else { None }
        })
        .collect();
    if let Some(cell) = cells.get(&Column::Options) {
        needs(options.is_empty(), errors::question_options_twice)?;
        let between = ['\n', '|', '；', ';'].into_iter().find(|of| cell.contains(*of));
        let all = cell.split(between.unwrap_or('\n')).map(str::trim).filter(|of| !of.is_empty());
        options = all.map(str::to_owned).enumerate().take(OPTIONS_MAX + 1).collect();
    }
    let bare = |(at, option): (&usize, &String)| {
        let mut letters = option.chars();
        let is_its = letters.next().map(narrow).and_then(place_of) == Some(*at);
        let is_label = is_its && letters.next().is_some_and(|of| ".、):".contains(narrow(of)));
        is_label.then(|| (*at, letters.as_str().trim().to_owned()))
    };
    Ok(options.iter().map(bare).collect::<Option<_>>().unwrap_or(options))
}

/// The places of the options that an answer names: by letters, by its words, or by numbers from 1.
fn chosen(answer: &str, options: &BTreeMap<usize, String>) -> Result<BTreeSet<usize>, ErrorBody> {
    needs(!options.is_empty(), errors::question_options_missing)?;
    let place = |at: usize| options.keys().position(|of| *of == at);
    let narrowed: String = counted(answer).chars().map(narrow).collect();
    let parts = || {
        let parts = narrowed.split(|of: char| of.is_whitespace() || ",;、/|&+和".contains(of));
        parts.filter(|part| !part.is_empty() && *part != "and")
    };
    let letters = parts().flat_map(|part| part.trim_matches(['(', ')', '.']).chars());
    let by_letters: Option<BTreeSet<_>> = letters.map(|of| place(place_of(of)?)).collect();
    let by_numbers =
        parts().map(|part| place(part.parse::<usize>().ok()?.checked_sub(1)?)).collect();
    let is_it =
        |option: &String| [answer, &narrowed].iter().any(|of| of.eq_ignore_ascii_case(option));
    let by_words = options.values().position(is_it).map(|at| BTreeSet::from([at]));
    // An export writes capitals in their order, whatever the options say.
    let is_plain = answer.is_ascii()
        && answer.bytes().is_sorted_by(|a, b| a < b)
        && answer == answer.to_uppercase();
    match (by_letters, by_words, by_numbers) {
        (Some(letters), _, _) if is_plain => Ok(letters),
        (Some(one), Some(other), _) | (_, Some(one), Some(other)) if one != other => {
            Err(errors::question_answer_ambiguous(format_args!("{answer:.40}")))
        }
        (Some(right), _, _) | (_, Some(right), _) | (_, _, Some(right)) => Ok(right),
        (None, None, None) => Err(errors::question_answer_unknown(format_args!("{answer:.40}"))),
    }
}

/// Some write true and false as the options A and B.
fn judged(answer: &str, options: &BTreeMap<usize, String>) -> Result<usize, ErrorBody> {
    let by_option = || truth(options.values().nth(chosen(answer, options).ok()?.pop_first()?)?);
    let unclear = || format!("the answer {answer:.40} is neither true nor false (对, 错)");
    truth(answer).or_else(by_option).ok_or_else(|| ErrorBody::new(ErrorCode::BadRequest, unclear()))
}

/// 0 for true, 1 for false.
pub(super) fn truth(said: &str) -> Option<usize> {
    let said: String = said.trim().chars().map(narrow).flat_map(char::to_lowercase).collect();
    let words = [
        "true t yes y right correct 对 正确 是 √ ✓ ✔",
        "false f no n wrong incorrect 错 错误 否 不对 × ✗ ✘ x",
    ];
    words.iter().position(|all| all.split(' ').any(|word| word == said))
}

fn number<T: std::str::FromStr>(what: &str, cell: &str) -> Result<Option<T>, ErrorBody> {
    let narrowed: String = cell.trim_end_matches('分').trim().chars().map(narrow).collect();
    let read = || counted(&narrowed).replace(',', ".").parse();
    let wrong = |_| errors::question_number_invalid(format_args!("{cell:.40}"), what);
    (!cell.is_empty()).then(read).transpose().map_err(wrong)
}

fn place_of(letter: char) -> Option<usize> {
    ('a'..='z').position(|of| of == letter.to_ascii_lowercase())
}

fn named<T: Copy>(all: &[(T, &str)], written: &str) -> Option<T> {
    all.iter().find(|(_, names)| names.split(' ').any(|of| of == written)).map(|(it, _)| *it)
}

fn squeezed(text: &str) -> String {
    text.chars()
        .map(narrow)
        .filter(|of| of.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}
