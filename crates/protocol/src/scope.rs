//! Whose work somebody may see. Routes, WebSockets, the search, exports and reports all use this one type.

use std::collections::BTreeSet;

use serde::Serialize;

/// Whose work somebody may see. It has no default, so that nobody sees everybody by omission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// The whole centre's.
    Everybody,
    /// That of some queues and people.
    Only(Supervised),
}

/// The queues and people of a limited scope.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Supervised {
    /// Everything that was in one of these queues at some time.
    pub queues: BTreeSet<String>,
    /// Everything that one of these people took part in.
    pub agents: BTreeSet<String>,
    /// The queues that the members of their teams serve. A lead sees the figures of those, but not other teams' calls in them.
    #[serde(skip)]
    pub team_queues: BTreeSet<String>,
}

impl Scope {
    /// One person's work.
    #[must_use]
    pub fn own(person: &str) -> Self {
        Self::Only(Supervised { agents: [person.to_owned()].into(), ..Supervised::default() })
    }

    /// Its queues and people, unless it has everybody.
    #[must_use]
    pub fn limits(&self) -> Option<&Supervised> {
        match self {
            Self::Everybody => None,
            Self::Only(only) => Some(only),
        }
    }

    /// Whether it has this person.
    #[must_use]
    pub fn has_person(&self, person: &str) -> bool {
        self.limits().is_none_or(|only| only.agents.contains(person))
    }

    /// Whether it has what this person did in this queue.
    #[must_use]
    pub fn has(&self, queue: &str, person: &str) -> bool {
        self.has_person(person) || self.limits().is_some_and(|only| only.queues.contains(queue))
    }

    /// Whether it has the figures of this queue.
    #[must_use]
    pub fn shows_queue(&self, queue: &str) -> bool {
        self.limits().is_none_or(|only| only.shown_queues().any(|shown| shown == queue))
    }

    /// [`Self::has`] in SQL, for rows with `queue` and `agent`. Ids have no quotes in them.
    #[must_use]
    pub fn sql(&self) -> String {
        let Self::Only(Supervised { queues, agents, .. }) = self else { return "1".to_owned() };
        let [queues, agents] = [queues, agents]
            .map(|ids| Vec::from_iter(ids.iter().map(|id| format!("'{id}'"))).join(", "));
        format!("(+queue IN ({queues}) OR +agent IN ({agents}))")
    }
}

impl Supervised {
    /// The queues that are supervised, or served by a team that is.
    pub fn shown_queues(&self) -> impl Iterator<Item = &String> {
        self.queues.union(&self.team_queues)
    }
}
