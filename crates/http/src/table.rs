//! The table of routes: what the server registers, and who may ask what.
//!
//! [`openapi`] describes exactly what stands here.

use tandem_center::recordings::Action;

use super::access;
use super::browser_session;
use super::configuration;
use super::cti;
use super::demo;
use super::endpoint::{Area, Authorization, Endpoint, Permission, delete, get, post, put};
use super::feature::FeatureList;
use super::file_store;
use super::members;
use super::messages;
use super::nodes;
use super::openapi;
use super::own_password;
use super::phone_socket;
use super::phones;
use super::plans;
use super::prompts;
use super::recording_list;
use super::recordings;
use super::registrations;
use super::routes;
use super::team;
use super::trunks;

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
        recordings::compression::ROUTES,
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
    get("/healthz", "Whether the process answers", &routes::healthz)
        .named("getHealth")
        .tagged("monitoring")
        .public(),
    get(
        "/readyz",
        "Whether the node takes new calls and clients: 200, or 503 with the reasons",
        &routes::readyz,
    )
    .named("getReadiness")
    .tagged("monitoring")
    .public(),
    get("/metrics", "Figures in the text format of Prometheus; only loopback needs no key", &routes::metrics)
        .tagged("monitoring")
        .authorized_by(Authorization::Monitoring),
    get(
        "/cti",
        "The agents' WebSocket; its frames are described in cti-schema.json",
        &cti::upgrade,
    )
    .named("openCtiSocket")
    .tagged("websockets")
    .public(),
    get("/phone", "The WebSocket of a phone in a browser; see cti.md", &phone_socket::upgrade)
        .named("openPhoneSocket")
        .tagged("websockets")
        .public(),
    get(
        "/api/v1/session",
        "A new token for a page: by its present token, or after a reload by its cookie",
        &browser_session::renew,
    )
    .named("renewSession")
    .authorized_by(Authorization::TokenOrCookie),
    delete(
        "/api/v1/session",
        "Signs out: ends the session of the token or cookie on all nodes",
        &browser_session::sign_out,
    )
    .public(),
    post("/api/v1/login", "Logs in; the token is valid on every node", &routes::login)
        .named("login")
        .tagged("session")
        .public(),
    put(
        "/api/v1/password",
        "Changes your own password; all your other tokens end",
        &own_password::change,
    )
    .named("changePassword")
    .never_stores_answer()
    .tagged("session")
    .for_any_person(Area::System),
    get(
        "/api/v1/demo",
        "Whether this is a demonstration, in which all callers are simulated",
        &demo::view,
    )
    .public(),
    post(
        "/api/v1/demo",
        "Starts a demonstration beside this centre, if it has had no calls yet",
        &demo::begin,
    )
    .named("startDemo")
    .needs(Permission::Administer),
    post(
        "/api/v1/demo/lost-node",
        "In a demonstration of three nodes: ends the node that has your call",
        &demo::lose_node,
    )
    .named("loseDemoNode")
    .needs(Permission::ListColleagues),
    post(
        "/api/v1/commands",
        "Sends a command, such as dial, hang-up or transfer",
        &routes::command,
    )
    .named("sendCommand")
    .for_people_and_services(),
    get("/api/v1/status", "The node and its cluster in a few numbers", &routes::status)
        .describes_node()
        .tagged("monitoring")
        .needs(Permission::ListColleagues),
    get("/api/v1/members", "The nodes of the cluster", &members::members)
        .describes_node()
        .needs(Permission::ListColleagues),
    post(
        "/api/v1/members",
        "Adds a node, which gets the state and does not vote yet; only the leader accepts this",
        &members::add,
    )
    .named("addMember")
    .needs(Permission::Administer)
    .stores_answer(),
    post(
        "/api/v1/members/{node}/promote",
        "Lets an added node vote when it has caught up; only the leader accepts this",
        &members::promote,
    )
    .needs(Permission::Administer),
    delete(
        "/api/v1/members/{node}",
        "Moves the files of a node that is drained or lost, and removes it; only the leader accepts this",
        &members::remove,
    )
    .needs(Permission::Administer),
    post(
        "/api/v1/file-store/check",
        "Counts the copies of all files, and makes missing ones",
        &file_store::check,
    )
    .needs(Permission::Administer),
    post(
        "/api/v1/file-store/accept-loss",
        "Accepts that lost files are gone for good",
        &file_store::accept_loss,
    )
    .needs(Permission::Administer),
    get("/api/v1/calls", "Calls in progress, the oldest first", &routes::calls)
        .needs(Permission::SuperviseCalls),
    get("/api/v1/calls/{id}", "A call with its timeline", &routes::call)
        .needs(Permission::SuperviseCalls),
    get(
        "/api/v1/calls/{id}/story",
        "What happened to a call, live or ended, and why",
        &routes::story,
    )
    .needs(Permission::ReadCalls),
    get("/api/v1/audit", "Checks calls, database pages and the rows of all nodes", &routes::audit)
        .tagged("monitoring")
        .needs(Permission::Administer),
    post(
        "/api/v1/records/replace",
        "Replaces one node's records by those of another",
        &super::repair::replace,
    )
    .needs(Permission::Administer),
    get("/api/v1/agents", "Agents and their states", &routes::agents)
        .needs(Permission::SuperviseCalls),
    get("/api/v1/queues", "The queues", &routes::queues).needs(Permission::ListColleagues),
    get(
        "/api/v1/cdrs",
        "Call-detail records, the newest first; agents see their own",
        &routes::cdrs,
    )
    .needs(Permission::ReadOwnCalls),
    get("/api/v1/messages", "Voicemail and calls to return, the newest first", &messages::list)
        .named("listVoicemails")
        .needs(Permission::ReadOwnCalls),
    get(
        "/api/v1/recordings",
        "The recordings with the records of their calls, the newest first; agents see their own, \
         supervisors those of their queues and agents",
        &recording_list::list,
    )
    .needs(Permission::ReadOwnCalls),
    get(
        "/api/v1/recordings/{id}",
        "A recording, in one of several formats; ranges are served. Agents get their own and the \
         messages of their queues, supervisors those of their queues and agents",
        &recordings::recording,
    )
    .needs(Permission::ReadOwnCalls)
    .media_types(&["audio/wav", "audio/ogg", "audio/mpeg"]),
    get(
        "/api/v1/recordings/{id}/parts",
        "The files of a recording, the nodes that have them, and the gaps between them",
        &recordings::parts,
    )
    .needs(Permission::ReadOwnCalls),
    delete(
        "/api/v1/recordings/{id}",
        "Deletes a recording on every node, unless it is protected or its call is still in \
         progress",
        &recording_list::delete,
    )
    .needs(Permission::DeleteRecordings)
    .acts_on_recording(Action::Delete),
    post(
        "/api/v1/recordings/{id}/hold",
        "Protects a recording from deletion until it is released",
        &recording_list::hold,
    )
    .named("holdRecording")
    .needs(Permission::ReadCalls)
    .stores_answer()
    .acts_on_recording(Action::Hold),
    delete(
        "/api/v1/recordings/{id}/hold",
        "Ends the protection of a recording from deletion",
        &recording_list::release,
    )
    .needs(Permission::ReadCalls)
    .acts_on_recording(Action::Release),
    get("/api/v1/access", "Every access to recordings, refused ones included", &access::list)
        .named("listRecordingAccesses")
        .tagged("recordings")
        .needs(Permission::DeleteRecordings),
    get("/api/v1/alarms", "The active alarms, as this node sees them", &routes::alarms)
        .describes_node()
        .tagged("monitoring")
        .needs(Permission::WatchSystem),
    post("/api/v1/leader", "Hands the leadership to a node", &routes::transfer)
        .named("transferLeadership")
        .tagged("members")
        .needs(Permission::Administer),
    get("/api/v1/nodes", "The nodes and their load", &nodes::nodes)
        .describes_node()
        .needs(Permission::ListColleagues),
    get("/api/v1/trunks", "The trunks, their load, and which nodes reach them", &trunks::trunks)
        .needs(Permission::WatchSystem),
    post(
        "/api/v1/trunks/{name}/test",
        "Tests a trunk's name, servers and registration",
        &trunks::test,
    )
    .needs(Permission::Administer),
    get(
        "/api/v1/registrations",
        "The phones that have registered, and those that are refused",
        &registrations::registrations,
    )
    .needs(Permission::WatchSystem),
    get("/api/v1/team", "Colleagues, and whether they are free", &team::team)
        .named("listColleagues")
        .needs(Permission::ListColleagues),
    get("/api/v1/names", "The names of some people, queues and numbers", &team::names)
        .named("getNames")
        .tagged("team")
        .needs(Permission::ListColleagues),
    get("/api/v1/team/former", "The names of former colleagues and queues", &team::former)
        .named("getFormerNames")
        .needs(Permission::ListColleagues),
    get("/api/v1/numbers", "Internal numbers, and whether somebody is free there", &team::numbers)
        .needs(Permission::ListColleagues),
    get("/api/v1/phones", "The shared phones", &phones::phones).needs(Permission::ListColleagues),
    post("/api/v1/route", "Where a call would go, and why; no call is made", &plans::try_route)
        .named("tryRoute")
        .needs(Permission::WatchSystem)
        .only_reads(),
    post(
        "/api/v1/nodes/{node}/drain",
        "Moves a node's calls to other nodes, so that it can be stopped; /api/v1/nodes shows when",
        &nodes::drain,
    )
    .needs(Permission::Administer),
    post("/api/v1/nodes/{node}/resume", "Lets a node that drains take calls again", &nodes::resume)
        .needs(Permission::Administer),
    get(
        "/api/v1/configuration",
        "The configuration in force, without passwords",
        &configuration::present,
    )
    .needs(Permission::Administer),
    put(
        "/api/v1/configuration",
        "Publishes a configuration for all nodes, or withdraws it",
        &configuration::publish,
    )
    .named("publishConfiguration")
    .needs(Permission::Administer),
    post(
        "/api/v1/configuration/draft",
        "Edits a draft, which the client keeps, and returns all errors in it",
        &configuration::judge,
    )
    .named("editConfigurationDraft")
    .needs(Permission::Administer)
    .only_reads(),
    get(
        "/api/v1/configuration/revisions",
        "The published revisions, the newest first",
        &configuration::history,
    )
    .needs(Permission::Administer),
    get(
        "/api/v1/configuration/revisions/{id}",
        "The texts of a revision",
        &configuration::revision,
    )
    .needs(Permission::Administer),
    get(
        "/api/v1/configuration/schema",
        "The schema of the configuration, in JSON Schema",
        &configuration::schema,
    )
    .public(),
    get("/api/v1/prompts", "Recorded prompts that were uploaded for all nodes", &prompts::list)
        .needs(Permission::Administer),
    get("/api/v1/prompts/{id}", "An uploaded prompt", &prompts::file)
        .needs(Permission::Administer)
        .media_types(&["audio/wav"]),
    put(
        "/api/v1/prompts/{id}",
        "Uploads a recorded prompt, a WAV file of a minute at most, under the name that flows use",
        &prompts::put,
    )
    .needs(Permission::Administer),
    delete("/api/v1/prompts/{id}", "Deletes an uploaded prompt", &prompts::remove)
        .needs(Permission::Administer),
    post(
        "/api/v1/files",
        "Uploads a file of 25 MiB at most, to be attached within a day",
        &crate::attachments::upload,
    )
    .named("uploadFile")
    .for_any_person(Area::System)
    .stores_answer(),
    get("/api/v1/openapi.json", "This description", &openapi::served)
        .named("getOpenApi")
        .tagged("schemas")
        .public(),
    get(
        "/api/v1/cti-schema.json",
        "The frames of the WebSocket, in JSON Schema",
        &routes::cti_schema_json,
    )
    .tagged("schemas")
    .public(),
];
