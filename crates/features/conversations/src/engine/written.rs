//! Takes the turn that a conversation waits for.

use std::sync::Arc;

use rusqlite::Connection;
use tandem_center::flow::{Flow, FlowVersion};
use tandem_dialogue::Outcome;
use tandem_host::Host;
use tandem_protocol::error::Unavailable;

use super::{TurnRequest, bot_turn};
use crate::command::{Found, WrittenTurn};
use crate::setup;
use crate::update::{self, Lifecycle};

/// After an error the outbox tries again, perhaps on another node.
pub(crate) async fn turn(node: &dyn Host, number: i64, step: u32) -> Result<Found, Unavailable> {
    let Some(request) = node.ask(move |db| request(db, number, step)).await? else {
        return Ok(Found::Unavailable);
    };
    let flow = request.flow.version;
    Ok(match bot_turn(node, request).await {
        Ok(outcome) => found(flow, outcome),
        Err(error) => {
            tracing::warn!(conversation = number, %error, "the bot cannot answer");
            Found::Unavailable
        }
    })
}

/// None if the conversation has moved on, or its flow is gone.
pub(crate) fn request(
    db: &Connection,
    number: i64,
    step: u32,
) -> rusqlite::Result<Option<TurnRequest>> {
    let waiting = update::read(db, number)?.filter(|(_, lifecycle)| lifecycle.step == step);
    let Some((
        it,
        Lifecycle { place: Some((name, position)), dialogue: Some(dialogue), variables, .. },
    )) = waiting
    else {
        return Ok(None);
    };
    let text: Option<String> = setup::read(db, "flow", &name)?;
    let flow = text.and_then(|text| Flow::parse(&name, &text).ok());
    Ok(flow.zip(dialogue.pending).map(|(flow, pending)| TurnRequest {
        flow: Arc::new(flow),
        step: position.step,
        variables,
        is_voice: false,
        language: it.language,
        input: pending.input,
        can_sms: false,
        uses_model: true,
        is_trial: false,
    }))
}

pub(crate) fn found(flow: FlowVersion, outcome: Outcome) -> Found {
    let Outcome { turn, why, article, feedback, question, has_helped, is_served, .. } = outcome;
    let only_agrees = why.commands == ["yes"];
    Found::Turn(Box::new(WrittenTurn {
        flow,
        turn,
        article,
        feedback,
        question,
        has_helped,
        is_served,
        only_agrees,
    }))
}
