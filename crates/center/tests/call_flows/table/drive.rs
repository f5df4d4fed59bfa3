//! Plays each way.

use tandem_center::dialer::{DialerCommand, Taker, Terms};
use tandem_center::directory::Mobile;
use tandem_center::flow::IvrResult;
use tandem_center::service::{Instruct, Instruction};
use tandem_center::{
    AgentCommand, CallId, Cause, Command, Route, Seen, ServiceId, SupervisionMode,
};

use super::centre::CUSTOMER;
use super::ways::{Ending, Move, Start, Take};
use crate::people::{config_of, forwarding_of};
use crate::script::{Script, agent, leg, not_ready, queue};

const CALLS_BACK: &str = "start = 'ask'\n[steps.ask]\ndo = 'play'\nprompts = 'Wait.'\nnext = 'back'\n\
    [steps.back]\ndo = 'call_back'\non_failure = 'ask'\n";

impl Start {
    /// Whether the number is a customer's, and not dialled by staff.
    pub(super) fn has_customers_number(self) -> bool {
        matches!(self, Self::Link | Self::CallBack | Self::Campaign | Self::CampaignByAgent)
    }

    /// Plays it until a trunk is asked for this number, if that is allowed.
    pub(super) fn play(self, script: &mut Script, number: &str) {
        match self {
            Self::Desk | Self::Link => {
                let scheme = if self == Self::Link { "tel:" } else { "" };
                if script.agent_dials("ana", &format!("{scheme}{number}")).is_ok() {
                    script.answers_ringing();
                }
            }
            Self::Phone => _ = script.phone_dials("ana", number),
            Self::CallBack => calls_back(script, number),
            Self::Campaign => _ = dials_lead(script, number, Taker::Queue),
            Self::CampaignByAgent => {
                if dials_lead(script, number, Taker::Ready(agent("ana"))).is_some() {
                    script.answers_ringing();
                }
            }
            Self::Fax => drop(script.dials_fax(number)),
            Self::AgentsMobile => {
                script.configures(|all| {
                    config_of(all, "cyd").device = format!("tel:{number}").into();
                });
                script.comes_in(CUSTOMER, "23");
            }
            Self::FollowMe => {
                let mobile = Mobile { number: number.into(), rings_together: false };
                script.configures(|all| forwarding_of(all, "cyd").mobile = Some(mobile));
                let call = script.comes_in(CUSTOMER, "23");
                script.fails(call, 1, 480);
            }
        }
    }
}

fn calls_back(script: &mut Script, number: &str) {
    script.configures(|all| {
        all.flows.insert("back".into(), CALLS_BACK.into());
        all.queues.get_mut(&queue("front")).expect("it is there").waiting_flow =
            Some("back".into());
    });
    script.becomes("ana", not_ready("lunch"));
    let call = script.comes_in(number, "100");
    script.acts(call, IvrResult::Finished);
    if script.call(call).call_back().is_some() {
        script.is_ready("ana");
        script.answers_ringing();
    }
}

pub(crate) fn dials_lead(script: &mut Script, number: &str, taker: Taker) -> Option<CallId> {
    let terms = Box::new(Terms { trunks: vec!["carrier".into()], ..crate::campaigns::terms() });
    script.gives(Command::Dialer(DialerCommand::SetTerms { campaign: 1, terms }));
    let mut batch = script.batch(script.index.cast_signed(), taker);
    batch.tickets[0].number = number.into();
    script.proposes(&batch).ok()
}

impl Move {
    /// Whether Ana stays with the customer until the other side has answered.
    pub(super) fn waits_for_answer(self) -> bool {
        matches!(self, Self::Attended | Self::Conference | Self::ReferAttended)
    }

    /// Whether the call is sent before Ana has talked in it.
    pub(super) fn is_before_answer(self) -> bool {
        self == Self::Deflect
    }

    /// Plays it until `to` rings, if that is allowed. Ana talks in `call`, or is offered it.
    pub(crate) fn begin(self, script: &mut Script, call: CallId, to: &str) {
        let route = script.center.directory().route_of(to).cloned();
        let route = route.unwrap_or_else(|| Route::Outside(to.into()));
        match self {
            Self::Blind => drop(script.transfers("ana", call, Some(to))),
            Self::Attended | Self::Conference => drop(script.consults("ana", call, to)),
            Self::Early | Self::HangUpWhileConsulting => {
                if script.consults("ana", call, to).is_ok() {
                    self.leave(script, call);
                }
            }
            Self::Deflect => {
                drop(script.commands("ana", AgentCommand::Deflect { call, to: to.into() }));
            }
            Self::ReferBlind => drop(script.refers(call, script.leg_of("ana", call), to)),
            Self::ReferAttended | Self::ReferEarly => {
                script.phone_holds(call, script.leg_of("ana", call), true);
                let other = script.phone_dials("ana", to);
                if self == Self::ReferEarly && !script.call(other).has_ended() && to != "*97" {
                    self.leave(script, call);
                }
            }
            Self::ReferByTrunk => {
                script.transfers("ana", call, Some("7700")).expect("the trunk takes it");
                script.answers_ringing();
                let (leg, to) = (leg(script.call(call).next_leg - 1), to.into());
                drop(script.tries(Seen::ReferredByTrunk { leg, to, replaces: None }.of(call)));
            }
            Self::Flow | Self::Program => through_flow(script, call, to, self == Self::Program),
            Self::RoutedNumber | Self::Overflow => {
                script.configures(|all| {
                    let mut empty = all.queues[&queue("front")].clone();
                    (empty.max_wait_seconds, empty.overflow) = (1, Some(route.clone()));
                    all.queues.insert(queue("empty"), empty);
                    all.numbers.insert("50".into(), route);
                    all.numbers.insert("51".into(), Route::Queue(queue("empty")));
                });
                drop(script.transfers(
                    "ana",
                    call,
                    Some(if self == Self::Overflow { "51" } else { "50" }),
                ));
                script.after_seconds(1);
            }
            Self::ForwardBySettings | Self::ForwardByPhone | Self::ForwardAll => {
                self.forward(script, call, (to, route));
            }
        }
    }

    /// Ana transfers to Dee, who forwards.
    fn forward(self, script: &mut Script, call: CallId, (to, route): (&str, Route)) {
        if self == Self::ForwardBySettings {
            script.configures(|all| forwarding_of(all, "dee").no_answer = Some(route));
        } else if self == Self::ForwardAll {
            let code = script.phone_dials("dee", &format!("*72{to}"));
            script.is_told(code);
        }
        script.transfers("ana", call, Some("24")).expect("Dee is there");
        let Some(leg) = script.call(call).leg_of(&agent("dee")) else { return };
        if self == Self::ForwardByPhone {
            script.gives(Seen::Forwarded { leg, to: to.into() }.of(call));
        } else {
            script.fails(call, leg.0, 480);
        }
    }

    /// Ana completes the transfer.
    pub(super) fn leave(self, script: &mut Script, call: CallId) {
        let done = if matches!(self, Self::ReferAttended | Self::ReferEarly) {
            let own = script.live_calls().find(|other| other.id != call).expect("a second call");
            script.refers_with(call, script.leg_of("ana", call), own.id)
        } else if matches!(self, Self::Attended | Self::Early) {
            script.transfers("ana", call, None)
        } else {
            if self == Self::Conference {
                script.conferences("ana", call).expect("both are there");
            }
            script.hangs_up("ana", call)
        };
        done.expect("she may leave");
    }
}

fn through_flow(script: &mut Script, call: CallId, to: &str, is_program: bool) {
    let step = if is_program {
        "do = 'service'\nservice = 'crm'\nnext = 'end'\non_error = 'end'\n[steps.end]\ndo = 'enqueue'\nqueue = 'front'".into()
    } else {
        format!("do = 'transfer'\nnumber = '{to}'")
    };
    script.configures(|all| {
        all.flows.insert("on".into(), format!("start = 'on'\n[steps.on]\n{step}\n").into());
        all.numbers.insert("50".into(), Route::Flow("on".into()));
    });
    script.transfers("ana", call, Some("50")).expect("the flow is there");
    if is_program {
        let (service, command) =
            (ServiceId::parse("crm").expect("it is a name"), script.next_command());
        let instruction = Instruction::Transfer { number: to.into() };
        drop(script.tries(Command::Instruct(Box::new(Instruct {
            service,
            call,
            instruction,
            command,
        }))));
    }
}

impl Take {
    /// Plays it until a colleague talks with the customer. Returns their name.
    pub(super) fn play(self, script: &mut Script, call: CallId) -> &'static str {
        match self {
            Self::ParkAndPickUp => {
                script.commands("ana", AgentCommand::Park { call }).expect("a slot is free");
                script.commands("bob", AgentCommand::PickUp { slot: 1 }).expect("it is there");
                script.answers_ringing();
            }
            Self::ParkKeyAndCode => {
                script.refers(call, script.leg_of("ana", call), "*853").expect("the slot is free");
                assert_eq!(
                    (script.center.parked_in(Some(3)), script.sent()),
                    (Some((3, call)), vec![])
                );
                script.phone_dials("bob", "*853");
            }
            Self::PickUpRinging => {
                Move::ReferEarly.begin(script, call, "23");
                script.phone_dials("bob", "**23");
            }
            Self::BySupervisor => {
                let (of, mode) = (agent("ana"), SupervisionMode::Listen);
                script
                    .commands("sue", AgentCommand::Supervise { of: of.clone(), mode })
                    .expect("she may");
                script.answers_ringing();
                script.commands("sue", AgentCommand::TakeOver { of }).expect("she listens");
                return "sue";
            }
            Self::MoveToQueue => {
                script.becomes("ana", not_ready("lunch"));
                script.transfers("ana", call, Some("100")).expect("the queue is there");
                let order = AgentCommand::MoveToQueue { call, queue: queue("sales") };
                script.commands("sue", order).expect("it waits");
                script.answers_ringing();
            }
        }
        "bob"
    }
}

impl Ending {
    /// Ends the conversation of the customer's leg and one other.
    pub(super) fn play(self, script: &mut Script, call: CallId, (customer, other): (u16, u16)) {
        let name = script.call(call).legs[&leg(other)].role.agent().map(ToString::to_string);
        match (self, name) {
            (Self::Customer, _) => _ = script.ends(call, customer),
            (Self::CustomerLost, _) => {
                script.gives(Seen::LegEnded { leg: leg(customer), cause: Cause::Lost }.of(call));
            }
            (Self::Desk, Some(name)) => {
                script.hangs_up(&name, call).expect("it is their call");
            }
            (Self::Phone | Self::Desk, _) => _ = script.ends(call, other),
            (Self::Supervisor, _) => {
                script.commands("sue", AgentCommand::EndCall { call }).expect("she may");
            }
        }
    }
}
