//! The agents' WebSocket: the protocol of one connection.
//!
//! A connection says hello, receives what it missed or a snapshot, and then events, while its commands are answered in order. It
//! owns only its socket and its position in the log. Everything else is replicated, so after a disconnect the client can resume
//! its session on any node. Nothing is queued for a client that does not read: its frames wait in the socket until the send
//! timeout, and it resumes later.

mod news;

use std::sync::Arc;
use std::time::Duration;

use actix_web::{HttpRequest, web};
use actix_ws::{AggregatedMessageStream, CloseCode};
use futures_util::future::OptionFuture;
use tandem_api::auth::credentials::Credentials;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::tokens::{self, Lost, Standing};
use tandem_api::backend::{Freshness, read};
use tandem_api::data::change_feed::Feed;
use tandem_api::routing::answer::WebSocket;
use tandem_api::routing::body::RawBody;
use tandem_api::state::Api;
use tandem_center::Index;
use tandem_node::actors::agent::{Desk, DeskId, Notice};
use tandem_node::events::{CannotResume, ConfigurationChanges, Scope};
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_protocol::frame::{
    ClientFrame, CloseReason, Closing, ErrorFrame, FRAME_BYTES_MAX, Hello, Pong, ServerFrame,
    VERSION, Welcome,
};
use tandem_protocol::words::{Role, word};
use tandem_settings::config::permissions::PHONE;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use super::alarm_feed::AlarmFeed;
use super::commands;
use super::event_watch::EventWatch;
use super::socket::{End, Socket, close_code, next_frame, ticks};
use super::subscription::{Wanted, resolve};
use super::team_feed::TeamFeed;
use super::view_feed::ViewFeed;
use super::written_feed::WrittenFeed;
use crate::server::client_limits::Guest;
use crate::server::state::ServerApi as _;
use crate::sockets::desk_sessions::sign_in;
use crate::sockets::frame_limits;

/// Invalid frames that a connection may send. One more closes it.
const ERRORS_MAX: u32 = 20;

/// How often a connection checks whether its node is cut off, whether a probe was answered, and its team's state.
const LOOKS_AROUND_EVERY: Duration = Duration::from_secs(1);

/// What a connection keeps of its HTTP request.
struct Upgrade {
    credentials: Credentials,
    has_team: bool,
    has_views: bool,
    has_written: bool,
    servers: Vec<String>,
}

/// `GET /cti`: upgrades to a WebSocket.
pub(crate) async fn upgrade(
    api: web::Data<Api>,
    request: HttpRequest,
    RawBody(body): RawBody,
) -> Result<WebSocket, actix_web::Error> {
    let api = api.into_inner();
    if *api.draining.borrow() {
        return Err(ErrorBody::from(Unavailable::Stopping).into());
    }
    if !api.backend.serves_desks() {
        return Err(ErrorBody::from(Unavailable::Witness).into());
    }
    let guest = Guest::new(&api).await?;
    let credentials = Credentials::of_socket(&api, &request);
    // In the query, because a node of an earlier version refuses a hello with an unknown field.
    let asks_for = |what| request.query_string().split('&').any(|part| part == what);
    let (has_team, has_views) = (asks_for("team=true"), asks_for("views=true"));
    let (response, session, frames, gauge) =
        frame_limits::open(&request, body, FRAME_BYTES_MAX).await?;
    let socket = Socket { session, gauge, heard: Instant::now() };
    let (has_written, servers) = (asks_for("written=true"), api.servers_for(&request));
    let upgrade = Upgrade { credentials, has_team, has_views, has_written, servers };
    actix_web::rt::spawn(serve(api, guest, socket, frames, upgrade));
    Ok(WebSocket(response))
}

async fn serve(
    api: Arc<Api>,
    mut guest: Guest,
    mut socket: Socket,
    mut frames: AggregatedMessageStream,
    upgrade: Upgrade,
) {
    let begun = begin(&api, &mut guest, (&mut socket, &mut frames), upgrade).await;
    // A client that failed to sign in releases its slot at once, and gets the reason afterwards.
    let (place, end) = match begun {
        Ok((mut conversation, welcome, resume_from)) => {
            let end = match conversation.greet(&mut socket, welcome, resume_from).await {
                Ok(()) => conversation.run(&mut socket, &mut frames).await,
                Err(end) => end,
            };
            (Some(guest), end)
        }
        Err(end) => {
            drop(guest);
            (None, end)
        }
    };
    let (code, reason) = match end {
        End::Gone => (CloseCode::Normal, "gone".to_owned()),
        End::Broken(code) => (code, "broken".to_owned()),
        End::Close(why) => {
            let closing = ServerFrame::Closing(Closing { why });
            let _may_be_gone = socket.send(&api, &closing).await;
            (close_code(why), word(&why))
        }
    };
    api.metrics.cti_closed_total.with_label_values(&[&reason]).inc();
    let description = Some(reason);
    let close = socket.session.close(Some(actix_ws::CloseReason { code, description }));
    let _may_not_read = timeout(api.config.patience.send, close).await; // The kernel ends it.
    drop(place);
}

/// From the upgrade to the sign-in.
async fn begin(
    api: &Arc<Api>,
    guest: &mut Guest,
    (socket, frames): (&mut Socket, &mut AggregatedMessageStream),
    upgrade: Upgrade,
) -> Result<(Conversation, Welcome, Option<Index>), End> {
    let hello = tokio::select! {
        hello = timeout(api.config.patience.hello, wait_for_hello(api, socket, frames)) => hello,
        () = guest.gives_way() => Ok(Err(End::Close(CloseReason::Silent))),
    };
    let hello = hello.unwrap_or(Err(End::Close(CloseReason::Silent)))?;
    match Conversation::open(api, guest, hello, upgrade).await {
        Ok(opened) => Ok(opened),
        Err(error) => {
            socket.send(api, &ServerFrame::Error(ErrorFrame { id: None, error })).await?;
            Err(End::Close(CloseReason::Refused))
        }
    }
}

async fn wait_for_hello(
    api: &Api,
    socket: &mut Socket,
    frames: &mut AggregatedMessageStream,
) -> Result<Hello, End> {
    for _ in 0..ERRORS_MAX {
        let error = match next_frame(socket, frames).await? {
            Ok(ClientFrame::Hello(hello)) => return Ok(hello),
            Ok(ClientFrame::Command(frame)) => {
                let error = ErrorBody::new(ErrorCode::NotSignedIn, "say hello first");
                let id = Some(frame.id);
                ErrorFrame { id, error: error.between("before hello", "after hello") }
            }
            Ok(ClientFrame::Subscribe(_)) => {
                let error = ErrorBody::new(ErrorCode::BadRequest, "say hello first");
                ErrorFrame { id: None, error }
            }
            Ok(ClientFrame::Ping(_)) => {
                let index = api.state().backend.events().head();
                socket.send(api, &ServerFrame::Pong(Pong { index })).await?;
                continue;
            }
            Err(error) => error,
        };
        socket.send(api, &ServerFrame::Error(error)).await?;
    }
    Err(End::Close(CloseReason::TooManyErrors))
}

/// A connection that said hello.
struct Conversation {
    api: Arc<Api>,
    who: Principal,
    /// The directory state that authenticated the client.
    standing: Standing,
    credentials: Credentials,
    directories: watch::Receiver<ConfigurationChanges>,
    /// The configuration changes up to which the client's rights were checked.
    directory: ConfigurationChanges,
    /// Whether the client needs a new snapshot.
    sees_anew: bool,
    scope: Scope,
    /// The client's subscription within that scope; none means everything.
    wanted: Option<Wanted>,
    events: EventWatch,
    team: Option<TeamFeed>,
    views: Option<ViewFeed>,
    written: Option<WrittenFeed>,
    alarms: Option<AlarmFeed>,
    changes: Option<Feed>,
    desk: Option<Desk>,
    /// When the client was pinged because the cluster considers it lost.
    probed: Option<Instant>,
    /// Everything up to here has been sent.
    sent: Index,
    errors: u32,
}

impl Conversation {
    /// Checks hello and signs in. Answers also the welcome and the index to resume from.
    async fn open(
        api: &Arc<Api>,
        guest: &mut Guest,
        hello: Hello,
        Upgrade { mut credentials, has_team, has_views, has_written, servers }: Upgrade,
    ) -> Result<(Self, Welcome, Option<Index>), ErrorBody> {
        if hello.version != VERSION {
            let message = format!("version {} is asked for", hello.version);
            let error = ErrorBody::new(ErrorCode::WrongVersion, message);
            return Err(error.between(hello.version.to_string(), VERSION.to_string()));
        }
        credentials.token = hello.token.unwrap_or(credentials.token);
        let said_hello = Instant::now();
        let directories = api.state().backend.events().directories();
        let directory = *directories.borrow();
        let (who, standing) = credentials.authenticate(api).await?;
        let who = who.in_area(PHONE);
        guest.is(&who.agent)?;
        let wanted = resolve(api, &who, hello.subscribe.unwrap_or_default()).await?;
        let changes = hello.changes_from.map(|from| api.following.feed(from, &who));
        let changes = OptionFuture::from(changes).await.transpose()?;
        // A program with a key must not displace the agent's desk by accident.
        let is_desk = who.role == Role::Agent && !credentials.is_key();
        let signs_in = hello.sign_in.unwrap_or(is_desk) && who.role != Role::Handler;
        let (desk, resumed) = if signs_in {
            let (session, resumed) = sign_in(api, &who, hello.session.as_deref()).await?;
            let (host, id) = (
                Arc::clone(&api.state().backend).agent_host(),
                DeskId { session, opened: said_hello },
            );
            (Some(Desk::attach(host, who.agent_id(), id)), resumed)
        } else {
            (None, false)
        };
        let (scope, has_views) = (scope_of(&who), has_views && who.role != Role::Service);
        let grace = read(&*api.backend, Freshness::Local, |center| {
            center.directory().session_grace_seconds
        });
        let welcome = Welcome {
            version: VERSION,
            node: api.backend.node().0,
            agent: who.agent.clone(),
            session: desk.as_ref().map(|desk| desk.session().to_string()),
            resumed,
            grace_seconds: grace.await?,
            servers,
            views: has_views,
        };
        let page = (has_team || has_views).then(|| who.agent_id());
        let events = EventWatch::new(api.state().backend.events(), &scope, page, has_views);
        let alarms = AlarmFeed::for_scope(&scope, api.state().backend.alarms());
        let conversation = Self {
            api: Arc::clone(api),
            who,
            standing,
            credentials,
            directories,
            directory,
            sees_anew: false,
            scope,
            wanted,
            events,
            team: has_team.then(TeamFeed::default),
            views: has_views.then(ViewFeed::default),
            written: has_written.then(|| WrittenFeed::new(api)),
            alarms,
            changes,
            desk,
            probed: None,
            sent: 0,
            errors: 0,
        };
        Ok((conversation, welcome, hello.resume_from))
    }

    /// Sends the welcome, what the client missed or a snapshot, and the alarms.
    async fn greet(
        &mut self,
        socket: &mut Socket,
        welcome: Welcome,
        from: Option<Index>,
    ) -> Result<(), End> {
        socket.gauge.is_known();
        socket.send(&self.api, &ServerFrame::Welcome(welcome)).await?;
        match from {
            Some(from) if self.can_resume(from).await => {
                self.sent = from;
                self.send_news(socket).await?;
            }
            _ => self.send_snapshot(socket).await?,
        }
        self.send_alarms(socket).await
    }

    /// Whether the events after `from` are available; waits for them if this node is behind.
    async fn can_resume(&self, from: Index) -> bool {
        let events = self.api.state().backend.events();
        match events.read(&self.scope, from, 0) {
            Ok(_) => true,
            Err(CannotResume::TooOld) => false,
            Err(CannotResume::NotYet) => {
                let caught_up = read(&*self.api.backend, Freshness::Linear, |_| ()).await.is_ok();
                caught_up && events.read(&self.scope, from, 0).is_ok()
            }
        }
    }

    async fn run(&mut self, socket: &mut Socket, frames: &mut AggregatedMessageStream) -> End {
        let (mut beat, mut look) =
            (ticks(self.api.config.patience.beat), ticks(LOOKS_AROUND_EVERY));
        let mut draining = self.api.draining.clone();
        loop {
            let alarmed = self.alarms.as_ref().map(AlarmFeed::changes);
            let alarmed = async {
                match alarmed {
                    // The feed holds the sender, so the channel stays open.
                    Some(mut changes) => drop(changes.changed().await),
                    None => std::future::pending().await,
                }
            };
            let notice = async {
                match &mut self.desk {
                    Some(desk) => desk.notice().await,
                    None => std::future::pending().await,
                }
            };
            let (mut directories, looked_at) = (self.directories.clone(), self.directory);
            let step = tokio::select! {
                frame = next_frame(socket, frames) => match frame {
                    Ok(frame) => self.handle_frame(socket, frame).await,
                    Err(end) => Err(end),
                },
                () = self.events.news() => self.send_news(socket).await,
                _ = directories.wait_for(|now| *now != looked_at) => self.send_news(socket).await,
                () = alarmed => self.send_alarms(socket).await,
                () = Feed::stirs(self.changes.as_ref()) => self.send_changes(socket).await,
                _ = beat.tick() => self.beat(socket).await,
                _ = look.tick() => self.look_around(socket).await,
                _ = draining.wait_for(|draining| *draining) => {
                    Err(End::Close(CloseReason::GoingAway))
                }
                notice = notice => self.handle_notice(socket, notice).await,
            };
            if let Err(end) = step {
                return end;
            }
        }
    }

    async fn handle_frame(
        &mut self,
        socket: &mut Socket,
        frame: Result<ClientFrame, ErrorFrame>,
    ) -> Result<(), End> {
        self.mind_rights(socket).await?;
        if self.who.key.is_none()
            && tandem_api::auth::sign_in::is_signed_out(&self.api, &self.who.claims).await
        {
            self.check_rights(socket).await?;
        }
        let answer = match frame {
            Ok(ClientFrame::Command(frame)) => {
                let id = frame.id.clone();
                match commands::run(&self.api, &self.who, frame).await {
                    Ok(reply) => ServerFrame::Reply(reply),
                    Err(error) => ServerFrame::Error(ErrorFrame { id: Some(id), error }),
                }
            }
            Ok(ClientFrame::Ping(_)) => ServerFrame::Pong(Pong { index: self.sent }),
            Ok(ClientFrame::Subscribe(to)) => match resolve(&self.api, &self.who, to).await {
                Ok(wanted) => {
                    self.wanted = wanted;
                    return self.send_snapshot(socket).await;
                }
                Err(error) => ServerFrame::Error(ErrorFrame { id: None, error }),
            },
            Ok(ClientFrame::Hello(_)) => {
                let error = ErrorBody::new(ErrorCode::BadRequest, "hello was said already");
                let error = error.between("after hello", "before hello");
                self.count_error(ErrorFrame { id: None, error })?
            }
            Err(error) => self.count_error(error)?,
        };
        socket.send(&self.api, &answer).await
    }

    fn count_error(&mut self, error: ErrorFrame) -> Result<ServerFrame, End> {
        self.errors += 1;
        if self.errors > ERRORS_MAX {
            return Err(End::Close(CloseReason::TooManyErrors));
        }
        Ok(ServerFrame::Error(error))
    }

    /// Handles a directory change, which may alter the queues, people and reasons, change the client's scope, or revoke its
    /// login.
    async fn mind_rights(&mut self, socket: &mut Socket) -> Result<(), End> {
        let directory = *self.directories.borrow();
        if directory == self.directory {
            return Ok(());
        }
        // A service would be asked its open questions again.
        self.sees_anew |=
            directory.general != self.directory.general && self.who.role != Role::Service;
        self.directory = directory;
        self.check_rights(socket).await?;
        self.resolve_again().await
    }

    async fn resolve_again(&mut self) -> Result<(), End> {
        let who = self.who.clone();
        let before = self.wanted.take();
        let said = before.as_ref().map(|wanted| wanted.said.clone()).unwrap_or_default();
        let wanted =
            read(&*self.api.backend, Freshness::Local, move |c| Wanted::left_of(&said, &who, c));
        self.wanted = wanted.await.map_err(|_| End::Close(CloseReason::GoingAway))?;
        self.sees_anew |= self.wanted != before;
        Ok(())
    }

    async fn check_rights(&mut self, socket: &mut Socket) -> Result<(), End> {
        let checked = match self.credentials.is_key() {
            true => self.credentials.recheck_key(&self.api, &self.who).await.map_err(Lost::LogIn),
            false => tokens::check(&self.api, &self.who, &self.standing).await,
        };
        match checked {
            Ok(who) if who == self.who => Ok(()),
            Ok(who) => {
                self.who = who;
                self.resolve_again().await
            }
            Err(Lost::Everything) => Err(End::Close(CloseReason::Reconfigured)),
            Err(Lost::LogIn(error)) => {
                socket.send(&self.api, &ServerFrame::Error(ErrorFrame { id: None, error })).await?;
                Err(End::Close(CloseReason::Refused))
            }
        }
    }

    /// Sends a heartbeat, and disconnects a client that has been silent for too long.
    async fn beat(&mut self, socket: &mut Socket) -> Result<(), End> {
        if socket.heard.elapsed() > self.api.config.patience.silence {
            return Err(End::Close(CloseReason::Silent));
        }
        // Nothing may concern this client for hours; this keeps its index from growing too old.
        self.send_news(socket).await?;
        self.check_rights(socket).await?;
        socket.send(&self.api, &ServerFrame::Pong(Pong { index: self.sent })).await?;
        socket.ping(&self.api).await
    }

    async fn handle_notice(&mut self, socket: &mut Socket, notice: Notice) -> Result<(), End> {
        match notice {
            Notice::Displaced => Err(End::Close(CloseReason::SignedInElsewhere)),
            Notice::Probe => {
                self.probed = Some(Instant::now());
                socket.ping(&self.api).await
            }
        }
    }

    async fn look_around(&mut self, socket: &mut Socket) -> Result<(), End> {
        if self.api.state().backend.is_cut_off() {
            return Err(End::Close(CloseReason::GoingAway));
        }
        if let Some(desk) = &self.desk
            && self.probed.take_if(|since| socket.heard > *since).is_some()
        {
            desk.answered();
        }
        if let Some(team) = &mut self.team
            && let Some(frame) = team.next(&self.api, &self.who, self.wanted.as_ref()).await
        {
            socket.send(&self.api, &frame).await?;
        }
        if let Some(frame) = self.written.as_mut().and_then(|feed| feed.next(&self.api)) {
            socket.send(&self.api, &frame).await?;
        }
        Ok(())
    }
}

fn scope_of(who: &Principal) -> Scope {
    match who.role {
        Role::Service => Scope::Service(who.service_id()),
        Role::Handler | Role::Agent => Scope::Agent(who.agent_id()),
        Role::Supervisor | Role::Administrator => Scope::Everything,
    }
}
