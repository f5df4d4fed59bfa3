//! Writes tables as CSV, XLSX and JSON, a page at a time. `tandem_sheets` reads them.
//!
//! A feature describes an export as a [`Source`], and a [`Writer`] turns its pages into the pieces of a file.

pub mod escape;
mod source;
#[cfg(test)]
mod tests;
mod workbook;
mod writer;

pub use self::source::{
    FieldColumns, Head, InMemory, Kind, Page, Row, Source, field_names, read_all,
};
pub use self::writer::{Format, Pieces, Writer, csv};

tandem_protocol::errors! {
    export_columns_too_many(limit): TooLarge, "an export has at most {limit} columns of fields; narrow the filter", "一次最多导出 {limit} 个字段列，请缩小筛选范围";
    /// The columns are fixed before the first row is sent.
    pub export_columns_changed(): Conflict, "a new field was filled in during the export; export again", "导出期间出现了新字段，请重新导出";
    export_cell_too_long(row, heading): TooLarge, "`{heading}` in row {row} is longer than a cell of a workbook; export CSV instead", "第 {row} 行的“{heading}”超出了 Excel 单元格的长度上限，请改为导出 CSV";
}
