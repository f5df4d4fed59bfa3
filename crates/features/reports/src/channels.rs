//! The figures of written channels, in the form of `/reports/conversations`: the shared measures, and the counts of messages.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_conversations::command::VisibleQueues;
use tandem_conversations::figures::{ChannelFigures, figures_of, messages_of};
use tandem_store::all;
use tandem_store::interaction::Source;

use crate::asker::Asker;
use crate::counting;
use crate::definition::{ReportDefinition, Sql};
use crate::measure::{Columns, Measure};

const MEASURES: &[Measure] = &[
    Measure::SelfService,
    Measure::Wait,
    Measure::TargetMet,
    Measure::TargetMissed,
    Measure::Rated,
    Measure::Satisfied,
];

/// Messages are counted in `queues`. Until the sums of version 6 are complete, so is everything else.
pub(crate) fn of(
    db: &Connection,
    asker: &Asker,
    queues: &VisibleQueues,
    period: (i64, i64),
) -> rusqlite::Result<Vec<ChannelFigures>> {
    let _snapshot = tandem_store::snapshot(db)?;
    if tandem_store::cluster_version(db)? < 6 || !counting::is_done(db)? {
        return figures_of(db, queues, period);
    }
    let messages = messages_of(db, queues, period)?.into_iter();
    let mut channels = BTreeMap::from_iter(messages.map(|row| (row.channel.clone(), row)));
    let (sql, columns) = (Sql::of(db, &ReportDefinition::default(), asker)?, Columns::of(MEASURES));
    let sums = || columns.sums.iter().enumerate();
    let text = format!(
        "SELECT channel, sum(counts AND came_to = 'open'), sum(counts), sum(is_handled) {} FROM ({}) GROUP BY 1",
        String::from_iter(sums().map(|(at, _)| format!(", sum(sum_{at})"))),
        sql.interactions(Source::Conversation, &columns.sums),
    );
    let groups = all(db, &text, sql.with(period.0, period.1), |row| {
        let values = sums().map(|(at, _)| row.get(4 + at)).collect::<Result<Vec<i64>, _>>()?;
        Ok((<(String, i64, i64, i64)>::try_from(row)?, values))
    })?;
    for ((channel, open, conversations, answered), values) in groups {
        let value = |measure: Measure, factor| {
            measure.value(factor, |sum| columns.sum(&values, sum)).map(|value| value as i64)
        };
        let count = |measure| value(measure, 1.0).unwrap_or_default();
        let row =
            channels.entry(channel.trim_start_matches("conversation:").to_owned()).or_default();
        row.conversations = conversations;
        row.by_bot = count(Measure::SelfService);
        row.answered = answered;
        row.open = open;
        row.first_answer_ms = value(Measure::Wait, 1_000.0);
        row.first_answers = count(Measure::Answered);
        row.in_time = count(Measure::TargetMet);
        row.late = count(Measure::TargetMissed);
        row.rated = count(Measure::Rated);
        row.satisfied = count(Measure::Satisfied);
    }
    Ok(channels.into_iter().map(|(channel, row)| ChannelFigures { channel, ..row }).collect())
}
