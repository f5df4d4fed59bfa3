//! What a caller does while queued: listens to music, goes through a flow, or hangs up and waits for a callback.
//!
//! The position in the queue is the same in all three cases, and the queue keeps it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::{Offer, Stage};
use crate::ids::{LegNumber, Millis};
use crate::in_flow::InFlow;
use crate::{Call, Phase};

/// What one who waits does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Meanwhile {
    /// On the line, with music.
    #[default]
    Music,
    /// On the line, in the flow that the queue names for it.
    InFlow(Box<InFlow>),
    /// Gone: nobody is on the line until an agent is, and then this number is called.
    Away(Box<CallBack>),
    /// On the line as it says, as far as anybody knows: nothing is heard of them, and they do not answer. Offered
    /// to nobody until they do. Of version 4.
    Silent(Box<Self>),
}

/// A caller who was let go and is to be called back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallBack {
    /// The number to call, as it is dialled here.
    pub number: Arc<str>,
    /// How many times it was called in vain.
    pub tries: u8,
    /// Offered to nobody until then, since it was just called in vain.
    pub rests_until: Option<Millis>,
}

impl Meanwhile {
    /// Who is to be called back.
    #[must_use]
    pub fn call_back(&self) -> Option<&CallBack> {
        match self {
            Self::Away(call_back) => Some(call_back),
            Self::Music | Self::InFlow(_) | Self::Silent(_) => None,
        }
    }

    /// The place in the queue's flow.
    pub(crate) fn in_flow(&self) -> Option<&InFlow> {
        match self {
            Self::InFlow(place) => Some(place),
            Self::Silent(as_before) => as_before.in_flow(),
            Self::Music | Self::Away(_) => None,
        }
    }

    /// The same, to be changed.
    pub(crate) fn in_flow_mut(&mut self) -> Option<&mut InFlow> {
        match self {
            Self::InFlow(place) => Some(place),
            Self::Silent(as_before) => as_before.in_flow_mut(),
            Self::Music | Self::Away(_) => None,
        }
    }

    /// Whether they hear nothing but music, or would.
    pub(crate) fn is_music(&self) -> bool {
        match self {
            Self::Music => true,
            Self::Silent(as_before) => as_before.is_music(),
            Self::InFlow(_) | Self::Away(_) => false,
        }
    }

    /// Somebody on the line does something else from now on.
    pub(crate) fn becomes(&mut self, next: Self) {
        match self {
            Self::Silent(as_before) => **as_before = next,
            Self::Music | Self::InFlow(_) | Self::Away(_) => *self = next,
        }
    }

    /// Nothing is heard of them any more, or something again; whether that is news.
    pub(crate) fn falls_silent(&mut self, silent: bool) -> bool {
        match (&mut *self, silent) {
            (Self::Music | Self::InFlow(_), true) => {
                *self = Self::Silent(Box::new(std::mem::take(self)));
            }
            (Self::Silent(as_before), false) => *self = std::mem::take(&mut **as_before),
            (Self::Silent(_), true)
            | (Self::Music | Self::InFlow(_), false)
            | (Self::Away(_), _) => {
                return false;
            }
        }
        true
    }
}

impl Offer {
    /// Another trunk is tried: the customer is called on this leg now.
    pub(crate) fn calls_instead(&mut self, before: LegNumber, now: LegNumber, ends: Millis) {
        if let Stage::CallsBack { customer, .. } = &mut self.stage
            && *customer == before
        {
            (*customer, self.until) = (now, ends);
        }
    }
}

impl Call {
    /// Who is to be called back, while they wait for it.
    #[must_use]
    pub fn call_back(&self) -> Option<&CallBack> {
        let Phase::Queued { meanwhile, .. } = &self.phase else { return None };
        meanwhile.call_back()
    }

    /// Nobody is asked to take it for a while: its customer was just called back in vain, or is silent.
    #[must_use]
    pub fn rests(&self) -> bool {
        self.is_silent() || self.call_back().is_some_and(|back| back.rests_until.is_some())
    }

    /// Whoever waits is not heard, and has not answered yet whether they are there.
    #[must_use]
    pub fn is_silent(&self) -> bool {
        matches!(&self.phase, Phase::Queued { meanwhile: Meanwhile::Silent(_), .. })
    }

    /// The open offer whose agent waits for the customer on this leg to answer.
    pub(crate) fn offer_calling(&self, customer: LegNumber) -> Option<&Offer> {
        self.offers().iter().find(|offer| offer.stage.customer() == Some(customer))
    }
}
