//! The two entries that version 3 has, as commands of their own: those of customers and of prompts.
//!
//! That version is released, so nothing here changes. It knows their shape only to find where they end.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::whole;
use crate::entry::{Care, Entry};
use crate::{AgentId, CommandId, Wire};

pub(super) const CUSTOMERS: u8 = 62;
pub(super) const PROMPTS: u8 = 65;

/// Version 3 refuses a longer name of a prompt, and so remembers no result of it.
const NAME_BYTES_MAX: usize = 64;

type Text = Option<String>;
type Customer = (u64, Text, String, Vec<(u32, String)>, Text, Text, BTreeMap<String, String>, Text);

#[derive(Serialize, Deserialize)]
enum Edit {
    Put(Customer, u64),
    Remove(u64, u64),
    Stage(u64, u32, Vec<(Customer, u64)>),
    Import(u64, u32),
    Read(u32, String),
}

pub(super) fn write(entry: &Entry) -> Option<Vec<u8>> {
    let by = postcard::to_vec(entry.by.as_ref()?).ok()?;
    let id = postcard::to_vec(&entry.id).ok()?;
    match &*entry.subject {
        "customers" => Some([&[CUSTOMERS], &*by, &entry.bytes.0, &id].concat()),
        "prompts" => Some([&[PROMPTS], &*by, &id, &entry.bytes.0].concat()),
        _ => None,
    }
}

pub(super) fn of_customers(fields: &[u8]) -> Result<Box<Entry>, String> {
    let (by, edit, id): (AgentId, Edit, CommandId) = whole(fields)?;
    let care = match edit {
        Edit::Put(..) | Edit::Remove(..) | Edit::Import(..) => Care::Once,
        Edit::Stage(..) | Edit::Read(..) => Care::Repeatable,
    };
    Ok(Box::new(Entry::new(Some(by), id, care, "customers".into(), wire(&edit)?)))
}

pub(super) fn of_prompts(fields: &[u8]) -> Result<Box<Entry>, String> {
    let (by, id, upload): (AgentId, CommandId, (String, Option<Wire>)) = whole(fields)?;
    let care =
        if upload.0.len() > NAME_BYTES_MAX { Care::Repeatable } else { Care::OfAdministrator };
    Ok(Box::new(Entry::new(Some(by), id, care, "prompts".into(), wire(&upload)?)))
}

fn wire(of: &impl Serialize) -> Result<Wire, String> {
    postcard::to_vec(of).map(|bytes| Wire(bytes.into())).map_err(|error| error.to_string())
}
