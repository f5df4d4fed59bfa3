//! Reads people from a spreadsheet. The desk puts them into its draft of the configuration, which checks the rest.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::types::Name;

use crate::{cell, column, errors, table};

/// The headings of the login name, the name, the password, the role, the team and the queues.
const COLUMNS: [&str; 6] = [
    "login loginname username user id 登录名 用户名 工号 账号",
    "name fullname displayname 姓名",
    "password 密码 初始密码",
    "role 角色",
    "team group 班组 团队 小组",
    "queues queue 队列 技能组",
];

/// The people of a file.
#[derive(Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PeopleFile {
    /// One for each row.
    pub(crate) people: Vec<PersonRow>,
    /// The headings of the columns that were not read.
    pub(crate) ignored: Vec<String>,
}

/// A person as a file has them. What it does not say is empty.
#[derive(Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PersonRow {
    /// The line in the file, from 1.
    pub(crate) line: usize,
    /// The login name.
    pub(crate) id: String,
    /// The name for people.
    pub(crate) name: String,
    /// The first password.
    pub(crate) password: String,
    /// The id or the name of the role.
    pub(crate) role: String,
    /// The id or the name of the team.
    pub(crate) team: String,
    /// The ids or the names of the queues.
    pub(crate) queues: Vec<String>,
}

pub(crate) fn read(file: &[u8]) -> Result<PeopleFile, ErrorBody> {
    let rows = table(file, |row| column(row, COLUMNS[0]).is_some())?;
    let (head, rows) = rows.split_first().ok_or_else(errors::people_headings_missing)?;
    let (columns, mut seen, mut people) =
        (COLUMNS.map(|names| column(head, names)), BTreeSet::new(), Vec::new());
    for row in rows {
        let [id, name, password, role, team, queues] = columns.map(|column| cell(row, column));
        id.parse::<Name>()
            .map_err(|_| errors::people_line_id(row.line, format_args!("{id:.40}")))?;
        if !seen.insert(id.to_lowercase()) {
            return Err(errors::people_line_repeated(row.line, id));
        }
        let queues = queues
            .split([',', '，', ';', '；', '、', '|', '\n'])
            .map(str::trim)
            .filter(|of| !of.is_empty());
        people.push(PersonRow {
            line: row.line,
            id,
            name,
            password,
            role,
            team,
            queues: queues.map(str::to_owned).collect(),
        });
    }
    let others = head
        .cells
        .iter()
        .enumerate()
        .filter(|(at, heading)| !columns.contains(&Some(*at)) && !heading.trim().is_empty());
    Ok(PeopleFile { people, ignored: others.map(|(_, heading)| heading.clone()).collect() })
}
