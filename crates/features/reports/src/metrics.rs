//! The measures of the last hour as Prometheus gauges, by queue and kind. Every serving node has the whole cluster's.

use std::sync::Weak;
use std::time::Duration;

use rusqlite::Connection;
use tandem_host::Host;
use tandem_protocol::metrics::Metrics;
use tandem_protocol::words::word;

use crate::asker::Asker;
use crate::definition::ReportDefinition;
use crate::measure::{Columns, Measure};
use crate::targets::History;
use crate::{HOUR_MS, sums};

const REFRESH_EVERY: Duration = Duration::from_secs(5);

/// The period is made of the shortest sums, so its cost does not depend on the number of contacts.
const QUARTER_MS: i64 = HOUR_MS / 4;

const COUNTS: &[Measure] = &[
    Measure::Contacts,
    Measure::Handled,
    Measure::Lost,
    Measure::SelfService,
    Measure::Offered,
    Measure::Abandoned,
    Measure::Overflowed,
    Measure::MissedOffers,
];
const RATIOS: &[Measure] =
    &[Measure::ServiceLevel, Measure::AbandonedShare, Measure::TransferShare];
const SECONDS: &[Measure] = &[Measure::Wait, Measure::Talk, Measure::HandleTime];

pub(crate) async fn run(node: Weak<dyn Host>) {
    loop {
        tokio::time::sleep(REFRESH_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let (metrics, now) = (Metrics::clone(node.metrics()), node.log_time().cast_signed());
        let queues =
            Vec::from_iter(node.in_force().config.queue.iter().map(|queue| queue.id.to_string()));
        if let Err(error) = node.ask(move |db| set(db, &metrics, &queues, now)).await {
            tracing::info!(%error, "the reports' metrics are missing until the records can be read");
            clear(node.metrics());
        }
    }
}

fn clear(metrics: &Metrics) {
    metrics.queue_service_target_seconds.reset();
    metrics.report_contacts.reset();
    metrics.report_ratio.reset();
    metrics.report_seconds.reset();
}

/// An average of nothing has no series.
pub(crate) fn set(
    db: &Connection,
    metrics: &Metrics,
    queues: &[String],
    now: i64,
) -> rusqlite::Result<()> {
    let measures = [COUNTS, RATIOS, SECONDS].concat();
    let (columns, quarter) = (Columns::of(&measures), now - now % QUARTER_MS);
    let dimensions = vec!["queue".to_owned(), "kind".to_owned()];
    let report = ReportDefinition { dimensions, ..ReportDefinition::default() };
    let period = (quarter - HOUR_MS, quarter + QUARTER_MS);
    let groups = sums::all_groups(db, &Asker::of_everything(), (&report, &columns.sums), period)?;
    let targets = History::all(db)?;
    clear(metrics);
    for queue in queues {
        let seconds = targets.ms(queue, i64::MAX) as f64 / 1_000.0;
        metrics.queue_service_target_seconds.with_label_values(&[queue]).set(seconds);
    }
    let families = [
        (&metrics.report_contacts, COUNTS),
        (&metrics.report_ratio, RATIOS),
        (&metrics.report_seconds, SECONDS),
    ];
    for ((_, keys), values) in &groups {
        for (gauges, measures) in families {
            for measure in measures {
                if let Some(value) = measure.value(1.0, |sum| columns.sum(values, sum)) {
                    gauges.with_label_values(&[&keys[0], &keys[1], &word(measure)]).set(value);
                }
            }
        }
    }
    Ok(())
}
