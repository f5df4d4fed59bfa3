//! Tables in the files that people bring and take: [`sheet`] reads CSV, [`workbook`] reads and writes XLSX.
//!
//! Knows nothing of what their columns mean.

pub mod sheet;
pub mod workbook;
