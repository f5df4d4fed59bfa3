//! The background loops of a node. Each runs under an actor, which starts it again if it panics.
//!
//! One node, the job leader, fires deadlines, sends deliveries and sets features up. It keeps nothing, so any other node can go
//! on. Two nodes that both believe they lead do no harm, because the commands decide.

mod due;
mod jobs;
mod outbox;
mod places;
mod readiness;
mod setup;

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_host::Host;
use tandem_host::service::{Later, Preparation};
use tandem_host::workers::{Place, when_due};
use tandem_store::deadlines::{self, Deadlines};

use crate::node::Node;
use crate::{
    alarms, clock, drain, integrity, measure, own_address, retention, running, trunks,
    uploaded_prompts,
};

/// A background loop of the node or of a feature.
#[derive(Clone, Copy, Debug)]
pub struct Worker {
    /// For logs and metrics. Different for each worker.
    pub name: &'static str,
    /// The nodes that run it.
    pub place: Place,
    body: Body,
}

#[derive(Clone, Copy, Debug)]
enum Body {
    Own(fn(Weak<Node>) -> Later<'static, ()>),
    Feature(fn(Weak<dyn Host>) -> Later<'static, ()>),
}

impl Worker {
    const fn new(
        name: &'static str,
        place: Place,
        run: fn(Weak<Node>) -> Later<'static, ()>,
    ) -> Self {
        Self { name, place, body: Body::Own(run) }
    }

    pub(crate) fn run(self, node: Weak<Node>) -> Later<'static, ()> {
        match self.body {
            Body::Own(run) => run(node),
            Body::Feature(run) => run(node),
        }
    }
}

const OWN: &[Worker] = &[
    Worker::new("disk", Place::Everywhere, |node| Box::pin(running::watch_disk(node))),
    Worker::new("invariants", Place::Everywhere, |node| Box::pin(measure::watch_invariants(node))),
    Worker::new("alarms", Place::Everywhere, |node| Box::pin(alarms::watch(node))),
    Worker::new("scrub", Place::Everywhere, |node| Box::pin(integrity::scrub(node))),
    Worker::new("compare", Place::Everywhere, |node| Box::pin(integrity::compare(node))),
    Worker::new("repair", Place::Everywhere, |node| Box::pin(integrity::repair(node))),
    Worker::new("purge", Place::Everywhere, |node| Box::pin(crate::purge::run(node))),
    Worker::new("trial", Place::Everywhere, |node| Box::pin(crate::trial::follow(node))),
    Worker::new("emergency", Place::Serving, |node| Box::pin(crate::emergency::run(node))),
    Worker::new("drain", Place::Serving, |node| Box::pin(drain::move_calls(node))),
    Worker::new("address", Place::Serving, |node| Box::pin(own_address::follow::watch(node))),
    Worker::new("trunks", Place::Serving, |node| Box::pin(trunks::watch(node))),
    Worker::new("lamps", Place::Serving, |node| Box::pin(crate::subscriptions::notify(node))),
    Worker::new("subscriptions", Place::Outbound, |node| {
        Box::pin(crate::subscriptions::synchronise(node))
    }),
    Worker::new("audio-quality", Place::Serving, |node| {
        Box::pin(crate::diagnostics::audio_quality::run(node))
    }),
    Worker::new("scanners", Place::Serving, |node| Box::pin(crate::scanners::watch(node))),
    Worker::new("retention", Place::Serving, |node| Box::pin(retention::watch(node))),
    Worker::new("archive", Place::Outbound, |node| Box::pin(crate::archive::run(node))),
    Worker::new("records-size", Place::Serving, |node| Box::pin(crate::archive::watch_size(node))),
    Worker::new("files", Place::Everywhere, |node| Box::pin(crate::files::maintain_store(node))),
    Worker::new("recordings", Place::Serving, |node| {
        Box::pin(crate::files::maintain_recordings(node))
    }),
    Worker::new("prompts", Place::Serving, |node| Box::pin(uploaded_prompts::follow(node))),
    Worker::new("speech", Place::Serving, |node| Box::pin(crate::speech::supervise(node))),
    Worker::new("voices", Place::Serving, |node| Box::pin(crate::voices::render_published(node))),
    Worker::new("file-migration", Place::Serving, |node| {
        Box::pin(crate::file_migration::start_migrations(node))
    }),
    Worker::new("object-store", Place::Outbound, |node| {
        Box::pin(crate::files::watch_object_store(node))
    }),
    Worker::new("setup", Place::Serving, |node| Box::pin(setup::follow_configuration(node))),
    Worker::new("readiness", Place::Serving, |node| Box::pin(readiness::watch(node))),
    Worker::new("routing", Place::Serving, |node| Box::pin(due::route_tasks(node))),
    Worker::new("jobs", Place::Serving, |node| Box::pin(jobs::run(node))),
    Worker::new("deadlines", Place::Serving, |node| {
        Box::pin(when_due(node, deadlines::next, fire))
    }),
    Worker::new("outbox", Place::Outbound, |node| Box::pin(outbox::run(node))),
];

async fn fire(node: Arc<dyn Host>) -> anyhow::Result<bool> {
    Ok(node.execute::<Deadlines>(&()).await? > 0)
}

/// The workers of the node and its features that run here.
pub fn all(node: &Node) -> Vec<Worker> {
    let runs_here = |worker: &Worker| match worker.place {
        Place::Everywhere => true,
        Place::Serving | Place::Outbound => !node.config.is_witness(),
    };
    let of_features = node.features.services.iter().flat_map(|service| service.workers());
    let of_features = of_features.map(|of| Worker {
        name: of.name,
        place: of.place,
        body: Body::Feature(of.run),
    });
    OWN.iter().copied().chain(of_features).filter(runs_here).collect()
}

pub(crate) fn start(node: &Arc<Node>) {
    if !node.config.is_witness() {
        node.features.preparation.send_replace(Preparation::Waiting);
        clock::start(node);
    }
    for worker in all(node) {
        node.actors.start_worker(node, worker.name, Duration::ZERO);
    }
}
