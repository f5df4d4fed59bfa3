//! The scrub: reads this node's copies at a bounded rate and compares them with their hashes.
//!
//! It only finds damage; the repair loop fetches a good copy. Its position is saved, so a node that
//! restarts often still reaches the last file.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use crate::disk::State;
use crate::key::Key;
use crate::{Files, MissingKey, lock};

/// The average rate of reading: 690 GB a day.
const BYTES_PER_SECOND: f64 = 8e6;

/// What a file costs besides its bytes.
const FILE_COST: Duration = Duration::from_millis(1);

/// The pause after a round is this multiple of the round's cost, within the two limits below. The cost is calculated
/// from the files, because a measured one would turn each second of a stalled disk into minutes without a scrub.
const PAUSE_FACTOR: u32 = 100;
const PAUSE_MIN: Duration = Duration::from_secs(10);
const PAUSE_MAX: Duration = Duration::from_secs(24 * 3_600);

/// The file in the store's folder that has the last key of the last complete page.
const POSITION_FILE: &str = "scrub.json";

impl Files {
    pub(crate) async fn scrub(self: &Arc<Self>) {
        let mut pause = PAUSE_MIN;
        loop {
            sleep(pause).await;
            // After an error, the repair loop has the same trouble and logs it.
            pause = self.scrub_round().await.unwrap_or(PAUSE_MIN);
        }
    }

    /// Returns the pause before the next round.
    pub(crate) async fn scrub_round(self: &Arc<Self>) -> io::Result<Duration> {
        let mut cost = Duration::ZERO;
        let saved =
            self.blocking(|files| std::fs::read(files.disk.root().join(POSITION_FILE))).await;
        let mut after: Option<Key> = saved.ok().and_then(|text| serde_json::from_slice(&text).ok());
        loop {
            let page = self.needs()?.page(after.clone()).await?;
            if page.is_empty() && after.is_none() {
                return Ok(PAUSE_MIN);
            }
            for key in &page {
                cost += FILE_COST + self.scrub_file(key).await;
            }
            after = page.last().cloned();
            let position = after.clone();
            let saved = self.blocking(move |files| files.disk.save(POSITION_FILE, &position)).await;
            if let Err(error) = saved {
                tracing::warn!(%error, "the position of the scrub is not saved");
            }
            if after.is_none() {
                return Ok((cost * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX));
            }
        }
    }

    /// Returns how long the bytes that were read take at the average rate.
    async fn scrub_file(self: &Arc<Self>, key: &Key) -> Duration {
        match self.on_disk(key, |disk, key| disk.verify(key, Duration::ZERO)).await {
            Ok(State::Good { bytes }) => {
                lock(&self.state).figures.scrubbed_bytes += bytes;
                let reading = Duration::from_secs_f64(bytes as f64 / BYTES_PER_SECOND);
                sleep(reading).await;
                return reading;
            }
            Ok(State::Damaged) => self.found_damage(key),
            Ok(State::Missing) => (),
            // One alarm stands for all such files.
            Err(error) if MissingKey::behind(&error).is_some() => (),
            Err(error) => tracing::error!(file = %key, %error, "a file cannot be verified"),
        }
        Duration::ZERO
    }
}
