//! The entries of work orders: their types, the units that work on them, and partners outside.
//!
//! Types and units are kept in the records in this form, where an order goes on by the version that it began with.
//! What is wrong between them is found in `checks`.

mod checks;

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_settings::config::Config;
use tandem_settings::config::types::{Count, HttpUrl, KeepDays, Name, Secret};

/// Declares a choice of words.
macro_rules! choice {
    ($(#[$doc:meta])* $name:ident { $($(#[$of:meta])* $word:ident,)* }) => {
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        $(#[$doc])*
        pub enum $name {
            $($(#[$of])* $word,)*
        }

        impl $name {
            /// All of them.
            pub const ALL: &[Self] = &[$(Self::$word,)*];
        }
    };
}

/// A type of work order: docs/administer/orders-setup.md.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderType {
    /// Its name in flows, files and the API.
    pub id: Name,
    /// Its name for people.
    pub name: Option<String>,
    /// Its name on Chinese pages.
    pub name_zh: Option<String>,
    /// What its times are counted in.
    #[serde(default)]
    pub counted_in: CountedIn,
    /// The calendar whose open days are working days, and in whose zone dates are told.
    pub calendar: Option<Name>,
    /// The time until the caller has an answer, from the opening. It never starts again.
    #[serde(default = "five")]
    pub due: Count,
    /// The time of a unit to reply, from each assignment.
    pub unit_due: Option<Count>,
    /// The time of a unit to sign for an order.
    pub sign_due: Option<Count>,
    /// The time in which a unit may return an order; without it, always.
    pub return_due: Option<Count>,
    /// What an extension adds to `due` and `unit_due`; without it there is none.
    pub extension: Option<Count>,
    /// How long before `due` and `unit_due` there is a warning.
    pub warn_before: Option<Count>,
    /// How long after `due` approvers, the unit's leaders and supervisors are told.
    pub escalate_after: Option<Count>,
    /// The states that it goes through beside the work itself.
    #[serde(default = "usual_checks")]
    pub checks: Vec<OrderCheck>,
    /// How often a dissatisfied caller sends it back to the unit.
    #[serde(default = "one")]
    pub redos: Count,
    /// Whether units and partners do not see who reported it, until an approver lets them.
    #[serde(default)]
    pub confidential: bool,
    /// How long an order is kept after it is closed; without it, for ever.
    pub keep_days: Option<KeepDays>,
    /// The queue that gives each order to one of its agents for reviewing. They have to be reviewers.
    pub review_queue: Option<Name>,
    /// The queue that gives each to one of its agents when its caller is to be called back.
    pub call_back_queue: Option<Name>,
    /// What is asked beside the text.
    #[serde(default)]
    pub field: Vec<OrderField>,
    /// The states of the work.
    #[serde(default)]
    pub stage: Vec<OrderStage>,
    /// Who may use a verb, where that is not as usual.
    #[serde(default)]
    pub rule: Vec<OrderRule>,
    /// Messages that are sent.
    #[serde(default)]
    pub notice: Vec<OrderNotice>,
}

const fn five() -> Count {
    Count::of::<5>()
}

const fn one() -> Count {
    Count::of::<1>()
}

fn usual_checks() -> Vec<OrderCheck> {
    vec![OrderCheck::Dispatch, OrderCheck::Callback]
}

choice!(
    /// What the times of a work order are counted in.
    CountedIn {
        /// Open days of the calendar: a time ends when the last of them closes.
        WorkingDays,
        /// Days of 24 hours.
        #[default]
        Days,
        /// Hours, day and night.
        Hours,
        /// Minutes.
        Minutes,
    }
);

choice!(
    /// A state that a type of work order may go through.
    OrderCheck {
        /// A reviewer reads each new order.
        #[default]
        Review,
        /// An approver approves major ones.
        Approval,
        /// A dispatcher assigns it, also if a unit is on duty.
        Dispatch,
        /// A reviewer accepts the unit's reply.
        Acceptance,
        /// An agent calls the caller with the answer.
        Callback,
    }
);

/// Something that is asked of each order of a type.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderField {
    /// Its name in files and the API. A variable of the call with this name fills it in. Figures are grouped by `area`.
    pub id: Name,
    /// Its name for people.
    pub name: Option<String>,
    /// Its name on Chinese pages.
    pub name_zh: Option<String>,
    /// What it holds.
    #[serde(default)]
    pub holds: Holds,
    /// Whether people have to fill it in.
    #[serde(default)]
    pub required: bool,
    /// What can be chosen. In a tree, ` / ` stands between the levels.
    #[serde(default)]
    pub values: Vec<String>,
    /// The same on Chinese pages, in the same order.
    #[serde(default)]
    pub values_zh: Vec<String>,
}

choice!(
    /// What a field holds.
    Holds {
        /// Any text.
        #[default]
        Text,
        /// One of `values`.
        Choice,
        /// One of `values`, which have levels.
        Tree,
        /// A day.
        Date,
        /// A place, by which duplicates and hot spots are found.
        Place,
        /// A number plate, by which duplicates are found.
        Plate,
        /// An uploaded file.
        File,
        /// A number, such as an amount or a meter reading.
        Number,
    }
);

/// A state of the work on an order, such as `shipped`. The unit moves the order from one to the next.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderStage {
    /// Its name in the API.
    pub id: Name,
    /// Its name for people.
    pub name: Option<String>,
    /// Its name on Chinese pages.
    pub name_zh: Option<String>,
    /// The stages that it follows. Empty: it is a first one.
    #[serde(default)]
    pub follows: Vec<Name>,
    /// Whether the work may end here. If any stage says so, a unit replies only in these.
    #[serde(default)]
    pub last: bool,
}

/// Who may use a verb on the orders of a type.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderRule {
    /// The verb.
    #[serde(default)]
    pub verb: Verb,
    /// Who may. Empty: nobody.
    #[serde(default)]
    pub by: Vec<Office>,
}

choice!(
    /// What is done with a work order.
    Verb {
        /// Opens one.
        Open,
        /// Passes a new one.
        Review,
        /// Approves a major one.
        Approve,
        /// Grants the extension.
        Grant,
        /// Denies it.
        Deny,
        /// Gives it to a unit.
        Assign,
        /// The unit takes it.
        Sign,
        /// Moves it to another stage.
        Advance,
        /// The unit says what it has done.
        Reply,
        /// Makes the reply the answer.
        Accept,
        /// Says what the caller thinks of the answer.
        Rate,
        /// Notes a call back without a rating.
        Call,
        /// Answers it at once.
        Answer,
        /// Sends it back to the unit.
        Redo,
        /// The unit gives it back.
        Return,
        /// The unit asks for more time.
        Extend,
        /// Takes it from the unit.
        Retract,
        /// Reminds whoever has it.
        Urge,
        /// Adds words or files.
        #[default]
        Note,
        /// Corrects what was written down.
        Edit,
        /// Makes it a part of another one.
        Merge,
        /// Undoes that.
        Unmerge,
        /// Makes several of it.
        Split,
        /// Lets the unit see who reported it.
        Reveal,
        /// Refuses it.
        Refuse,
        /// Closes it.
        Close,
        /// Opens one again that was refused, answered or closed.
        Reopen,
    }
);

choice!(
    /// What somebody is to a work order.
    Office {
        /// Takes calls.
        #[default]
        Agent,
        /// Reads new orders and replies.
        Reviewer,
        /// Assigns orders.
        Dispatcher,
        /// Approves major orders.
        Approver,
        /// Belongs to the unit that has it.
        Unit,
    }
);

/// A message that goes by a channel, or that a partner passes on.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderNotice {
    /// When it is sent.
    #[serde(default)]
    pub on: Occasion,
    /// The partner that gets it.
    pub partner: Option<Name>,
    /// Or the channel by which it goes to those whom `on` names: to the caller's address, or to each person's `email` or `mobile`.
    pub channel: Option<Name>,
    /// With a channel: a template, in place of `text`.
    pub template: Option<Name>,
    /// What it says. `{number}`, `{due}` and `{answer}` stand for those of the order.
    #[serde(default)]
    pub text: String,
}

choice!(
    /// When a notice is sent.
    Occasion {
        /// To the caller: it was opened.
        #[default]
        Opened,
        /// To the caller: it takes longer.
        Extended,
        /// To the caller: it is answered.
        Answered,
        /// To the caller: it is refused.
        Refused,
        /// To the unit: it has an order.
        Assigned,
        /// To whoever has it: somebody urges.
        Urged,
        /// To whoever has it: a time ends soon.
        Warning,
        /// To them and dispatchers: a time is over.
        Overdue,
        /// To approvers and the unit's leaders: it is long over, or a major one was opened.
        Escalation,
    }
);

/// People who work on orders together: a department, an office of the centre, or another organisation.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Unit {
    /// Its name in files and the API.
    pub id: Name,
    /// Its name for people.
    pub name: Option<String>,
    /// Its name on Chinese pages.
    pub name_zh: Option<String>,
    /// Who belongs to it, by the `id` of their `[[agent]]`.
    #[serde(default)]
    pub people: Vec<Name>,
    /// Who belongs to it and is told of escalations.
    #[serde(default)]
    pub leaders: Vec<Name>,
    /// The types that it works on. Empty: all.
    #[serde(default)]
    pub types: Vec<Name>,
    /// What it is responsible for: ids of types, values of choices, or branches of trees. The unit of whose duties an
    /// order has most is on duty.
    #[serde(default)]
    pub duties: Vec<String>,
    /// What its people are to all orders of its types. Supervisors have every office but `unit`.
    #[serde(default)]
    pub offices: Vec<Office>,
    /// The organisation that it is: what is assigned to it is handed out.
    pub partner: Option<Name>,
}

/// Another organisation that exchanges work orders, or a gateway that passes notices on.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Partner {
    /// Its name. It sends to `/api/v1/partners/` followed by this.
    pub id: Name,
    /// Where it is sent to by signed POSTs. Without it, orders are exchanged by files.
    pub webhook: Option<HttpUrl>,
    /// What messages in both directions are signed with: 16 bytes at least. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// Whether it recognises a notice that comes again by `Tandem-Delivery`. If not, one that may have arrived is not
    /// sent again. Orders and feedback always are.
    #[serde(default)]
    pub knows_repeats: bool,
    /// The type of the orders that it hands in, if they name none of ours. Without it, it may hand in none.
    pub hands_in: Option<Name>,
}

impl Unit {
    /// Everybody who belongs to it.
    pub fn members(&self) -> impl Iterator<Item = &str> {
        self.people.iter().chain(&self.leaders).map(Name::as_str)
    }

    /// Whether it works on orders of a type.
    #[must_use]
    pub fn takes(&self, kind: &str) -> bool {
        self.types.is_empty() || self.types.iter().any(|of| of.as_str() == kind)
    }
}

/// Whether a duty is this value, or a branch that it is on.
#[must_use]
pub fn covers(duty: &str, value: &str) -> bool {
    value.strip_prefix(duty).is_some_and(|rest| rest.is_empty() || rest.starts_with(" / "))
}

/// The units that would get their roles for all orders, because their last order type is deleted.
pub(crate) fn widened_units(before: &Config, after: &Config) -> Vec<Diagnostic> {
    let of_all =
        after.all::<Unit>().iter().filter(|of| of.types.is_empty() && !of.offices.is_empty());
    let widened = of_all.filter(|unit| {
        let old = before.find::<Unit>(unit.id.as_str()).filter(|old| !old.types.is_empty());
        old.is_some_and(|old| {
            after.all::<OrderType>().iter().all(|kind| !old.types.contains(&kind.id))
        })
    });
    widened.map(|unit| unit_would_widen(&unit.id)).collect()
}

tandem_center::diagnostics! {
    unit_would_widen(unit):
        "without its last order type, unit {unit} would see all orders: give it another type, or remove its roles",
        "删除最后一个工单类型后，单位 {unit} 将能看到所有工单：请为其指定其他类型，或取消其岗位";
}
