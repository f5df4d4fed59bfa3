//! One certificate for all nodes of a cluster.
//!
//! One node orders it, but the authority may send its challenge to any node, since all share one name. This module has the
//! requests between nodes for that. They are signed like those for recordings, and the key is encrypted with the cluster's
//! secret, since the link to an older release has no TLS. The certificate is saved on disk for the next start.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Write as _};
use std::net::SocketAddr;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use actix_web::http::header::AUTHORIZATION;
use actix_web::{HttpRequest, HttpResponse, web};
use hmac::{Hmac, KeyInit as _, Mac as _};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use sha2::Sha256;
use tandem_files::{Asked, PeerClient, PeerKey};
use tandem_keyring::Keyring;
use tandem_node::certificate::Shown;
use tandem_node::certificate::identity::{Identity, IdentityError};
use tandem_replica::MemberAddress;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;

use super::acme::{SavedAccount, SavedCertificate};

/// The path of ACME challenges (RFC 8555 §8.3).
pub const ANSWERS: &str = "/.well-known/acme-challenge/";

/// Where the other nodes ask for certificate and key.
const IDENTITY: &str = "/nodes/certificate";

/// Beside the certificate's file.
const ACCOUNT_FILE: &str = "account.json";

/// The key derivation label, which separates this key from other uses of the secret.
const PURPOSE: &[u8] = b"tandem certificate between nodes 1";

/// Bytes of a token: an authority's have 43 characters.
const TOKEN_BYTES_MAX: usize = 256;

/// The size limit of a certificate with its chain and key. Anything larger is invalid.
const ANSWER_BYTES_MAX: usize = 256 << 10;

/// How long another node may take.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Unauthenticated challenge requests that are forwarded at a time. An authority sends a few for each name.
const PASSED_ON_MAX: usize = 8;

/// Shares the certificate and the ACME challenges between nodes.
pub struct Office {
    shown: Arc<Shown>,
    kept: Mutex<Option<SavedCertificate>>,
    file: PathBuf,
    me: u64,
    /// The HTTP addresses of the other nodes.
    others: Mutex<Vec<(u64, SocketAddr)>>,
    signer: Option<PeerKey>,
    /// The key that encrypts a certificate's private key, then any other that is accepted for decryption.
    seals: Vec<LessSafeKey>,
    client: PeerClient,
    passed_on: tokio::sync::Semaphore,
}

impl std::fmt::Debug for Office {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Office").field("others", &self.others()).finish_non_exhaustive()
    }
}

impl Office {
    /// For this node, with the certificate saved in its folder.
    pub fn new(config: &Config, shown: Arc<Shown>, keyring: Arc<Keyring>) -> Self {
        let me = config.node.id;
        let others = config.cluster.member.iter().filter(|member| member.id != me);
        let secrets = config.cluster.node_secrets();
        let seal_of = |secret: &&[u8]| {
            let mac =
                Hmac::<Sha256>::new_from_slice(secret).expect("HMAC takes keys of any length");
            let key = mac.chain_update(PURPOSE).finalize().into_bytes();
            let key = UnboundKey::new(&AES_256_GCM, &key).expect("a SHA-256 has 32 bytes");
            LessSafeKey::new(key)
        };
        let office = Self {
            shown,
            kept: Mutex::default(),
            file: config.node.data.join("certificates").join("acme.json"),
            me: me.get().into(),
            others: Mutex::new(
                others
                    .filter_map(|of| Some((of.id.get().into(), of.http.as_ref()?.socket()?)))
                    .collect(),
            ),
            signer: PeerKey::from_secrets(&secrets),
            seals: secrets.iter().map(seal_of).collect(),
            client: PeerClient::new(keyring),
            passed_on: tokio::sync::Semaphore::new(PASSED_ON_MAX),
        };
        if !config.https.names.is_empty() {
            office.remember();
        }
        office
    }

    pub(super) fn keyring(&self) -> &Arc<Keyring> {
        self.client.keyring()
    }

    /// Loads what this node saved before its restart.
    fn remember(&self) {
        let kept = match fs::read(&self.file) {
            Ok(bytes) => serde_json::from_slice::<SavedCertificate>(&bytes)
                .map_err(|error| error.to_string()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return,
            Err(error) => Err(error.to_string()),
        };
        let taken = kept.and_then(|kept| self.show(kept).map_err(|error| error.to_string()));
        if let Err(error) = taken {
            let file = self.file.display();
            tracing::warn!(%file, error, "the previous certificate cannot be used");
        }
    }

    /// The account at this authority: the last one that this node made, or else that of the certificate.
    pub(super) fn account(&self, directory: &str) -> Option<String> {
        let saved = fs::read(self.file.with_file_name(ACCOUNT_FILE)).ok();
        let own = saved.and_then(|bytes| serde_json::from_slice::<SavedAccount>(&bytes).ok());
        let own = own.filter(|own| own.directory == directory).map(|own| own.account);
        own.or_else(|| {
            self.kept().filter(|kept| kept.directory == directory).map(|kept| kept.account)
        })
    }

    pub(super) fn save_account(&self, account: &SavedAccount) {
        let file = self.file.with_file_name(ACCOUNT_FILE);
        if let Err(error) = write(&file, account) {
            tracing::error!(file = %file.display(), %error, "the ACME account cannot be saved");
        }
    }

    /// Takes note of where the members are now.
    pub(super) fn follow_members(&self, members: &BTreeMap<u64, MemberAddress>) {
        let others = members.iter().filter(|(node, _)| **node != self.me);
        *self.others.lock().unwrap_or_else(PoisonError::into_inner) =
            others.filter_map(|(node, at)| Some((*node, at.http?))).collect();
    }

    fn others(&self) -> Vec<(u64, SocketAddr)> {
        self.others.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The certificate that other nodes get.
    fn kept(&self) -> Option<SavedCertificate> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Starts serving this certificate, and saves it for the next start.
    pub(super) fn take(&self, kept: SavedCertificate) -> Result<(), IdentityError> {
        if let Err(error) = write(&self.file, &kept) {
            let file = self.file.display();
            tracing::error!(%file, %error, "the certificate is not kept for the next start");
        }
        self.show(kept)
    }

    fn show(&self, kept: SavedCertificate) -> Result<(), IdentityError> {
        let identity = Identity::read(kept.certificate.as_bytes(), kept.key.as_bytes())?;
        self.shown.show(identity);
        *self.kept.lock().unwrap_or_else(PoisonError::into_inner) = Some(kept);
        Ok(())
    }

    /// The other nodes' certificate that expires last, if it outlasts ours.
    pub(super) async fn ask_others(&self) -> Option<SavedCertificate> {
        let mut best = self.shown.identity().map_or(0, |identity| identity.expires_ms);
        let mut found = None;
        for other in self.others() {
            let Some(kept) = self.ask(other).await else { continue };
            let read = Identity::read(kept.certificate.as_bytes(), kept.key.as_bytes());
            if let Ok(identity) = read
                && identity.expires_ms > best
            {
                best = identity.expires_ms;
                found = Some(kept);
            }
        }
        found
    }

    async fn ask(&self, other: (u64, SocketAddr)) -> Option<SavedCertificate> {
        let sealed = self.get(other, IDENTITY).await?;
        self.seals.iter().find_map(|key| {
            let mut sealed = sealed.clone();
            serde_json::from_slice(open(key, &mut sealed)?).ok()
        })
    }

    /// A signed request to another node; none if it has nothing.
    async fn get(&self, other: (u64, SocketAddr), target: &str) -> Option<Vec<u8>> {
        let signer = self.signer.as_ref()?;
        let asked = Asked { method: "GET", target, body: &[] };
        let request =
            self.client.request(reqwest::Method::GET, other, target).ok()?.timeout(TIMEOUT);
        let request =
            request.header(AUTHORIZATION.as_str(), signer.sign(self.me, unix_ms(), &asked));
        let mut response = request.send().await.ok().filter(|answer| answer.status() == 200)?;
        let mut body = Vec::new();
        while let Some(piece) = response.chunk().await.ok()? {
            body.extend_from_slice(&piece);
            if body.len() > ANSWER_BYTES_MAX {
                return None;
            }
        }
        Some(body)
    }

    /// Whether a node of the cluster asks.
    fn is_of_a_node(&self, request: &HttpRequest) -> bool {
        let said = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
        let asked = Asked { method: request.method().as_str(), target: request.path(), body: &[] };
        let by = |key: &PeerKey| key.verify(said?, unix_ms(), &asked);
        self.signer.as_ref().and_then(by).is_some()
    }
}

/// Writes the file atomically, readable only by this user.
pub(super) fn write(file: &Path, kept: &impl serde::Serialize) -> io::Result<()> {
    let folder = file.parent().unwrap_or(Path::new("."));
    fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    let new = file.with_extension("new");
    let _left_over = fs::remove_file(&new);
    let mut to = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    to.write_all(&serde_json::to_vec(kept)?)?;
    to.sync_all()?;
    fs::rename(&new, file)?;
    fs::File::open(folder)?.sync_all()
}

pub(crate) fn seal(key: &LessSafeKey, text: &[u8]) -> Option<Vec<u8>> {
    let nonce: [u8; NONCE_LEN] = rand::random();
    let mut sealed = text.to_vec();
    let drawn = Nonce::assume_unique_for_key(nonce);
    key.seal_in_place_append_tag(drawn, Aad::empty(), &mut sealed).ok()?;
    sealed.splice(0..0, nonce);
    Some(sealed)
}

pub(crate) fn open<'a>(key: &LessSafeKey, sealed: &'a mut [u8]) -> Option<&'a [u8]> {
    let (nonce, sealed) = sealed.split_first_chunk_mut::<NONCE_LEN>()?;
    let nonce = Nonce::assume_unique_for_key(*nonce);
    key.open_in_place(nonce, Aad::empty(), sealed).ok().map(|text| &*text)
}

/// Registers the routes for the authority and the other nodes.
pub fn configure(config: &mut web::ServiceConfig) {
    config
        .route(&format!("{ANSWERS}{{token}}"), web::get().to(answer))
        .route(IDENTITY, web::get().to(identity));
}

/// Answers a challenge, which the authority may send to any node.
pub(super) async fn answer(
    token: web::Path<String>,
    office: web::Data<Office>,
    request: HttpRequest,
) -> HttpResponse {
    let is_good = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    if token.len() > TOKEN_BYTES_MAX || !token.bytes().all(is_good) {
        return HttpResponse::NotFound().finish();
    }
    let mut answer = office.shown.answer_of(&token).map(String::into_bytes);
    if answer.is_none() && !office.is_of_a_node(&request) {
        let Ok(_place) = office.passed_on.try_acquire() else {
            return HttpResponse::ServiceUnavailable().finish();
        };
        for other in office.others() {
            answer = office.get(other, &format!("{ANSWERS}{token}")).await;
            if answer.is_some() {
                break;
            }
        }
    }
    match answer {
        Some(answer) => HttpResponse::Ok().content_type("application/octet-stream").body(answer),
        None => HttpResponse::NotFound().finish(),
    }
}

async fn identity(office: web::Data<Office>, request: HttpRequest) -> HttpResponse {
    if !office.is_of_a_node(&request) {
        return HttpResponse::Forbidden().finish();
    }
    let sealed = office.kept().zip(office.seals.first()).and_then(|(kept, key)| {
        let text = serde_json::to_vec(&kept).ok()?;
        seal(key, &text)
    });
    match sealed {
        Some(sealed) => HttpResponse::Ok().content_type("application/octet-stream").body(sealed),
        None => HttpResponse::NotFound().finish(),
    }
}

#[cfg(test)]
mod tests {
    use tandem_center::Directory;
    use tandem_protocol::metrics::Metrics;
    use tandem_protocol::token::TokenKey;

    use super::*;
    use crate::ApiHandle;
    use crate::backend::memory::MemoryBackend;
    use crate::https::authority;
    use crate::https::front::Front;
    use tandem_api::state::ApiConfig;

    /// A node of two, with its server.
    fn node(id: u8, folder: &Path) -> (Arc<Office>, ApiHandle) {
        let text = format!(
            "[node]\nid = {id}\ndata = {:?}\n[http]\nlisten = \"127.0.83.3{id}:8080\"\n\
             [https]\nnames = [\"calls.example.com\"]\nacme = \"https://127.0.83.30/dir\"\n\
             [cluster]\nlisten = \"127.0.83.3{id}:7400\"\nsecret = \"sixteen bytes and more\"\n\
             [[cluster.member]]\nid = 1\naddress = \"127.0.83.31:7400\"\nhttp = \"127.0.83.31:8080\"\n\
             [[cluster.member]]\nid = 2\naddress = \"127.0.83.32:7400\"\nhttp = \"127.0.83.32:8080\"\n",
            folder.join(id.to_string())
        );
        let config = Config::parse(&text, Path::new("node.toml")).unwrap();
        let shown = Arc::new(Shown::default());
        let keyring = Arc::new(Keyring::new(id.into(), &config.cluster.node_secrets(), None));
        let office = Arc::new(Office::new(&config, Arc::clone(&shown), keyring));
        let front = Front::new(&config, shown, Arc::clone(&office));
        let backend = MemoryBackend::new(Directory::default()).unwrap();
        let (metrics, key) = (Metrics::new(), TokenKey::random());
        let api = crate::serve_behind(ApiConfig::from(&config.http), front, backend, metrics, key);
        (office, api.unwrap())
    }

    #[tokio::test]
    async fn what_one_node_has_the_other_gets_and_nobody_else() {
        tandem_tls::install();
        let folder = tempfile::tempdir().unwrap();
        let ((first, _one), (second, _two)) = (node(1, folder.path()), node(2, folder.path()));
        assert_eq!(second.ask_others().await, None);
        let made =
            authority::make(folder.path(), &["calls.example.com".to_owned()].into()).unwrap();
        let read = |file: &Path| fs::read_to_string(file).unwrap();
        let kept = SavedCertificate {
            directory: "https://127.0.83.30/dir".into(),
            account: "{}".into(),
            certificate: read(&made.certificate),
            key: read(&made.key),
        };
        first.take(kept.clone()).unwrap();
        assert_eq!(second.ask_others().await, Some(kept));
        let stranger = reqwest::get(format!("http://127.0.83.31:8080{IDENTITY}")).await.unwrap();
        assert_eq!(stranger.status(), 403);

        first.shown.answer("token", "token.proof".into());
        let ask = |token| reqwest::get(format!("http://127.0.83.32:8080{ANSWERS}{token}"));
        assert_eq!(ask("token").await.unwrap().text().await.unwrap(), "token.proof");
        assert_eq!(ask("another").await.unwrap().status(), 404);

        // A node that joins later is in nobody's file.
        let address = |node: u64| MemberAddress {
            place: tandem_replica::Place::decode(b"node:7400 node:8080").unwrap(),
            cluster: None,
            http: format!("127.0.83.3{node}:8080").parse().ok(),
            failure: None,
        };
        second.follow_members(&(1..=3).map(|node| (node, address(node))).collect());
        let others = [(1, "127.0.83.31:8080"), (3, "127.0.83.33:8080")];
        assert_eq!(second.others(), others.map(|(node, at)| (node, at.parse().unwrap())));
    }

    #[test]
    fn only_the_same_secret_opens_what_is_sealed() {
        let key = |byte| LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &[byte; 32]).unwrap());
        let sealed = seal(&key(1), b"a key").unwrap();
        assert!(!sealed.windows(5).any(|part| part == b"a key"));
        assert_eq!(open(&key(1), &mut sealed.clone()), Some(&b"a key"[..]));
        assert_eq!(open(&key(2), &mut sealed.clone()), None);
        assert_eq!(open(&key(1), &mut sealed[..8].to_vec()), None);
    }
}
