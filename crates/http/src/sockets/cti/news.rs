//! What a connection sends unasked: snapshots, events, views of calls, changes of records and alarms.

use std::sync::Arc;

use tandem_api::backend::{Freshness, read};
use tandem_center::Happened;
use tandem_node::events::Logged;
use tandem_protocol::frame::{CloseReason, Events, ServerFrame};
use tandem_protocol::happened::EventView;
use tandem_protocol::words::{Role, SessionEnded};

use super::Conversation;
use crate::routes::telephony::voicemail::is_told;
use crate::server::state::ServerApi as _;
use crate::sockets::snapshot::snapshot;
use crate::sockets::socket::{End, Socket};
use crate::sockets::view_feed::Viewer;

/// Events that are read from the log at a time.
const EVENTS_AT_ONCE: usize = 256;

impl Conversation {
    pub(super) async fn send_snapshot(&mut self, socket: &mut Socket) -> Result<(), End> {
        let (scope, wanted) = (self.scope.clone(), self.wanted.clone());
        let viewer = Viewer::new(self.who.agent_id(), &scope, wanted.as_ref());
        let (has_views, seen) =
            (self.views.is_some(), self.api.state().backend.events().call_changes());
        let both = read(&*self.api.backend, Freshness::Local, move |center| {
            let views = has_views.then(|| viewer.all(center));
            (snapshot(center, &scope, wanted.as_ref(), has_views), views)
        });
        let (mut snapshot, views) = both.await.map_err(|_| End::Close(CloseReason::GoingAway))?;
        snapshot.views = self.views.as_mut().zip(views).map(|(feed, all)| feed.restart(seen, all));
        self.sent = snapshot.index;
        socket.send(&self.api, &ServerFrame::Snapshot(Box::new(snapshot))).await
    }

    /// Sends the events after the last one sent.
    pub(super) async fn send_news(&mut self, socket: &mut Socket) -> Result<(), End> {
        loop {
            let events = self.api.state().backend.events();
            let (events, complete) = events
                .read(&self.scope, self.sent, EVENTS_AT_ONCE)
                .map_err(|_| End::Close(CloseReason::TooSlow))?;
            // After the read, so that no event is newer than the rights.
            // An agent only sees the own events, among which is how the session ended.
            if self.who.role != Role::Agent {
                self.mind_rights(socket).await?;
            }
            for at_index in events.chunk_by(|left, right| left.index == right.index) {
                let (wants_changes, wanted) = (self.changes.is_some(), self.wanted.as_ref());
                let mut told = frame_of(at_index, |what| {
                    // A page of release 1.0.0 fails on an event that it does not know.
                    let is_new = matches!(what, Happened::ForwardingChanged { .. });
                    (self.views.is_some() || !is_new)
                        && is_told(&self.who, wants_changes, wanted, what)
                });
                self.sees_anew |=
                    told.events.iter().any(|of| matches!(of, EventView::Reconfigured));
                if !told.events.is_empty() && self.who.role != Role::Handler {
                    for feature in self.api.config.features.0 {
                        feature.introduce(&self.api, &self.who.agent, &mut told.events).await;
                    }
                    socket.send(&self.api, &ServerFrame::Events(told)).await?;
                }
                self.sent = at_index[0].index;
                self.api.metrics.cti_events_total.inc_by(at_index.len() as u64);
                if let Some(why) = self.session_ended(at_index) {
                    return Err(End::Close(SessionEnded::from(why).into()));
                }
            }
            self.sent = complete;
            self.mind_rights(socket).await?;
            if std::mem::take(&mut self.sees_anew) {
                self.send_snapshot(socket).await?;
            }
            if events.len() < EVENTS_AT_ONCE {
                return self.send_views(socket).await;
            }
        }
    }

    /// Sends the calls that look different now.
    async fn send_views(&mut self, socket: &mut Socket) -> Result<(), End> {
        let Some(feed) = &mut self.views else { return Ok(()) };
        let viewer = || Viewer::new(self.who.agent_id(), &self.scope, self.wanted.as_ref());
        match feed.next(&self.api, viewer).await.map_err(|_| End::Close(CloseReason::GoingAway))? {
            Some(views) => socket.send(&self.api, &ServerFrame::Views(views)).await,
            None => Ok(()),
        }
    }

    /// Sends the change events of the records.
    pub(super) async fn send_changes(&mut self, socket: &mut Socket) -> Result<(), End> {
        let Some(feed) = &mut self.changes else { return Ok(()) };
        match feed
            .next(&self.api, &self.who)
            .await
            .map_err(|_| End::Close(CloseReason::GoingAway))?
        {
            Some(changes) => socket.send(&self.api, &ServerFrame::Changes(changes)).await,
            None => Ok(()),
        }
    }

    /// Sends the alarms that began or ended.
    pub(super) async fn send_alarms(&mut self, socket: &mut Socket) -> Result<(), End> {
        let sees_everybody = self.who.scope().limits().is_none();
        let news = self.alarms.as_mut().map(|feed| feed.news(sees_everybody)).unwrap_or_default();
        for frame in news {
            socket.send(&self.api, &frame).await?;
        }
        Ok(())
    }

    fn session_ended(&self, events: &[Arc<Logged>]) -> Option<tandem_center::event::SessionEnd> {
        let own = self.desk.as_ref()?.session();
        events.iter().find_map(|logged| {
            let Happened::SessionEnded { session, why, .. } = &logged.event.what else {
                return None;
            };
            (*session == own).then_some(*why)
        })
    }
}

fn frame_of(at_index: &[Arc<Logged>], is_told: impl Fn(&Happened) -> bool) -> Events {
    let told = at_index.iter().filter(|logged| is_told(&logged.event.what));
    let events = told.map(|logged| EventView::of(&logged.event));
    Events { index: at_index[0].index, at: at_index[0].at.0, events: events.collect() }
}
