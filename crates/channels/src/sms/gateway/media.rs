//! Fetches the files of an incoming MMS before its push is answered.
//!
//! A push names the addresses, so only the gateway's own host and `media_hosts` are asked, also after a redirect, and
//! only the gateway's own host gets the credentials. A file that is not fetched becomes a line of its message.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use futures_util::future::join_all;
use reqwest::header::{CONTENT_TYPE, LOCATION};
use reqwest::{Method, Request, Response, Url};
use serde_json::Value;
use tandem_channel_api::{Attachment, Incoming};
use tandem_channel_settings::sms::Gateway;
use tandem_channel_settings::sms::gateway::media_host;
use tandem_channel_settings::sms::gateway::request;
use tokio::time::{Instant, sleep, timeout_at};

use super::{Account, fields};
use crate::hook::http::{cause, quoted};

/// Of one message, as at Twilio. The message says how many more there are.
const FILES_MAX: usize = 10;
/// Of all files of a push.
const BYTES_MAX: usize = 25 << 20;
/// For all files of a push. Twilio waits 15 s for the answer, and the commit comes after this.
const SECONDS_MAX: u16 = 8;
const REDIRECTS_MAX: usize = 3;
/// Before each further try. Twilio answers 404 for a few seconds after it has announced a file.
const PAUSES_MS: [u64; 3] = [250, 1_000, 3_000];

/// The addresses in a record: `field` holds one or a list, or is numbered from 0.
pub(super) fn addresses(record: &Value, field: &str) -> Vec<String> {
    if field.is_empty() {
        return Vec::new();
    }
    let numbered = (0..).map_while(|number| fields::at(record, &format!("{field}{number}")));
    let values = fields::at(record, field).into_iter().chain(numbered);
    let each = values.flat_map(|it| it.as_array().map_or(std::slice::from_ref(it), Vec::as_slice));
    let texts = each.filter_map(|it| it.get("url").unwrap_or(it).as_str());
    texts.filter(|text| !text.is_empty()).map(str::to_owned).collect()
}

/// The downloads of one push, which share their limits.
pub(super) struct Downloads<'a> {
    account: &'a Account,
    deadline: Instant,
    bytes: AtomicUsize,
}

enum Failure {
    Temporary(String),
    Final(String),
}

impl<'a> Downloads<'a> {
    pub(super) fn new(account: &'a Account) -> Self {
        let seconds = SECONDS_MAX.min(account.settings.timeout_seconds);
        let deadline = Instant::now() + Duration::from_secs(seconds.into());
        Self { account, deadline, bytes: AtomicUsize::new(0) }
    }

    pub(super) async fn attach(&self, message: &mut Incoming, addresses: &[String]) {
        let (wanted, skipped) = addresses.split_at(addresses.len().min(FILES_MAX));
        let fetched = join_all(wanted.iter().map(|address| self.fetch(address))).await;
        let mut notes = Vec::new();
        for ((number, address), outcome) in (1..).zip(wanted).zip(fetched) {
            match outcome {
                Ok((extension, content)) => {
                    let name = format!("mms-{number}.{extension}");
                    message.files.push(Attachment { name, content });
                }
                Err(why) => {
                    tracing::warn!(why, "a file of an MMS was not fetched");
                    let address = quoted(address);
                    notes.push(format!("[file not received: {why}; its address is {address}]"));
                }
            }
        }
        if let more @ 1.. = skipped.len() {
            notes.push(format!("[{more} more not received: the limit is {FILES_MAX} files]"));
        }
        for note in notes {
            message.text += if message.text.is_empty() { "" } else { "\n" };
            message.text += &note;
        }
    }

    /// Its extension and its content.
    async fn fetch(&self, address: &str) -> Result<(String, Vec<u8>), String> {
        let url = Url::parse(address).map_err(|_| "the address is invalid")?;
        let mut pauses = PAUSES_MS.into_iter().map(Duration::from_millis);
        loop {
            let outcome = timeout_at(self.deadline, self.download(url.clone())).await;
            match outcome.map_err(|_| "the download took too long")? {
                Ok(file) => return Ok(file),
                Err(Failure::Final(why)) => return Err(why),
                Err(Failure::Temporary(why)) => {
                    let pause = pauses.next().filter(|&it| Instant::now() + it < self.deadline);
                    sleep(pause.ok_or(why)?).await;
                }
            }
        }
    }

    async fn download(&self, mut url: Url) -> Result<(String, Vec<u8>), Failure> {
        let Account { settings, secrets, .. } = self.account;
        let client = self.account.client().await.map_err(|it| Failure::Final(it.to_string()))?;
        // Another host must not be able to direct a request with our credentials.
        let mut is_trusted = true;
        for _ in 0..=REDIRECTS_MAX {
            is_trusted &= is_own(settings, &url).map_err(Failure::Final)?;
            let mut request = Request::new(Method::GET, url.clone());
            if is_trusted {
                request =
                    request::authenticated(settings, secrets, request).map_err(Failure::Final)?;
            }
            // The deadline of the push ends it first.
            *request.timeout_mut() = Some(Duration::from_secs(2 * u64::from(SECONDS_MAX)));
            let response = client.execute(request).await.map_err(broken)?;
            let status = response.status();
            let location = response.headers().get(LOCATION).and_then(|it| it.to_str().ok());
            let why = format!("the server answered {status}");
            url = match (status.as_u16(), location.and_then(|it| url.join(it).ok())) {
                (200, _) => return self.read(response).await,
                (300..=399, Some(next)) => next,
                (404 | 408 | 429 | 500.., _) => return Err(Failure::Temporary(why)),
                _ => return Err(Failure::Final(why)),
            };
        }
        Err(Failure::Final(format!("it is redirected more than {REDIRECTS_MAX} times")))
    }

    async fn read(&self, mut response: Response) -> Result<(String, Vec<u8>), Failure> {
        let media_type = response.headers().get(CONTENT_TYPE).and_then(|it| it.to_str().ok());
        let (extension, mut content) = (extension(media_type.unwrap_or_default()), Vec::new());
        let failure = loop {
            match response.chunk().await {
                Ok(Some(chunk)) => {
                    content.extend_from_slice(&chunk);
                    if self.bytes.fetch_add(chunk.len(), Relaxed) + chunk.len() > BYTES_MAX {
                        break Failure::Final(format!("the limit is {} MiB", BYTES_MAX >> 20));
                    }
                }
                Ok(None) if content.is_empty() => break Failure::Final("it is empty".into()),
                Ok(None) => return Ok((extension, content)),
                Err(error) => break broken(error),
            }
        };
        self.bytes.fetch_sub(content.len(), Relaxed);
        Err(failure)
    }
}

/// Whether it is on the gateway's own host, or else on one of `media_hosts`.
///
/// # Errors
/// Why it must not be asked.
fn is_own(settings: &Gateway, url: &Url) -> Result<bool, String> {
    let is_same_host = |other: &Url| other.origin() == url.origin();
    let sending = [&settings.url, &settings.template_url].map(|it| Url::parse(it).ok());
    let mut own = sending.iter().flatten().filter(|it| is_same_host(it)).peekable();
    if own.peek().is_some() {
        let sends = own.any(|it| it.path() == url.path());
        return if sends { Err("that address sends messages".into()) } else { Ok(true) };
    }
    if settings.media_hosts.iter().filter_map(|entry| media_host(entry)).any(|it| is_same_host(&it))
    {
        return Ok(false);
    }
    Err(format!("{} is not in media_hosts", quoted(&url.origin().ascii_serialization())))
}

fn broken(error: reqwest::Error) -> Failure {
    Failure::Temporary(format!("the download failed: {}", cause(error)))
}

fn extension(media_type: &str) -> String {
    let subtype = media_type.split(['/', ';']).nth(1).unwrap_or_default().trim().to_lowercase();
    let extension = match subtype.trim_start_matches("x-") {
        "jpeg" => "jpg",
        "3gpp" => "3gp",
        "quicktime" => "mov",
        "plain" => "txt",
        "vcard" | "directory" => "vcf",
        "calendar" => "ics",
        "mpeg" if media_type.starts_with("audio") => "mp3",
        known @ ("jpg" | "png" | "gif" | "bmp" | "tiff" | "webp" | "heic" | "amr" | "ogg"
        | "wav" | "mp3" | "mp4" | "mpeg" | "webm" | "pdf" | "csv") => known,
        _ => "bin",
    };
    extension.to_owned()
}
