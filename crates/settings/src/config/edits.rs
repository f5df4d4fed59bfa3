//! Edits a TOML text and preserves the rest of it, including comments and order.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use toml_edit::{Array, ArrayOfTables, DocumentMut, InlineTable, Item, Table, TableLike};

/// One change.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Edit {
    /// The key at the top of the file, such as `queue`, or `steps` in a flow.
    pub key: String,
    /// Which entry of it. Without one: all of it.
    #[serde(default)]
    pub entry: Option<Entry>,
    /// What is there from now on; `null`: nothing.
    #[serde(default)]
    pub value: Value,
}

/// An entry of a list or table.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Entry {
    /// Of a list, from 0. The one behind the last is new.
    Number(usize),
    /// Of a table.
    Name(String),
}

/// Why nothing was changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EditError {
    /// The text is not valid TOML. Validation reports where.
    #[error("the text is no TOML")]
    Text,
    /// The edit refers to an entry that the text does not have.
    #[error("{0} has no such entry")]
    Entry(String),
}

/// The text with these changes, made one after the other.
///
/// # Errors
/// One of them cannot be made.
pub fn edited(text: &str, edits: &[Edit]) -> Result<String, EditError> {
    let mut document: DocumentMut = text.parse().map_err(|_| EditError::Text)?;
    for edit in edits {
        edit.make(document.as_table_mut())?;
    }
    Ok(document.to_string())
}

impl Edit {
    fn make(&self, top: &mut Table) -> Result<(), EditError> {
        let wrong = || EditError::Entry(self.key.clone());
        match &self.entry {
            None => put(top, &self.key, &self.value, Style::Section),
            Some(Entry::Name(name)) => {
                let held = top.entry(&self.key).or_insert_with(|| {
                    let mut table = Table::new();
                    table.set_implicit(true);
                    Item::Table(table)
                });
                let style = if held.is_table() { Style::Section } else { Style::Line };
                put(held.as_table_like_mut().ok_or_else(wrong)?, name, &self.value, style);
            }
            Some(Entry::Number(number)) => {
                let held = top.remove(&self.key).unwrap_or_else(|| ArrayOfTables::new().into());
                let mut held = held.into_array_of_tables().map_err(|_| wrong())?;
                let is_next = *number == held.len();
                match (&self.value, held.get_mut(*number)) {
                    (Value::Null, Some(_)) => drop(held.remove(*number)),
                    (Value::Object(wanted), Some(entry)) => merge(entry, wanted),
                    (Value::Object(wanted), None) if is_next => {
                        held.push(section(wanted));
                    }
                    _ => return Err(wrong()),
                }
                if !held.is_empty() {
                    top.insert(&self.key, Item::ArrayOfTables(held));
                }
            }
        }
        Ok(())
    }
}

/// How a new table is written.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Style {
    /// Under a heading of its own.
    Section,
    /// In braces.
    Line,
}

fn put(table: &mut dyn TableLike, key: &str, wanted: &Value, style: Style) {
    let present = table.get_mut(key);
    if present.as_ref().is_some_and(|present| json(present) == *wanted) {
        return;
    }
    let present = present.and_then(Item::as_table_like_mut);
    match (wanted, present) {
        (Value::Null, _) => drop(table.remove(key)),
        (Value::Object(wanted), Some(present)) => merge(present, wanted),
        (Value::Object(wanted), None) if style == Style::Section => {
            table.insert(key, Item::Table(section(wanted)));
        }
        _ => drop(table.insert(key, Item::Value(value(wanted)))),
    }
}

/// Makes a table hold exactly this.
fn merge(table: &mut dyn TableLike, wanted: &Map<String, Value>) {
    let is_gone = |key: &&str| wanted.get(*key).is_none_or(Value::is_null);
    let gone: Vec<String> =
        table.iter().map(|(key, _)| key).filter(is_gone).map(str::to_owned).collect();
    for key in gone {
        table.remove(&key);
    }
    for (key, value) in wanted {
        put(table, key, value, Style::Line);
    }
}

fn section(wanted: &Map<String, Value>) -> Table {
    let mut table = Table::new();
    table.decor_mut().set_prefix("\n");
    merge(&mut table, wanted);
    table
}

fn value(of: &Value) -> toml_edit::Value {
    match of {
        Value::Null => "".into(), // Only within a list, where there is no place for nothing.
        Value::Bool(is) => (*is).into(),
        Value::Number(number) => match number.as_i64() {
            Some(whole) => whole.into(),
            None => number.as_f64().unwrap_or_default().into(),
        },
        Value::String(text) => text.as_str().into(),
        Value::Array(items) => items.iter().map(value).collect::<Array>().into(),
        Value::Object(entries) => {
            let entries = entries.iter().filter(|(_, of)| !of.is_null());
            entries.map(|(key, of)| (key.as_str(), value(of))).collect::<InlineTable>().into()
        }
    }
}

/// A TOML item as JSON.
fn json(item: &Item) -> Value {
    match item {
        Item::None => Value::Null,
        Item::Value(value) => json_of(value),
        Item::Table(table) => {
            table.iter().map(|(key, item)| (key.to_owned(), json(item))).collect()
        }
        Item::ArrayOfTables(tables) => {
            let entries = |table: &Table| {
                table.iter().map(|(key, item)| (key.to_owned(), json(item))).collect::<Value>()
            };
            tables.iter().map(entries).collect()
        }
    }
}

fn json_of(value: &toml_edit::Value) -> Value {
    match value {
        toml_edit::Value::String(text) => text.value().as_str().into(),
        toml_edit::Value::Integer(number) => (*number.value()).into(),
        toml_edit::Value::Float(number) => (*number.value()).into(),
        toml_edit::Value::Boolean(is) => (*is.value()).into(),
        toml_edit::Value::Datetime(time) => time.value().to_string().into(),
        toml_edit::Value::Array(items) => items.iter().map(json_of).collect(),
        toml_edit::Value::InlineTable(entries) => {
            entries.iter().map(|(key, value)| (key.to_owned(), json_of(value))).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TEXT: &str = "\
# Who answers.
[[queue]]
id = \"sales\" # of goods
ring_seconds = 15

[queue.dispositions]
sold = \"Sold\"

[[queue]]
id = \"support\"
";

    fn edit(key: &str, entry: Option<Entry>, value: Value) -> Edit {
        Edit { key: key.into(), entry, value }
    }

    fn changed(edits: &[Edit]) -> String {
        edited(TEXT, edits).unwrap()
    }

    #[test]
    fn what_is_not_changed_stays_as_it_was_written() {
        let sales = json!({ "id": "sales", "ring_seconds": 20, "dispositions": { "sold": "Sold", "no": "No" } });
        let text = changed(&[edit("queue", Some(Entry::Number(0)), sales)]);
        let wanted = TEXT.replace("15", "20").replace("\"Sold\"\n", "\"Sold\"\nno = \"No\"\n");
        assert_eq!(text, wanted);
        let same = json!({ "id": "support" });
        assert_eq!(changed(&[edit("queue", Some(Entry::Number(1)), same)]), TEXT);
    }

    #[test]
    fn entries_come_and_go() {
        let more = json!({ "id": "more", "ring": [{ "after": 5 }], "record": true, "name": null });
        let text = changed(&[
            edit("queue", Some(Entry::Number(0)), Value::Null),
            edit("queue", Some(Entry::Number(1)), more),
            edit("reasons", None, json!({ "lunch": "Lunch" })),
        ]);
        let read: Value = toml::from_str(&text).unwrap();
        let more = json!({ "id": "more", "ring": [{ "after": 5 }], "record": true });
        let wanted =
            json!({ "queue": [{ "id": "support" }, more], "reasons": { "lunch": "Lunch" } });
        assert_eq!(read, wanted, "{text}");
        let none = [
            edit("queue", Some(Entry::Number(0)), Value::Null),
            edit("queue", Some(Entry::Number(0)), Value::Null),
        ];
        assert_eq!(toml::from_str::<Value>(&changed(&none)).unwrap(), json!({}));
    }

    #[test]
    fn steps_of_a_flow_are_tables_of_their_own() {
        let flow = "start = \"a\"\n\n[steps.a]\ndo = \"hang_up\"\n";
        let b = json!({ "do": "menu", "choices": { "1": "a" } });
        let text = edited(flow, &[edit("steps", Some(Entry::Name("b".into())), b)]).unwrap();
        assert_eq!(text, format!("{flow}\n[steps.b]\nchoices = {{ 1 = \"a\" }}\ndo = \"menu\"\n"));
        let back = edited(&text, &[edit("steps", Some(Entry::Name("b".into())), Value::Null)]);
        assert_eq!(back.as_deref(), Ok(flow));
    }

    #[test]
    fn what_fits_nothing_is_refused() {
        let far = edit("queue", Some(Entry::Number(3)), json!({ "id": "far" }));
        assert_eq!(edited(TEXT, &[far]), Err(EditError::Entry("queue".into())));
        let name = edit("queue", Some(Entry::Name("x".into())), json!("y"));
        assert_eq!(edited(TEXT, &[name]), Err(EditError::Entry("queue".into())));
        assert_eq!(edited("[[queue", &[]), Err(EditError::Text));
    }
}
