//! What other organisations say, by a request or in a file. All of it may come twice.
//!
//! A partner reaches only the orders that it handed in or was handed. Who it is was checked before the log.

use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::{Failure, files, refuse};

use super::command::{Line, NewOrder, OrderResult, PartnerMessage};
use super::fields::{TEXT_CHARACTERS_MAX, tidy};
use super::order::{self, Ending, OrderState};
use super::update::{OrderUpdate, Step};
use crate::errors;
use crate::settings::Office;

/// Wrong lines of a file that are named.
const NAMED_MAX: usize = 20;

/// What has come of the lines of a file so far.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    pub(crate) result: OrderResult,
    /// The first errors, each with its line.
    pub(crate) wrong: Vec<String>,
}

impl Progress {
    pub(crate) fn has_enough_errors(&self) -> bool {
        self.wrong.len() >= NAMED_MAX
    }

    /// Refuses a file with a wrong line.
    pub(crate) fn all_or_nothing(&self) -> Step {
        if self.wrong.is_empty() {
            return Ok(());
        }
        Err(errors::order_import_failed(self.wrong.join("\n")).into())
    }
}

/// The order that was handed out under a reference such as `T1001-1`, or 0.
pub(crate) fn number_of(reference: &str) -> i64 {
    reference.trim_start_matches('T').split('-').next().and_then(|of| of.parse().ok()).unwrap_or(0)
}

impl OrderUpdate<'_> {
    pub(super) fn receive(
        &self,
        partner: &str,
        message: PartnerMessage,
    ) -> Result<OrderResult, Failure> {
        let Some(terms) = self.setup.partners.get(partner) else {
            return refuse(ErrorCode::NotFound, format!("there is no partner {partner}"));
        };
        let source = format!("partner:{partner}");
        match message {
            PartnerMessage::Order { order } => {
                let Some(usual) = &terms.hands_in else {
                    return refuse(
                        ErrorCode::WrongRole,
                        format!("{partner} may hand in no orders"),
                    );
                };
                if order.reference.as_ref().is_none_or(|of| of.trim().is_empty())
                    || !order.files.is_empty()
                {
                    return refuse(
                        ErrorCode::BadRequest,
                        "an order of a partner has a reference, and no files",
                    );
                }
                let kind = self
                    .setup
                    .kind(&order.kind)
                    .map_or(&**usual, |kind| kind.id.as_str())
                    .to_owned();
                self.open(&source, NewOrder { kind, answer: None, ..*order })
            }
            PartnerMessage::Feedback { reference, answer, refused } => self.feedback(
                partner,
                reference.trim(),
                &tidy("the answer", &answer, TEXT_CHARACTERS_MAX)?,
                refused,
            ),
            PartnerMessage::Withdrawal { reference } => self.withdrawn(&source, reference.trim()),
        }
    }

    fn feedback(
        &self,
        partner: &str,
        reference: &str,
        answer: &str,
        refused: bool,
    ) -> Result<OrderResult, Failure> {
        let number = number_of(reference);
        let mut had_it = false;
        for unit in self
            .setup
            .units
            .iter()
            .filter(|of| of.partner.as_ref().is_some_and(|of| of.as_str() == partner))
        {
            had_it |= self.has_step(number, "assign", unit.id.as_str())?;
        }
        if !had_it {
            return refuse(
                ErrorCode::NotFound,
                format!("{partner} was handed no order {reference:?}"),
            );
        }
        if answer.is_empty() {
            return refuse(ErrorCode::BadRequest, "feedback needs an answer");
        }
        let (mut order, detail) = (self.load(number)?, format!("{partner} {reference}"));
        if self.has_step(number, "feedback", &detail)? {
            return Ok(OrderResult { number, version: order.version, taken: 0 });
        }
        // What comes late is only written down.
        self.step(number, "feedback", &detail, answer)?;
        if order.is_with_unit()
            && order.handed_as() == reference
            && self.setup.partner_of(&order) == Some(partner)
        {
            if refused {
                self.unassign(&mut order)?;
            } else {
                (order.reply, order.came_back) = (Some(answer.to_owned()), false);
                self.accepted(&mut order, answer)?;
            }
        }
        self.commit(&mut order, "feedback")
    }

    /// An order that others wait for goes on.
    fn withdrawn(&self, source: &str, reference: &str) -> Result<OrderResult, Failure> {
        let known = self.known_as(source, Some(reference))?;
        let mut order =
            known.ok_or_else(|| ErrorBody::not_found(format!("no order came as {reference:?}")))?;
        if self.has_step(order.number, "withdrawn", "")? {
            return Ok(OrderResult { number: order.number, version: order.version, taken: 0 });
        }
        self.step(order.number, "withdrawn", "", "")?;
        let is_alone = order::merged(self.tx.db, order.number)?.is_empty();
        if is_alone && ![OrderState::Split, OrderState::Closed].contains(&order.state) {
            self.withdraw(&order)?;
            order.answered = Some(self.tx.at);
            self.close(&mut order, Ending::Refused);
        }
        self.commit(&mut order, "withdrawn")
    }

    /// An order that did not reach a partner is the dispatcher's again. Of other letters they are told.
    pub(super) fn undelivered(&self, number: i64, occasion: &str, why: &str) -> Step {
        let mut order = self.load(number)?;
        self.step(number, "undelivered", occasion, why)?;
        if order.is_with_unit() && order.handed_as() == occasion {
            self.unassign(&mut order)?;
            return self.commit(&mut order, "undelivered").map(drop);
        }
        Ok(self.tx.publish(number, "undelivered", &self.audience(&order, &[Office::Dispatcher]))?)
    }

    pub(super) fn import(&self, partner: Option<&str>, file: &str) -> Result<OrderResult, Failure> {
        let lines =
            files::content(self.tx.db, file)?.and_then(|(_, of)| serde_json::from_slice(&of).ok());
        let lines: Vec<Line> =
            lines.ok_or_else(|| ErrorBody::not_found("the file did not arrive whole"))?;
        let mut progress = Progress::default();
        self.take(partner, lines, &mut progress)?;
        progress.all_or_nothing().map(|()| progress.result)
    }

    /// Applies lines of a file. One that is refused leaves nothing, and the others go on.
    pub(crate) fn take(
        &self,
        partner: Option<&str>,
        lines: Vec<Line>,
        progress: &mut Progress,
    ) -> Step {
        for Line(line, message, past) in lines {
            let taken = self.tx.atomically(|| match (partner, message) {
                (Some(partner), message) => self.receive(partner, message),
                (None, PartnerMessage::Order { order }) => match past {
                    Some(past) => self.open_past(*order, past),
                    None => self.open("file", *order),
                },
                (None, _) => {
                    refuse(ErrorCode::BadRequest, "feedback comes from a partner: name it")
                }
            })?;
            let all = &mut progress.result;
            match taken {
                Ok(one) => *all = OrderResult { taken: all.taken + one.taken, ..one },
                Err(error) if error.code == ErrorCode::Internal => return Err(error.into()),
                Err(_) if progress.has_enough_errors() => (),
                Err(error) => progress.wrong.push(format!("line {line}: {}", error.message)),
            }
        }
        Ok(())
    }
}
