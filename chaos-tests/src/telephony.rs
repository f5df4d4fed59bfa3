//! What only worlds of the newest version have: forwarding that loops, voicemail, mobiles, codes, and phones that get lost.
//!
//! It draws from streams of its own, so that the kept schedules of the oldest version stay the same storms.

use std::sync::Arc;

use tandem_center::directory::{Forwarding, MOBILE, Mobile};
use tandem_center::{Agent, CallId, Center, Directory, LegNumber, QueueId, Role, Route};

use crate::directory::agent;
use crate::ends::{Asks, EndId, Temper};
use crate::random::{Of, Random};
use crate::server::end_of;
use crate::world::World;
use crate::{MILLISECOND, SECOND};

/// The first version that has all this.
pub(crate) const SINCE: u8 = 7;

/// A phone forwards its call (RFC 3261 §21.3.3).
pub(crate) const MOVED: u16 = 302;

/// Where phones forward and trunks transfer.
const NUMBERS: [&str; 6] = ["ana", "eve", "0123", "sales", "menu", "nobody"];

/// What happens at an agent's phone.
#[derive(Clone, Copy, Debug)]
enum Act {
    /// It is gone without a word.
    IsLost,
    /// It does not respond, or does again.
    Responds(bool),
    /// The other party's trunk asks for a transfer.
    TrunkRefers,
    /// It transfers to a code.
    Refers(&'static str),
    Dials(&'static str),
}

/// Of a thousand looks at the screen, so many lead to this.
type Acts = &'static [(u64, Act)];

const TALKS: Acts = &[
    (6, Act::IsLost),
    (8, Act::Responds(false)),
    (12, Act::TrunkRefers),
    (4, Act::Refers("*851")),
    (2, Act::Refers("*98eve")),
];
const IS_UNREACHABLE: Acts = &[(15, Act::Responds(true)), (5, Act::IsLost)];
const IS_IDLE: Acts = &[
    (1, Act::Dials("*45")),
    (1, Act::Dials("*46")),
    (1, Act::Dials("*47")),
    (2, Act::Dials("*97")),
    (1, Act::Dials("*720123")),
    (3, Act::Dials("*73")),
];
const HEARS_RINGING: Acts = &[(8, Act::Dials("*8")), (3, Act::Dials("**eve"))];
const SEES_A_PARKED_CALL: Acts = &[(10, Act::Dials("*85"))];

/// Ana and eve forward to each other, and eve has voicemail in the even versions. One of the phones that are always ready is a
/// mobile.
pub(crate) fn configure(directory: &mut Directory, version: u64) {
    let to = |name| Some(Route::Agent(agent(name)));
    let sales = QueueId::parse("sales").ok().map(Route::Queue);
    let (outside, voicemail) = (Some(Route::Outside("0123".into())), version.is_multiple_of(2));
    let ana = Forwarding {
        busy: to("eve"),
        no_answer: outside,
        signed_out: to("eve"),
        voicemail: false,
        mobile: None,
    };
    let eve =
        Forwarding { busy: to("ana"), no_answer: sales, signed_out: None, voicemail, mobile: None };
    let mobile = |rings_together| {
        (version % 4 < 2).then(|| Mobile { number: "0172".into(), rings_together })
    };
    for (name, person) in &mut directory.agents {
        match name.as_str() {
            "ana" => {
                person.forwarding =
                    Some(Box::new(Forwarding { mobile: mobile(true), ..ana.clone() }));
            }
            "eve" => {
                person.forwarding =
                    Some(Box::new(Forwarding { mobile: mobile(false), ..eve.clone() }));
            }
            "bot2" => person.device = format!("{MOBILE}0171").into(),
            _ => (),
        }
    }
}

/// Where the phone of this leg forwards.
pub(crate) fn forwards_to(call: CallId, leg: LegNumber) -> Arc<str> {
    (*Random::new(call.0 ^ u64::from(leg.0)).of(&NUMBERS)).into()
}

/// Whether a phone that dials this may go on in another call.
pub(crate) fn is_pick_up(called: &str) -> bool {
    called.starts_with("*8") || called.starts_with("**")
}

fn acts(center: &Center, agent: &Agent) -> Acts {
    let Some(call) = agent.state.call().and_then(|call| center.call(call)) else {
        return if center.calls().any(|call| call.slot().is_some()) {
            SEES_A_PARKED_CALL
        } else if center.calls().any(|call| !call.offers().is_empty()) {
            HEARS_RINGING
        } else {
            IS_IDLE
        };
    };
    match call.talking_leg_of(&agent.id) {
        Some(leg) if call.legs[&leg].unreachable.is_some() => IS_UNREACHABLE,
        Some(_) => TALKS,
        None => &[],
    }
}

impl World {
    /// How a phone behaves that is invited, if not as in the oldest version.
    pub(crate) fn temper_by_version(&mut self, id: EndId, target: &str) -> Option<Temper> {
        let refuses =
            |status, after| Temper { patience: Some(after), refuses: Some(status), talks: None };
        if target.starts_with(MOBILE) {
            // No trunk takes the call, so the node reports a failed phone.
            return Some(refuses(503, MILLISECOND));
        }
        let may_forward =
            self.plan.version >= SINCE && self.is_open && target.starts_with("sip:phone");
        (may_forward && self.dice.of(Of::Forwarding(id)).percent(10))
            .then(|| refuses(MOVED, SECOND / 10))
    }

    /// Now and then something happens at the phone of a busy desk, which is connected to this node.
    pub(crate) fn phone_acts(&mut self, desk: usize, node: u64) -> Option<()> {
        let center =
            self.nodes[node as usize - 1].center().filter(|_| self.plan.version >= SINCE)?;
        let agent = Arc::clone(center.agent(&self.desks[desk].agent)?);
        let random = self.dice.of(Of::Phone(desk));
        let act = random.one_of(acts(center, &agent))?;
        let call = agent.state.call().and_then(|call| center.call(call)).cloned();
        let phone = || call.as_ref().and_then(|call| Some(end_of(call, call.leg_of(&agent.id)?)));
        match act {
            Act::IsLost => self.ends.get_mut(&phone()?)?.vanish(self.now),
            Act::Responds(responds) => self.phone_asks(phone()?, Asks::Responds(responds)),
            Act::TrunkRefers => {
                let (call, to) = (call.as_ref()?, (*random.of(&NUMBERS)).into());
                let (parties, _) = call.conversation()?;
                let is_trunk = |leg: &&LegNumber| match call.legs[*leg].role {
                    Role::Caller => call.came_by.is_some(),
                    Role::Trunk(_) => true,
                    Role::Agent(_) | Role::Target => false,
                };
                let trunk = end_of(call, *parties.iter().find(is_trunk)?);
                self.phone_asks(trunk, Asks::ReferAsTrunk(to));
            }
            Act::Refers(code) => self.phone_asks(phone()?, Asks::Refer(code.into())),
            Act::Dials(code) => self.phone_calls(agent.id.clone(), node, code),
        }
        Some(())
    }
}
