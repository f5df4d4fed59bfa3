//! Follows a possible call through screening, rules, flows and queues, with a branch for each key and each overflow.
//!
//! Rules and flows are decided by the code that decides real calls. Agent states and waiting callers are ignored.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::directory::{Asked, Destination, MOBILE, Misfit, Plan, QueueConfig, Staffing};
use tandem_center::flow::{
    self, Action, CALLED_NUMBER, CALLER_NUMBER, Context, Flow, Next, Prompt, Step, StepName,
    Variables, Warnings,
};
use tandem_center::{AgentId, Center, Directory, QueueId, Route};
use tandem_settings::config::Config;

use super::WayView;
use super::steps::{RouteObject, RouteStep, RouteStepKind as Kind};

/// Menus that lead to each other have more paths than anybody reads.
const STEPS_MAX: usize = 300;
const AGENTS_NAMED_MAX: usize = 20;

/// A possible call, and who wants to know about it.
#[derive(Clone, Copy)]
pub(super) struct Question<'a> {
    pub(super) called: &'a str,
    pub(super) asked: Asked<'a>,
    /// For the names that the directory does not have.
    pub(super) config: Option<&'a Config>,
    /// Only administrators see what is inside flows and queues, and people's outside numbers.
    pub(super) is_detailed: bool,
}

struct Walk<'a> {
    center: &'a Center,
    directory: &'a Directory,
    question: Question<'a>,
    view: WayView,
    branch: Branch,
}

/// What is restored when a branch ends.
#[derive(Clone, Default)]
struct Branch {
    depth: usize,
    /// `to` and `why` describe the call only up to its first flow, and no branches.
    is_past_summary: bool,
    visited: Vec<String>,
    variables: Variables,
}

pub(super) fn follow(center: &Center, question: Question<'_>) -> WayView {
    let view = WayView { at: question.asked.at.0, ..WayView::default() };
    let mut walk =
        Walk { center, directory: center.directory(), question, view, branch: Branch::default() };
    walk.arrive();
    walk.view
}

impl Walk<'_> {
    fn arrive(&mut self) {
        let (directory, Question { called, asked, config, .. }) = (self.directory, self.question);
        if let Some(status) = directory.refuses(asked.caller) {
            self.why("the screening refuses the caller".to_owned());
            self.add(Kind::Blocked, "", [object("screen", "all", "")]);
            return self.route(&Route::Reject(status));
        }
        if let Some(class) = directory.class_of(asked.caller, called) {
            self.why(format!("the caller is of class {}", class.name));
            self.add(Kind::Class, "", [object("class", "all", &class.name)]);
        }
        let Some(route) = directory.route_of(called) else {
            self.why(format!("there is no number {called}"));
            self.add(Kind::UnknownNumber, called, []);
            return self.route(&Route::Reject(404));
        };
        let mut entries =
            config.into_iter().flat_map(|config| &config.number).map(|entry| entry.number.as_str());
        let is_dialled = |number: &&str| {
            directory.numbers.get(*number).is_some_and(|own| std::ptr::eq(own, route))
        };
        if let Some(number) = entries.find(is_dialled) {
            self.add(Kind::Number, "", [object("number", number, number)]);
        }
        self.branch.variables.set(CALLER_NUMBER, asked.caller);
        self.branch.variables.set(CALLED_NUMBER, called);
        self.route(route);
    }

    fn route(&mut self, route: &Route) {
        if !self.branch.is_past_summary {
            self.view.to = route.to_string();
        }
        let directory = self.directory;
        match route {
            Route::Plan(number) => match directory.plans.get(number) {
                Some(plan) => self.plan(number, plan),
                None => self.add(Kind::Unreachable, number, []),
            },
            Route::Queue(id) => self.queue(id.as_str()),
            Route::Flow(name) => self.flow(name),
            Route::Agent(id) => self.ring(id),
            Route::Outside(number) => {
                self.add(Kind::Outside, number, []);
                self.trunks(number, self.center.destination_of(route));
            }
            Route::Target(uri) => self.add(Kind::Outside, uri, []),
            Route::Echo => self.add(Kind::Echo, "", []),
            Route::Reject(status) => self.add(Kind::Rejected, status, []),
        }
    }

    /// Follows a direct call to a person.
    fn ring(&mut self, id: &AgentId) {
        let (center, named) = (self.center, self.person(id));
        if !self.visit(&named, "") {
            return;
        }
        let forwarded = center.agent(id).and_then(|person| {
            let to = person.forwards_to.as_ref()?;
            Some((to, center.forwarding_destination(to).ok()?))
        });
        if let Some((to, destination)) = forwarded {
            self.why(format!("{id} forwards all calls"));
            self.add(Kind::ForwardsAll, "", [named]);
            match destination {
                Destination::Inside(route) => self.route(&route),
                Destination::Outside(_) if self.question.is_detailed => {
                    self.route(&Route::Outside(Arc::clone(to)));
                }
                Destination::Outside(_) => {}
            }
            return;
        }
        let Some(person) = self.directory.agents.get(id) else {
            return self.add(Kind::Person, "", [named]);
        };
        let mut people = self.question.config.into_iter().flat_map(|config| &config.agent);
        if people.any(|entry| entry.id.as_str() == id.as_str() && entry.suspended) {
            self.why(format!("{id} is suspended"));
            let forwarding = person.forwarding.as_deref().cloned().unwrap_or_default();
            return match forwarding.signed_out {
                Some(Route::Outside(_)) if !self.question.is_detailed => {}
                Some(route) => self.route(&route),
                None if forwarding.voicemail => self.add(Kind::Voicemail, "", [named]),
                None => self.route(&Route::Reject(480)),
            };
        }
        self.add(Kind::Person, "", [named]);
        if let Some(number) = person.device.strip_prefix(MOBILE) {
            self.mobile(number);
        }
        if let Some(mobile) = person.forwarding.as_ref().and_then(|of| of.mobile.as_ref()) {
            let (kind, when) = if mobile.rings_together {
                (Kind::MobileTogether, "together with")
            } else {
                (Kind::MobileAfter, "after")
            };
            self.why(format!("the mobile of {id} rings {when} their phone"));
            self.add(kind, "", []);
            self.mobile(&mobile.number);
        }
    }

    fn mobile(&mut self, number: &str) {
        if self.question.is_detailed {
            self.trunks(number, self.center.transfer_target(number, None));
        }
    }

    /// Adds what each trunk is sent for a number that leads there.
    fn trunks(&mut self, number: &str, destination: Option<Destination>) {
        let trunks = match destination {
            Some(Destination::Outside(way)) => self.center.trunks_of_way(&way),
            Some(Destination::Inside(_)) | None => Vec::new(),
        };
        if trunks.is_empty() {
            self.why(format!("no trunk takes {number}, or a call limit has closed it"));
            self.add(Kind::NoTrunk, number, []);
        }
        for (id, sent) in trunks {
            let mut all = self.question.config.into_iter().flat_map(|config| &config.trunk);
            let trunk = all.find(|trunk| trunk.name.as_str() == &*id);
            let label = trunk.and_then(|trunk| trunk.label.as_deref()).unwrap_or(&id);
            self.why(format!("trunk {id} is sent {sent}"));
            self.add(Kind::Sent, sent, [object("trunk", &id, label)]);
        }
    }

    fn plan(&mut self, number: &str, plan: &Plan) {
        let (directory, asked) = (self.directory, self.question.asked);
        let entry = || [object("number", number, number)];
        let mut percent_left = 100;
        for (place, rule) in (1_usize..).zip(&plan.rules) {
            let (route, share) = (&rule.route, rule.share.unwrap_or(100));
            if let Some(misfit) = rule.misfit(directory, &asked) {
                self.why(format!("rule {place} does not match: {misfit}"));
                let kind = match misfit {
                    Misfit::IsClosed(calendar) | Misfit::IsOpen(calendar) => {
                        self.hours(calendar);
                        Kind::RuleForOtherTimes
                    }
                    Misfit::Caller => Kind::RuleForOtherCallers,
                    Misfit::Site => Kind::RuleForOtherSite,
                };
                self.add(kind, place, entry());
                continue;
            }
            for calendar in rule.open.iter().chain(&rule.closed) {
                self.hours(calendar);
            }
            self.why(if share < 100 {
                format!("rule {place} matches, and sends {share} of 100 calls to {route}")
            } else {
                format!("rule {place} matches: {route}")
            });
            if share >= percent_left {
                self.add(Kind::RuleMatches, place, entry());
                return self.route(route);
            }
            percent_left -= share;
            self.fork(Kind::Share, share, |walk| walk.route(route));
        }
        self.why(format!("otherwise: {}", plan.otherwise));
        self.route(&plan.otherwise);
    }

    fn queue(&mut self, id: &str) {
        let (directory, named) = (self.directory, self.queue_object(id));
        let Some(queue) = QueueId::parse(id).ok().and_then(|id| directory.queues.get(&id)) else {
            return self.add(Kind::Unreachable, id, []);
        };
        if !self.visit(&named, "") {
            return;
        }
        if let Some(calendar) = queue.opening.as_ref().map(|opening| &opening.calendar) {
            if !self.hours(calendar) {
                self.why(format!("queue {id} is closed by {calendar}"));
                self.add(Kind::QueueClosed, "", [named]);
                return self.overflow(queue, queue.distribution.detours.closed.as_ref());
            }
            self.why(format!("queue {id} is open by {calendar}"));
        }
        self.add(Kind::Queue, "", [named]);
        if self.question.is_detailed {
            self.wait(id, queue);
        }
    }

    fn wait(&mut self, id: &str, queue: &QueueConfig) {
        let (directory, rules) = (self.directory, &queue.distribution);
        let people = self.question.config.into_iter().flat_map(|config| &config.agent);
        let suspended = Vec::from_iter(people.filter(|of| of.suspended).map(|of| of.id.as_str()));
        let agents = Vec::from_iter(
            directory
                .agents
                .iter()
                .filter(|(person, _)| !suspended.contains(&person.as_str()))
                .filter(|(_, agent)| agent.queues.iter().any(|own| own.as_str() == id)),
        );
        let named =
            Vec::from_iter(agents.iter().take(AGENTS_NAMED_MAX).map(|(id, _)| self.person(id)));
        self.add(
            if agents.is_empty() { Kind::NoAgents } else { Kind::Agents },
            agents.len(),
            named,
        );
        if [rules.join_needs, rules.stay_needs] != [Staffing::Nothing; 2] {
            self.fork(Kind::IfUnstaffed, "", |walk| {
                walk.overflow(queue, rules.detours.empty.as_ref());
            });
        }
        for (kind, limit, route) in [
            (Kind::IfWaited, queue.max_wait_seconds, &rules.detours.wait),
            (Kind::IfFull, queue.max_length, &rules.detours.full),
        ] {
            if limit > 0 {
                self.fork(kind, limit, |walk| walk.overflow(queue, route.as_ref()));
            }
        }
    }

    fn overflow(&mut self, queue: &QueueConfig, detour: Option<&Route>) {
        if let Some(route) = detour.or(queue.overflow.as_ref()) {
            return self.route(route);
        }
        self.why("no overflow is set for its callers: their call is ended".to_owned());
        self.add(Kind::HangUp, "", []);
    }

    fn flow(&mut self, name: &Arc<str>) {
        self.branch.is_past_summary = true;
        let Some((_, flow)) = self.center.present_version(name) else {
            return self.add(Kind::Unreachable, name, []);
        };
        let named = flow_object(&flow);
        if !self.visit(&named, "") {
            return;
        }
        match name.split_once(':') {
            Some(("voicemail", id)) => {
                return self.add(Kind::Voicemail, "", [self.queue_object(id)]);
            }
            Some(("fax", _)) => return self.add(Kind::Fax, "", []),
            Some(_) | None => self.add(Kind::Flow, "", [named]),
        }
        if self.question.is_detailed {
            for (variable, value) in &flow.variables {
                self.branch.variables.set(variable, value);
            }
            self.run(&flow, &flow.start);
        }
    }

    /// Interprets a flow from this step to where it waits or ends.
    fn run(&mut self, flow: &Flow, from: &StepName) {
        let (directory, at) = (self.directory, self.question.asked.at);
        let calendars = RefCell::new(BTreeMap::new());
        let open = |name: &str| {
            *calendars
                .borrow_mut()
                .entry(name.to_owned())
                .or_insert_with(|| directory.is_open(name, at))
        };
        let context = Context {
            open: &open,
            rated: &mut Vec::new(),
            warnings: Some(&mut Warnings::default()),
        };
        let next = flow::go_to(flow, (Arc::clone(from), true), &mut self.branch.variables, context);
        for calendar in calendars.take().keys() {
            self.hours(calendar);
        }
        match next {
            Next::Act(position, action) => self.act(flow, &position.step, action),
            Next::Enqueue { queue, .. } => self.queue(&queue),
            Next::Transfer { number, route, .. } => {
                match self.center.transfer_target(&number, route.as_ref()) {
                    Some(Destination::Inside(route)) => self.route(&route),
                    outside @ Some(Destination::Outside(_)) => {
                        self.add(Kind::Outside, &number, []);
                        self.trunks(&number, outside);
                    }
                    None => self.add(Kind::Unreachable, number, []),
                }
            }
            Next::HangUp { .. } => self.add(Kind::HangUp, "", []),
            Next::CallBack { otherwise, .. } => {
                // Only a caller who waits in a queue is called back.
                if self.visit(&flow_object(flow), &format!("after {from}")) {
                    self.run(flow, &otherwise);
                }
            }
        }
    }

    fn act(&mut self, flow: &Flow, name: &str, action: Action) {
        if !self.visit(&flow_object(flow), name) {
            return;
        }
        if let Action::Play { prompts, .. } | Action::Collect { prompts, .. } =
            action.without_speech()
        {
            let texts = prompts.into_iter().filter_map(|prompt| match prompt {
                Prompt::File(text) | Prompt::Text { text, .. } => Some(text),
                Prompt::Voicemail(_) => None,
            });
            self.add(Kind::Hears, Vec::from_iter(texts).join(" "), []);
        }
        match flow.step(name) {
            Some(Step::Play { next, .. }) => self.run(flow, next),
            Some(Step::Music { next, .. }) => {
                self.add(Kind::Hears, "♪", []);
                self.run(flow, next);
            }
            Some(Step::Menu(menu)) => {
                for (key, next) in &menu.choices {
                    self.fork(Kind::IfKey, key, |walk| walk.run(flow, next));
                }
                self.fork(Kind::IfNoKey, "", |walk| walk.run(flow, &menu.listen.on_failure));
            }
            Some(Step::Record(message)) => {
                self.add(Kind::Voicemail, "", [self.queue_object(&message.queue)]);
            }
            Some(Step::Fax(_)) => self.add(Kind::Fax, "", []),
            // What follows an input or a look-up is not known. The second target of each such step is its failure.
            step => {
                self.add(Kind::Depends, "", [flow_object(flow)]);
                self.tasks(flow, name);
                if let Some(failure) = step.and_then(|step| step.targets().get(1).copied()) {
                    self.fork(Kind::IfFailed, "", |walk| walk.run(flow, failure));
                }
            }
        }
    }

    /// Adds a branch for each task of a `bot` step. Where slots may decide the way, it is not followed.
    fn tasks(&mut self, flow: &Flow, step: &str) {
        let Some(bot) = flow.bot(step) else { return };
        let language = flow.spoken_language(&self.branch.variables);
        for task in bot.tasks.iter().filter_map(|id| flow.task(id)) {
            let title = task.title.render(&language, &self.branch.variables);
            let is_queue = matches!(flow.step(&task.step), Some(Step::Enqueue { .. }));
            self.fork(Kind::IfTask, title, |walk| {
                if is_queue || task.slots.is_empty() {
                    walk.run(flow, &task.step);
                } else {
                    walk.add(Kind::Depends, "", [flow_object(flow)]);
                }
            });
        }
    }

    /// Adds a calendar's state, and returns whether it is open.
    fn hours(&mut self, id: &str) -> bool {
        let is_open = self.directory.is_open(id, self.question.asked.at);
        let mut calendars = self.question.config.into_iter().flat_map(|config| &config.calendar);
        let label = calendars
            .find(|calendar| calendar.name.as_str() == id)
            .and_then(|calendar| calendar.label.as_deref());
        let named = object("calendar", id, label.unwrap_or(id));
        self.add(if is_open { Kind::Open } else { Kind::Closed }, "", [named]);
        is_open
    }

    fn fork(&mut self, kind: Kind, value: impl ToString, follow: impl FnOnce(&mut Self)) {
        self.add(kind, value, []);
        if self.view.is_truncated {
            return;
        }
        let parent = self.branch.clone();
        (self.branch.depth, self.branch.is_past_summary) = (parent.depth + 1, true);
        follow(self);
        self.branch = parent;
    }

    /// Whether to go on: not if this branch has been here before.
    fn visit(&mut self, object: &RouteObject, step: &str) -> bool {
        let place = format!("{} {} {step}", object.kind, object.id);
        if self.branch.visited.contains(&place) {
            self.add(Kind::Returns, "", [object.clone()]);
            return false;
        }
        self.branch.visited.push(place);
        !(self.view.is_truncated && self.branch.is_past_summary)
    }

    fn add(&mut self, kind: Kind, value: impl ToString, objects: impl Into<Vec<RouteObject>>) {
        self.view.is_truncated = self.view.path.len() == STEPS_MAX;
        if !self.view.is_truncated {
            let (value, objects) = (value.to_string(), objects.into());
            self.view.path.push(RouteStep { depth: self.branch.depth, kind, value, objects });
        }
    }

    fn why(&mut self, decision: String) {
        if !self.branch.is_past_summary {
            self.view.why.push(decision);
        }
    }

    fn person(&self, id: &AgentId) -> RouteObject {
        let name = self.directory.agents.get(id).map_or(id.as_str(), |agent| &*agent.name);
        object("agent", id.as_str(), name)
    }

    fn queue_object(&self, id: &str) -> RouteObject {
        let queue = QueueId::parse(id).ok().and_then(|id| self.directory.queues.get(&id));
        object("queue", id, queue.map_or(id, |queue| &*queue.label))
    }
}

/// A generated flow stands for what it is made of, such as a service.
fn flow_object(flow: &Flow) -> RouteObject {
    let (kind, id) = flow.name.split_once(':').unwrap_or(("flow", &*flow.name));
    object(kind, id, if flow.title.is_empty() { id } else { &flow.title })
}

fn object(kind: &str, id: &str, name: &str) -> RouteObject {
    RouteObject { kind: kind.to_owned(), id: id.to_owned(), name: name.to_owned() }
}
