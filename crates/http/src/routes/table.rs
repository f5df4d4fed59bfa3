//! The table of routes: what the server registers, and who may ask what.
//!
//! [`openapi`] describes exactly these routes.

use tandem_api::feature::FeatureList;
use tandem_api::routing::endpoint::{Authorization, Endpoint, delete, get, post, put};
use tandem_center::recordings::Action;
use tandem_settings::config::permissions::{
    ADMINISTER, DELETE_RECORDINGS, LIST_COLLEAGUES, READ_CALLS, READ_OWN_CALLS, SUPERVISE_CALLS,
    SYSTEM, WATCH_SYSTEM,
};

use super::demo;
use crate::openapi;
use crate::routes::accounts::{browser_session, login, own_password};
use crate::routes::cluster::{file_store, members, nodes};
use crate::routes::configuration::{drafts, prompts};
use crate::routes::monitoring::status;
use crate::routes::recordings::{self, access_log, download, list, playback};
use crate::routes::telephony::{
    calls, names, phones, registrations, route_trial, team, trunks, voicemail,
};
use crate::sockets::{cti, phone};

/// All routes: the server's own, and then those of the features.
pub(crate) fn all(features: FeatureList) -> impl Iterator<Item = &'static Endpoint> {
    own().chain(features.routes())
}

pub(crate) fn own() -> impl Iterator<Item = &'static Endpoint> {
    [
        TABLE,
        crate::routes::monitoring::overview::ROUTES,
        crate::routes::cluster::clock::ROUTES,
        crate::pages::embedding::ROUTES,
        crate::routes::configuration::directory::ROUTES,
        crate::routes::configuration::directory::objects::ROUTES,
        crate::routes::accounts::session_list::ROUTES,
        crate::routes::cluster::upgrade::ROUTES,
        crate::routes::telephony::fraud::ROUTES,
        super::jobs::ROUTES,
        recordings::compression::ROUTES,
        crate::routes::monitoring::warnings::ROUTES,
        crate::pages::branding::ROUTES,
        crate::routes::monitoring::checklist::ROUTES,
        crate::https::ROUTES,
        crate::routes::configuration::directory::preview::ROUTES,
        crate::routes::telephony::diagnostics::ROUTES,
    ]
    .into_iter()
    .flatten()
}

static TABLE: &[Endpoint] = &[
    get("/healthz", "Whether the process answers", &status::healthz)
        .named("getHealth")
        .tagged("monitoring")
        .public(),
    get(
        "/readyz",
        "Whether the node takes new calls and clients: 200, or 503 with the reasons",
        &status::readyz,
    )
    .named("getReadiness")
    .tagged("monitoring")
    .public(),
    get("/metrics", "Figures in the text format of Prometheus; only loopback needs no key", &status::metrics)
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
    get("/phone", "The WebSocket of a phone in a browser; see cti.md", &phone::upgrade)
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
    post("/api/v1/login", "Logs in; the token is valid on every node", &login::login)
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
    .for_any_person(SYSTEM),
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
    .needs(ADMINISTER),
    post(
        "/api/v1/demo/lost-node",
        "In a demonstration of three nodes: ends the node that has your call",
        &demo::lose_node,
    )
    .named("loseDemoNode")
    .needs(LIST_COLLEAGUES),
    post(
        "/api/v1/commands",
        "Sends a command, such as dial, hang-up or transfer",
        &calls::command,
    )
    .named("sendCommand")
    .for_people_and_services(),
    get("/api/v1/status", "The node and its cluster in a few numbers", &status::status)
        .describes_node()
        .tagged("monitoring")
        .needs(LIST_COLLEAGUES),
    get("/api/v1/members", "The nodes of the cluster", &members::members)
        .describes_node()
        .needs(LIST_COLLEAGUES),
    post(
        "/api/v1/members",
        "Adds a node, which gets the state and does not vote yet; only the leader accepts this",
        &members::add,
    )
    .named("addMember")
    .needs(ADMINISTER)
    .stores_answer(),
    post(
        "/api/v1/members/{node}/promote",
        "Lets an added node vote when it has caught up; only the leader accepts this",
        &members::promote,
    )
    .needs(ADMINISTER),
    delete(
        "/api/v1/members/{node}",
        "Moves the files of a node that is drained or lost, and removes it; only the leader accepts this",
        &members::remove,
    )
    .needs(ADMINISTER),
    post(
        "/api/v1/file-store/check",
        "Counts the copies of all files, and makes missing ones",
        &file_store::check,
    )
    .needs(ADMINISTER),
    post(
        "/api/v1/file-store/accept-loss",
        "Accepts that lost files are gone for good",
        &file_store::accept_loss,
    )
    .needs(ADMINISTER),
    get("/api/v1/calls", "Calls in progress, the oldest first", &calls::calls)
        .needs(SUPERVISE_CALLS),
    get("/api/v1/calls/{id}", "A call with its timeline", &calls::call)
        .needs(SUPERVISE_CALLS),
    get(
        "/api/v1/calls/{id}/story",
        "What happened to a call, live or ended, and why",
        &calls::story,
    )
    .needs(READ_CALLS),
    get("/api/v1/audit", "Checks calls, database pages and the rows of all nodes", &status::audit)
        .tagged("monitoring")
        .needs(ADMINISTER),
    post(
        "/api/v1/records/replace",
        "Replaces one node's records by those of another",
        &crate::routes::cluster::repair::replace,
    )
    .needs(ADMINISTER),
    get("/api/v1/agents", "Agents and their states", &calls::agents)
        .needs(SUPERVISE_CALLS),
    get("/api/v1/queues", "The queues", &calls::queues).needs(LIST_COLLEAGUES),
    get(
        "/api/v1/cdrs",
        "Call-detail records, the newest first; agents see their own",
        &calls::cdrs,
    )
    .needs(READ_OWN_CALLS),
    get("/api/v1/messages", "Voicemail and calls to return, the newest first", &voicemail::list)
        .named("listVoicemails")
        .needs(READ_OWN_CALLS),
    get(
        "/api/v1/recordings",
        "The recordings with the records of their calls, the newest first; agents see their own, \
         supervisors those of their queues and agents",
        &list::list,
    )
    .needs(READ_OWN_CALLS),
    get(
        "/api/v1/recordings/{id}",
        "A recording, in one of several formats; ranges are served. Agents get their own and the \
         messages of their queues, supervisors those of their queues and agents",
        &download::recording,
    )
    .needs(READ_OWN_CALLS)
    .media_types(&["audio/wav", "audio/ogg", "audio/mpeg"]),
    get(
        "/api/v1/recordings/{id}/parts",
        "The files of a recording, the nodes that have them, and the gaps between them",
        &download::parts,
    )
    .needs(READ_OWN_CALLS),
    get(
        "/api/v1/recordings/{id}/playback",
        "A ticket with which a browser's audio element plays a recording; not for API keys",
        &playback::playback,
    )
    .needs(READ_OWN_CALLS),
    get("/api/v1/recordings/{id}/peaks", "The waveform of a recording", &playback::peaks)
        .needs(READ_OWN_CALLS),
    delete(
        "/api/v1/recordings/{id}",
        "Deletes a recording on every node, unless it is protected or its call is still in \
         progress",
        &list::delete,
    )
    .needs(DELETE_RECORDINGS)
    .acts_on_recording(Action::Delete),
    post(
        "/api/v1/recordings/{id}/hold",
        "Protects a recording from deletion until it is released",
        &list::hold,
    )
    .named("holdRecording")
    .needs(READ_CALLS)
    .stores_answer()
    .acts_on_recording(Action::Hold),
    delete(
        "/api/v1/recordings/{id}/hold",
        "Ends the protection of a recording from deletion",
        &list::release,
    )
    .needs(READ_CALLS)
    .acts_on_recording(Action::Release),
    get("/api/v1/access", "Every access to recordings, refused ones included", &access_log::list)
        .named("listRecordingAccesses")
        .tagged("recordings")
        .needs(DELETE_RECORDINGS),
    get("/api/v1/alarms", "The active alarms, as this node sees them", &status::alarms)
        .describes_node()
        .tagged("monitoring")
        .needs(WATCH_SYSTEM),
    post("/api/v1/leader", "Hands the leadership to a node", &members::transfer)
        .named("transferLeadership")
        .tagged("members")
        .needs(ADMINISTER),
    get("/api/v1/nodes", "The nodes and their load", &nodes::nodes)
        .describes_node()
        .needs(LIST_COLLEAGUES),
    get("/api/v1/trunks", "The trunks, their load, and which nodes reach them", &trunks::trunks)
        .needs(WATCH_SYSTEM),
    post(
        "/api/v1/trunks/{name}/test",
        "Tests a trunk's name, servers and registration",
        &trunks::test,
    )
    .needs(ADMINISTER),
    get(
        "/api/v1/registrations",
        "The phones that have registered, and those that are refused",
        &registrations::registrations,
    )
    .needs(WATCH_SYSTEM),
    get("/api/v1/team", "Colleagues, and whether they are free", &team::team)
        .named("listColleagues")
        .needs(LIST_COLLEAGUES),
    get("/api/v1/names", "The names of some people, other objects and results", &names::names)
        .named("getNames")
        .tagged("team")
        .for_any_person(SYSTEM),
    get("/api/v1/team/former", "The names of former colleagues and queues", &team::former)
        .named("getFormerNames")
        .needs(LIST_COLLEAGUES),
    get("/api/v1/numbers", "Internal numbers, and whether somebody is free there", &team::numbers)
        .needs(LIST_COLLEAGUES),
    get("/api/v1/phones", "The shared phones", &phones::phones).needs(LIST_COLLEAGUES),
    post("/api/v1/route", "Where a call would go, and why; no call is made", &route_trial::try_route)
        .named("tryRoute")
        .needs(WATCH_SYSTEM)
        .only_reads(),
    post(
        "/api/v1/nodes/{node}/drain",
        "Moves a node's calls to other nodes, so that it can be stopped; /api/v1/nodes shows when",
        &nodes::drain,
    )
    .needs(ADMINISTER),
    post("/api/v1/nodes/{node}/resume", "Lets a node that drains take calls again", &nodes::resume)
        .needs(ADMINISTER),
    get(
        "/api/v1/configuration",
        "The configuration in force, without passwords",
        &drafts::present,
    )
    .needs(ADMINISTER),
    put(
        "/api/v1/configuration",
        "Publishes a configuration for all nodes, or withdraws it",
        &drafts::publish,
    )
    .named("publishConfiguration")
    .needs(ADMINISTER),
    post(
        "/api/v1/configuration/draft",
        "Edits a draft, which the client keeps, and returns all errors in it",
        &drafts::judge,
    )
    .named("editConfigurationDraft")
    .needs(ADMINISTER)
    .only_reads(),
    get(
        "/api/v1/configuration/revisions",
        "The published revisions, the newest first",
        &drafts::history,
    )
    .needs(ADMINISTER),
    get(
        "/api/v1/configuration/revisions/{id}",
        "The texts of a revision",
        &drafts::revision,
    )
    .needs(ADMINISTER),
    get(
        "/api/v1/configuration/schema",
        "The schema of the configuration, in JSON Schema",
        &drafts::schema,
    )
    .public(),
    get("/api/v1/prompts", "Recorded prompts that were uploaded for all nodes", &prompts::list)
        .needs(ADMINISTER),
    get("/api/v1/prompts/{id}", "An uploaded prompt", &prompts::file)
        .needs(ADMINISTER)
        .media_types(&["audio/wav"]),
    put(
        "/api/v1/prompts/{id}",
        "Uploads a recorded prompt, a WAV file of a minute at most, under the name that flows use",
        &prompts::put,
    )
    .needs(ADMINISTER),
    delete("/api/v1/prompts/{id}", "Deletes an uploaded prompt", &prompts::remove)
        .needs(ADMINISTER),
    post(
        "/api/v1/files",
        "Uploads a file of 25 MiB at most, to be attached within a day",
        &crate::routes::uploads::upload,
    )
    .named("uploadFile")
    .for_any_person(SYSTEM)
    .stores_answer(),
    get("/api/v1/openapi.json", "This description", &openapi::served)
        .named("getOpenApi")
        .tagged("schemas")
        .public(),
    get(
        "/api/v1/cti-schema.json",
        "The frames of the WebSocket, in JSON Schema",
        &openapi::cti_schema_json,
    )
    .tagged("schemas")
    .public(),
];
