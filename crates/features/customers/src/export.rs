//! Customers as a table that spreadsheets read and [`super::import`] takes back.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use tandem_sheets::{Layout as _, Meaning, headings};
use tandem_store::sheets::workbook::{self, Cell, XlsxError};

use super::cells::BETWEEN;
use super::command::Channel;
use super::fields::name_of;
use super::layout::CustomerLayout;
use super::rows::StoredCustomer;
use crate::settings::CustomerField;

/// Columns before those of contacts and fields.
const COLUMNS: [&str; 6] = ["id", "account", "name", "address", "class", "note"];

/// Fields with a column of their own: those that most customers have. Anybody may invent more.
const FIELD_COLUMNS_MAX: usize = 100;

/// The column of all other fields, as a JSON object.
pub(super) const OTHERS: &str = "other fields";

/// The header and the rows, with lines that end in CRLF. Several numbers of one kind stand in one
/// cell, with semicolons between them.
#[must_use]
pub fn csv(customers: &[StoredCustomer], defined: &[CustomerField]) -> String {
    tandem_store::sheets::csv(rows(customers, defined))
}

/// The same as a workbook. Its rows pass through a file in `folder`.
///
/// # Errors
/// That cannot be written.
pub fn xlsx(
    customers: &[StoredCustomer],
    defined: &[CustomerField],
    folder: &Path,
) -> Result<Vec<u8>, XlsxError> {
    let rows = rows(customers, defined).map(|row| Ok(row.into_iter().map(Cell::Text).collect()));
    let mut file = Vec::new();
    workbook::write("Customers", std::iter::empty(), rows, folder, &mut file).map(|()| file)
}

fn rows<'a>(
    customers: &'a [StoredCustomer],
    defined: &'a [CustomerField],
) -> impl Iterator<Item = Vec<String>> {
    let (names, has_others) = field_columns(customers, defined);
    let others = has_others.then_some(OTHERS);
    let channels = Channel::ALL.map(Channel::name);
    let head = COLUMNS
        .into_iter()
        .chain(channels)
        .chain(names.iter().map(|key| name_of(defined, key)))
        .chain(others);
    let head: Vec<String> = head.map(str::to_owned).collect();
    let row = move |stored: &StoredCustomer| {
        let mut row = cells(stored, &names);
        if has_others {
            let fields = stored.customer.fields.iter();
            let others: BTreeMap<_, _> =
                fields.filter(|(name, _)| !names.contains(name.as_str())).collect();
            let others = (!others.is_empty()).then(|| serde_json::to_string(&others));
            row.push(others.and_then(Result::ok).unwrap_or_default());
        }
        row
    };
    [head].into_iter().chain(customers.iter().map(row))
}

fn cells(StoredCustomer { customer, .. }: &StoredCustomer, names: &BTreeSet<&str>) -> Vec<String> {
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    let mut cells = vec![
        customer.id.to_string(),
        text(&customer.account),
        customer.name.clone(),
        text(&customer.address),
        text(&customer.class),
        text(&customer.note),
    ];
    cells.extend(Channel::ALL.map(|channel| {
        let of = customer.contacts.iter().filter(|contact| contact.channel == channel);
        of.map(|contact| contact.address.as_str()).collect::<Vec<_>>().join(BETWEEN)
    }));
    cells.extend(names.iter().map(|name| customer.fields.get(*name).cloned().unwrap_or_default()));
    cells
}

/// Keys of fields that get a column, and whether there are others.
fn field_columns<'a>(
    customers: &'a [StoredCustomer],
    defined: &'a [CustomerField],
) -> (BTreeSet<&'a str>, bool) {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for name in customers.iter().flat_map(|stored| stored.customer.fields.keys()) {
        *counts.entry(name).or_default() += 1;
    }
    counts.extend(defined.iter().map(|field| (field.key(), usize::MAX)));
    let all = counts.len();
    // An import would take the column of such a free field for the defined one.
    counts
        .retain(|key, _| defined.iter().all(|field| field.key() == *key || !field.is_called(key)));
    let mut names: Vec<_> = counts.into_iter().map(|(name, count)| (count, name)).collect();
    names.sort_by(|left, right| right.cmp(left));
    let most = names.into_iter().take(FIELD_COLUMNS_MAX).map(|(_, name)| name);
    let mut names: BTreeSet<&str> = most.collect();
    let headings = read_back(names.iter().map(|key| name_of(defined, key)).collect());
    names.retain(|key| headings.contains(name_of(defined, key)));
    let has_others = names.len() < all;
    (names, has_others)
}

/// Those of the names that an import takes for fields of the same names, beside each other and our own columns:
/// somebody may call a field `id`, or `Phone`.
fn read_back(mut names: BTreeSet<&str>) -> BTreeSet<&str> {
    let own = || COLUMNS.into_iter().chain(Channel::ALL.map(Channel::name));
    let mut taken: BTreeSet<String> = own().map(str::to_owned).collect();
    names.retain(|name| taken.insert(name.to_lowercase()));
    // Without one of them another may be taken for what that was.
    loop {
        let head: Vec<String> = own().chain(names.iter().copied()).map(str::to_owned).collect();
        let columns = headings::meanings(&head, CustomerLayout::MEANINGS);
        let columns = columns.iter().skip(own().count());
        let fields = names
            .iter()
            .copied()
            .zip(columns)
            .filter(|(_, column)| matches!(column, Meaning::Field | Meaning::Company));
        let fields: BTreeSet<&str> = fields.map(|(name, _)| name).collect();
        if fields.len() == names.len() {
            return fields;
        }
        names = fields;
    }
}
