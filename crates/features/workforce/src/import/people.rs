//! Reads people from a spreadsheet. The desk then saves them, which checks the rest.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::entries::Agent;
use tandem_sheets::cells::{counted, is_among, is_placeholder};
use tandem_sheets::{FileReport, Import, Layout, Meaning, Outcome, Row, Table};
use tandem_store::words::squeezed;

use super::{ROWS_MAX, errors};

/// Headings of HR systems, for a table that has no other column of that meaning.
const FALLBACKS: [(Meaning, &str); 2] = [
    (Meaning::Login, "employeeid employeenumber employeeno staffid 员工编号"),
    (Meaning::Team, "department 部门"),
];

const STATES: &[(&str, &str)] = &[
    ("active", "active enabled employed 在职 启用 已启用 正常"),
    (
        "suspended",
        "inactive suspended disabled terminated deactivated archived deleted locked blocked left resigned retired \
         离职 已离职 停用 已停用 禁用 已禁用 注销 已注销 锁定 辞职 退休",
    ),
];

/// Headings of columns in which yes means that the person works here, and of those in which it means the opposite.
const ACTIVE_FLAGS: &str = "active isactive enabled isenabled accountenabled accountactive employed \
    在职 是否在职 启用 是否启用 有效 是否有效";
const SUSPENDED_FLAGS: &str = "inactive isinactive suspended issuspended disabled isdisabled accountdisabled \
    deactivated terminated archived blocked blockcredential 离职 已离职 是否离职 停用 是否停用 禁用 是否禁用";

const STATE_HEADINGS: &str = "status accountstatus userstatus employeestatus employmentstatus \
    状态 在职状态 账号状态 员工状态 人员状态";

const YES: &str = "yes y true t 1 1.0 on ✓ ✔ √ 是 对";
const NO: &str = "no n false f 0 0.0 off ✗ ✘ × 否 不";

/// A heading without a remark such as `[Required]`, for comparing.
fn bare(heading: &str) -> String {
    squeezed(heading.split(['[', '(', '（']).next().unwrap_or(heading))
}

/// Whether a yes under this heading suspends; none if it is not that of a flag.
fn yes_suspends(heading: &str) -> Option<bool> {
    let key = bare(heading);
    let suspends = is_among(&key, SUSPENDED_FLAGS);
    (suspends || is_among(&key, ACTIVE_FLAGS)).then_some(suspends)
}

fn is_about_state(heading: &str) -> bool {
    yes_suspends(heading).is_some() || is_among(&bare(heading), STATE_HEADINGS)
}

/// Whether any column says that the person may not sign in. An unknown word is asked about, never taken for "active".
fn is_suspended(table: &Table, row: &Row) -> Result<bool, ErrorBody> {
    let Some(chosen) = table.column(Meaning::State) else { return Ok(false) };
    let mut is_suspended = false;
    // Only one column can have the meaning, but exports have several, such as `Suspended` and `Archived`.
    for (at, (heading, cell)) in table.headings.iter().zip(&row.cells).enumerate() {
        if at != chosen && !is_about_state(heading) {
            continue;
        }
        let word = cell.to_lowercase();
        is_suspended |= match yes_suspends(heading) {
            Some(suspends) if is_among(&word, YES) => suspends,
            Some(suspends) if is_among(&word, NO) => !suspends,
            Some(_) | None if is_placeholder(cell) => false,
            Some(_) | None => table.look_up("state", cell, STATES)? == "suspended",
        };
    }
    Ok(is_suspended)
}

struct PeopleLayout;

impl Layout for PeopleLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::Login,
        Meaning::Employee,
        Meaning::GivenName,
        Meaning::FamilyName,
        Meaning::Email,
        Meaning::Password,
        Meaning::Role,
        Meaning::Team,
        Meaning::Queues,
        Meaning::State,
        Meaning::Extension,
    ];
    const ROWS_MAX: usize = ROWS_MAX;
    const NEEDS: &str = "login (工号)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Login) || table.has(Meaning::Email)
    }

    fn refine(&self, table: &mut Table) {
        for at in 0..table.headings.len() {
            let (heading, key) = (&table.headings[at], bare(&table.headings[at]));
            let is_filled = table.samples(at).next().is_some();
            let fallback = FALLBACKS.iter().find(|(_, words)| is_filled && is_among(&key, words));
            let email = Meaning::Email.is_called(heading).then_some(Meaning::Email);
            let state = is_about_state(heading).then_some(Meaning::State);
            // Google Workspace adds a remark in square brackets to its headings.
            let remarked = Self::MEANINGS.iter().copied();
            let remarked = remarked.filter(|_| heading.contains('[')).find(|of| of.is_called(&key));
            if let Some(meaning) =
                fallback.map(|(meaning, _)| *meaning).or(email).or(state).or(remarked)
                && !table.has(meaning)
            {
                table.meanings[at] = meaning;
            }
        }
    }
}

/// A Chinese name has the family name first, and no space.
fn name(table: &Table, row: &Row) -> String {
    let [whole, given, family] = [Meaning::Employee, Meaning::GivenName, Meaning::FamilyName]
        .map(|meaning| table.cell(row, meaning));
    let joined = [family, given].concat();
    if !whole.is_empty() {
        whole.to_owned()
    } else if joined.chars().all(|letter| ('\u{3400}'..='\u{9fff}').contains(&letter)) {
        joined
    } else {
        format!("{given} {family}").trim().to_owned()
    }
}

/// The people of a file.
#[derive(Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct PeopleFile {
    /// One for each row.
    pub(crate) people: Vec<PersonRow>,
    /// The result for each sheet, column and row.
    pub(crate) file: FileReport,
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
    /// The first password. It is only for a person who is new.
    pub(crate) password: String,
    /// The id or the name of the role.
    pub(crate) role: String,
    /// The id or the name of the team.
    pub(crate) team: String,
    /// The ids or the names of the queues.
    pub(crate) queues: Vec<String>,
    /// The email address.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) email: String,
    /// The number that rings their phone.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) extension: String,
    /// Whether the file says that they have left or may not sign in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) suspended: bool,
}

pub(super) fn read(mut file: Import<'_>) -> Result<PeopleFile, ErrorBody> {
    let (mut seen, mut people) = (BTreeSet::new(), Vec::new());
    let read = file.read_all(&PeopleLayout, |table, row| {
        let [password, role, team, queues, email, extension] = [
            Meaning::Password,
            Meaning::Role,
            Meaning::Team,
            Meaning::Queues,
            Meaning::Email,
            Meaning::Extension,
        ]
        .map(|meaning| table.cell(row, meaning))
        .map(|cell| if is_placeholder(cell) { "" } else { cell }.to_owned());
        let login =
            if table.has(Meaning::Login) { table.cell(row, Meaning::Login) } else { &email };
        let (id, name) = (counted(login).into_owned(), name(table, row));
        let suspended = is_suspended(table, row)?;
        // Exports hide passwords behind asterisks.
        let password = if password.chars().all(|of| of == '*') { String::new() } else { password };
        if !Agent::is_valid_login(&id) {
            return Err(errors::people_line_id(format_args!("{id:.40}")).into());
        }
        if !seen.insert(id.to_lowercase()) {
            return Err(errors::people_line_repeated(id).into());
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
            email,
            extension: counted(&extension).into_owned(),
            suspended,
        });
        Ok(Outcome::Accepted)
    });
    let (people, file) = file.finish(read.map(|()| people))?;
    Ok(PeopleFile { people, file })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exports_of_hr_systems_are_read() {
        let hr = "Employee ID,First Name,Last Name,Email,Department,Status\nE100,Ann,Lee,ann@example.org,Sales,Active\n";
        for (file, expected) in [
            (hr, "E100|Ann Lee|Sales|ann@example.org|false"),
            ("Username,First Name,Last Name,Team\nalee,Ann,Lee,red\n", "alee|Ann Lee|red||false"),
            ("Login,Name\nann.lee@example.org,Ann Lee\n", "ann.lee@example.org|Ann Lee|||false"),
            (
                "邮箱,姓,名,部门,班组,状态\nw@example.org,王,芳,客服部,一组,离职\n",
                "w@example.org|王芳|一组|w@example.org|true",
            ),
        ] {
            let PersonRow { id, name, team, email, suspended, .. } =
                read(Import::of(file)).unwrap().people.remove(0);
            assert_eq!(format!("{id}|{name}|{team}|{email}|{suspended}"), expected);
        }
        assert_eq!(read(Import::of("Login,Ext.\nann,801.0\n")).unwrap().people[0].extension, "801");
        let unknown = read(Import::of(&hr.replace("Active", "Furlough"))).unwrap_err();
        assert!(unknown.message.contains("\"Furlough\" is unknown"), "{unknown:?}");
    }

    #[test]
    fn every_kind_of_column_can_say_that_somebody_has_left() {
        for (headings, active, gone) in [
            ("Active", "true", "false"),
            ("Active", "1", "0"),
            ("Is active?", "✓", "✗"),
            ("Enabled", "Yes", "No"),
            ("accountEnabled", "TRUE", "FALSE"),
            ("Disabled", "no", "yes"),
            ("Suspended", "", "Y"),
            ("是否在职", "是", "否"),
            ("是否离职", "否", "是"),
            ("状态", "在职", "已停用"),
            ("Employment status", "Active", "Resigned"),
            ("Status,Active", "Active,true", "Active,false"),
            ("Suspended,Archived", "false,false", "false,true"),
        ] {
            let file = format!("Login,{headings}\nann,{active}\nbob,{gone}\n");
            let people = read(Import::of(&file)).unwrap().people;
            let suspended = Vec::from_iter(people.iter().map(|person| person.suspended));
            assert_eq!(suspended, [false, true], "{file}");
        }
        let unknown = read(Import::of("Login,Active\nann,until May\n")).unwrap_err();
        assert!(unknown.message.contains("\"until May\" is unknown"), "{unknown:?}");
    }

    #[test]
    fn an_export_of_google_workspace_names_people_by_their_addresses() {
        let file = "First Name [Required],Last Name [Required],Email Address [Required],Password [Required],\
            Status [READ ONLY],Employee ID\nIda,Kern,ida@kites.example,****,Active,\nUwe,Falk,uwe@kites.example,****,Suspended,\n";
        let people = read(Import::of(file)).unwrap().people;
        let shown =
            |of: &PersonRow| format!("{}|{}|{}|{}", of.id, of.name, of.password, of.suspended);
        assert_eq!(
            Vec::from_iter(people.iter().map(shown)),
            ["ida@kites.example|Ida Kern||false", "uwe@kites.example|Uwe Falk||true"]
        );
    }
}
