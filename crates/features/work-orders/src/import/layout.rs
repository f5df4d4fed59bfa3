//! The columns of a file of orders or of feedback.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{COLUMNS_MAX, Layout, Meaning, Row, Table};
use tandem_store::sheets::escape::harmless;

use crate::setup::{Setup, squeezed};
use crate::{errors, sheets};

/// Rows of a file. Lists of orders wait while they are written.
const ROWS_MAX: usize = 10_000;

/// A heading that begins with one of these is about the reporter. 被投诉人, the accused, does not.
const REPORTER: &str =
    "reporter requester requestor complainant caller 投诉人 举报人 来电人 诉求人 反映人 联系人";

pub(super) struct OrderLayout {
    /// The ids and names of all configured fields. They go before the vocabulary.
    fields: BTreeSet<String>,
    /// A partner's order begins here when it arrives, so its dates are not ours.
    is_from_partner: bool,
}

impl OrderLayout {
    pub(super) fn of(setup: &Setup, is_from_partner: bool) -> Self {
        let names = setup
            .types
            .iter()
            .flat_map(|kind| &kind.field)
            .flat_map(|of| [Some(of.id.as_str()), of.name.as_deref(), of.name_zh.as_deref()]);
        Self { fields: names.flatten().map(squeezed).collect(), is_from_partner }
    }
}

impl Layout for OrderLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::Text,
        Meaning::Type,
        Meaning::Reporter,
        Meaning::Phone,
        Meaning::Email,
        Meaning::ReporterDetail,
        Meaning::Reference,
        Meaning::State,
        Meaning::Answer,
        Meaning::Opened,
        Meaning::Closed,
        Meaning::Rating,
        Meaning::Field,
    ];
    const ROWS_MAX: usize = ROWS_MAX;
    const PREFILLED: &[Meaning] = &[Meaning::Reference];
    const NEEDS: &str = "text (内容)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Text)
    }

    /// An unknown column joins the text, which units read. So whatever may identify the reporter is kept apart.
    fn refine(&self, table: &mut Table) {
        let personal = [
            Meaning::Reporter,
            Meaning::Name,
            Meaning::GivenName,
            Meaning::FamilyName,
            Meaning::Fax,
            Meaning::Wechat,
        ];
        for at in 0..table.headings.len() {
            let heading = &table.headings[at];
            let is_field = || self.fields.contains(&squeezed(heading));
            let is_personal = || {
                let bare = heading.split(['(', '（']).next().unwrap_or_default();
                personal.iter().any(|meaning| meaning.is_called(bare))
                    || REPORTER.split(' ').any(|word| squeezed(bare).starts_with(word))
                    || table.has_phones(at)
            };
            table.meanings[at] = match sheets::column(heading) {
                Some("opened" | "rating") if self.is_from_partner => Meaning::Nothing,
                Some("number" | "their_reference" | "unit" | "due") => Meaning::Nothing,
                None if is_field() => Meaning::Field,
                _ if table.meanings[at] == Meaning::Field && is_personal() => {
                    Meaning::ReporterDetail
                }
                _ => table.meanings[at],
            };
        }
        // Any heading for a customer's name will do, too.
        let name = table.headings.iter().zip(&table.meanings).position(|(heading, meaning)| {
            *meaning == Meaning::ReporterDetail && Meaning::Name.is_called(heading)
        });
        if let Some(at) = name.filter(|_| !table.has(Meaning::Reporter)) {
            table.meanings[at] = Meaning::Reporter;
        }
    }

    fn parse(&self, text: &str) -> Result<Option<Vec<Row>>, ErrorBody> {
        of_json(text, &[(Meaning::Text, "text")])
    }
}

pub(super) struct FeedbackLayout;

impl Layout for FeedbackLayout {
    const MEANINGS: &[Meaning] =
        &[Meaning::Reference, Meaning::TheirReference, Meaning::State, Meaning::Answer];
    const ROWS_MAX: usize = ROWS_MAX;
    const NEEDS: &str = "reference (编号), answer (答复)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Answer)
            && (table.has(Meaning::Reference) || table.has(Meaning::TheirReference))
    }

    fn parse(&self, text: &str) -> Result<Option<Vec<Row>>, ErrorBody> {
        of_json(text, &[(Meaning::Reference, "reference"), (Meaning::Answer, "answer")])
    }
}

/// A list of objects as a table, whose lines are the positions in the list. Even an empty list has the `needed` columns.
fn of_json(text: &str, needed: &[(Meaning, &str)]) -> Result<Option<Vec<Row>>, ErrorBody> {
    if !text.trim_start().starts_with(['[', '{']) {
        return Ok(None);
    }
    let objects: Vec<BTreeMap<String, Value>> =
        serde_json::from_str(text).map_err(errors::order_import_unreadable)?;
    if objects.len() > ROWS_MAX {
        return Err(errors::order_import_too_large(ROWS_MAX));
    }
    let keys = BTreeSet::from_iter(objects.iter().flat_map(BTreeMap::keys));
    if keys.len() + needed.len() > COLUMNS_MAX {
        return Err(errors::order_import_unreadable(format_args!(
            "it has more than {} keys",
            COLUMNS_MAX - needed.len()
        )));
    }
    let names =
        BTreeMap::from_iter(keys.iter().map(|key| (*key, sheets::column(key).unwrap_or(key))));
    let missing =
        needed.iter().filter(|(meaning, _)| !keys.iter().any(|key| meaning.is_called(key)));
    let headings =
        BTreeSet::from_iter(names.values().copied().chain(missing.map(|(_, name)| *name)));
    let mut rows = vec![Row { line: 0, cells: headings.iter().map(|of| harmless(of)).collect() }];
    for (line, object) in (1..).zip(&objects) {
        let mut cells = BTreeMap::from_iter(headings.iter().map(|of| (*of, String::new())));
        for (key, value) in object.iter().filter(|(_, value)| !value.is_null() && *value != "") {
            // The import undoes this escape in every cell.
            let text = value.as_str().map_or_else(|| value.to_string(), |of| harmless(of.trim()));
            cells.insert(names[key], text);
        }
        rows.push(Row { line, cells: cells.into_values().collect() });
    }
    Ok(Some(rows))
}
