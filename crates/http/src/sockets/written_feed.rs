//! The `written` frames of one connection: which kinds of data anybody has written, so that pages read them again.
//!
//! It compares counters with those of the last frame, so nothing is queued, and a frame is small however busy the centre is.

use std::collections::BTreeMap;

use tandem_api::state::Api;
use tandem_protocol::frame::{ServerFrame, WrittenFrame};

use crate::server::state::ServerApi as _;

/// The counters as of the last frame.
#[derive(Debug)]
pub(crate) struct WrittenFeed(BTreeMap<String, u64>);

impl WrittenFeed {
    pub(crate) fn new(api: &Api) -> Self {
        let events = api.state().backend.events();
        let mut counts = api.following.write_counts();
        counts.insert("calls".to_owned(), events.last_event() + events.call_changes());
        counts.insert("configuration".to_owned(), events.directories().borrow().total());
        Self(counts)
    }

    /// The frame that is due now, if there is one.
    pub(crate) fn next(&mut self, api: &Api) -> Option<ServerFrame> {
        let before = std::mem::replace(self, Self::new(api)).0;
        let written = self.0.iter().filter(|(topic, count)| before.get(*topic) != Some(count));
        let topics = Vec::from_iter(written.map(|(topic, _)| topic.clone()));
        (!topics.is_empty()).then_some(ServerFrame::Written(WrittenFrame { topics }))
    }
}
