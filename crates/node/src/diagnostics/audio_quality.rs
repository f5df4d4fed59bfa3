//! The audio quality of legs: collected when their ports close, and stored in the table `leg_quality`.
//!
//! One command stores all legs that ended in a few seconds, so no call waits for it. A node that is lost takes its
//! measurements with it, and the node that adopts a call measures the rest.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{Call, CallId, LegNumber, Role};
use tandem_media::port::PortKey;
use tandem_media::quality::{Impairment, Quality};
use tandem_settings::clock::unix_ms;
use tandem_store::{AccessLog, Failure, Rules, Transaction, all};

use super::lock;
use crate::node::Node;

const STORE_EVERY: Duration = Duration::from_secs(5);

/// Legs in one command.
const BATCH_MAX: usize = 500;

/// Legs that wait to be stored. Further ones are only counted in the metric, and the log says so.
const WAITING_MAX: usize = 50_000;

/// Below it, many users are dissatisfied (ITU-T G.107, annex B: a rating of 70).
const POOR_MOS: f64 = 3.6;

/// The audio of one leg, as one node measured it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct LegQuality {
    /// The leg's number in its call. The first is 0.
    pub leg: u16,
    /// When the measurement ended, in Unix milliseconds.
    pub ended: i64,
    /// The node.
    pub node: u32,
    /// The agent, if the leg is an agent's phone.
    pub agent: Option<String>,
    /// The trunk, if the leg used one.
    pub trunk: Option<String>,
    /// The last codec.
    pub codec: String,
    /// RTP packets from the far end.
    pub packets_received: i64,
    /// RTP packets to the far end.
    pub packets_sent: i64,
    /// The loss of audio from the far end, from 0 to 100.
    pub loss_percent: Option<f64>,
    /// Its mean jitter.
    pub jitter_ms: Option<f64>,
    /// The loss of audio to the far end, if it reports that by RTCP.
    pub remote_loss_percent: Option<f64>,
    /// The mean jitter that it reports.
    pub remote_jitter_ms: Option<f64>,
    /// The mean round trip, if the far end sends RTCP.
    pub round_trip_ms: Option<f64>,
    /// The estimated mean opinion score of the worse direction, from 1 to 4.4. Null if no audio came.
    pub mos: Option<f64>,
}

/// The audio of all legs of one trunk or agent. Legs of neither are in a row without both.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct AudioQualityReport {
    /// The agent.
    pub agent: Option<String>,
    /// The trunk.
    pub trunk: Option<String>,
    /// Measured legs.
    pub legs: i64,
    /// Those with a MOS below 3.6.
    pub poor: i64,
    /// Those from which no audio came.
    pub silent: i64,
    /// The mean MOS.
    pub mos: Option<f64>,
    /// The mean loss of audio from the far end, from 0 to 100.
    pub loss_percent: Option<f64>,
    /// Its mean jitter.
    pub jitter_ms: Option<f64>,
}

/// The rules of the table. It holds nothing about customers, and its rows expire with the call records.
#[derive(Debug)]
pub struct AudioQuality;

impl Rules for AudioQuality {
    const NAME: &str = "audio-quality";
    const IS_BINARY: bool = true;
    const SCHEMA: &str = "
        CREATE TABLE IF NOT EXISTS leg_quality (
            call TEXT NOT NULL, leg INTEGER NOT NULL, ended_ms INTEGER NOT NULL, node INTEGER NOT NULL,
            agent TEXT, trunk TEXT, codec TEXT NOT NULL,
            packets_received INTEGER NOT NULL, packets_sent INTEGER NOT NULL,
            loss_percent REAL, jitter_ms REAL, remote_loss_percent REAL, remote_jitter_ms REAL,
            round_trip_ms REAL, mos REAL, log_index INTEGER NOT NULL,
            PRIMARY KEY (call, leg, ended_ms)
        ) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS leg_quality_by_time ON leg_quality (ended_ms);";
    const ACCESS_LOGS: &[AccessLog] = &[AccessLog { table: "leg_quality", time: "ended_ms" }];
    type Command = Vec<(CallId, LegQuality)>;
    type Output = ();

    fn describe(legs: &Self::Command) -> (String, String) {
        ("measured".to_owned(), format!("{} legs", legs.len()))
    }

    fn apply(tx: &Transaction<'_>, legs: Self::Command) -> Result<(), Failure> {
        for (call, of) in legs {
            tx.run(
                "INSERT OR IGNORE INTO leg_quality VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                params![
                    call.to_string(), of.leg, of.ended, of.node, of.agent, of.trunk, of.codec,
                    of.packets_received, of.packets_sent, of.loss_percent, of.jitter_ms,
                    of.remote_loss_percent, of.remote_jitter_ms, of.round_trip_ms, of.mos, tx.index
                ],
            )?;
        }
        Ok(())
    }
}

/// The measured legs of a call.
pub fn of_call(db: &Connection, call: CallId) -> rusqlite::Result<Vec<LegQuality>> {
    let text = "SELECT * FROM leg_quality WHERE call = ?1 ORDER BY leg, ended_ms";
    all(db, text, [call.to_string()], |row| {
        Ok(LegQuality {
            leg: row.get("leg")?,
            ended: row.get("ended_ms")?,
            node: row.get("node")?,
            agent: row.get("agent")?,
            trunk: row.get("trunk")?,
            codec: row.get("codec")?,
            packets_received: row.get("packets_received")?,
            packets_sent: row.get("packets_sent")?,
            loss_percent: row.get("loss_percent")?,
            jitter_ms: row.get("jitter_ms")?,
            remote_loss_percent: row.get("remote_loss_percent")?,
            remote_jitter_ms: row.get("remote_jitter_ms")?,
            round_trip_ms: row.get("round_trip_ms")?,
            mos: row.get("mos")?,
        })
    })
}

/// Whether a call between a trunk and an agent had RTP both ways on both legs; none if there was no such call.
///
/// It reads only the first and the last 1,000 legs, so that it can be asked often.
pub fn had_two_way_audio(db: &Connection) -> rusqlite::Result<Option<bool>> {
    let among = |order: &str| -> rusqlite::Result<Option<bool>> {
        let text = format!(
            "SELECT max(min(own.packets_received, own.packets_sent, far.packets_received, far.packets_sent) > 0)
             FROM (SELECT * FROM leg_quality ORDER BY ended_ms {order} LIMIT 1000) AS own
             CROSS JOIN leg_quality AS far ON far.call = own.call
             WHERE own.agent IS NOT NULL AND far.trunk IS NOT NULL"
        );
        db.query_row(&text, [], |row| row.get(0))
    };
    Ok(among("ASC")?.max(among("DESC")?))
}

/// The legs that ended in a period, by trunk and agent, the worst first.
pub fn report(db: &Connection, from: i64, to: i64) -> rusqlite::Result<Vec<AudioQualityReport>> {
    let text = "SELECT agent, trunk, count(*), count(*) FILTER (WHERE mos < ?3), count(*) - count(mos),
                round(avg(mos), 2), round(avg(loss_percent), 2), round(avg(jitter_ms), 2)
                FROM leg_quality WHERE ended_ms >= ?1 AND ended_ms < ?2 GROUP BY 1, 2 ORDER BY 6, 1, 2";
    all(db, text, (from, to, POOR_MOS), |row| {
        let (agent, trunk, legs, poor, silent, mos, loss_percent, jitter_ms) = row.try_into()?;
        Ok(AudioQualityReport { agent, trunk, legs, poor, silent, mos, loss_percent, jitter_ms })
    })
}

#[derive(Debug, Default)]
pub(super) struct Collector {
    /// The role of each leg. The call forgets it before the leg's port is closed.
    roles: BTreeMap<CallId, BTreeMap<LegNumber, Role>>,
    waiting: Vec<(CallId, LegQuality)>,
    dropped: usize,
}

impl Node {
    /// Remembers the roles of a call's legs on this node.
    pub(crate) fn note_legs(&self, call: &Call) {
        let mut collector = lock(&self.diagnostics.audio);
        let roles = collector.roles.entry(call.id).or_default();
        for (number, leg) in &call.legs {
            roles.entry(*number).or_insert_with(|| {
                match (&leg.role, &call.came_by, &call.dialled_by) {
                    (Role::Caller, Some(trunk), _) => Role::Trunk(trunk.clone()),
                    (Role::Caller, None, Some(agent)) => Role::Agent(agent.clone()),
                    (role, ..) => leg.trunk().cloned().map_or_else(|| role.clone(), Role::Trunk),
                }
            });
        }
    }

    /// A port has closed. Runs on a packet thread.
    pub(crate) fn leg_measured(&self, key: PortKey, quality: &Quality) {
        let (call, mut collector) = (CallId(key.call), lock(&self.diagnostics.audio));
        let role = collector.roles.get(&call).and_then(|roles| roles.get(&LegNumber(key.leg)));
        let (party, agent, trunk) = match role {
            Some(Role::Agent(agent)) => ("agent", Some(agent.to_string()), None),
            Some(Role::Trunk(trunk)) => ("trunk", None, Some(trunk.to_string())),
            Some(Role::Caller | Role::Target) | None => ("other", None, None),
        };
        let rounded = |value: f64| (value * 100.0).round() / 100.0;
        let ms = |time: Duration| rounded(time.as_secs_f64() * 1e3);
        let leg = LegQuality {
            leg: key.leg,
            ended: unix_ms().cast_signed(),
            node: self.id.0 as u32,
            agent,
            trunk,
            codec: quality.codec.encoding_name().to_owned(),
            packets_received: quality.packets_received.cast_signed(),
            packets_sent: quality.packets_sent.cast_signed(),
            loss_percent: quality.received.map(Impairment::loss_percent).map(rounded),
            jitter_ms: quality.received.map(|of| ms(of.jitter)),
            remote_loss_percent: quality.sent.map(Impairment::loss_percent).map(rounded),
            remote_jitter_ms: quality.sent.map(|of| ms(of.jitter)),
            round_trip_ms: quality.round_trip.map(ms),
            mos: quality.mos().map(rounded),
        };
        if let Some(mos) = leg.mos {
            self.metrics.audio_mos.with_label_values(&[party]).observe(mos);
        }
        if collector.waiting.len() >= WAITING_MAX {
            collector.dropped += 1;
        } else {
            collector.waiting.push((call, leg));
        }
    }

    /// Stores the legs that wait. After a failure they wait for the next time.
    pub(crate) async fn store_audio_quality(&self) {
        let mut legs = std::mem::take(&mut lock(&self.diagnostics.audio).waiting);
        while !legs.is_empty() {
            let batch = legs.split_off(legs.len().saturating_sub(BATCH_MAX));
            if let Err(error) = self.execute::<AudioQuality>(&batch).await {
                let mut collector = lock(&self.diagnostics.audio);
                collector.waiting.extend(legs.into_iter().chain(batch));
                collector.dropped += collector.waiting.len().saturating_sub(WAITING_MAX);
                collector.waiting.truncate(WAITING_MAX);
                return tracing::debug!(%error, "audio quality is not stored yet");
            }
        }
    }
}

/// The worker.
pub(crate) async fn run(node: Weak<Node>) {
    let mut ended: Vec<CallId> = Vec::new();
    loop {
        tokio::time::sleep(STORE_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        node.store_audio_quality().await;
        let (audio, has_ended) =
            (&node.diagnostics.audio, |call: &CallId| node.router.call(*call).is_none());
        // Ports close a moment after their call's actor, so roles stay for one more round.
        for call in ended.into_iter().filter(has_ended) {
            lock(audio).roles.remove(&call);
        }
        ended = lock(audio).roles.keys().copied().collect();
        ended.retain(has_ended);
        let legs = std::mem::take(&mut lock(audio).dropped);
        if legs > 0 {
            tracing::warn!(legs, "audio quality was not stored, because too many legs waited");
        }
    }
}
