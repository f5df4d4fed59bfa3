//! How long the disk of a node's data will last, if it goes on filling as in the last week.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::Weak;
use std::time::{Duration, Instant};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_host::workers::tick;
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::object_store::BucketUrl;

use super::rows::{BackupRules, Command};
use super::{DAY_MS, observed, places};

const MEASURE_EVERY: Duration = Duration::from_secs(60);
const COMMIT_EVERY: Duration = Duration::from_secs(3_600);

/// A whole week, so that a weekend does not skew the rate.
const HISTORY_MS: u64 = 8 * DAY_MS;

/// A measurement, in bytes.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Sample {
    at: u64,
    used: u64,
    free: u64,
    /// The node refuses calls when less is free.
    reserve: u64,
}

/// One measurement a day, and the latest.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct History {
    daily: Vec<Sample>,
    latest: Option<Sample>,
}

/// The disk of a node's data.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct DiskForecast {
    /// Bytes in use, by any program.
    used_bytes: u64,
    /// Bytes that are free.
    free_bytes: u64,
    /// The measured growth. Unknown during the first day.
    bytes_per_day: Option<u64>,
    /// Days until the node would refuse calls. None if the growth is unknown or 0.
    days_left: Option<u64>,
}

impl History {
    pub(super) fn add(&mut self, sample: Sample) {
        self.daily.retain(|old| (old.at..old.at + HISTORY_MS).contains(&sample.at));
        if self.daily.last().is_none_or(|old| sample.at - old.at >= DAY_MS) {
            self.daily.push(sample);
        }
        self.latest = Some(sample);
    }

    pub(super) fn forecast(&self) -> Option<DiskForecast> {
        let latest = self.latest?;
        let first = self.daily.first().filter(|first| first.at + DAY_MS <= latest.at);
        let bytes_per_day = first.map(|first| {
            let days = (latest.at - first.at) as f64 / DAY_MS as f64;
            (latest.used.saturating_sub(first.used) as f64 / days) as u64
        });
        let room = latest.free.saturating_sub(latest.reserve);
        let days_left = bytes_per_day.and_then(|rate| room.checked_div(rate));
        Some(DiskForecast {
            used_bytes: latest.used,
            free_bytes: latest.free,
            bytes_per_day,
            days_left,
        })
    }
}

/// Whether a place is on the file system of the node's data. A folder that does not exist yet is where its parent is.
pub(super) fn is_on_data_disk(config: &Config, place: &str) -> bool {
    let device = |path: &Path| {
        let path = std::path::absolute(path).ok()?;
        path.ancestors().find_map(|folder| folder.metadata().ok()).map(|found| found.dev())
    };
    !place.starts_with(BucketUrl::SCHEME)
        && device(&config.input(Path::new(place))) == device(&config.node.data)
}

fn measure(config: &Config, mut places: Vec<String>) -> (Option<Sample>, Vec<String>) {
    let sample = rustix::fs::statvfs(&config.node.data).ok().map(|disk| Sample {
        at: unix_ms(),
        used: disk.f_blocks.saturating_sub(disk.f_bfree) * disk.f_frsize,
        free: disk.f_bavail * disk.f_frsize,
        reserve: config.limits.disk_free_mb_min.get() << 20,
    });
    places.retain(|place| is_on_data_disk(config, place));
    (sample, places)
}

pub(super) async fn watch(weak: Weak<Node>) {
    let mut committed = Instant::now();
    while let Some((in_force, places)) =
        weak.upgrade().map(|node| (node.in_force(), places::allowed(&node)))
    {
        // The runtime waits for its own threads when the node stops, and a share may hang for ever.
        let (sender, measured) = tokio::sync::oneshot::channel();
        std::thread::spawn(move || sender.send(measure(&in_force.config, places)));
        if let (Ok((sample, places)), Some(node)) = (measured.await, weak.upgrade()) {
            observed(&*node).disk = sample;
            observed(&*node).places_on_data_disk = places;
            if committed.elapsed() >= COMMIT_EVERY {
                committed = Instant::now();
                commit(&node).await;
            }
        }
        tick(MEASURE_EVERY).await;
    }
}

/// Shares the latest measurement with the other nodes.
pub(super) async fn commit(node: &Node) {
    let Some(sample) = observed(node).disk else { return };
    let command = Command::Measure { node: node.id.0, sample };
    if let Err(error) = node.execute::<BackupRules>(&command).await {
        tracing::info!(%error, "a measurement of the disk was not stored");
    }
}

#[cfg(test)]
mod tests {
    use super::super::HOUR_MS;
    use super::*;

    #[test]
    fn the_forecast_needs_a_day_and_forgets_old_growth() {
        let mut history = History::default();
        let mut after = |hours: u64, used: u64| {
            history.add(Sample { at: hours * HOUR_MS, used, free: 1_000 - used, reserve: 100 });
            history.forecast().map(|disk| (disk.bytes_per_day, disk.days_left)).unwrap()
        };
        assert_eq!(after(0, 100), (None, None));
        assert_eq!(after(23, 150), (None, None));
        assert_eq!(after(48, 200), (Some(50), Some(14)));
        assert_eq!(after(200, 190), (Some(0), None));
        assert_eq!(after(1, 190), (None, None), "the clock was set back");
    }
}
