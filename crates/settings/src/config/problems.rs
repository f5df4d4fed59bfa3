//! Checks across the entries of a configuration: dangling references, and keys that contradict each other.
//!
//! Reports the entry, the key and the reason. [`super::check`] finds the line.

use tandem_center::Route;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::TRUNKS_OF_PREFIX_MAX;
use tandem_center::emergency::{ROUTES_BYTES_MAX, encoded_bytes};

use super::distribution::Staffing;
use super::plan::Answers;
use super::services::{SECRET_BYTES_MIN, Service};
use super::trunk::Trunk;
use super::types::{Dialled, Name};
use super::{Config, messages};

impl Config {
    /// What is wrong with numbers and their rules: the number of the entry, the key in it, and what
    /// is wrong there.
    pub(super) fn number_problems(&self) -> Vec<(usize, String, Diagnostic)> {
        let known = self.known_people();
        let people = |name: &Name| known.contains(name);
        let mut problems = Vec::new();
        for (index, entry) in self.number.iter().enumerate() {
            let mut note = |key: String, message| problems.push((index, key, message));
            self.check_answers(&people, &entry.answers(), "a number", &mut |key, message| {
                note(key.unwrap_or("number").to_owned(), message);
            });
            for (place, when) in entry.when.iter().enumerate() {
                let at = |key: Option<&str>| match key {
                    Some(key) => format!("when.{place}.{key}"),
                    None => format!("when.{place}"),
                };
                self.check_answers(&people, &when.answers(), "a rule", &mut |key, message| {
                    note(at(key), message);
                });
                for (key, name) in [("open", &when.open), ("closed", &when.closed)] {
                    if let Some(name) = name.as_ref().filter(|name| !self.has_calendar(name)) {
                        note(at(Some(key)), messages::config_calendar_unknown(name));
                    }
                }
                let stands = |site: &Name| {
                    self.may_lack_sites()
                        || self
                            .cluster
                            .member
                            .iter()
                            .any(|member| member.site.as_ref() == Some(site))
                };
                if let Some(site) = when.site.as_ref().filter(|site| !stands(site)) {
                    note(at(Some("site")), messages::config_site_unknown(site));
                }
            }
        }
        problems
    }

    fn check_answers(
        &self,
        is_person: &dyn Fn(&Name) -> bool,
        answers: &Answers<'_>,
        what: &str,
        note: &mut dyn FnMut(Option<&str>, Diagnostic),
    ) {
        let given = answers.given();
        let keys = || Answers::KEYS.join(", ");
        match given.len() {
            0 => note(None, messages::number_unanswered(what, keys())),
            1 => (),
            _ => note(None, messages::number_answered_twice(what, keys(), given.join(" and "))),
        }
        if let Some(agent) = answers.agent.filter(|agent| !is_person(agent)) {
            note(Some("agent"), messages::config_agent_unknown(agent));
        }
        let known = |queue: &&Name| self.queue.iter().any(|known| known.id == **queue);
        if let Some(queue) = answers.queue.filter(|queue| !known(queue)) {
            note(Some("queue"), messages::config_queue_unknown(queue));
        }
        let leads = |number: &Dialled| {
            self.trunk.iter().any(|trunk| number.as_str().starts_with(trunk.prefix.as_str()))
        };
        if let Some(number) = answers.outside.filter(|number| !leads(number)) {
            note(Some("outside"), messages::number_without_trunk(number));
        }
        let known = |service: &&Name| self.service.iter().any(|known| known.id == **service);
        if let Some(service) = answers.service.filter(|service| !known(service)) {
            note(Some("service"), messages::config_service_unknown(service));
        }
    }

    fn has_calendar(&self, name: &Name) -> bool {
        self.calendar.iter().any(|calendar| calendar.name == *name)
    }

    /// What is wrong with calendars and with queues that go by them: section, number and key in the
    /// file, and what is wrong there.
    pub(super) fn calendar_problems(&self) -> Vec<(&'static str, usize, &'static str, Diagnostic)> {
        let mut problems = Vec::new();
        for (number, calendar) in self.calendar.iter().enumerate() {
            let found = calendar.problems().into_iter();
            problems.extend(found.map(|(key, message)| ("calendar", number, key, message)));
        }
        for (number, queue) in self.queue.iter().enumerate() {
            if let Some(name) = queue.calendar.as_ref().filter(|name| !self.has_calendar(name)) {
                let message = messages::config_calendar_unknown(name);
                problems.push(("queue", number, "calendar", message));
            }
            if queue.calendar.is_none() && queue.overflow_closed.is_some() {
                let message = messages::queue_never_closes();
                problems.push(("queue", number, "overflow_closed", message));
            }
        }
        problems
    }

    /// What is wrong with the distribution of each queue, by its number in the file: the key, and
    /// what is wrong with it.
    pub(super) fn distribution_problems(&self) -> Vec<(usize, &'static str, Diagnostic)> {
        let people = self.known_people();
        let mut problems = Vec::new();
        for (number, queue) in self.queue.iter().enumerate() {
            for member in queue.member.iter().filter(|member| !people.contains(&member.agent)) {
                problems.push((number, "member", messages::config_agent_unknown(&member.agent)));
            }
            let mut earliest = 0;
            for (place, ring) in queue.ring.iter().enumerate() {
                let after = ring.after_seconds.get();
                if after < earliest || (place == 0 && after > 0) {
                    let message = messages::queue_rings_out_of_order(place + 1, after);
                    problems.push((number, "ring", message));
                }
                earliest = after + 1;
                let known = |name: &&Name| self.queue.iter().any(|queue| queue.id == **name);
                for name in ring.queues.iter().filter(|name| !known(name)) {
                    problems.push((number, "ring", messages::config_queue_unknown(name)));
                }
            }
            let needs =
                queue.join_needs != Staffing::Nothing || queue.stay_needs != Staffing::Nothing;
            if needs && queue.overflow_empty.is_none() && queue.overflow.is_none() {
                problems.push((number, "overflow_empty", messages::queue_without_overflow()));
            }
            let asks = queue.ring.first().is_some_and(|ring| !ring.skills.is_empty());
            if queue.strategy == super::entries::Strategy::HighestLevel && !asks {
                problems.push((number, "strategy", messages::queue_without_level()));
            }
        }
        problems
    }

    /// What is wrong with services, each with its place in the list and its key.
    pub(super) fn service_problems(&self) -> Vec<(usize, &'static str, Diagnostic)> {
        let mut problems = Vec::new();
        let people = self.known_people();
        for (index, service) in self.service.iter().enumerate() {
            let Service { id, secret, fallback, .. } = service;
            if secret.as_ref().is_none_or(|secret| secret.reveal().len() < SECRET_BYTES_MIN) {
                let message = messages::config_secret_too_short(SECRET_BYTES_MIN);
                problems.push((index, "secret", message));
            }
            if people.contains(id) {
                problems.push((index, "id", messages::service_named_like_agent(id)));
            }
            if self.route_to(fallback) == Route::Flow(Service::flow_name(id)) {
                problems.push((index, "fallback", messages::service_fallback_loops(fallback)));
            }
        }
        problems
    }

    /// What is wrong with the trunks: the entry's number, its key, and why.
    pub(super) fn trunk_problems(&self) -> Vec<(usize, &'static str, Diagnostic)> {
        let mut problems = Vec::new();
        for (index, trunk) in self.trunk.iter().enumerate() {
            let before = &self.trunk[..index];
            if trunk.password.is_some() && trunk.user.is_none() {
                problems.push((index, "password", messages::trunk_password_without_user()));
            }
            if trunk.register_seconds.is_some()
                && (trunk.user.is_none() || trunk.password.is_none())
            {
                let message = messages::trunk_account_incomplete();
                problems.push((index, "register_seconds", message));
            }
            let is_limited = trunk.calls_in_max.is_some() || trunk.calls_in_per_second.is_some();
            let brings_calls = !trunk.sources.is_empty() || trunk.register_seconds.is_some();
            if is_limited && !brings_calls {
                problems.push((index, "sources", messages::trunk_limit_without_sources()));
            }
            let equals = |of: &&Trunk| of.prefix == trunk.prefix;
            if before.iter().filter(equals).count() == TRUNKS_OF_PREFIX_MAX {
                let message = messages::trunk_prefix_full(TRUNKS_OF_PREFIX_MAX);
                problems.push((index, "prefix", message));
            }
            if trunk.trusted && !brings_calls {
                problems.push((index, "trusted", messages::trunk_trust_without_sources()));
            }
            for source in &trunk.sources {
                if before.iter().any(|of| of.sources.contains(source)) {
                    let message = messages::trunk_source_taken(source);
                    problems.push((index, "sources", message));
                }
            }
            problems.extend(trunk.tls_problem().map(|(key, message)| (index, key, message)));
        }
        if self.lists_emergency_numbers()
            && encoded_bytes(&self.emergency_routes()) > ROUTES_BYTES_MAX
        {
            let message = messages::emergency_routes_too_large(ROUTES_BYTES_MAX);
            problems.push((0, "emergency_numbers", message));
        }
        problems
    }

    /// What is wrong with `[https]`, with what only the whole file shows.
    pub(super) fn https_problems(&self) -> Vec<(&'static str, String)> {
        let mut problems = self.https.problems();
        if self.https.redirect == Some(self.http.listen) {
            let message = "this is the address of [http] listen, which redirects to HTTPS by \
                           itself";
            problems.push(("redirect", message.to_owned()));
        }
        if !self.https.names.is_empty()
            && self.cluster.member.len() > 1
            && self.cluster.member.iter().any(|member| member.http.is_none())
        {
            let message = "the nodes share the certificate by HTTP: set http for each member";
            problems.push(("names", message.to_owned()));
        }
        problems
    }
}
