//! Customers as a table that spreadsheets read and [`super::import`] takes back.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use tandem_sheets::{Layout as _, Meaning, headings};
use tandem_store::sheets::{Head, Page, Row, Source, export_columns_changed, field_names};
use tandem_store::{Failure, all, json};

use super::cells::BETWEEN;
use super::command::{Channel, Customer};
use super::fields::name_of;
use super::layout::CustomerLayout;
use super::rows::{self, Lookup};
use crate::settings::CustomerField;

/// Columns before those of contacts and fields.
const COLUMNS: [&str; 6] = ["id", "account", "name", "address", "class", "note"];

/// Fields with a column of their own: those that most customers have. Anybody may invent more.
const FIELD_COLUMNS_MAX: usize = 100;

/// The column of all other fields, as a JSON object.
pub(super) const OTHERS: &str = "other fields";

/// Names of fields that are counted. Those that come later are among the others.
const COUNTED_MAX: usize = 10_000;

/// The customers that exist when the export begins, in the order in which they were added. Several numbers of one kind stand in one
/// cell, with semicolons between them.
#[derive(Debug, Default)]
pub struct CustomerExport {
    defined: Vec<CustomerField>,
    /// How many customers have each field.
    counts: BTreeMap<String, usize>,
    /// The numbers of the last customer that was surveyed, and of the last one that was sent.
    surveyed: i64,
    sent: i64,
    /// The keys of the fields with a column, and whether there is a column for the others.
    keys: Vec<String>,
    has_others: bool,
}

impl CustomerExport {
    /// With the centre's fields, which always get a column.
    #[must_use]
    pub fn new(defined: Vec<CustomerField>) -> Self {
        Self { defined, ..Self::default() }
    }

    fn head(&mut self) -> Head {
        let (keys, has_others) = field_columns(&self.counts, &self.defined);
        self.keys = keys.into_iter().map(str::to_owned).collect();
        self.has_others |= has_others;
        let fields = self.keys.iter().map(|key| name_of(&self.defined, key));
        let headings = COLUMNS.into_iter().chain(Channel::ALL.map(Channel::name)).chain(fields);
        Head::new("Customers", headings.chain(self.has_others.then_some(OTHERS)))
    }

    fn row(&self, customer: Customer) -> Result<Row, Failure> {
        let Customer { id, account, name, address, class, note, contacts, mut fields } = customer;
        let own = [Some(id.to_string()), account, Some(name), address, class, note];
        let mut cells = Vec::from(own.map(Option::unwrap_or_default));
        cells.extend(Channel::ALL.map(|channel| {
            let of = contacts.iter().filter(|contact| contact.channel == channel);
            of.map(|contact| contact.address.as_str()).collect::<Vec<_>>().join(BETWEEN)
        }));
        cells.extend(self.keys.iter().map(|key| fields.remove(key).unwrap_or_default()));
        if self.has_others {
            cells.push(if fields.is_empty() { String::new() } else { json(&fields) });
        } else if !fields.is_empty() {
            return Err(export_columns_changed().into());
        }
        Ok(cells)
    }
}

impl Source for CustomerExport {
    fn survey(&mut self, db: &Connection, limit: usize) -> Result<Option<Head>, Failure> {
        let select = "SELECT number, fields FROM customer_current WHERE number > ?1 ORDER BY number LIMIT ?2";
        let found = all(db, select, [self.surveyed, limit as i64], |row| {
            Ok((row.get(0)?, field_names(row, 1).unwrap_or_default()))
        })?;
        let is_last = found.len() < limit;
        for (number, names) in found {
            self.surveyed = number;
            for name in names {
                if self.counts.len() < COUNTED_MAX || self.counts.contains_key(&name) {
                    *self.counts.entry(name).or_default() += 1;
                } else {
                    self.has_others = true;
                }
            }
        }
        Ok(is_last.then(|| self.head()))
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let mut found = rows::find(db, &Lookup::All, (self.sent, limit))?;
        found.retain(|stored| stored.number <= self.surveyed);
        self.sent = found.last().map_or(self.sent, |last| last.number);
        let is_last = found.len() < limit;
        let rows = found.into_iter().map(|stored| self.row(stored.customer));
        Ok(Page { rows: rows.collect::<Result<_, _>>()?, is_last })
    }
}

/// Keys of fields that get a column, and whether there are others.
fn field_columns<'a>(
    counts: &'a BTreeMap<String, usize>,
    defined: &'a [CustomerField],
) -> (BTreeSet<&'a str>, bool) {
    let mut counts = BTreeMap::from_iter(counts.iter().map(|(key, count)| (key.as_str(), *count)));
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
