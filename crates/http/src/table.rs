//! The table of routes: what the server registers, and who may ask what.
//!
//! [`openapi`] describes exactly what stands here.

use actix_web::web;
use tandem_center::recordings::Action;
use tandem_node::publishing::Judged;
use tandem_protocol::alarm::Alarm;
use tandem_protocol::frame::{CommandFrame, ReplyFrame};
use tandem_protocol::view::{Agent, CallDetail, CallView, QueueView};
use tandem_records::audit::report::Report;
use tandem_records::audit::story::Story;
use tandem_records::messages::MessageView;
use tandem_records::prompts::PromptView;
use tandem_records::recordings::AccessView;
use tandem_records::revisions::{RevisionText, RevisionView};
use tandem_store::files::StoredFile;

use super::access::{self, AccessesQuery};
use super::browser_session;
use super::cdr_view::CdrView;
use super::configuration::{self, Changes, Edition, PublishedAs, RevisionsQuery, ToPublish};
use super::cti;
use super::demo::{self, DemoAt, DemoView, LostNode};
use super::endpoint::{Area, Authorization, Content, Endpoint, Permission, delete, get, post, put};
use super::feature::FeatureList;
use super::file_store;
use super::members::{self, MemberView, NewMember, RemovalQuery};
use super::messages::{self, MessagesQuery};
use super::nodes::{self, DrainQuery, NodeView};
use super::openapi;
use super::own_password::{self, NewPassword};
use super::page::{CallsQuery, CdrsQuery, Page, ReadQuery};
use super::phone_socket;
use super::phones::{self, PhoneView};
use super::plans::{self, Trial, WayView};
use super::prompts::{self, PromptQuery};
use super::recording_list::{self, RecordingItem, Why};
use super::recordings::{self, RecordingQuery, RecordingView};
use super::registrations::{self, RegistrationView};
use super::routes::{self, LeaderRequest, LoginAnswer, LoginRequest, Status};
use super::team::{self, Colleague, NumberView};
use super::trunks::{self, TrunkView};

/// Every route of the server.
pub(super) fn all(features: FeatureList) -> impl Iterator<Item = &'static Endpoint> {
    let of_features = features.0.iter().flat_map(|feature| feature.routes()).copied();
    [
        TABLE,
        super::overview::ROUTES,
        super::clock::ROUTES,
        super::embedding::ROUTES,
        super::directory::ROUTES,
        super::directory::objects::ROUTES,
        super::session_list::ROUTES,
        super::upgrade::ROUTES,
        super::fraud::ROUTES,
        super::jobs::ROUTES,
        super::warnings::ROUTES,
        super::branding::ROUTES,
        super::checklist::ROUTES,
        super::https::ROUTES,
        super::directory::preview::ROUTES,
    ]
    .into_iter()
    .chain(of_features)
    .flatten()
}

/// The route that a request has matched.
pub(super) fn find(
    features: FeatureList,
    request: &actix_web::HttpRequest,
) -> Option<&'static Endpoint> {
    let (path, method) = (request.match_pattern()?, request.method().as_str());
    all(features).find(|of| of.path == path && of.method.name().eq_ignore_ascii_case(method))
}

const TABLE: &[Endpoint] = &[
    get("/healthz", "Whether the process answers", || web::get().to(routes::healthz))
        .named("getHealth")
        .tagged("monitoring")
    .public(),
    get(
        "/readyz",
        "Whether the node takes new calls and clients: 200, or 503 with the reasons",
        || web::get().to(routes::readyz),
    )
    .named("getReadiness")
    .tagged("monitoring")
    .public(),
    get("/metrics", "Figures in the text format of Prometheus", || web::get().to(routes::metrics))
        .tagged("monitoring")
    .public(),
    get("/cti", "The agents' WebSocket; its frames are described in cti-schema.json", || {
        web::get().to(cti::upgrade)
    })
    .named("openCtiSocket")
    .tagged("websockets")
    .gives(Content::WebSocket)
    .public(),
    get("/phone", "The WebSocket of a phone in a browser; see cti.md", || {
        web::get().to(phone_socket::upgrade)
    })
    .named("openPhoneSocket")
    .tagged("websockets")
    .gives(Content::WebSocket)
    .public(),
    get(
        "/api/v1/session",
        "A new token for a page: by its present token, or after a reload by its cookie",
        || web::get().to(browser_session::renew),
    )
    .named("renewSession")
    .authorized_by(Authorization::TokenOrCookie)
    .gives(Content::Json(|schemas| schemas.subschema_for::<LoginAnswer>())),
    delete("/api/v1/session", "Signs out: ends the session of the token or cookie on all nodes", || {
        web::delete().to(browser_session::sign_out)
    })
    .asks(|schemas| schemas.subschema_for::<browser_session::SignOutQuery>())
    .gives(Content::Nothing)
    .public(),
    post("/api/v1/login", "Logs in; the token is valid on every node", || {
        web::post().to(routes::login)
    })
    .named("login")
    .tagged("session")
    .takes(|schemas| schemas.subschema_for::<LoginRequest>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<LoginAnswer>()))
    .public(),
    put("/api/v1/password", "Changes your own password; all your other tokens end", || {
        web::put().to(own_password::change)
    })
    .named("changePassword")
    .tagged("session")
    .for_any_person(Area::System)
    .takes(|schemas| schemas.subschema_for::<NewPassword>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<LoginAnswer>())),
    get(
        "/api/v1/demo",
        "Whether this is a demonstration, in which all callers are simulated",
        || web::get().to(demo::view),
    )
    .gives(Content::Json(|schemas| schemas.subschema_for::<DemoView>()))
    .public(),
    post(
        "/api/v1/demo",
        "Starts a demonstration beside this centre, if it has had no calls yet",
        || web::post().to(demo::begin),
    )
    .named("startDemo")
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<DemoAt>())),
    post(
        "/api/v1/demo/lost-node",
        "In a demonstration of three nodes: ends the node that has your call",
        || web::post().to(demo::lose_node),
    )
    .named("loseDemoNode")
    .needs(Permission::ListColleagues)
    .gives(Content::Json(|schemas| schemas.subschema_for::<LostNode>())),
    post("/api/v1/commands", "Sends a command, such as dial, hang-up or transfer", || {
        web::post().to(routes::command)
    })
    .named("sendCommand")
    .for_people_and_services()
    .takes(|schemas| schemas.subschema_for::<CommandFrame>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<ReplyFrame>())),
    get("/api/v1/status", "The node and its cluster in a few numbers", || {
        web::get().to(routes::status)
    })
    .tagged("monitoring")
    .needs(Permission::ListColleagues)
    .asks(|schemas| schemas.subschema_for::<ReadQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Status>())),
    get("/api/v1/members", "The nodes of the cluster", || web::get().to(members::members))
        .needs(Permission::ListColleagues)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<MemberView>>())),
    post(
        "/api/v1/members",
        "Adds a node, which gets the state and does not vote yet; only the leader accepts this",
        || web::post().to(members::add),
    )
    .named("addMember")
    .needs(Permission::Administer)
    .takes(|schemas| schemas.subschema_for::<NewMember>())
    .gives(Content::Nothing),
    post(
        "/api/v1/members/{node}/promote",
        "Lets an added node vote when it has caught up; only the leader accepts this",
        || web::post().to(members::promote),
    )
    .with_integers(&["node"])
    .needs(Permission::Administer)
    .gives(Content::Nothing),
    delete(
        "/api/v1/members/{node}",
        "Moves the files of a node that is drained or lost, and removes it; only the leader accepts this",
        || web::delete().to(members::remove),
    )
    .with_integers(&["node"])
    .needs(Permission::Administer)
    .asks(|schemas| schemas.subschema_for::<RemovalQuery>())
    .gives(Content::Nothing),
    post("/api/v1/file-store/check", "Counts the copies of all files, and makes missing ones", || {
        web::post().to(file_store::check)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<tandem_files::Report>())),
    post("/api/v1/file-store/accept-loss", "Accepts that lost files are gone for good", || {
        web::post().to(file_store::accept_loss)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<tandem_files::Report>())),
    get("/api/v1/calls", "Calls in progress, the oldest first", || web::get().to(routes::calls))
        .needs(Permission::SuperviseCalls)
        .asks(|schemas| schemas.subschema_for::<CallsQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<CallView>>())),
    get("/api/v1/calls/{id}", "A call with its timeline", || web::get().to(routes::call))
        .needs(Permission::SuperviseCalls)
        .gives(Content::Json(|schemas| schemas.subschema_for::<CallDetail>())),
    get("/api/v1/calls/{id}/story", "What happened to a call, live or ended, and why", || {
        web::get().to(routes::story)
    })
    .needs(Permission::ReadCalls)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Story>())),
    get("/api/v1/audit", "Checks calls, database pages and the rows of all nodes", || {
        web::get().to(routes::audit)
    })
    .tagged("monitoring")
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Report>())),
    post("/api/v1/records/replace", "Replaces one node's records by those of another", || {
        web::post().to(super::repair::replace)
    })
    .needs(Permission::Administer)
    .takes(|schemas| schemas.subschema_for::<super::repair::ReplaceRecords>())
    .gives(Content::Nothing),
    get("/api/v1/agents", "Agents and their states", || web::get().to(routes::agents))
        .needs(Permission::SuperviseCalls)
        .asks(|schemas| schemas.subschema_for::<ReadQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Agent>>())),
    get("/api/v1/queues", "The queues", || web::get().to(routes::queues))
        .needs(Permission::ListColleagues)
        .asks(|schemas| schemas.subschema_for::<ReadQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<QueueView>>())),
    get("/api/v1/cdrs", "Call-detail records, the newest first; agents see their own", || {
        web::get().to(routes::cdrs)
    })
    .needs(Permission::ReadOwnCalls)
    .asks(|schemas| schemas.subschema_for::<CdrsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<CdrView>>())),
    get("/api/v1/messages", "Voicemail and calls to return, the newest first", || {
        web::get().to(messages::list)
    })
    .named("listVoicemails")
    .needs(Permission::ReadOwnCalls)
    .asks(|schemas| schemas.subschema_for::<MessagesQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<MessageView>>())),
    get(
        "/api/v1/recordings",
        "The recordings with the records of their calls, the newest first; agents see their own, \
         supervisors those of their queues and agents",
        || web::get().to(recording_list::list),
    )
    .needs(Permission::ReadOwnCalls)
    .asks(|schemas| schemas.subschema_for::<CdrsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<RecordingItem>>())),
    get(
        "/api/v1/recordings/{id}",
        "A recording, in one of several formats; ranges are served. Agents get their own and the \
         messages of their queues, supervisors those of their queues and agents",
        || web::get().to(recordings::recording),
    )
    .needs(Permission::ReadOwnCalls)
    .asks(|schemas| schemas.subschema_for::<RecordingQuery>())
    .gives(Content::Download(&["audio/wav", "audio/ogg", "audio/mpeg"])),
    get(
        "/api/v1/recordings/{id}/parts",
        "The files of a recording, the nodes that have them, and the gaps between them",
        || web::get().to(recordings::parts),
    )
    .needs(Permission::ReadOwnCalls)
    .gives(Content::Json(|schemas| schemas.subschema_for::<RecordingView>())),
    delete(
        "/api/v1/recordings/{id}",
        "Deletes a recording on every node, unless it is protected or its call is still in \
         progress",
        || web::delete().to(recording_list::delete),
    )
    .needs(Permission::DeleteRecordings)
    .asks(|schemas| schemas.subschema_for::<Why>())
    .gives(Content::Nothing)
    .acts_on_recording(Action::Delete),
    post(
        "/api/v1/recordings/{id}/hold",
        "Protects a recording from deletion until it is released",
        || web::post().to(recording_list::hold),
    )
    .named("holdRecording")
    .needs(Permission::ReadCalls)
    .takes(|schemas| schemas.subschema_for::<Why>())
    .gives(Content::Nothing)
    .acts_on_recording(Action::Hold),
    delete(
        "/api/v1/recordings/{id}/hold",
        "Ends the protection of a recording from deletion",
        || web::delete().to(recording_list::release),
    )
    .needs(Permission::ReadCalls)
    .gives(Content::Nothing)
    .acts_on_recording(Action::Release),
    get("/api/v1/access", "Every access to recordings, refused ones included", || {
        web::get().to(access::list)
    })
    .named("listRecordingAccesses")
    .tagged("recordings")
    .needs(Permission::DeleteRecordings)
    .asks(|schemas| schemas.subschema_for::<AccessesQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<AccessView>>())),
    get("/api/v1/alarms", "The active alarms, as this node sees them", || {
        web::get().to(routes::alarms)
    })
    .tagged("monitoring")
    .needs(Permission::WatchSystem)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Alarm>>())),
    post("/api/v1/leader", "Hands the leadership to a node", || web::post().to(routes::transfer))
        .named("transferLeadership")
        .tagged("members")
        .needs(Permission::Administer)
        .takes(|schemas| schemas.subschema_for::<LeaderRequest>())
        .gives(Content::Nothing),
    get("/api/v1/nodes", "The nodes and their load", || web::get().to(nodes::nodes))
        .needs(Permission::ListColleagues)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<NodeView>>())),
    get("/api/v1/trunks", "The trunks, their load, and which nodes reach them", || {
        web::get().to(trunks::trunks)
    })
    .needs(Permission::WatchSystem)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<TrunkView>>())),
    post("/api/v1/trunks/{name}/test", "Tests a trunk's name, servers and registration", || {
        web::post().to(trunks::test)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<tandem_node::trunks::TrunkTest>())),
    get(
        "/api/v1/registrations",
        "The phones that have registered, and those that are refused",
        || web::get().to(registrations::registrations),
    )
    .needs(Permission::WatchSystem)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<RegistrationView>>())),
    get("/api/v1/team", "Colleagues, and whether they are free", || web::get().to(team::team))
        .named("listColleagues")
        .needs(Permission::ListColleagues)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Colleague>>())),
    get("/api/v1/team/former", "The names of former colleagues and queues", || web::get().to(team::former))
        .named("getFormerNames")
        .needs(Permission::ListColleagues)
        .gives(Content::Json(|schemas| schemas.subschema_for::<team::FormerNames>())),
    get("/api/v1/numbers", "Internal numbers, and whether somebody is free there", || {
        web::get().to(team::numbers)
    })
    .needs(Permission::ListColleagues)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<NumberView>>())),
    get("/api/v1/phones", "The shared phones", || web::get().to(phones::phones))
        .needs(Permission::ListColleagues)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<PhoneView>>())),
    post("/api/v1/route", "Where a call would go, and why; no call is made", || {
        web::post().to(plans::try_route)
    })
    .named("tryRoute")
    .needs(Permission::WatchSystem)
    .takes(|schemas| schemas.subschema_for::<Trial>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<WayView>()))
    .only_reads(),
    post(
        "/api/v1/nodes/{node}/drain",
        "Moves a node's calls to other nodes, so that it can be stopped; /api/v1/nodes shows when",
        || web::post().to(nodes::drain),
    )
    .with_integers(&["node"])
    .needs(Permission::Administer)
    .asks(|schemas| schemas.subschema_for::<DrainQuery>())
    .gives(Content::Nothing),
    post("/api/v1/nodes/{node}/resume", "Lets a node that drains take calls again", || {
        web::post().to(nodes::resume)
    })
    .with_integers(&["node"])
    .needs(Permission::Administer)
    .gives(Content::Nothing),
    get("/api/v1/configuration", "The configuration in force, without passwords", || {
        web::get().to(configuration::present)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Edition>())),
    put(
        "/api/v1/configuration",
        "Publishes a configuration for all nodes, or withdraws it",
        || web::put().to(configuration::publish),
    )
    .named("publishConfiguration")
    .needs(Permission::Administer)
    .takes(|schemas| schemas.subschema_for::<ToPublish>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<PublishedAs>())),
    post(
        "/api/v1/configuration/draft",
        "Edits a draft, which the client keeps, and returns all errors in it",
        || web::post().to(configuration::judge),
    )
    .named("editConfigurationDraft")
    .needs(Permission::Administer)
    .takes(|schemas| schemas.subschema_for::<Changes>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Judged>()))
    .only_reads(),
    get("/api/v1/configuration/revisions", "The published revisions, the newest first", || {
        web::get().to(configuration::history)
    })
    .needs(Permission::Administer)
    .asks(|schemas| schemas.subschema_for::<RevisionsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<RevisionView>>())),
    get("/api/v1/configuration/revisions/{id}", "The texts of a revision", || {
        web::get().to(configuration::revision)
    })
    .with_integers(&["id"])
    .needs(Permission::Administer)
    .asks(|schemas| schemas.subschema_for::<configuration::RevisionQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<RevisionText>())),
    get("/api/v1/configuration/schema", "The schema of the configuration, in JSON Schema", || {
        web::get().to(configuration::schema)
    })
    .gives(Content::Document)
    .public(),
    get("/api/v1/prompts", "Recorded prompts that were uploaded for all nodes", || {
        web::get().to(prompts::list)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<PromptView>>())),
    get("/api/v1/prompts/{id}", "An uploaded prompt", || web::get().to(prompts::file))
        .needs(Permission::Administer)
        .gives(Content::Download(&["audio/wav"])),
    put(
        "/api/v1/prompts/{id}",
        "Uploads a recorded prompt, a WAV file of a minute at most, under the name that flows use",
        || web::put().to(prompts::put),
    )
    .takes_file()
    .needs(Permission::Administer)
    .asks(|schemas| schemas.subschema_for::<PromptQuery>())
    .gives(Content::Nothing),
    delete("/api/v1/prompts/{id}", "Deletes an uploaded prompt", || {
        web::delete().to(prompts::remove)
    })
    .needs(Permission::Administer)
    .gives(Content::Nothing),
    post("/api/v1/files", "Uploads a file of 25 MiB at most, to be attached within a day", || {
        web::post().to(crate::attachments::upload)
    })
    .named("uploadFile")
    .takes_file()
    .for_any_person(Area::System)
    .gives(Content::Json(|schemas| schemas.subschema_for::<StoredFile>())),
    get("/api/v1/openapi.json", "This description", || web::get().to(openapi::served))
        .named("getOpenApi")
        .tagged("schemas")
        .gives(Content::Document)
    .public(),
    get("/api/v1/cti-schema.json", "The frames of the WebSocket, in JSON Schema", || {
        web::get().to(routes::cti_schema_json)
    })
    .tagged("schemas")
    .gives(Content::Document)
    .public(),
];
