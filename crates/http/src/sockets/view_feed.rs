//! The `views` frames of one connection: the calls that look different to its person since they were last sent.
//!
//! Views are read from the present state, so nothing is queued and a slow client skips those in between. An agent's connection
//! looks at one call, and a supervisor's at those that commands have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, RandomState};

use tandem_api::backend::{Freshness, read};
use tandem_api::state::Api;
use tandem_center::{AgentId, Call, CallId, Center};
use tandem_node::events::Scope;
use tandem_protocol::desk_view::{DeskCall, ViewsFrame};
use tandem_protocol::error::Unavailable;

use super::snapshot::CALLS_MAX;
use super::subscription::Wanted;
use crate::server::state::ServerApi as _;

/// A person who receives call views, and the calls that they may see.
#[derive(Debug)]
pub(crate) struct Viewer {
    person: AgentId,
    sees_others: bool,
    wanted: Option<Wanted>,
}

impl Viewer {
    pub(crate) fn new(person: AgentId, scope: &Scope, wanted: Option<&Wanted>) -> Self {
        Self { person, sees_others: *scope == Scope::Everything, wanted: wanted.cloned() }
    }

    /// The views of all their calls, with their own before the limit.
    pub(crate) fn all(&self, center: &Center) -> Vec<(CallId, DeskCall)> {
        let own = center.agent(&self.person).and_then(|agent| agent.state.call());
        let others = self.sees_others.then(|| center.calls()).into_iter().flatten();
        let others = others.map(|call| call.id).filter(|id| Some(*id) != own);
        self.views(center, own.into_iter().chain(others))
    }

    fn views(&self, center: &Center, ids: impl Iterator<Item = CallId>) -> Vec<(CallId, DeskCall)> {
        let calls = ids.filter_map(|id| center.call(id)).filter(|call| self.sees(call));
        let views = calls.map(|call| (call.id, DeskCall::of(call, &self.person, center)));
        views.filter(|(_, view)| self.sees_others || view.own.is_some()).take(CALLS_MAX).collect()
    }

    fn sees(&self, call: &Call) -> bool {
        !call.has_ended() && self.wanted.as_ref().is_none_or(|wanted| wanted.has_call(call))
    }
}

/// What one connection has been sent.
#[derive(Debug, Default)]
pub(crate) struct ViewFeed {
    /// The count of changed calls at the last look; none before the first.
    seen: Option<u64>,
    /// A digest of each view that the client has.
    sent: BTreeMap<CallId, u64>,
    hasher: RandomState,
}

impl ViewFeed {
    /// The client gets these in a snapshot, which was read after `seen` changes.
    pub(crate) fn restart(&mut self, seen: u64, views: Vec<(CallId, DeskCall)>) -> Vec<DeskCall> {
        self.seen = Some(seen);
        self.sent.clear();
        self.compare(&BTreeSet::new(), views).calls
    }

    /// The frame that is due now, if there is one.
    pub(crate) async fn next(
        &mut self,
        api: &Api,
        viewer: impl FnOnce() -> Viewer,
    ) -> Result<Option<ViewsFrame>, Unavailable> {
        let events = api.state().backend.events();
        let count = events.call_changes();
        let seen = self.seen.replace(count);
        if seen == Some(count) {
            return Ok(None);
        }
        let viewer = viewer();
        let changed = seen.filter(|_| viewer.sees_others).and_then(|seen| events.calls_after(seen));
        let checked = changed.clone().unwrap_or_else(|| self.sent.keys().copied().collect());
        let views = read(&*api.backend, Freshness::Local, move |center| match changed {
            Some(ids) if ids.len() <= CALLS_MAX => viewer.views(center, ids.into_iter()),
            Some(_) | None => viewer.all(center),
        });
        let views = views.await?;
        let frame = ViewsFrame { is_complete: seen.is_none(), ..self.compare(&checked, views) };
        let is_empty = frame.calls.is_empty() && frame.gone.is_empty();
        Ok((frame.is_complete || !is_empty).then_some(frame))
    }

    /// A checked call without a view is gone.
    fn compare(
        &mut self,
        checked: &BTreeSet<CallId>,
        views: Vec<(CallId, DeskCall)>,
    ) -> ViewsFrame {
        let present: BTreeSet<CallId> = views.iter().map(|(id, _)| *id).collect();
        let gone = checked.difference(&present).filter(|id| self.sent.remove(*id).is_some());
        let gone = gone.map(ToString::to_string).collect();
        let changed = views.into_iter().filter_map(|(id, view)| {
            let digest = self.hasher.hash_one(&view);
            (self.sent.insert(id, digest) != Some(digest)).then_some(view)
        });
        ViewsFrame { is_complete: false, calls: changed.collect(), gone }
    }
}
