//! The routes of the help page. It stores nothing, so it has nothing to tell the store or the node.

use actix_web::http::header::{CACHE_CONTROL, X_CONTENT_TYPE_OPTIONS};
use actix_web::web::{self, Payload, ServiceConfig};
use actix_web::{HttpRequest, HttpResponse};
use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::service::Service;
use tandem_knowledge::permissions::KNOWLEDGE;
use tandem_protocol::error::ErrorBody;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::visit::{Answer, Visit};
use crate::{Portal, articles, contact, order};

impl Feature for Portal {
    fn area(&self) -> Area {
        KNOWLEDGE
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![]
    }

    fn pages(&self, config: &mut ServiceConfig) {
        config
            .route("/help/{id}", get(articles::home))
            .route("/help/{id}/", get(articles::home))
            .route("/help/{id}/articles/{number}", get(articles::article))
            .route("/help/{id}/articles/{number}/files/{hash}", get(articles::file))
            .route("/help/{id}/order", get(async |visit| Ok(order::blank(visit))))
            .route("/help/{id}/order", post(order::look_up))
            .route("/help/{id}/contact", get(async |visit| Ok(contact::blank(visit))))
            .route("/help/{id}/contact", post(contact::send))
            .route("/help/{id}/sent", get(async |visit| Ok(contact::sent(visit))))
            .route("/help/{id}/style.css", web::get().to(async || style()))
            .route(
                "/help/{id}/{rest:.*}",
                get(async |_| Err(ErrorBody::not_found("no such page"))),
            );
    }
}

/// A page that costs one request of its network's allowance.
fn get(page: impl AsyncFn(&Visit) -> Answer + Copy + 'static) -> actix_web::Route {
    web::get().to(move |request: HttpRequest| async move {
        let visit = Visit::of(request)?;
        let answer = match visit.admit(0) {
            Ok(()) => page(&visit).await,
            Err(error) => Err(error),
        };
        Answer::Ok(answer.unwrap_or_else(|error| visit.failed(&error)))
    })
}

/// A form's target. It counts the request itself, so that it can show what was typed when it refuses.
fn post(page: impl AsyncFn(&Visit, Payload) -> Answer + Copy + 'static) -> actix_web::Route {
    web::post().to(move |request: HttpRequest, payload: Payload| async move {
        let visit = Visit::of(request)?;
        Answer::Ok(page(&visit, payload).await.unwrap_or_else(|error| visit.failed(&error)))
    })
}

fn style() -> HttpResponse {
    HttpResponse::Ok()
        .content_type("text/css; charset=utf-8")
        .insert_header((X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .insert_header((CACHE_CONTROL, "public, max-age=300"))
        .body(include_str!("style.css"))
}

impl Service for Portal {}

impl Data for Portal {
    fn name(&self) -> &'static str {
        "portal"
    }

    fn rules(&self) -> Vec<Handler> {
        Vec::new()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn timeline(
        &self,
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    fn export(
        &self,
        _: &Connection,
        _: &DataSubject,
        _: &Requester,
        _: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        Ok(())
    }

    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable { batch: Batch::default(), commands: Vec::new(), next: None })
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, _: &Connection, _: i64) -> rusqlite::Result<Totals> {
        Ok(Totals::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}
