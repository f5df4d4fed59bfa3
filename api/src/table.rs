//! The table of routes: what the server registers, and who may ask what.
//!
//! [`super::openapi`] describes exactly what stands here.

use actix_web::{Route, web};
use schemars::{Schema, SchemaGenerator};

use super::access::{self, AccessesQuery};
use super::browser_session;
use super::callers::{self, CallerQuery, KnownCaller};
use super::cdr_view::CdrView;
use super::configuration::{self, Changes, Edition, PublishedAs, RevisionsQuery, ToPublish};
use super::cti;
use super::customer_files::{self, CustomersExportQuery, ImportQuery, Imported};
use super::customer_view::{CustomerBody, CustomerView};
use super::customers::{self, CustomerQuery, CustomersQuery, EditQuery, RemoveQuery};
use super::flow_trial::{self, FlowTrial, FlowTrialView};
use super::frame::{CommandFrame, ReplyFrame};
use super::kept::{self, Kept, Why};
use super::members::{self, MemberView, NewMember};
use super::messages::{self, MessagesQuery};
use super::nodes::{self, NodeView};
use super::page::{CallsQuery, CdrsQuery, Page, ReadQuery};
use super::phone_socket;
use super::phones::{self, PhoneView};
use super::plans::{self, Trial, WayView};
use super::prompts;
use super::recordings::{self, RecordingQuery, RecordingView};
use super::records::{self, CallbacksQuery, ExportQuery};
use super::routes::{self, LeaderRequest, LoginAnswer, LoginRequest, Status};
use super::team::{self, Colleague};
use super::trunks::{self, TrunkView};
use super::view::{Agent, CallDetail, CallView, QueueView};
use super::words::Role;
use crate::alarms::Alarm;
use crate::audit::report::Report;
use crate::audit::story::Story;
use crate::publishing::Judged;
use crate::records::Callback;
use crate::records::adherence::{Adherence, Schedule};
use crate::records::messages::MessageView;
use crate::records::prompts::PromptView;
use crate::records::recordings::AccessView;
use crate::records::reports::{AgentReport, Interval, QueueReport};
use crate::records::revisions::{RevisionText, RevisionView};
use crate::records::staffing::{Plan, Slot};

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// One route.
pub(super) struct Entry {
    pub(super) method: Method,
    pub(super) path: &'static str,
    pub(super) summary: &'static str,
    /// The least role that is let in; nobody has to log in without one.
    pub(super) role: Option<Role>,
    pub(super) query: Option<SchemaOf>,
    pub(super) body: Option<SchemaOf>,
    pub(super) answer: Content,
    pub(super) handler: fn() -> Route,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Method {
    Get,
    Post,
    Delete,
    Put,
}

/// What a success holds.
pub(super) enum Content {
    Json(SchemaOf),
    /// JSON that is described elsewhere.
    Document,
    Text,
    Wav,
    /// Comma-separated values, or a workbook.
    Sheet,
    Nothing,
    WebSocket,
}

const fn get(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Entry {
    let method = Method::Get;
    let (role, query, body, answer) = (None, None, None, Content::Text);
    Entry { method, path, summary, role, query, body, answer, handler }
}

const fn post(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Entry {
    Entry { method: Method::Post, ..get(path, summary, handler) }
}

const fn delete(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Entry {
    Entry { method: Method::Delete, ..get(path, summary, handler) }
}

const fn put(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Entry {
    Entry { method: Method::Put, ..get(path, summary, handler) }
}

impl Entry {
    const fn of_role(self, role: Role) -> Self {
        Self { role: Some(role), ..self }
    }

    const fn asks(self, query: SchemaOf) -> Self {
        Self { query: Some(query), ..self }
    }

    const fn takes(self, body: SchemaOf) -> Self {
        Self { body: Some(body), ..self }
    }

    const fn gives(self, answer: Content) -> Self {
        Self { answer, ..self }
    }
}

/// Every route of the server.
pub(super) const TABLE: &[Entry] = &[
    get("/healthz", "Whether the process answers", || web::get().to(routes::healthz)),
    get(
        "/readyz",
        "Whether the node should be sent new work: 200, or 503 with the reasons",
        || web::get().to(routes::readyz),
    ),
    get("/metrics", "Figures in the text format of Prometheus", || web::get().to(routes::metrics)),
    get("/cti", "The agents' WebSocket; its frames are described in cti-schema.json", || {
        web::get().to(cti::upgrade)
    })
    .gives(Content::WebSocket),
    get("/phone", "The WebSocket of a phone in a browser; see cti.md", || {
        web::get().to(phone_socket::upgrade)
    })
    .gives(Content::WebSocket),
    get(
        "/api/v1/session",
        "Another token for a page: by the one that it has, or after a reload by its cookie",
        || web::get().to(browser_session::renew),
    )
    .gives(Content::Json(|schemas| schemas.subschema_for::<LoginAnswer>())),
    delete("/api/v1/session", "Forgets who is logged in at this browser", || {
        web::delete().to(browser_session::forget)
    })
    .gives(Content::Nothing),
    post("/api/v1/login", "Logs in; the token that it gives holds on every node", || {
        web::post().to(routes::login)
    })
    .takes(|schemas| schemas.subschema_for::<LoginRequest>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<LoginAnswer>())),
    post("/api/v1/commands", "Does what a command of the WebSocket does, whichever it is", || {
        web::post().to(routes::command)
    })
    .of_role(Role::Service)
    .takes(|schemas| schemas.subschema_for::<CommandFrame>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<ReplyFrame>())),
    get("/api/v1/status", "The node and its cluster in a few numbers", || {
        web::get().to(routes::status)
    })
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<ReadQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Status>())),
    get("/api/v1/members", "The nodes of the cluster", || web::get().to(members::members))
        .of_role(Role::Agent)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<MemberView>>())),
    post(
        "/api/v1/members",
        "Adds a node that receives and does not vote yet; the leader takes it",
        || web::post().to(members::add),
    )
    .of_role(Role::Administrator)
    .takes(|schemas| schemas.subschema_for::<NewMember>())
    .gives(Content::Nothing),
    post(
        "/api/v1/members/{node}/promote",
        "Lets an added node vote, once it has caught up; the leader takes it",
        || web::post().to(members::promote),
    )
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    delete(
        "/api/v1/members/{node}",
        "Removes a node that is drained or lost; the leader takes it",
        || web::delete().to(members::remove),
    )
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    get("/api/v1/calls", "Calls that are there now, the oldest first", || {
        web::get().to(routes::calls)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<CallsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<CallView>>())),
    get("/api/v1/calls/{id}", "A call, and what was decided about it and why", || {
        web::get().to(routes::call)
    })
    .of_role(Role::Supervisor)
    .gives(Content::Json(|schemas| schemas.subschema_for::<CallDetail>())),
    get("/api/v1/calls/{id}/story", "What happened to a call, live or ended, and why", || {
        web::get().to(routes::story)
    })
    .of_role(Role::Supervisor)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Story>())),
    get("/api/v1/audit", "Whether every call has exactly one end and one record", || {
        web::get().to(routes::audit)
    })
    .of_role(Role::Administrator)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Report>())),
    get("/api/v1/agents", "Everybody and their states", || web::get().to(routes::agents))
        .of_role(Role::Supervisor)
        .asks(|schemas| schemas.subschema_for::<ReadQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Agent>>())),
    get("/api/v1/queues", "The queues", || web::get().to(routes::queues))
        .of_role(Role::Agent)
        .asks(|schemas| schemas.subschema_for::<ReadQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<QueueView>>())),
    get("/api/v1/cdrs", "Call-detail records, the newest first; agents see their own", || {
        web::get().to(routes::cdrs)
    })
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<CdrsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<CdrView>>())),
    get("/api/v1/cdrs/export", "Call-detail records as a CSV file or an Excel workbook", || {
        web::get().to(records::exported)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<ExportQuery>())
    .gives(Content::Sheet),
    get(
        "/api/v1/callbacks",
        "Callers who waited and were not served since, the newest first, 1,000 at most",
        || web::get().to(records::callbacks),
    )
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<CallbacksQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Callback>>())),
    get("/api/v1/reports/queues", "The figures of queues over an interval", || {
        web::get().to(records::queue_report)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<Interval>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<QueueReport>>())),
    get("/api/v1/reports/agents", "The figures of agents over an interval", || {
        web::get().to(records::agent_report)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<Interval>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<AgentReport>>())),
    get("/api/v1/reports/staffing", "How many agents queues need in each half hour of a week", || {
        web::get().to(records::staffing)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<Plan>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Slot>>())),
    get(
        "/api/v1/reports/adherence",
        "How far agents worked in the hours of a calendar that is their schedule",
        || web::get().to(records::adherence),
    )
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<Schedule>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Adherence>>())),
    get(
        "/api/v1/messages",
        "Messages that callers left for the queues that one serves or supervises, the newest first",
        || web::get().to(messages::list),
    )
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<MessagesQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<MessageView>>())),
    get(
        "/api/v1/recordings",
        "The recordings that are there, with the records of their calls, the newest first; agents see \
         their own, supervisors those of what they supervise",
        || web::get().to(kept::list),
    )
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<CdrsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Kept>>())),
    get(
        "/api/v1/recordings/{id}",
        "A recording, in one of several formats; ranges are served. Agents get their own and the \
         messages of their queues, supervisors those of what they supervise",
        || web::get().to(recordings::recording),
    )
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<RecordingQuery>())
    .gives(Content::Wav),
    get(
        "/api/v1/recordings/{id}/parts",
        "The files that a recording is made of, on which nodes they are, and the gaps between them",
        || web::get().to(recordings::parts),
    )
    .of_role(Role::Agent)
    .gives(Content::Json(|schemas| schemas.subschema_for::<RecordingView>())),
    delete(
        "/api/v1/recordings/{id}",
        "Deletes a recording on every node, unless it is held or its call goes on",
        || web::delete().to(kept::delete),
    )
    .of_role(Role::Administrator)
    .asks(|schemas| schemas.subschema_for::<Why>())
    .gives(Content::Nothing),
    post(
        "/api/v1/recordings/{id}/hold",
        "Holds a recording, for a dispute: nothing and nobody deletes it until it is released",
        || web::post().to(kept::hold),
    )
    .of_role(Role::Supervisor)
    .takes(|schemas| schemas.subschema_for::<Why>())
    .gives(Content::Nothing),
    delete("/api/v1/recordings/{id}/hold", "Releases a recording that is held", || {
        web::delete().to(kept::release)
    })
    .of_role(Role::Supervisor)
    .gives(Content::Nothing),
    get(
        "/api/v1/access",
        "Who heard, took, listed, held or deleted which recording, and who was refused",
        || web::get().to(access::list),
    )
    .of_role(Role::Administrator)
    .asks(|schemas| schemas.subschema_for::<AccessesQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<AccessView>>())),
    get("/api/v1/alarms", "What an operator has to know now, as this node sees it", || {
        web::get().to(routes::alarms)
    })
    .of_role(Role::Supervisor)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Alarm>>())),
    post("/api/v1/leader", "Hands the leadership to a node", || web::post().to(routes::transfer))
        .of_role(Role::Administrator)
        .takes(|schemas| schemas.subschema_for::<LeaderRequest>())
        .gives(Content::Nothing),
    get("/api/v1/nodes", "The nodes as calls see them", || web::get().to(nodes::nodes))
        .of_role(Role::Agent)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<NodeView>>())),
    get("/api/v1/trunks", "The trunks, their load and whom they answer", || {
        web::get().to(trunks::trunks)
    })
    .of_role(Role::Supervisor)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<TrunkView>>())),
    get("/api/v1/team", "Colleagues who could be asked, and whether they are free", || {
        web::get().to(team::team)
    })
    .of_role(Role::Agent)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Colleague>>())),
    get("/api/v1/phones", "The phones at which an agent can sit down", || {
        web::get().to(phones::phones)
    })
    .of_role(Role::Agent)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<PhoneView>>())),
    post("/api/v1/route", "Where a call would go, and why; nobody is called", || {
        web::post().to(plans::try_route)
    })
    .of_role(Role::Supervisor)
    .takes(|schemas| schemas.subschema_for::<Trial>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<WayView>())),
    post(
        "/api/v1/nodes/{node}/drain",
        "Hands what a node has to others, so that it can be stopped; see when in /api/v1/nodes",
        || web::post().to(nodes::drain),
    )
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    post("/api/v1/nodes/{node}/resume", "Lets a node that drains take calls again", || {
        web::post().to(nodes::resume)
    })
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    get("/api/v1/callers/{number}", "Who has this number, and the latest calls with it", || {
        web::get().to(callers::caller)
    })
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<CallerQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<KnownCaller>())),
    get("/api/v1/customers", "Customers by number, account number or parts of words", || {
        web::get().to(customers::found)
    })
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<CustomersQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<CustomerView>>())),
    post(
        "/api/v1/customers/import",
        "Adds and changes the customers of a CSV or XLSX file, which is the body: all or none",
        || web::post().to(customer_files::imported),
    )
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<ImportQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Imported>())),
    get("/api/v1/customers/export", "All customers as a file", || {
        web::get().to(customer_files::exported)
    })
    .of_role(Role::Supervisor)
    .asks(|schemas| schemas.subschema_for::<CustomersExportQuery>())
    .gives(Content::Sheet),
    get("/api/v1/customers/{id}", "A customer", || web::get().to(customers::customer))
        .of_role(Role::Agent)
        .asks(|schemas| schemas.subschema_for::<CustomerQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<CustomerView>())),
    put(
        "/api/v1/customers/{id}",
        "Adds a customer under a new id of 16 random hexadecimal digits, or edits the one that has it",
        || web::put().to(customers::put),
    )
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<EditQuery>())
    .takes(|schemas| schemas.subschema_for::<CustomerBody>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<CustomerView>())),
    delete("/api/v1/customers/{id}", "Removes a customer; the records of calls stay", || {
        web::delete().to(customers::remove)
    })
    .of_role(Role::Administrator)
    .asks(|schemas| schemas.subschema_for::<RemoveQuery>())
    .gives(Content::Nothing),
    get("/api/v1/configuration", "What is configured, without passwords", || {
        web::get().to(configuration::present)
    })
    .of_role(Role::Administrator)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Edition>())),
    put(
        "/api/v1/configuration",
        "Publishes a configuration for all nodes, or lets their files hold again",
        || web::put().to(configuration::publish),
    )
    .of_role(Role::Administrator)
    .takes(|schemas| schemas.subschema_for::<ToPublish>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<PublishedAs>())),
    post(
        "/api/v1/configuration/draft",
        "Edits a draft, which the client keeps, and says everything that is wrong with it",
        || web::post().to(configuration::judge),
    )
    .of_role(Role::Administrator)
    .takes(|schemas| schemas.subschema_for::<Changes>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Judged>())),
    get("/api/v1/configuration/revisions", "What was published, the newest first", || {
        web::get().to(configuration::history)
    })
    .of_role(Role::Administrator)
    .asks(|schemas| schemas.subschema_for::<RevisionsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<RevisionView>>())),
    get("/api/v1/configuration/revisions/{id}", "The texts of a revision", || {
        web::get().to(configuration::revision)
    })
    .of_role(Role::Administrator)
    .gives(Content::Json(|schemas| schemas.subschema_for::<RevisionText>())),
    get("/api/v1/configuration/schema", "What can be configured, in JSON Schema", || {
        web::get().to(configuration::schema)
    })
    .gives(Content::Document),
    get("/api/v1/prompts", "Recorded prompts that were uploaded for all nodes", || {
        web::get().to(prompts::list)
    })
    .of_role(Role::Administrator)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<PromptView>>())),
    get("/api/v1/prompts/{id}", "An uploaded prompt", || web::get().to(prompts::file))
        .of_role(Role::Administrator)
        .gives(Content::Wav),
    put(
        "/api/v1/prompts/{id}",
        "Uploads a recorded prompt, a WAV file of a minute at most, under the name that flows say",
        || web::put().to(prompts::put),
    )
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    delete("/api/v1/prompts/{id}", "Takes an uploaded prompt away", || {
        web::delete().to(prompts::remove)
    })
    .of_role(Role::Administrator)
    .gives(Content::Nothing),
    post("/api/v1/flows/try", "What a caller would hear in a flow, for what they do", || {
        web::post().to(flow_trial::tried)
    })
    .of_role(Role::Administrator)
    .takes(|schemas| schemas.subschema_for::<FlowTrial>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<FlowTrialView>())),
    get("/api/v1/openapi.json", "This description", || web::get().to(routes::openapi_json))
        .gives(Content::Document),
    get("/api/v1/cti-schema.json", "The frames of the WebSocket, in JSON Schema", || {
        web::get().to(routes::cti_schema_json)
    })
    .gives(Content::Document),
];
