//! The routes that opt a customer out of notices, and delete a conversation.

use actix_web::web;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_customers::permissions::ERASE_DATA;

use super::{ask, missing, noted};
use crate::command::{ConversationCommand, ConversationResult};
use crate::opt_outs::{OptOut, of_customer};
use crate::permissions::ANSWER_CONVERSATIONS;
use crate::query::with_merged;
use crate::{Conversations, errors, update};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/customers/{id}/opt-outs",
        "Where notices can reach a customer, and whether they have opted out",
        &opt_outs,
    )
    .needs(ANSWER_CONVERSATIONS),
    put("/api/v1/customers/{id}/opt-outs", "Opts a customer out of notices, or in again", &opt_out)
        .needs(ANSWER_CONVERSATIONS),
    delete(
        "/api/v1/conversations/{conversation}",
        "Deletes the content of a conversation and of those merged into it, and closes it",
        &delete_conversation,
    )
    .needs(ERASE_DATA),
];

async fn opt_outs(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Answer<Vec<OptOut>> {
    let id = CustomerId::parse(&id)?.to_string();
    let records = noted(&api, &who, "opt-outs", id.clone()).await?;
    Ok(Json(records.ask(move |db| of_customer(db, &id)).await?))
}

async fn opt_out(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    body: Json<OptOut>,
) -> Answer<Vec<OptOut>> {
    let (customer, OptOut { channel, address, opted_out }) =
        (CustomerId::parse(&id)?.to_string(), body.into_inner());
    let id = customer.clone();
    let mut all = reader(&api, true).await?.ask(move |db| of_customer(db, &id)).await?;
    let known = all.iter_mut().find(|known| known.channel == channel && known.address == address);
    known.ok_or_else(|| errors::opt_out_address_unknown(&address, &channel))?.opted_out = opted_out;
    let command = ConversationCommand::OptOut { customer, channel, address, opted_out };
    done::<Conversations>(&api, Some(&who), None, &command).await?;
    Ok(Json(all))
}

async fn delete_conversation(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<ConversationResult> {
    let number = number.into_inner();
    let records = reader(&api, true).await?;
    if who.scope().limits().is_some() {
        let is_visible = ask((&api, &who), records.clone(), move |viewer, _| {
            update::read(viewer.from, number)?.map_or(Ok(false), |(it, _)| viewer.may_read(&it))
        });
        if !is_visible.await? {
            return Err(missing(number));
        }
    }
    for number in records.ask(move |db| with_merged(db, number)).await? {
        let command = ConversationCommand::Delete { number };
        while done::<Conversations>(&api, Some(&who), None, &command).await?.message.is_some() {}
    }
    Ok(Json(ConversationResult { number, message: None }))
}
