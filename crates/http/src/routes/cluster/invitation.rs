//! How a joining node gets the cluster's configuration, and the secret in it.
//!
//! `tandem invite` prints a time-limited invitation that is derived from the cluster's secret, and `tandem init --join` presents
//! it to any node. This module defines the invitation, the request and the response. The network may be unencrypted, so the
//! response is encrypted with an ephemeral key that both sides agree on. An invitation that leaks later cannot decrypt recorded
//! traffic. This module adds no member, and stores nothing.

use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use actix_web::http::header::AUTHORIZATION;
use actix_web::{HttpRequest, HttpResponse, web};
use anyhow::{Context as _, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::agreement::{EphemeralPrivateKey, UnparsedPublicKey, X25519, agree_ephemeral};
use ring::rand::SystemRandom;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use tandem_files::{Asked, PeerKey};
use tandem_node::node::Node;
use tandem_protocol::token::{Claims, TokenKey};
use tandem_protocol::words::Role;
use tandem_replica::MemberAddress;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::sections::{Member, MemberRole};
use tandem_settings::config::types::{NodeNumber, Secret};

/// The path of the join request.
pub const TARGET: &str = "/nodes/join";

/// Key derivation labels, which separate these keys from other uses of the secret.
const INVITATION: &[u8] = b"tandem invitation 1";
const ANSWER: &[u8] = b"tandem invitation answer 1";

/// The size of an invitation's secret part.
const KEY_BYTES: usize = 16;

/// The size of an X25519 public key.
const PUBLIC_BYTES: usize = 32;

/// The timeout for the response, which includes files.
const ANSWER_WITHIN: Duration = Duration::from_secs(60);

/// The deepest folder nesting that is followed, because a symbolic link may form a cycle.
const DEPTH_MAX: usize = 8;

/// Bytes of files that are sent along. What is larger is named, to be copied by hand.
const FILES_BYTES_MAX: u64 = 16 << 20;

/// How long a new node may take until it votes.
const TOKEN_SECONDS: u64 = 3_600;

/// The credential of a joining node.
#[derive(Clone)]
pub struct Invitation {
    expires: u64,
    key: [u8; KEY_BYTES],
}

impl std::fmt::Debug for Invitation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Invitation").field("expires", &self.expires).finish_non_exhaustive()
    }
}

/// The joining machine.
#[derive(Debug, Serialize, Deserialize)]
struct Guest {
    expires: u64,
    ip: IpAddr,
    /// An ephemeral public key for this exchange.
    public: String,
}

/// The initial data of a joining node.
#[derive(Debug, Serialize, Deserialize)]
pub struct Welcome {
    /// Its number, which no node had before.
    pub node: u8,
    /// The configuration of the node that was asked.
    pub text: String,
    /// The files that it names, by their path from its folder, in Base64.
    pub files: BTreeMap<PathBuf, String>,
    /// Files that it names and that are not sent along.
    pub left_out: Vec<PathBuf>,
    /// The current members.
    pub members: Vec<Member>,
    /// The token with which the new node adds itself.
    pub token: String,
    /// The certificate that the asked node serves, as DER, if an administrator has set up HTTPS.
    #[serde(default)]
    pub certificate: Option<Vec<u8>>,
}

impl Invitation {
    /// An invitation that is valid until `expires`, in Unix seconds.
    #[must_use]
    pub fn new(secret: &Secret, expires: u64) -> Self {
        let whole = mac(secret.reveal().as_bytes(), &[INVITATION, &expires.to_be_bytes()]);
        let mut key = [0; KEY_BYTES];
        key.copy_from_slice(&whole[..KEY_BYTES]);
        Self { expires, key }
    }

    /// As it is printed and typed.
    #[must_use]
    pub fn text(&self) -> String {
        format!("{:x}-{:032x}", self.expires, u128::from_be_bytes(self.key))
    }

    /// Parses the output of [`Self::text`].
    #[must_use]
    pub fn read(text: &str) -> Option<Self> {
        let (expires, key) = text.trim().split_once('-')?;
        let expires = u64::from_str_radix(expires, 16).ok()?;
        let key = u128::from_str_radix(key, 16).ok().filter(|_| key.len() == 2 * KEY_BYTES)?;
        Some(Self { expires, key: key.to_be_bytes() })
    }

    /// Asks the node at `server` for what this machine at `ip` needs.
    ///
    /// # Errors
    /// The request failed. The message is meant for the person who typed the invitation.
    pub async fn ask(&self, server: &str, ip: IpAddr) -> anyhow::Result<Welcome> {
        let drawn = EphemeralPrivateKey::generate(&X25519, &SystemRandom::new())?;
        let public = STANDARD.encode(drawn.compute_public_key()?);
        let body = serde_json::to_vec(&Guest { expires: self.expires, ip, public })?;
        let asked = Asked { method: "POST", target: TARGET, body: &body };
        let signed = PeerKey::from_secret(&self.key).sign(0, unix_ms(), &asked);
        let answer = post(server, &signed, body).await?;
        let (theirs, sealed) = answer.split_at_checked(PUBLIC_BYTES).unwrap_or_default();
        let (key, mut sealed) = (self.shared(drawn, theirs), sealed.to_vec());
        let text = key.and_then(|key| key.open_in_place(nonce(), Aad::empty(), &mut sealed).ok());
        let text = text.with_context(|| format!("the answer of {server} cannot be opened"))?;
        Ok(serde_json::from_slice(text)?)
    }

    /// The key of one answer.
    fn shared(&self, drawn: EphemeralPrivateKey, theirs: &[u8]) -> Option<LessSafeKey> {
        let theirs = UnparsedPublicKey::new(&X25519, theirs);
        let key =
            agree_ephemeral(drawn, &theirs, |agreed| mac(&self.key, &[ANSWER, agreed])).ok()?;
        UnboundKey::new(&AES_256_GCM, &key).ok().map(LessSafeKey::new)
    }
}

/// Each key seals one answer.
fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

async fn post(server: &str, signed: &str, body: Vec<u8>) -> anyhow::Result<Vec<u8>> {
    let client = tandem_outgoing::client(ANSWER_WITHIN).direct().build()?;
    let request = client.post(format!("{server}{TARGET}")).header(AUTHORIZATION.as_str(), signed);
    let answer = tandem_outgoing::follow(&client, request.body(body).build()?).await;
    let answer = answer.with_context(|| format!("{server} does not answer"))?;
    let is_good = answer.status().is_success();
    let bytes = answer.bytes().await?.to_vec();
    if !is_good {
        bail!("{server} refuses: {}", String::from_utf8_lossy(&bytes));
    }
    Ok(bytes)
}

fn mac(key: &[u8], parts: &[&[u8]]) -> [u8; 32] {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes keys of any length");
    parts.iter().for_each(|part| mac.update(part));
    mac.finalize().into_bytes().into()
}

/// The cluster's side of a join.
pub struct Host {
    node: Arc<Node>,
    key: TokenKey,
    /// Node numbers already assigned, so that a repeated request gets the same one.
    given: Mutex<BTreeMap<IpAddr, u8>>,
}

impl std::fmt::Debug for Host {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Host").finish_non_exhaustive()
    }
}

impl Host {
    /// For this node, whose API accepts tokens signed with `key`.
    #[must_use]
    pub fn new(node: Arc<Node>, key: TokenKey) -> Self {
        Self { node, key, given: Mutex::default() }
    }

    /// Registers the route.
    pub fn configure(self: Arc<Self>, config: &mut web::ServiceConfig) {
        config.app_data(web::Data::from(self)).route(TARGET, web::post().to(answer));
    }

    /// The joining machine and its invitation, if that is ours and still valid.
    fn guest(&self, request: &HttpRequest, body: &[u8]) -> Option<(Guest, Invitation)> {
        let guest: Guest = serde_json::from_slice(body).ok()?;
        let now = unix_ms();
        let secret = self.node.config.cluster_secret().filter(|_| now / 1_000 < guest.expires)?;
        let invitation = Invitation::new(secret, guest.expires);
        let signed = request.headers().get(AUTHORIZATION)?.to_str().ok()?;
        let asked = Asked { method: "POST", target: TARGET, body };
        PeerKey::from_secret(&invitation.key).verify(signed, now, &asked)?;
        Some((guest, invitation))
    }

    fn welcome(&self, ip: IpAddr) -> Result<Welcome, String> {
        let config = &self.node.config;
        if config.cluster.listen.is_none() || config.cluster.member.is_empty() {
            return Err(
                "this node has no [cluster] listen and no [[cluster.member]]: it stays alone"
                    .into(),
            );
        }
        if let Some(name) = config.variables.iter().find(|name| name.contains("__CLUSTER__")) {
            return Err(format!(
                "{name} is not in this node's file, so it cannot be passed on. Start the new node with \
                 the same settings and its own number, and run `tandem ctl members add`"
            ));
        }
        let members = self.members();
        let node = self.number(ip, &members).ok_or("every node number has been used")?;
        let (files, left_out) = files(config, &self.node.in_force().config);
        let token = self.token().ok_or("there is no administrator")?;
        let identity = self.node.https.identity().filter(|_| !config.https.is_on());
        let certificate = identity.map(|identity| identity.der.to_vec());
        let text = config.text.0.to_string();
        Ok(Welcome { node, text, files, left_out, members, token, certificate })
    }

    fn members(&self) -> Vec<Member> {
        let member = |(id, at): (u64, MemberAddress)| {
            let id = NodeNumber::try_from(i64::try_from(id).ok()?).ok()?;
            let (address, http, role) = (at.place.cluster, at.place.http, MemberRole::default());
            Some(Member { id, address, http, site: None, role })
        };
        let placed = |member: Member| {
            let placed = self.node.placed(member.id.get().into());
            let role = if placed.is_witness { MemberRole::Witness } else { MemberRole::Calls };
            Member { site: placed.site.and_then(|site| site.parse().ok()), role, ..member }
        };
        self.node.replica.addresses().into_iter().filter_map(member).map(placed).collect()
    }

    /// A node number that was never used, because a service address outlives the removal of its node.
    fn number(&self, ip: IpAddr, members: &[Member]) -> Option<u8> {
        let mut given = self.given.lock().unwrap_or_else(PoisonError::into_inner);
        let is_free = |number: &u8| members.iter().all(|member| member.id.get() != *number);
        if let Some(number) = given.get(&ip).copied().filter(is_free) {
            return Some(number);
        }
        let had = self.node.replica.read_local(|machine| {
            machine.center().homes().map(|(_, home)| home.natural.0).max().unwrap_or(0)
        });
        let has = members.iter().map(|member| member.id.get()).chain(given.values().copied()).max();
        let number = u8::try_from(had.max(has.unwrap_or(0).into()) + 1).ok()?;
        given.insert(ip, number);
        Some(number)
    }

    /// Only administrators may change the members, so the token is in the name of the first one.
    fn token(&self) -> Option<String> {
        let agent = self.node.replica.read_local(|machine| {
            let mut agents = machine.center().directory().agents.iter();
            let is_one = |role| Role::from(role) == Role::Administrator;
            agents.find(|(_, agent)| is_one(agent.role)).map(|(id, _)| id.as_str().to_owned())
        })?;
        let expires = unix_ms() / 1_000 + TOKEN_SECONDS;
        let claims = Claims::new(agent, Role::Administrator, expires);
        Some(self.key.sign(&Claims { session: rand::random(), ..claims }))
    }
}

async fn answer(host: web::Data<Host>, request: HttpRequest, body: web::Bytes) -> HttpResponse {
    let Some((guest, invitation)) = host.guest(&request, &body) else {
        return HttpResponse::Forbidden().body(
            "the invitation is from another cluster or has expired, or the clocks differ: `tandem \
             invite` prints a new one",
        );
    };
    let ip = guest.ip;
    let welcome = web::block(move || host.welcome(ip)).await;
    let welcome = match welcome {
        Ok(Ok(welcome)) => welcome,
        Ok(Err(why)) => return HttpResponse::Conflict().body(why),
        Err(_) => return HttpResponse::ServiceUnavailable().finish(),
    };
    tracing::warn!(
        node = welcome.node, %ip,
        "a machine got the configuration and the secret with an invitation"
    );
    let sealed = || {
        let drawn = EphemeralPrivateKey::generate(&X25519, &SystemRandom::new()).ok()?;
        let mut answer = drawn.compute_public_key().ok()?.as_ref().to_vec();
        let key = invitation.shared(drawn, &STANDARD.decode(&guest.public).ok()?)?;
        let mut sealed = serde_json::to_vec(&welcome).ok()?;
        key.seal_in_place_append_tag(nonce(), Aad::empty(), &mut sealed).ok()?;
        answer.extend(sealed);
        Some(answer)
    };
    match sealed() {
        Some(answer) => HttpResponse::Ok().content_type("application/octet-stream").body(answer),
        None => HttpResponse::BadRequest().finish(),
    }
}

/// The files in its own folder that the configuration names, and those that exceed the size limit.
fn files(config: &Config, in_force: &Config) -> (BTreeMap<PathBuf, String>, Vec<PathBuf>) {
    let folder = config.folder();
    let mut named = vec![config.flows.directory.clone(), config.prompts.directory.clone()];
    named.extend(in_force.trunk.iter().flat_map(|trunk| trunk.tls_files().cloned()));
    if let Ok(mut text) = config.text.0.parse::<toml::Table>() {
        // Data that a node writes is not copied.
        for section in ["node", "recording", "shared"] {
            text.remove(section);
        }
        strings(&toml::Value::Table(text), &mut named);
    }
    let (mut files, mut left_out, mut room) = (BTreeMap::new(), Vec::new(), FILES_BYTES_MAX);
    while let Some(name) = named.pop() {
        let path = folder.join(&name);
        let Ok(within) = path.strip_prefix(folder) else { continue };
        let is_deep = within.components().count() > DEPTH_MAX;
        if within.as_os_str().is_empty() || is_deep || files.contains_key(within) {
            continue;
        }
        if path.is_dir() {
            let entries = fs::read_dir(&path).into_iter().flatten().flatten();
            named.extend(entries.map(|entry| within.join(entry.file_name())));
            continue;
        }
        let Ok(found) = path.metadata() else { continue };
        let bytes = if found.len() <= room { fs::read(&path).ok() } else { None };
        match bytes {
            Some(bytes) => {
                room = room.saturating_sub(bytes.len() as u64);
                files.insert(within.to_owned(), STANDARD.encode(bytes));
            }
            None => left_out.push(within.to_owned()),
        }
    }
    (files, left_out)
}

/// Any string in a configuration may be a file name. Paths that lead out of the folder are ignored.
fn strings(value: &toml::Value, found: &mut Vec<PathBuf>) {
    if let Some(text) = value.as_str() {
        let leads_out = Path::new(text).components().any(|part| part.as_os_str() == "..");
        if !text.is_empty() && !leads_out {
            found.push(text.into());
        }
    }
    value.as_array().into_iter().flatten().for_each(|value| strings(value, found));
    value.as_table().into_iter().flatten().for_each(|(_, value)| strings(value, found));
}
