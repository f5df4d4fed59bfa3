//! The replicated directory, as the configuration files describe it.
//!
//! Every node makes it in the same way from the same files, byte for byte, so that nodes with
//! equal files propose nothing. That is why a clear password is hashed with a salt derived from
//! the person's id and not with a random one; only passwords for trying things out are given in
//! clear.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use argon2::password_hash::PasswordHasher as _;
use argon2::{Argon2, Params, PasswordHash};
use sha2::{Digest as _, Sha256};
use tandem_center::calendar::Zone;
use tandem_center::directory::{
    AgentConfig, AnswersOn, Blocked, CallBacks, CallerClass, Detours, Distribution, Limits,
    Opening, OutboundRule, PasswordHash as CenterHash, QueueConfig, Role, Screening, Strategy,
    TrunkConfig,
};
use tandem_center::flow::FlowName;
use tandem_center::names::tidied;
use tandem_center::recordings::Retention;
use tandem_center::service::{Permission, ServiceConfig};
use tandem_center::{AgentId, Directory, NodeId, QueueId, Route, directory as center, fax};

use super::Config;
use super::calendar::{Calendar, Closing, zones};
use super::destination::Destination;
use super::distribution::{Class, Member, Ring, pattern, skills};
use super::entries::{self, Agent, Queue, ScreenAction};
use super::services::{May, Service};
use super::trunk::Trunk;
use super::trunk_rewrite::RewriteRule;
use super::types::{
    CallsPerSecond, Dialled, KeepDays, Name, Penalty, ServiceCallsMax, SipUri, TrunkCallsMax,
};
use crate::passwords::HASH_BYTES;

impl Config {
    /// The directory with these flows.
    #[must_use]
    pub fn directory(&self, flows: BTreeMap<FlowName, Arc<str>>) -> Directory {
        self.directory_with(flows, password)
    }

    /// The same without people, which is enough to tell where a number leads.
    #[must_use]
    pub fn dial_plan(&self, flows: BTreeMap<FlowName, Arc<str>>) -> Directory {
        self.directory_of(flows, BTreeMap::new())
    }

    /// The same with stand-ins for the hashes of clear passwords, so that it can be checked before they are hashed.
    #[must_use]
    pub fn directory_before_hashing(&self, flows: BTreeMap<FlowName, Arc<str>>) -> Directory {
        self.directory_with(flows, |agent| match agent.password {
            Some(_) => CenterHash("-".repeat(HASH_BYTES).into()),
            None => password(agent),
        })
    }

    fn directory_with(
        &self,
        flows: BTreeMap<FlowName, Arc<str>>,
        password: fn(&Agent) -> CenterHash,
    ) -> Directory {
        let agents =
            self.people().map(|of| (agent_id(&of.id), self.agent_config(&of, password(&of))));
        self.directory_of(flows, agents.collect())
    }

    fn directory_of(
        &self,
        mut flows: BTreeMap<FlowName, Arc<str>>,
        agents: BTreeMap<AgentId, AgentConfig>,
    ) -> Directory {
        self.add_voicemail_flows(&mut flows);
        flows.extend(self.flows_of_services());
        let mut numbers: BTreeMap<Arc<str>, Route> =
            self.number.iter().map(|entry| (text_of(&entry.number), entry.route(self))).collect();
        numbers.extend(self.agent.iter().filter_map(|person| {
            Some((text_of(person.extension.as_ref()?), Route::Agent(agent_id(&person.id))))
        }));
        for line in &self.fax_lines {
            let id = line.id.as_str();
            flows.insert(fax::flow_name(id), fax::flow_text(id));
            // A `[[number]]` comes first, so that voice and fax can share one.
            numbers.entry(line.number.as_str().into()).or_insert(Route::Flow(fax::flow_name(id)));
        }
        let queues = self.queue.iter().map(|queue| (queue_id(&queue.id), config(queue, self)));
        Directory {
            screening: self.screening(),
            queues: queues.collect(),
            agents,
            trunks: self
                .trunk
                .iter()
                .map(|trunk| (text(&trunk.name), trunk_config(trunk)))
                .collect(),
            outbound: self.trunk.iter().map(outbound).collect(),
            sites: self
                .cluster
                .member
                .iter()
                .filter_map(|member| {
                    Some((NodeId(member.id.get().into()), text(member.site.as_ref()?)))
                })
                .collect(),
            flows,
            reasons: labels(&self.reasons),
            session_grace_seconds: self.http.session_grace_seconds.get(),
            classes: self.classes(),
            calendars: self.calendars(),
            zones: self.zones(),
            plans: self
                .number
                .iter()
                .filter_map(|entry| Some((text_of(&entry.number), entry.plan(self)?)))
                .collect(),
            phones: self
                .phone
                .iter()
                .map(|phone| (agent_id(&phone.name), self.device(&phone.name, &phone.device)))
                .collect(),
            ranges: self
                .number
                .iter()
                .filter(|entry| entry.prefix)
                .map(|entry| text_of(&entry.number))
                .collect(),
            retention: self.retention.iter().map(retention).collect(),
            numbers,
            services: self
                .service
                .iter()
                .map(|service| (service.service_id(), service.config()))
                .collect(),
            emergency_caller_ids: self.emergency_caller_ids().map(Arc::new),
            numbering: Some(Arc::new(self.numbering().rule())),
        }
    }

    /// The ids of the fax channels.
    #[must_use]
    pub fn fax_channels(&self) -> BTreeSet<String> {
        self.fax_lines.iter().map(|line| line.id.clone()).collect()
    }

    /// The flows to which numbers and other destinations lead.
    #[must_use]
    pub fn called_flows(&self) -> BTreeSet<String> {
        let answers = self.number.iter().flat_map(entries::Number::all_answers);
        let named =
            self.destinations().into_iter().filter_map(|(_, to)| Some(to.flow()?.to_owned()));
        answers.filter_map(|answers| Some(answers.flow?.to_string())).chain(named).collect()
    }

    /// The address-of-record under which the phone of `id` registers; the device of those who
    /// have no other.
    #[must_use]
    pub fn address_of_record(&self, id: &str) -> String {
        format!("sip:{id}@{}", self.sip.realm)
    }

    fn device(&self, name: &Name, given: &Option<SipUri>) -> Arc<str> {
        let registered = || self.address_of_record(name.as_str());
        given.as_ref().map_or_else(registered, ToString::to_string).into()
    }

    fn agent_config(&self, agent: &Agent, password: CenterHash) -> AgentConfig {
        AgentConfig {
            name: tidied(agent.display_name()).into(),
            role: match self.role_of(agent) {
                entries::Role::Handler => Role::Handler,
                entries::Role::Agent => Role::Agent,
                entries::Role::Supervisor => Role::Supervisor,
                entries::Role::Administrator => Role::Administrator,
            },
            password,
            device: match &agent.mobile {
                _ if agent.suspended => self.device(&agent.id, &None),
                Some(number) => format!("{}{}", center::MOBILE, number.as_str()).into(),
                None => self.device(&agent.id, &agent.device),
            },
            answers_on: match agent.answers_on {
                entries::AnswersOn::Phone => AnswersOn::Phone,
                entries::AnswersOn::Desk => AnswersOn::Desk,
                entries::AnswersOn::Auto => AnswersOn::Auto,
            },
            always_ready: agent.always_ready && !agent.suspended,
            queues: agent.queues.iter().map(queue_id).collect(),
            shows: agent.shows.as_ref().map(|number| number.as_str().into()),
            skills: skills(&agent.skills),
            supervises: agent.supervises.iter().map(queue_id).collect(),
            forwarding: self.forwarding_of(agent),
        }
    }

    fn screening(&self) -> Screening {
        let mut screening = Screening::default();
        for entry in &self.screen {
            let pattern = match entry.pattern.as_str() {
                "*" if entry.action == ScreenAction::Deny => {
                    screening.allowed_only = true;
                    screening.status = entry.status.get();
                    continue;
                }
                _ => pattern(&entry.pattern),
            };
            match entry.action {
                ScreenAction::Allow => screening.allowed.push(pattern),
                ScreenAction::Deny => {
                    screening.blocked.push(Blocked { pattern, status: entry.status.get() });
                }
            }
        }
        screening
    }

    fn calendars(&self) -> BTreeMap<Arc<str>, tandem_center::calendar::Calendar> {
        let named = |calendar: &Calendar| (calendar.name.as_str().into(), calendar.of_directory());
        self.calendar.iter().map(named).collect()
    }

    /// The rules of the calendars' time zones, from this machine's current data.
    #[must_use]
    pub fn zones(&self) -> BTreeMap<Arc<str>, Zone> {
        zones(self.calendar.iter().map(|calendar| calendar.zone.as_str()))
    }

    fn classes(&self) -> Vec<CallerClass> {
        self.class.iter().map(Class::of_directory).collect()
    }

    /// The flows by which numbers lead to services.
    fn flows_of_services(&self) -> BTreeMap<FlowName, Arc<str>> {
        let flow = |service: &Service| (Service::flow_name(&service.id), service.flow());
        self.service.iter().map(flow).collect()
    }
}

impl Queue {
    fn opening(&self) -> Option<Opening> {
        let closing = match self.closing {
            Closing::Serve => center::Closing::Serve,
            Closing::SendOn => center::Closing::SendOn,
        };
        Some(Opening { calendar: self.calendar.as_ref()?.as_str().into(), closing })
    }

    fn distribution(&self, centre: &Config) -> Distribution {
        let way = |to: Option<&Destination>| to.map(|to| centre.route_to(to));
        let id = |name: &Name| QueueId::parse(name.as_str()).ok();
        let member = |member: &Member| {
            let of = center::Member {
                penalty: member.penalty.get(),
                rank: member.rank,
                weight: member.weight.get(),
                preference: member.preference.get(),
            };
            Some((AgentId::parse(member.agent.as_str()).ok()?, of))
        };
        let ring = |ring: &Ring| center::Ring {
            after_seconds: ring.after_seconds.get(),
            skills: skills(&ring.skills),
            queues: ring.queues.iter().filter_map(id).collect(),
            waives_caller: ring.waives_caller,
        };
        Distribution {
            members: self.member.iter().filter_map(member).collect(),
            rings: self.ring.iter().map(ring).collect(),
            age_seconds: self.age_seconds.get(),
            last_agent_seconds: self.last_agent_seconds.get(),
            no_answer_penalty: self.no_answer_penalty.map(Penalty::get),
            join_needs: self.join_needs.of_directory(),
            stay_needs: self.stay_needs.of_directory(),
            detours: Detours {
                full: way(self.overflow_full.as_ref()),
                wait: way(self.overflow_wait.as_ref()),
                empty: way(self.overflow_empty.as_ref()),
                closed: way(self.overflow_closed.as_ref()),
            },
        }
    }
}

impl Service {
    fn config(&self) -> ServiceConfig {
        let permission = |may: &May| match may {
            May::Play => Permission::Play,
            May::Collect => Permission::Collect,
            May::Enqueue => Permission::Enqueue,
        };
        let secret = self.secret.as_ref();
        let hash = secret.map(|secret| hash_for_trying(secret.reveal(), self.id.as_str()));
        ServiceConfig {
            secret: hash.map(|hash| CenterHash(hash.into())).unwrap_or_default(),
            patience_ms: self.patience_ms.get(),
            may: self.may.iter().map(permission).collect(),
            transfer_to: self.transfer_to.iter().map(pattern).collect(),
            calls_max: self.calls_max.map_or(0, ServiceCallsMax::get),
        }
    }
}

fn retention(entry: &entries::Retention) -> Retention {
    Retention {
        queue: entry.queue.as_ref().map(queue_id),
        disposition: entry.disposition.as_deref().map(Into::into),
        days: entry.keep_days.map(KeepDays::get),
    }
}

fn config(queue: &Queue, centre: &Config) -> QueueConfig {
    QueueConfig {
        label: tidied(queue.name.as_deref().unwrap_or(queue.id.as_str())).into(),
        strategy: match queue.strategy {
            entries::Strategy::LongestIdle => Strategy::LongestIdle,
            entries::Strategy::RoundRobin => Strategy::RoundRobin,
            entries::Strategy::RingAll => Strategy::RingAll,
            entries::Strategy::FewestCalls => Strategy::FewestCalls,
            entries::Strategy::LeastTalkTime => Strategy::LeastTalkTime,
            entries::Strategy::Linear => Strategy::Linear,
            entries::Strategy::WeightedRandom => Strategy::WeightedRandom,
            entries::Strategy::HighestLevel => Strategy::HighestLevel,
        },
        priority: queue.priority.get(),
        ring_seconds: queue.ring_seconds.get(),
        wrap_up_seconds: queue.wrap_up_seconds.get(),
        max_wait_seconds: queue.wait_seconds_max.get(),
        max_length: queue.length_max.get(),
        overflow: queue.overflow.as_ref().map(|to| centre.route_to(to)),
        answer: queue.answer,
        record: queue.record,
        dispositions: labels(&queue.dispositions),
        distribution: queue.distribution(centre),
        opening: queue.opening(),
        wrap_up_extension_seconds: queue.wrap_up_extension_seconds.get(),
        disposition_required: queue.disposition_required,
        disposition_seconds: queue.disposition_seconds.get(),
        after_flow: queue.after_flow.as_ref().map(text),
        waiting_flow: queue.waiting_flow.as_ref().map(text),
        call_backs: CallBacks {
            retry_seconds: queue.call_back_retry_minutes.get() * 60,
            tries: queue.call_back_tries.get(),
            wait_seconds_max: queue.call_back_minutes_max.get() * 60,
        },
    }
}

fn trunk_config(trunk: &Trunk) -> TrunkConfig {
    TrunkConfig {
        shows: trunk.shows.as_ref().map(|number| number.as_str().into()),
        ring_seconds: trunk.ring_seconds.get(),
        record: trunk.record,
        wrap_up_seconds: trunk.wrap_up_seconds.get(),
        priority: trunk.priority.get(),
        weight: trunk.weight.get(),
        failover: trunk.failover.iter().map(|status| status.get()).collect(),
        incoming: limits(trunk.calls_in_max, trunk.calls_in_per_second),
        outgoing: limits(trunk.calls_out_max, trunk.calls_out_per_second),
        rewrites: trunk.rewrite.iter().map(RewriteRule::of_directory).collect(),
    }
}

fn limits(calls: Option<TrunkCallsMax>, per_second: Option<CallsPerSecond>) -> Limits {
    Limits {
        calls: calls.map_or(0, TrunkCallsMax::get),
        per_second: per_second.map_or(0, CallsPerSecond::get),
    }
}

fn outbound(trunk: &Trunk) -> OutboundRule {
    let prefix = trunk.prefix.as_str();
    let strip = if trunk.strip_prefix { prefix.chars().count() } else { 0 };
    OutboundRule {
        prefix: prefix.into(),
        trunk: text(&trunk.name),
        strip: u8::try_from(strip).unwrap_or(u8::MAX),
        add: trunk.add_prefix.as_str().into(),
    }
}

fn password(agent: &Agent) -> CenterHash {
    match (&agent.password_hash, &agent.password) {
        (Some(hash), _) => CenterHash(hash.reveal().into()),
        (None, Some(password)) => {
            CenterHash(hash_for_trying(password.reveal(), agent.id.as_str()).into())
        }
        (None, None) => CenterHash::default(),
    }
}

/// Argon2 with a salt that only depends on the id, for the reason that the module gives.
///
/// The directory is built again for each check and publication, and a hash takes 20 ms, so hashes are remembered.
/// The tests start hundreds of nodes, and ask for the cheapest hash. That never applies to a password that a person sets.
fn hash_for_trying(password: &str, id: &str) -> String {
    const REMEMBERED_MAX: usize = 10_000;
    static HASHES: Mutex<BTreeMap<Vec<u8>, String>> = Mutex::new(BTreeMap::new());

    let salt = Sha256::new().chain_update(b"tandem ").chain_update(id).finalize();
    let key = Sha256::new().chain_update(salt).chain_update(password).finalize().to_vec();
    let mut hashes = HASHES.lock().unwrap_or_else(PoisonError::into_inner);
    if hashes.len() >= REMEMBERED_MAX {
        hashes.clear();
    }
    let hash = hashes.entry(key).or_insert_with(|| {
        let is_cheap = std::env::var_os("TANDEM_TEST_CHEAP_HASHES").is_some_and(|set| set == "1");
        let cheap = Params::new(Params::MIN_M_COST, 1, 1, None).ok().filter(|_| is_cheap);
        let hash: Result<PasswordHash, _> = Argon2::from(cheap.unwrap_or_default())
            .hash_password_with_salt(password.as_bytes(), &salt[..16]);
        hash.expect("a salt of 16 bytes and these parameters are valid").to_string()
    });
    hash.clone()
}

fn labels(names: &BTreeMap<Name, String>) -> BTreeMap<Arc<str>, Arc<str>> {
    names.iter().map(|(code, label)| (text(code), tidied(label).into())).collect()
}

fn text(name: &Name) -> Arc<str> {
    name.as_str().into()
}

fn text_of(number: &Dialled) -> Arc<str> {
    number.as_str().into()
}

fn queue_id(name: &Name) -> QueueId {
    QueueId::parse(name.as_str()).expect("the characters of a Name are among those of an id")
}

fn agent_id(name: &Name) -> AgentId {
    AgentId::parse(name.as_str()).expect("the characters of a Name are among those of an id")
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn parse(text: &str) -> Directory {
        let config = Config::parse(text, Path::new("test.toml")).unwrap();
        config.directory(BTreeMap::new())
    }

    #[test]
    fn equal_files_make_equal_directories() {
        let config = Config::built_in();
        let first = config.directory(BTreeMap::new());
        assert_eq!(first.hash(), config.directory(BTreeMap::new()).hash());
        let ana = &first.agents[&AgentId::parse("ana").unwrap()];
        let ben = &first.agents[&AgentId::parse("ben").unwrap()];
        assert!(ana.password.0.starts_with("$argon2id$"), "{}", ana.password.0);
        assert_ne!(ana.password, ben.password);
        assert_eq!(&*ana.device, "sip:ana@tandem");
    }

    #[test]
    fn screening_follows_the_entries() {
        let some = parse(
            "[[screen]]\npattern = \"+49*\"\naction = \"deny\"\n\
             [[screen]]\npattern = \"+4930\"\naction = \"allow\"\n\
             [[screen]]\npattern = \"anonymous\"\naction = \"deny\"\nstatus = 433\n",
        );
        assert_eq!(some.refuses("+49171"), Some(603));
        assert_eq!(some.refuses("+4930"), None);
        assert_eq!(some.refuses(""), Some(433));
        assert_eq!(some.refuses("+1"), None);
        let only = parse(
            "[[screen]]\npattern = \"*\"\naction = \"deny\"\nstatus = 403\n\
             [[screen]]\npattern = \"7*\"\naction = \"allow\"\n",
        );
        assert_eq!(only.refuses("+1"), Some(403));
        assert_eq!(only.refuses("71"), None);
    }

    #[test]
    fn numbers_are_written_as_people_do_it_and_compared_as_numbers() {
        let some = parse(
            "[numbering]\ncountry_code = \"49\"\nnational_prefix = \"0\"\n\
             [[number]]\nnumber = \"+49 (0)30 5551600\"\necho = true\n\
             [[screen]]\npattern = \"0711 555 16 01\"\naction = \"deny\"\n\
             [[screen]]\npattern = \"+49 89*\"\naction = \"deny\"\n",
        );
        assert_eq!(some.route_of("0305551600"), Some(&Route::Echo));
        assert_eq!(some.refuses("+497115551601"), Some(603));
        assert_eq!((some.refuses("089 1234567"), some.refuses("+4930")), (Some(603), None));
    }

    #[test]
    fn members_bring_their_sites() {
        let mut text =
            "[cluster]\nlisten = \"127.0.0.1:7001\"\nsecret = \"sixteen bytes or more\"\n"
                .to_owned();
        for (id, site) in [(1, "site = \"north\""), (2, "site = \"north\""), (3, "")] {
            text += &format!(
                "[[cluster.member]]\nid = {id}\naddress = \"127.0.0.1:700{id}\"\n{site}\n"
            );
        }
        let north = |id| (NodeId(id), "north".into());
        assert_eq!(parse(&text).sites, [north(1), north(2)].into());
    }

    #[test]
    fn a_dialled_number_goes_out_without_its_prefix() {
        let directory = parse(
            "[[trunk]]\nname = \"a\"\naddress = \"sip:x\"\nprefix = \"90\"\nstrip_prefix = true\n\
             add_prefix = \"+49\"\n",
        );
        let (prefix, number) = ("90".into(), "90171".into());
        let outside = tandem_center::directory::Outside { prefix, number };
        let ways: Vec<_> = directory.ways("90").map(|(rule, _)| rule.rewrite("90171")).collect();
        assert_eq!(ways, ["+49171".into()]);
        let destination = tandem_center::directory::Destination::Outside(outside);
        assert_eq!(directory.destination("90171"), Some(destination));
        assert_eq!(directory.destination("171"), None);
    }

    #[test]
    fn overflow_goes_where_the_number_leads() {
        let directory = parse(
            "[[number]]\nnumber = \"1\"\nqueue = \"b\"\n[[queue]]\nid = \"a\"\noverflow = \"1\"\n\
             [[queue]]\nid = \"b\"\n",
        );
        let queue = &directory.queues[&QueueId::parse("a").unwrap()];
        assert_eq!(queue.overflow, Some(Route::Queue(QueueId::parse("b").unwrap())));
    }
}
