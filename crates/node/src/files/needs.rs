//! Tells the file store which files the rows refer to: first the features' files, then the parts of
//! recordings.

use std::io;
use std::sync::{Arc, Weak};

use rusqlite::Connection;
use rusqlite::types::Type;
use tandem_files::{Hash, Key, Need, Needs, PAGE_MAX, Pending};
use tandem_records::file_list;
use tandem_store::Catalog;

use super::Outlet;
use crate::node::Node;

#[derive(Debug)]
pub(super) struct NeededFiles(pub(super) Outlet);

impl NeededFiles {
    fn node(&self) -> io::Result<Arc<Node>> {
        let node = self.0.get().and_then(Weak::upgrade);
        let node = node.ok_or_else(|| io::Error::other("the node is not running"))?;
        if node.version() < file_list::SINCE {
            return Err(io::Error::other("the nodes have not agreed on a recent version yet"));
        }
        if node.is_witness() {
            return Err(io::Error::other("a witness has no files"));
        }
        if node.replica.is_removed() {
            return Err(io::Error::other("this node was removed from the cluster"));
        }
        Ok(node)
    }

    fn ask<T: Send + 'static>(
        &self,
        query: impl FnOnce(&Connection, &Catalog) -> rusqlite::Result<T> + Send + 'static,
    ) -> Pending<'_, io::Result<T>> {
        Box::pin(async move {
            let node = self.node()?;
            let catalog = node.features.catalog.clone();
            node.ask(move |db| query(db, &catalog)).await.map_err(io::Error::other)
        })
    }
}

impl Needs for NeededFiles {
    fn catch_up(&self) -> Pending<'_, io::Result<()>> {
        Box::pin(async move {
            let node = self.node()?;
            node.replica.read_linear(|_| ()).await.map_err(io::Error::other)?;
            node.ask(|_| Ok(())).await.map_err(io::Error::other)
        })
    }

    fn page(&self, after: Option<Key>) -> Pending<'_, io::Result<Vec<Key>>> {
        self.ask(move |db, catalog| {
            let name = after.as_ref().and_then(|key| key.name.as_deref());
            if name.is_none() {
                let after = after.as_ref().map(Key::to_string).unwrap_or_default();
                let hashes = catalog.files(db, &after, PAGE_MAX)?;
                if !hashes.is_empty() {
                    return hashes.iter().map(|text| hash(text).map(Key::from)).collect();
                }
            }
            let parts = file_list::parts_after(db, name.unwrap_or_default(), PAGE_MAX)?;
            let key = |part: file_list::PartRow| {
                hash(&part.sha256.unwrap_or_default())
                    .map(|hash| Key { name: Some(part.file), hash })
            };
            parts.into_iter().map(key).collect()
        })
    }

    fn of(&self, keys: Vec<Key>) -> Pending<'_, io::Result<Vec<Need>>> {
        self.ask(move |db, catalog| keys.iter().map(|key| need(db, catalog, key)).collect())
    }

    fn unfinished(&self, node: u64) -> Pending<'_, io::Result<u64>> {
        self.ask(move |db, _| file_list::unfinished(db, node))
    }
}

fn need(db: &Connection, catalog: &Catalog, key: &Key) -> rusqlite::Result<Need> {
    let file = key.to_string();
    let is_needed = match key.name {
        Some(_) => file_list::has_part(db, &file)?,
        None => catalog.needs_file(db, &file)?,
    };
    Ok(match is_needed {
        false => Need::Unused,
        true if file_list::is_loss_accepted(db, &file)? => Need::LossAccepted,
        true => Need::Needed,
    })
}

fn hash(text: &str) -> rusqlite::Result<Hash> {
    let parsed = text.parse::<Hash>();
    parsed.map_err(|error| rusqlite::Error::FromSqlConversionFailure(0, Type::Text, error.into()))
}
