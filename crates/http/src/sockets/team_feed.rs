//! The `team` frames of one connection: what has changed among colleagues and in the person's queues.
//!
//! It compares the present with what was sent last, so nothing is queued. Frames are paced by their size, which bounds an agent's
//! traffic however large and busy the centre is.

use std::sync::Arc;
use std::time::Duration;

use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Freshness, read};
use tandem_api::state::Api;
use tandem_center::{AgentId, Center};
use tandem_protocol::frame::ServerFrame;
use tandem_protocol::team::{QueueLoad, TeamFrame};
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::LIST_COLLEAGUES;
use tokio::time::Instant;

use super::roster::COLLEAGUES_SHOWN;
use super::subscription::Wanted;
use crate::server::state::ServerApi as _;

/// What an agent's frames may take on average. After a large frame, the next one waits longer.
const BYTES_A_SECOND: u64 = 70;

/// The team feed of one connection.
#[derive(Debug, Default)]
pub(crate) struct TeamFeed {
    /// Everything that the client has.
    sent: TeamFrame,
    /// None before the first frame.
    next_at: Option<Instant>,
}

impl TeamFeed {
    /// The frame that is due now, if there is one.
    pub(crate) async fn next(
        &mut self,
        api: &Arc<Api>,
        who: &Principal,
        wanted: Option<&Wanted>,
    ) -> Option<ServerFrame> {
        if !who.may(LIST_COLLEAGUES) {
            return None;
        }
        let is_due = self.next_at.is_none_or(|at| at <= Instant::now());
        let lacked_phone = self.sent.without_phone.iter().flatten().any(|id| *id == who.agent);
        let (shared, me, leads) = (Arc::clone(api), who.agent_id(), who.role >= Role::Supervisor);
        let now = read(&*api.backend, Freshness::Local, move |center| {
            // Somebody who gets no calls for lack of a phone must not wait to learn it.
            (is_due || lacked_phone == center.can_ring(&me))
                .then(|| surroundings(&shared, center, &me, leads))
        });
        // A node that cannot be read is stopping, and closes the connection.
        let (mut now, others) = now.await.ok()??;
        let others = others.iter().filter(|id| wanted.is_none_or(|wanted| wanted.has_agent(id)));
        now.without_phone.get_or_insert_default().extend(others.map(ToString::to_string));
        let changes = self.changes(now);
        // The first frame is part of signing in, and a supervisor's traffic follows their scope anyway.
        let is_paced = self.next_at.is_some() && !leads;
        let pause = if is_paced { pause_after(&changes) } else { Duration::ZERO };
        self.next_at = Some(Instant::now() + pause.max(api.config.patience.beat));
        (changes != TeamFrame::default()).then(|| ServerFrame::Team(Box::new(changes)))
    }

    fn changes(&mut self, now: TeamFrame) -> TeamFrame {
        let before = std::mem::replace(&mut self.sent, now.clone());
        let queues = match before.queues {
            None => now.queues,
            Some(known) => {
                let changed = now.queues.into_iter().flatten().filter(|of| !known.contains(of));
                Some(Vec::from_iter(changed)).filter(|changed| !changed.is_empty())
            }
        };
        TeamFrame {
            colleagues: now.colleagues.filter(|now| Some(now) != before.colleagues.as_ref()),
            queues,
            without_phone: now
                .without_phone
                .filter(|now| Some(now) != before.without_phone.as_ref()),
            names: now.names.filter(|now| Some(now) != before.names.as_ref()),
        }
    }
}

fn pause_after(frame: &TeamFrame) -> Duration {
    /// The frame's `type`, and the WebSocket's header.
    const OVERHEAD_BYTES: usize = 18;
    let bytes = serde_json::to_vec(frame).map_or(0, |text| text.len()) + OVERHEAD_BYTES;
    Duration::from_millis(bytes as u64 * 1_000 / BYTES_A_SECOND)
}

/// The current colleagues and queues of `me`, and for a supervisor the others who lack a phone.
fn surroundings(
    api: &Api,
    center: &Center,
    me: &AgentId,
    leads: bool,
) -> (TeamFrame, Vec<AgentId>) {
    let presence = api.state().roster.presence(center, api.config.patience.beat / 4);
    let colleagues = presence.colleagues.iter().filter(|of| of.agent != me.as_str());
    let served = center.directory().agents.get(me).into_iter().flat_map(|of| &of.queues);
    let queues = served.filter_map(|id| center.queue(id)).map(|queue| QueueLoad {
        id: queue.id.to_string(),
        waiting: queue.length(),
        expected_wait_ms: queue.wait_of_next_ms().filter(|_| queue.length() > 0),
    });
    let frame = TeamFrame {
        colleagues: Some(colleagues.take(COLLEAGUES_SHOWN).cloned().collect()),
        queues: Some(queues.collect()),
        without_phone: Some(Vec::from_iter((!center.can_ring(me)).then(|| me.to_string()))),
        names: Some(api.state().roster.names(center).digest.clone()),
    };
    let others = if leads { presence.without_phone.as_slice() } else { &[] };
    (frame, others.iter().filter(|id| *id != me).cloned().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn queues(waiting: impl IntoIterator<Item = usize>) -> TeamFrame {
        let load =
            |(id, waiting)| QueueLoad { id: format!("q{id}"), waiting, expected_wait_ms: None };
        let queues = Some(waiting.into_iter().enumerate().map(load).collect());
        TeamFrame { queues, names: Some("digest".into()), ..TeamFrame::default() }
    }

    #[test]
    fn a_frame_has_only_what_has_changed() {
        let mut feed = TeamFeed::default();
        assert_eq!(feed.changes(queues([0, 0])), queues([0, 0]));
        assert_eq!(feed.changes(queues([0, 0])), TeamFrame::default());
        assert_eq!(feed.changes(queues([3, 0])), TeamFrame { names: None, ..queues([3]) });
    }

    #[test]
    fn a_frame_of_any_size_keeps_to_70_bytes_a_second() {
        for frame in [queues([1]), queues(0..64)] {
            let seconds = pause_after(&frame).as_secs_f64();
            let text = serde_json::to_string(&ServerFrame::Team(Box::new(frame))).unwrap();
            assert!((65.0..=70.0).contains(&((text.len() + 2) as f64 / seconds)), "{text}");
        }
    }
}
