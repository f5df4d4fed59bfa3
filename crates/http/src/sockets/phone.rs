//! The WebSocket between a page and its phone.
//!
//! Owns the connection and nothing else: the phone is in [`tandem_webrtc`], and waits for its page
//! when the connection is lost.

use std::sync::Arc;

use actix_web::{HttpRequest, web};
use actix_ws::{AggregatedMessage, AggregatedMessageStream, CloseCode, Session};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::tokens::{self, Standing, holder};
use tandem_api::feature::Visitor;
use tandem_api::routing::answer::WebSocket;
use tandem_api::routing::body::RawBody;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_settings::config::permissions::{PHONE, USE_PHONE};
use tandem_webrtc::frames::{FRAME_BYTES_MAX, PageSays, PhoneSays};
use tandem_webrtc::{BrowserPhones, Hello, Opened};
use tokio::time::{Instant, interval, timeout};

use super::socket::broken;
use crate::server::client_limits::Guest;
use crate::server::origins;
use crate::server::state::ServerApi as _;
use crate::sockets::frame_limits::{self, Gauge};

/// `GET /phone`: upgrades to a WebSocket.
pub(crate) async fn upgrade(
    api: web::Data<Api>,
    request: HttpRequest,
    RawBody(body): RawBody,
) -> Result<WebSocket, actix_web::Error> {
    let api = api.into_inner();
    if *api.draining.borrow() {
        return Err(ErrorBody::from(Unavailable::Stopping).into());
    }
    let phones = api
        .state()
        .backend
        .browser_phones()
        .ok_or_else(|| ErrorBody::from(Unavailable::Witness))?;
    let guest = Guest::new(&api).await?;
    let (response, session, frames, gauge) =
        frame_limits::open(&request, body, FRAME_BYTES_MAX).await?;
    actix_web::rt::spawn(serve(api, (guest, request), phones, (session, gauge), frames));
    Ok(WebSocket(response))
}

async fn serve(
    api: Arc<Api>,
    (mut guest, request): (Guest, HttpRequest),
    phones: Arc<BrowserPhones>,
    (mut session, gauge): (Session, Arc<Gauge>),
    mut frames: AggregatedMessageStream,
) {
    let hello = tokio::select! {
        hello = timeout(api.config.patience.hello, next(&mut session, &gauge, &mut frames)) => hello,
        () = guest.gives_way() => return,
    };
    let Ok(hello) = hello else { return };
    let opened = match hello {
        Ok(Ok(frame)) => Ok(open(&api, (&mut guest, &request), &phones, frame).await),
        Ok(Err(error)) => Ok(Err(error)),
        Err(code) => Err(code),
    };
    drop(request);
    let code = match opened {
        Err(code) => code,
        Ok(Ok((owner, phone))) => {
            gauge.is_known();
            converse(&api, &owner, phone, (&mut session, &gauge, &mut frames)).await
        }
        // A page gives up after a refusal, but tries again after a mere close.
        Ok(Err(error)) if is_behind(&error) => CloseCode::Again,
        Ok(Err(error)) => {
            let _gone = say(&api, &mut session, &PhoneSays::Refused { error }).await;
            CloseCode::Policy
        }
    };
    let _may_not_read = timeout(api.config.patience.send, session.close(Some(code.into()))).await;
    drop(guest);
}

fn is_behind(error: &ErrorBody) -> bool {
    [Unavailable::CatchingUp, Unavailable::DiskHangs].map(ErrorBody::from).contains(error)
}

/// The user, and the directory state that authenticated them. None for a visitor.
type Owner = Option<(Principal, Standing)>;

async fn open(
    api: &Api,
    (guest, request): (&mut Guest, &HttpRequest),
    phones: &Arc<BrowserPhones>,
    frame: PageSays,
) -> Result<(Owner, Opened), ErrorBody> {
    let PageSays::Hello { token, offer, kept } = frame else {
        return Err(ErrorBody::new(ErrorCode::BadRequest, "say hello first"));
    };
    // A caller may be waiting for a phone that resumes. Its owner's rights are checked again at each beat.
    if kept.is_none() {
        tandem_api::auth::up_to_date::wait_for_phone(api).await?;
    }
    let (owner, who) = if let Some((chat, authorization)) = token.split_once(' ') {
        let client = api.client_of(request);
        let visitor = Visitor { channel: chat, authorization, client, resumes: kept.is_some() };
        let admits = api.config.features.0.iter().find_map(|of| of.admit_caller(api, visitor));
        let (name, number) =
            admits.ok_or_else(|| ErrorBody::not_found("there is no such chat"))?.await?;
        // Visitors share the connection limit of one name, so that they cannot lock agents out.
        guest.is(&format!("visitors of {chat}"))?;
        (None, (name, Some(number)))
    } else {
        origins::require_known(api, request).await?;
        let (who, standing) = holder(api, &token).await?;
        who.require(USE_PHONE)?;
        guest.is(&who.agent)?;
        (Some((who.in_area(PHONE), standing)), (who.agent_id(), None))
    };
    // In the query, because a node of an earlier version refuses a `hello` with an unknown field.
    let asks = |wish| request.query_string().split('&').any(|it| it == wish);
    let hello = Hello {
        offer: &offer,
        kept: kept.as_deref(),
        waits_for_audio: asks("wait_for_audio=true"),
        switches_codecs: asks("switch_codecs=true"),
        keeps_answers: asks("keep_answers=true"),
    };
    let opened = phones.open(who, hello);
    let opened =
        opened.map_err(|error| ErrorBody::new(ErrorCode::BadRequest, error.to_string()))?;
    Ok((owner, opened))
}

/// Runs until the page or the phone is gone, or the node stops.
async fn converse(
    api: &Api,
    owner: &Owner,
    mut phone: Opened,
    (session, gauge, frames): (&mut Session, &Gauge, &mut AggregatedMessageStream),
) -> CloseCode {
    let patience = api.config.patience;
    let mut directories = api.state().backend.events().directories();
    let mut draining = api.draining.clone();
    let mut beat = interval(patience.beat);
    let mut heard = Instant::now();
    loop {
        tokio::select! {
            frame = frames.recv() => {
                heard = Instant::now();
                let frame = match frame {
                    Some(Ok(message)) => read(session, message).await,
                    Some(Err(error)) => return broken(&error, gauge).unwrap_or(CloseCode::Normal),
                    None => return CloseCode::Normal,
                };
                match frame {
                    Ok(Some(Ok(PageSays::Ping {}))) => {
                        if say(api, session, &PhoneSays::Pong {}).await.is_err() {
                            return CloseCode::Again;
                        }
                    }
                    Ok(Some(Ok(frame))) => {
                        if phone.page.send(frame).await.is_err() {
                            return CloseCode::Away;
                        }
                    }
                    Ok(Some(Err(_))) => return CloseCode::Policy,
                    Ok(None) => (),
                    Err(Gone) => return CloseCode::Normal,
                }
            }
            said = phone.phone.recv() => {
                let Some(said) = said else { return CloseCode::Away };
                if say(api, session, &said).await.is_err() {
                    return CloseCode::Again;
                }
            }
            _ = beat.tick() => {
                if heard.elapsed() > patience.silence || session.ping(b"").await.is_err() {
                    return CloseCode::Again;
                }
                directories.mark_changed();
            }
            _ = directories.changed() => {
                if let Some((who, standing)) = owner
                    && let Err(lost) = tokens::check(api, who, standing).await
                    && !tokens::may_finish_call(api, who, standing).await
                {
                    let _gone = say(api, session, &PhoneSays::Refused { error: lost.into() }).await;
                    return CloseCode::Policy;
                }
            }
            _ = draining.wait_for(|draining| *draining) => return CloseCode::Away,
        }
    }
}

/// The page is not there any more.
struct Gone;

async fn say(api: &Api, session: &mut Session, said: &PhoneSays) -> Result<(), Gone> {
    let text = serde_json::to_string(said).map_err(|_| Gone)?;
    let sent = timeout(api.config.patience.send, session.text(text)).await;
    sent.ok().and_then(Result::ok).ok_or(Gone)
}

/// The next frame, or how the connection ends.
async fn next(
    session: &mut Session,
    gauge: &Gauge,
    frames: &mut AggregatedMessageStream,
) -> Result<Result<PageSays, ErrorBody>, CloseCode> {
    loop {
        let message = frames.recv().await.ok_or(CloseCode::Normal)?;
        let message =
            message.map_err(|error| broken(&error, gauge).unwrap_or(CloseCode::Normal))?;
        if let Some(frame) = read(session, message).await.map_err(|Gone| CloseCode::Normal)? {
            return Ok(frame);
        }
    }
}

/// The frame in a message, if it is one.
async fn read(
    session: &mut Session,
    message: AggregatedMessage,
) -> Result<Option<Result<PageSays, ErrorBody>>, Gone> {
    let wrong = |error: String| ErrorBody::new(ErrorCode::BadRequest, error);
    match message {
        AggregatedMessage::Text(text) => {
            Ok(Some(serde_json::from_str(&text).map_err(|error| wrong(error.to_string()))))
        }
        AggregatedMessage::Binary(_) => Ok(Some(Err(wrong("frames are text".to_owned())))),
        AggregatedMessage::Ping(payload) => {
            session.pong(&payload).await.map_err(|_| Gone)?;
            Ok(None)
        }
        AggregatedMessage::Pong(_) => Ok(None),
        AggregatedMessage::Close(_) => Err(Gone),
    }
}
