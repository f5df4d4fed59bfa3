//! What this feature answers and adds: to the store, to the node and to the server.

use std::any::Any;
use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_api::configuration::TestResult;
use tandem_api::feature::{Feature, Visitor};
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::entry::Entry;
use tandem_center::flow::{BotTurn, Expected, Flow, Operation, StepName, Utterance};
use tandem_center::objects::ObjectKey;
use tandem_center::{AgentId, Center};
use tandem_history::declaration::Declaration;
use tandem_host::Host;
use tandem_host::alarms::Condition;
use tandem_host::configuration::ProposedChange;
use tandem_host::fax::FaxCall;
use tandem_host::service::{Configured, Later, Service};
use tandem_host::steps::{BotCall, Step, StepResult};
use tandem_host::workers::{Place, Worker};
use tandem_protocol::alarm::Kind;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::references::ObjectUse;
use tandem_settings::config::types::Secret;
use tandem_store::contact::{Contact, Refusal};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::outbox::{DeliveryAttempt, DeliveryStatus, Destination, OutboundDelivery};
use tandem_store::restore::Restore;
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::channel_status::ChannelStatus;
use crate::command::ConversationCommand;
use crate::fax::{self, Faxes};
use crate::permissions::CONVERSATIONS;
use crate::settings::{Channel, Template};
use crate::setup::Setup;
use crate::workers::{self, State};
use crate::{Conversations, delivery, erasure, events, http, overview, timeline};

impl Data for Conversations {
    fn name(&self) -> &'static str {
        "conversations"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>(), Handler::of::<ChannelStatus>(), Handler::of::<Faxes>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<String>> {
        timeline::caller_ids(db, subject)
    }

    fn holds_call(&self, db: &Connection, call: &str) -> rusqlite::Result<bool> {
        crate::retention::holds_call(db, call)
    }

    fn refusals(&self, db: &Connection, contact: Contact<'_>) -> rusqlite::Result<Vec<Refusal>> {
        crate::opt_outs::refusals(db, contact)
    }

    fn repeat_decisions(&self, restore: &mut Restore<'_>) -> Result<(), Failure> {
        crate::opt_outs::repeat(restore)
    }

    fn timeline(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        timeline::page(db, query)
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        _: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        timeline::export(db, subject, data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable> {
        erasure::find(db, subject, after)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        erasure::erase(tx, batch, report)
    }

    fn merge(&self, tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure> {
        erasure::merge(tx, duplicate, kept)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        overview::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        events::all()
    }

    fn waiting(&self, center: &Center) -> Vec<WaitingItems> {
        overview::waiting(center)
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        overview::totals(db, now)
    }

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        let (proven, findings) = crate::audit::audit(db)?;
        Ok(Audit { proven, findings })
    }
}

impl Service for Conversations {
    fn consequences(
        &self,
        db: &Connection,
        change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        crate::preview::consequences(db, change)
    }

    fn uses(&self, db: &Connection, target: &ObjectKey) -> rusqlite::Result<Vec<ObjectUse>> {
        crate::preview::uses(db, target)
    }

    fn copied(&self) -> Option<Declaration> {
        Some(crate::copy::COPY)
    }

    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::new(State::new(self.adapters)))
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            Worker::new("channels", Place::Outbound, |node| {
                Box::pin(workers::channels::serve(node))
            }),
            Worker::new("channel_status", Place::Outbound, |node| {
                Box::pin(workers::channels::status::follow(node))
            }),
            Worker::new("spoken_answers", Place::Serving, |node| {
                Box::pin(workers::spoken_answers::render(node))
            }),
            Worker::new("embeddings", Place::Serving, |node| {
                Box::pin(workers::embeddings::learn(node))
            }),
            Worker::new("fax", Place::Outbound, |node| Box::pin(workers::fax::run(node))),
        ]
    }

    fn fax(&self, node: &Arc<dyn Host>, call: &FaxCall) -> Option<Later<'static, ()>> {
        Some(Box::pin(workers::fax::transmit(Arc::clone(node), call.clone())))
    }

    fn step<'a>(&self, node: &'a dyn Host, step: &'a Step) -> Option<Later<'a, StepResult>> {
        if step.request.operation == Operation::BOT {
            return Some(Box::pin(workers::voice_bot_version_5::answer(node, step)));
        }
        (step.request.operation == crate::step::NOTIFY)
            .then(|| Box::pin(workers::notify(node, step)) as _)
    }

    fn bot_turn<'a>(
        &self,
        node: &'a dyn Host,
        call: &'a BotCall,
    ) -> Option<Later<'a, Result<BotTurn, String>>> {
        Some(Box::pin(crate::engine::spoken::turn(node, call)))
    }

    fn screen_utterance(&self, flow: &Flow, expected: &Expected, said: &mut Utterance) {
        crate::engine::secrets::screen_spoken(flow, expected, said);
    }

    fn destination(&self, node: &dyn Host, partner: &str) -> Option<Destination> {
        workers::deliveries::destination(node, partner)
    }

    fn deliver(
        &self,
        node: &Arc<dyn Host>,
        attempt: DeliveryAttempt,
        of: &OutboundDelivery,
    ) -> Option<Later<'static, DeliveryStatus>> {
        let task = delivery::task_of(&of.partner, &of.body)?;
        Some(Box::pin(workers::deliveries::run(Arc::clone(node), task, attempt, of.clone())))
    }

    fn setup(&self, db: &Connection, of: &Configured<'_>) -> rusqlite::Result<Option<Entry>> {
        let setup = Box::new(Setup::of(of.config, of.directory));
        let command = if *setup == Setup::latest(db)? {
            crate::leavers::command(db, of)?
        } else {
            // The job leader looks again after each change, and then brings the leavers.
            let key = format!("{:032x}", rand::random::<u128>());
            Some(ConversationCommand::SetUp { setup, seen: of.seen, key })
        };
        Ok(command.map(|command| tandem_store::entry::<Self>(None, &command)))
    }

    fn broken_references(&self, flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
        crate::step::broken_references(flow, config)
    }

    fn secrets<'a>(&self, config: &'a Config) -> Vec<&'a Secret> {
        let channels = config.all::<Channel>().iter();
        channels.flat_map(|of| [&of.secret, &of.token, &of.aes_key]).flatten().collect()
    }

    fn has_chat(&self, config: &Config, id: &str) -> bool {
        config.find::<Channel>(id).is_some_and(|channel| channel.chat.is_some())
    }

    fn fingerprint(&self, config: &Config) -> Vec<u8> {
        let sections = (
            config.all::<Channel>(),
            config.all::<Template>(),
            config.roster().during_calls,
            &config.capacity,
        );
        postcard::to_vec(&serde_json::to_string(&sections).ok()).expect("text has a postcard form")
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        Ok(Vec::from_iter(fax::receiving::stuck(db, now)?.map(|why| (Kind::ChannelFailing, why))))
    }

    fn alarms(&self, node: &dyn Host) -> Vec<Condition> {
        let failing = workers::channels::status::failing_channels(node).into_iter().map(
            |(mark, node, detail)| Condition {
                kind: Kind::ChannelFailing,
                about: Some(node),
                detail,
                mark: Some(mark),
            },
        );
        // Another node may not ask the model again for long, and so not learn that it works.
        let model =
            workers::state(node).model.last_error().filter(|_| node.is_job_leader()).map(|why| {
                Condition {
                    kind: Kind::PartnerUnreached,
                    about: None,
                    detail: format!("the language model: {why}"),
                    mark: None,
                }
            });
        failing.chain(model).collect()
    }
}

impl Feature for Conversations {
    fn area(&self) -> Area {
        CONVERSATIONS
    }

    fn test_object<'a>(
        &self,
        config: &'a Config,
        key: &ObjectKey,
    ) -> Option<LocalBoxFuture<'a, Vec<TestResult>>> {
        let mailbox = config
            .find::<Channel>(&key.id)
            .filter(|of| &*key.kind == "channel" && of.mail.is_some())?;
        Some(Box::pin(crate::preview::test_mailbox(mailbox, self.adapters)))
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![
            http::ROUTES,
            http::visitors::ROUTES,
            http::fax::ROUTES,
            http::help_desk::ROUTES,
            http::privacy::ROUTES,
            http::services::ROUTES,
            http::channel_status::ROUTES,
        ]
    }

    fn can_read_file<'a>(
        &self,
        api: &'a Api,
        who: &'a Principal,
        number: i64,
        hash: &'a str,
    ) -> LocalBoxFuture<'a, Result<bool, ErrorBody>> {
        Box::pin(http::can_read_file(api, who, number, hash.to_owned()))
    }

    fn mail_secret<'a>(
        &self,
        api: &'a Api,
        mail: &'a tandem_api::feature::SecretMail,
    ) -> Option<LocalBoxFuture<'a, Result<(), String>>> {
        Some(Box::pin(workers::secret_mail::send(api.backend.running()?, mail)?))
    }

    fn admit_caller<'a>(
        &self,
        api: &'a Api,
        visitor: Visitor<'a>,
    ) -> Option<LocalBoxFuture<'a, Result<(AgentId, String), ErrorBody>>> {
        let Visitor { channel, authorization, client, resumes } = visitor;
        Some(Box::pin(http::visitors::calls(api, (channel, authorization), client, resumes)))
    }
}
