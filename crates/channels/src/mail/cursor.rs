//! How far a folder has been read, and where reading goes on when its mails have new numbers. Asks no server or clock.

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use tandem_channel_settings::mail::Mail;

use super::imap::Folder;

const DAY_SECONDS: i64 = 86_400;
/// How far before the last complete look a renumbered folder is read again: clocks differ, and mail is moved in late.
const OVERLAP_SECONDS: i64 = 7 * DAY_SECONDS;
/// Mails that are fetched again later. With so many, the next one that fails holds up the folder and shows its error.
pub(super) const RETRIES_MAX: usize = 100;
/// How often each of them is tried, with pauses that double from `poll_seconds` up to the longest.
const TRIES_MAX: u32 = 30;
const PAUSE_SECONDS_MAX: i64 = 6 * 3600;

/// Times are Unix seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Cursor {
    /// Which folder of which account: some providers give all the same UIDVALIDITY.
    pub place: String,
    pub validity: u32,
    /// The last mail that is committed or passed over.
    pub uid: u32,
    /// The mails up to this one were there when reading began.
    pub old_until: u32,
    /// Of those, only what has arrived since then is taken.
    pub since: i64,
    /// All that had arrived by then is committed.
    pub complete: i64,
    /// The mails for which only a notice has come so far.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retries: Vec<Retry>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Retry {
    uid: u32,
    tries: u32,
    due: i64,
}

impl Cursor {
    /// Where to begin in a folder whose last mail is `last_uid`, after a cursor that does not hold or none.
    pub(super) fn begin(
        before: Option<&Self>,
        settings: &Mail,
        folder: &Folder,
        last_uid: u32,
        now: i64,
    ) -> Self {
        let since = match before {
            Some(before) => before.since.max(before.complete.saturating_sub(OVERLAP_SECONDS)),
            None => now - i64::from(settings.first_days) * DAY_SECONDS,
        };
        let uid = if before.is_none() && settings.first_days == 0 { last_uid } else { 0 };
        let (place, validity) = (place(settings), folder.validity);
        Self {
            place,
            validity,
            uid,
            old_until: last_uid,
            since,
            complete: since,
            retries: Vec::new(),
        }
    }

    pub(super) fn retry_later(&mut self, uid: u32, settings: &Mail, now: i64) {
        self.retries.push(Retry { uid, tries: 0, due: now + i64::from(settings.poll_seconds) });
    }

    /// The UID of a mail whose next try is due. That try is counted.
    pub(super) fn take_retry(&mut self, settings: &Mail, now: i64) -> Option<u32> {
        let retry = self.retries.iter_mut().filter(|it| it.due <= now).min_by_key(|it| it.due)?;
        retry.tries += 1;
        let pause = i64::from(settings.poll_seconds) << retry.tries.min(TRIES_MAX);
        retry.due = now + pause.min(PAUSE_SECONDS_MAX);
        let uid = retry.uid;
        self.retries.retain(|it| it.tries < TRIES_MAX);
        Some(uid)
    }

    pub(super) fn is_retried(&self, uid: u32) -> bool {
        self.retries.iter().any(|it| it.uid == uid)
    }

    pub(super) fn end_retries(&mut self, uid: u32) {
        self.retries.retain(|it| it.uid != uid);
    }

    /// Whether its numbers still mean the same mails. A mailbox out of a backup may keep its UIDVALIDITY and count anew.
    pub(super) fn holds(&self, settings: &Mail, folder: &Folder) -> bool {
        self.place == place(settings)
            && self.validity == folder.validity
            && folder.next_uid.is_none_or(|next| next > self.uid)
    }
}

fn place(settings: &Mail) -> String {
    let place = [&settings.imap_host, settings.login(), &settings.folder].join("\n");
    hex::encode(&Sha256::digest(place.to_lowercase())[..6])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_of_version_4_opens_and_a_mail_is_retried_30_times_in_five_days() {
        let released = r#"{"place":"a","validity":1,"uid":9,"old_until":0,"since":0,"complete":0}"#;
        let (mut cursor, settings) =
            (serde_json::from_str::<Cursor>(released).unwrap(), Mail::default());
        cursor.retry_later(9, &settings, 0);
        let times = (0..10 * DAY_SECONDS).step_by(30);
        let tried: Vec<_> =
            times.filter(|now| cursor.take_retry(&settings, *now) == Some(9)).collect();
        assert_eq!(
            (&tried[..3], tried.len(), tried[29] / DAY_SECONDS),
            (&[30, 90, 210][..], 30, 5)
        );
        assert_eq!(serde_json::to_string(&cursor).unwrap(), released);
    }
}
