//! Serves one channel at the job leader: keeps its adapter connected, checks its account, and answers requests for tests.
//!
//! Tests run here and not at the node that an administrator talks to. Providers allow only certain addresses and only so
//! many logins, so another node's result would say little.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use tandem_host::Host;
use tandem_timing::Backoff;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::status::shown;
use super::{Log, POLL_EVERY};
use crate::channel_status::{
    Change, ChannelPart, ChannelState, ChannelStatus, ChannelTest, ChannelTestResult, Report,
};
use crate::settings::Channel;
use crate::workers::channels::adapter;
use crate::workers::channels::status::statuses;

/// The pause between two failed connections or checks doubles up to this. A connection that has lasted a minute is
/// reopened at once.
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// A connection counts as working once it has lasted this long. Some providers accept a login and then hang up.
const STABLE_AFTER: Duration = Duration::from_secs(1);

/// A lost connection counts as failing after this time, which is enough to reconnect or to elect a leader.
const FAILING_AFTER: Duration = Duration::from_secs(3);

/// The same while the first attempt has neither succeeded nor failed, as when a firewall drops the packets.
const SILENT_AFTER: Duration = Duration::from_secs(10);

/// How long a check may take.
pub(super) const CHECK_TIMEOUT: Duration = Duration::from_secs(20);

/// Between two checks of an account that works. Providers throttle frequent logins.
const CHECK_EVERY: Duration = Duration::from_secs(300);

/// The shortest time between two automatic checks. It doubles after each one that fails or follows a failed send.
const CHECK_PAUSE_MIN: Duration = Duration::from_secs(1);

/// The state of a channel's connection, shared by its adapter's inbox and the loops below.
#[derive(Debug)]
pub(super) struct Link {
    state: Mutex<LinkState>,
    /// Ends the pause before the next attempt.
    retry: Notify,
}

#[derive(Debug)]
struct LinkState {
    connected_at: Option<Instant>,
    /// The end of the last stable connection.
    down_since: Instant,
    error: Option<String>,
}

impl Link {
    fn lock(&self) -> MutexGuard<'_, LinkState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn connected(&self) {
        self.lock().connected_at.get_or_insert_with(Instant::now);
    }
}

impl LinkState {
    fn new(now: Instant) -> Self {
        Self { connected_at: None, down_since: now, error: None }
    }

    fn ended(&mut self, why: String, now: Instant) {
        if self.connected_at.take().is_some_and(|at| now - at >= STABLE_AFTER) {
            self.down_since = now;
        }
        self.error = Some(why);
    }

    /// Whether the connection works. None: it is too early to say.
    fn verdict(&self, now: Instant) -> Option<Result<(), String>> {
        if let Some(at) = self.connected_at {
            return (now - at >= STABLE_AFTER).then_some(Ok(()));
        }
        let down = now - self.down_since;
        match &self.error {
            Some(why) => (down >= FAILING_AFTER).then(|| Err(why.clone())),
            None => (down >= SILENT_AFTER)
                .then(|| Err(format!("no connection after {} s", SILENT_AFTER.as_secs()))),
        }
    }
}

/// Runs until it is aborted or the node stops.
pub(super) async fn serve_one(node: Weak<dyn Host>, channel: Channel) {
    let link =
        Arc::new(Link { state: LinkState::new(Instant::now()).into(), retry: Notify::new() });
    tokio::join!(
        keep_connected(&node, &channel, &link),
        watch_connection(&node, &channel, &link),
        keep_checking(&node, &channel, &link),
    );
}

/// The other kinds only receive pushes.
fn has_connection(channel: &Channel) -> bool {
    let Channel { mail, smpp, cmpp, wecom, .. } = channel;
    mail.is_some() || smpp.is_some() || cmpp.is_some() || wecom.is_some()
}

async fn keep_connected(of: &Weak<dyn Host>, channel: &Channel, link: &Arc<Link>) {
    let (id, mut backoff) = (channel.id.as_str(), Backoff::new(POLL_EVERY, PAUSE_MAX));
    loop {
        let Some(node) = of.upgrade() else { return };
        let adapter = adapter(&*node, id).await;
        let breaks = node.metrics().channel_breaks_total.with_label_values(&[id]);
        // A rate can only be told of a series that was there before its first event.
        for result in ["accepted", "refused", "later", "unknown"] {
            drop(node.metrics().channel_sends_total.with_label_values(&[id, result]));
        }
        drop(node);
        if adapter.is_ok() && !has_connection(channel) {
            link.connected();
        }
        let link_of_log = Some(Arc::clone(link));
        let inbox =
            Arc::new(Log { node: Weak::clone(of), channel: id.to_owned(), link: link_of_log });
        let begun = Instant::now();
        let why = match isolated(async move { adapter?.serve(inbox).await }).await {
            Ok(()) => "the provider closed the connection".to_owned(),
            Err(error) => format!("{error:#}"),
        };
        link.lock().ended(shown(channel, &why), Instant::now());
        breaks.inc();
        if begun.elapsed() > 2 * PAUSE_MAX {
            backoff.reset();
        } else {
            backoff.double();
        }
        let rest = backoff.pause().saturating_sub(begun.elapsed()).max(POLL_EVERY);
        let _is_early = timeout(rest, link.retry.notified()).await;
    }
}

/// Repeats its verdict, so that a late report from the previous job leader is corrected.
async fn watch_connection(node: &Weak<dyn Host>, channel: &Channel, link: &Link) {
    let (id, mut logged) = (channel.id.as_str(), None);
    loop {
        sleep(POLL_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let Some(verdict) = link.lock().verdict(Instant::now()) else { continue };
        let (state, error) = match verdict {
            Ok(()) => (has_connection(channel).then_some(ChannelState::Working), None),
            Err(why) => (Some(ChannelState::Failing), Some(why)),
        };
        if let Some(why) = error.as_deref().filter(|_| error != logged) {
            tracing::warn!(channel = id, why, "a channel does not work");
        }
        logged.clone_from(&error);
        statuses(&*node).observe((id, ChannelPart::Connection), state, error);
    }
}

async fn keep_checking(node: &Weak<dyn Host>, channel: &Channel, link: &Link) {
    let id = channel.id.as_str();
    let (mut checked, mut answered) = (None::<Instant>, None);
    let mut backoff = Backoff::new(CHECK_PAUSE_MIN, PAUSE_MAX);
    loop {
        sleep(POLL_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let health = statuses(&*node).health(id);
        let request = health.open_test().filter(|request| Some(*request) > answered);
        let is_suspect = statuses(&*node).suspect.contains(id);
        // While the connection fails, a check would only double the failed logins that lock accounts.
        let is_connected = link.lock().verdict(Instant::now()) == Some(Ok(()));
        let interval = if is_suspect { backoff.pause() } else { CHECK_EVERY };
        let is_due = is_connected && checked.is_none_or(|at| at.elapsed() >= interval);
        if request.is_none() && !is_due {
            continue;
        }
        statuses(&*node).suspect.remove(id);
        let test = check(&*node, channel).await;
        let is_soon = checked.is_some_and(|at| at.elapsed() < 2 * PAUSE_MAX);
        if is_suspect && is_soon {
            backoff.double();
        } else {
            backoff.reset();
        }
        checked = Some(Instant::now());
        let (state, error) = match test.result {
            ChannelTestResult::Passed => (Some(ChannelState::Working), None),
            ChannelTestResult::NotChecked => (None, None),
            ChannelTestResult::Failed => {
                statuses(&*node).suspect.insert(id.to_owned());
                (Some(ChannelState::Failing), Some(test.detail.clone()))
            }
        };
        if error.is_none() {
            link.retry.notify_waiters();
        }
        let Some(request) = request else {
            statuses(&*node).observe((id, ChannelPart::Check), state, error);
            continue;
        };
        // In one entry, so that the status agrees with the result as soon as that is shown.
        let observed = Change::Observed { part: ChannelPart::Check, state, error };
        let changes = [observed, Change::Tested { request, test }].map(|of| (id.to_owned(), of));
        let report = Report { node: node.id().0, changes: changes.into() };
        answered = Some(request);
        if let Err(error) = node.execute::<ChannelStatus>(&report).await {
            tracing::warn!(channel = id, %error, "the result of a test was not recorded");
        }
    }
}

async fn check(node: &dyn Host, channel: &Channel) -> ChannelTest {
    let adapter = adapter(node, channel.id.as_str()).await;
    let checking = timeout(CHECK_TIMEOUT, isolated(async move { adapter?.check().await }));
    let (result, detail) = match checking.await {
        Ok(Ok(Some(verified))) => (ChannelTestResult::Passed, verified),
        Ok(Ok(None)) => {
            let detail = "this channel cannot be checked without sending a message";
            (ChannelTestResult::NotChecked, detail.to_owned())
        }
        Ok(Err(error)) => (ChannelTestResult::Failed, format!("{error:#}")),
        Err(_) => {
            let detail = format!("the provider did not answer in {} s", CHECK_TIMEOUT.as_secs());
            (ChannelTestResult::Failed, detail)
        }
    };
    ChannelTest { result, detail: shown(channel, &detail) }
}

/// Runs an adapter's work in its own task, so that a panic is an error like any other. Dropping the future aborts it.
async fn isolated<T: Send + 'static>(
    work: impl Future<Output = anyhow::Result<T>> + Send + 'static,
) -> anyhow::Result<T> {
    let mut task = JoinSet::new();
    task.spawn(work);
    task.join_next().await.expect("the set has one task")?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connection_fails_after_three_seconds_and_works_after_one() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let mut link = LinkState::new(start);
        link.ended("wrong password".into(), at(100));
        assert_eq!(link.verdict(at(2_999)), None);
        assert_eq!(link.verdict(at(3_000)), Some(Err("wrong password".into())));
        // A provider that accepts the login and hangs up does not look healthy in between.
        link.connected_at = Some(at(4_000));
        assert_eq!(link.verdict(at(4_500)), None);
        link.ended("hung up".into(), at(4_600));
        assert_eq!(link.verdict(at(4_600)), Some(Err("hung up".into())));
        link.connected_at = Some(at(5_000));
        assert_eq!(link.verdict(at(6_000)), Some(Ok(())));
        // A connection that is reopened at once is no failure.
        link.ended("hung up".into(), at(90_000));
        assert_eq!(link.verdict(at(92_999)), None);
    }

    #[test]
    fn a_host_that_never_answers_fails_after_ten_seconds() {
        let link = LinkState::new(Instant::now());
        assert_eq!(link.verdict(link.down_since + Duration::from_millis(9_999)), None);
        let verdict = link.verdict(link.down_since + SILENT_AFTER);
        assert_eq!(verdict, Some(Err("no connection after 10 s".into())));
    }
}
