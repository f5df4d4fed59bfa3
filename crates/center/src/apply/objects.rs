//! Applies a change set: the objects, the directory and all that follows from them change together, or not at all.

use std::sync::Arc;

use super::at_most;
use crate::agent::reasons;
use crate::event::{Happened, SessionEnd};
use crate::flow::Limit;
use crate::objects::{ChangeSet, OBJECTS_BYTES_MAX, Object, Objects, ObjectsChanged, PERSON};
use crate::publication::{NOTE_CHARS_MAX, Revision, Written};
use crate::turn::Turn;
use crate::{AgentId, Cause, Center, Record, Rejected, Reply};

/// People whose changes are announced one by one. With more, every desk gets a new snapshot.
const ANNOUNCED_MAX: usize = 256;

impl Center {
    pub(super) fn change_objects(
        &mut self,
        turn: &mut Turn,
        change: ChangeSet,
    ) -> Result<Reply, Rejected> {
        let ChangeSet {
            by,
            over,
            note,
            mut objects,
            suspended,
            directory: patch,
            derived,
            uses_files,
            ..
        } = change;
        self.check_publisher(&by, over)?;
        if patch.base != self.directory_hash {
            return Err(Rejected::PublishedMeanwhile { revision: over });
        }
        Limit::in_version(self.version(), NOTE_CHARS_MAX).check("note", &note)?;
        at_most("configuration with its archive", self.bytes_with(&objects), OBJECTS_BYTES_MAX)?;
        let keeps_rest =
            patch.rest.is_none() && self.published.has_objects_in_force() && !uses_files;
        let numbering = patch.numbering.clone();
        let checked = self.check_directory(patch.applied_to(&self.directory))?;

        objects.values_mut().for_each(|object| object.version = turn.index);
        Arc::make_mut(&mut self.published.objects).extend(objects.clone());
        self.published.revision = if uses_files { 0 } else { turn.index };
        self.published.text = Written::default();
        let people = only_people(&objects).filter(|_| keeps_rest);
        if people.is_some() {
            turn.queues_before =
                self.queues.values().map(|of| (of.id.clone(), of.figures())).collect();
        }
        turn.outcome.touched.objects.extend(objects.keys().cloned());
        turn.outcome.touched.directory = !keeps_rest || objects.is_empty();
        if let Some(checked) = checked {
            self.replace_directory(turn, checked, keeps_rest);
        }
        if let Some(numbering) = numbering {
            self.compare_by(turn, numbering);
        }
        for person in suspended {
            self.suspend(turn, person);
        }
        for derived in derived {
            // Only a part above its size limit is refused. The job leader then proposes it again, and reports the refusal.
            let _too_large = self.dispatch(turn, derived.into());
        }
        match people {
            Some(people) => {
                for agent in people {
                    turn.tell(&agent.clone(), Happened::PersonChanged { agent });
                }
            }
            None => turn.announce(Happened::Reconfigured { hash: self.directory_hash }),
        }
        let at = turn.at;
        turn.outcome.records.push(if uses_files {
            let (text, flows) = (Written::default(), self.directory.flows.clone());
            Record::Published(Box::new(Revision { at, by, note, text, flows }))
        } else {
            Record::ObjectsChanged(Box::new(ObjectsChanged { at, by, note, objects }))
        });
        Ok(Reply::Recorded { index: turn.index })
    }

    fn bytes_with(&self, changed: &Objects) -> usize {
        let (stored, bytes) = (&self.published.objects, |object: &Object| object.body.0.len());
        let replaced: usize = changed.keys().filter_map(|key| stored.get(key)).map(bytes).sum();
        stored.values().chain(changed.values()).map(bytes).sum::<usize>() - replaced
    }

    /// A call in which they are talking goes on, for the caller's sake.
    fn suspend(&mut self, turn: &mut Turn, person: AgentId) {
        let monitored = self
            .calls
            .values()
            .filter(|call| call.supervision.as_ref().is_some_and(|of| of.by == person));
        for call in Vec::from_iter(monitored.map(|call| call.id)) {
            self.supervision_ends(turn, call, Cause::Reconfigured);
        }
        if let Some(session) = self.agents.get(&person).and_then(|agent| agent.session) {
            self.log_out(turn, session, SessionEnd::Reconfigured, reasons::SIGNED_OUT);
        }
        self.sign_out_of_phone(turn, &person, reasons::SIGNED_OUT);
        // Customers must not reach the private phone of somebody who has left, nor be sent to their empty desk.
        self.end_forwardings(turn, |_, by, to| *by == person || to == person.as_str());
        if self.registrations.remove(&person).is_some() {
            turn.outcome.touched.registrations.insert(person.clone());
            self.move_agent(turn, &person);
        }
        self.end_tokens(turn, person);
    }
}

fn only_people(objects: &Objects) -> Option<Vec<AgentId>> {
    let people =
        objects.keys().map(|key| AgentId::parse(&key.id).ok().filter(|_| &*key.kind == PERSON));
    (objects.len() <= ANNOUNCED_MAX).then(|| people.collect())?
}
