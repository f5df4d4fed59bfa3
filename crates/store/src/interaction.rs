//! One call, conversation or work order as segments, in the same form on every channel.
//!
//! The feature that owns an interaction reads it from its own rows. Reports compute every figure from this form alone.

/// Which feature owns an interaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A call, also of a campaign.
    Call,
    /// A conversation on a written channel.
    Conversation,
    /// A work order.
    Order,
}

impl Source {
    /// Its word in rows and in the API.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Call => "call",
            Self::Conversation => "conversation",
            Self::Order => "order",
        }
    }
}

/// An interaction. Texts are empty where it has none, and times are Unix milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Interaction {
    /// Its kind, a colon, and its direction, channel, order type or campaign.
    pub channel: String,
    /// When it began.
    pub began: i64,
    /// When it was closed with an answer. Calls have none.
    pub resolved: Option<i64>,
    /// How it ended.
    pub outcome: String,
    /// The unit of an order.
    pub unit: String,
    /// The area of an order.
    pub area: String,
    /// Its fields, variables or answers, as a JSON object.
    pub fields: String,
    /// Whether those may name somebody whose identity is protected.
    pub is_confidential: bool,
    /// The customer gave up or was turned away while waiting for a person.
    pub is_lost: bool,
    /// A flow or the bot has served the customer without a person.
    pub is_self_service: bool,
    /// Whether a conversation got its first answer within its target. None while that is open, and for other sources.
    pub is_answered_in_time: Option<bool>,
    /// Those that count for it in the order of time, and then the others.
    pub segments: Vec<Segment>,
}

/// A period of one party's time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    /// What went on.
    pub kind: SegmentKind,
    /// When it began.
    pub from: i64,
    /// When it ended.
    pub to: i64,
    /// The queue at that time.
    pub queue: String,
    /// Whose time it is. For a wait, the person who ended it by answering.
    pub person: String,
    /// The result that this person chose.
    pub result: String,
    /// The customer's rating of it, from 0 to 100.
    pub rating: Option<i64>,
}

/// What goes on in a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SegmentKind {
    /// No person serves the customer: a flow runs, a number is dialled, or the interaction is only assigned.
    Unattended,
    /// A call waits in a queue. For an answered, known caller, `is_first_contact` says whether they did not call again.
    Queue { end: QueueEnd, is_first_contact: Option<bool> },
    /// A conversation or an order waits for its first answer. `is_in_time` is by its own service level or deadline.
    Wait { is_answered: bool, is_in_time: Option<bool> },
    /// A person talks with the customer, or holds them.
    Talk { held_ms: i64, is_transferred: bool },
    /// A person answers in writing.
    Reply { is_transferred: bool },
    /// A call was offered to a person, who declined it or let it ring.
    MissedOffer,
    /// A person is on a call without serving its customer: a consultation, a conference, or a call to a colleague.
    Consultation,
    /// A person's wrap-up after a call.
    WrapUp,
}

/// How a wait in a queue ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueEnd {
    /// An agent answered.
    Answered,
    /// The caller hung up.
    Abandoned,
    /// The call went on to another queue, number or flow.
    FlowedOut,
    /// The system ended the call.
    Refused,
}

impl Segment {
    /// Without a result or a rating.
    #[must_use]
    pub fn new(kind: SegmentKind, (from, to): (i64, i64), queue: &str, person: &str) -> Self {
        let (queue, person) = (queue.to_owned(), person.to_owned());
        Self { kind, from, to, queue, person, result: String::new(), rating: None }
    }

    /// Whether the interaction counts for its queue and person because of it.
    #[must_use]
    pub fn counts(&self) -> bool {
        !matches!(
            self.kind,
            SegmentKind::MissedOffer | SegmentKind::Consultation | SegmentKind::WrapUp
        )
    }
}

impl Interaction {
    /// The segment to which a result or rating of this person belongs: their last one, or else the last of all.
    pub fn segment_of(&mut self, person: &str) -> Option<&mut Segment> {
        let own = self.segments.iter().rposition(|of| of.counts() && of.person == person);
        let place = own.or_else(|| self.segments.iter().rposition(Segment::counts))?;
        self.segments.get_mut(place)
    }
}

/// A rating from 1 to 5 on the scale from 0 to 100.
#[must_use]
pub fn rating_of_five(stars: u8) -> i64 {
    25 * (i64::from(stars) - 1)
}
