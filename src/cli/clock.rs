//! `tandem ctl clock`: shows the cluster's time beside the nodes' clocks, and sets it.

use clap::Subcommand;
use jiff::Timestamp;
use serde_json::{Value, json};
use tandem_http::client::{ClientError, Server};
use tandem_http::{ClockSet, ClockView};

use super::table::Table;

const PATH: &str = "/api/v1/clock";

#[derive(Clone, Copy, Debug, Subcommand)]
pub(super) enum Action {
    /// Set the cluster's time to that of the nodes' clocks, forwards or backwards. This also confirms a jump. Calls
    /// go on.
    Set,
}

pub(super) async fn ask(server: &Server, action: Option<Action>) -> Result<Value, ClientError> {
    match action {
        Some(Action::Set) => server.post(PATH, &json!({})).await,
        None => server.get(PATH).await,
    }
}

pub(super) fn show(action: Option<Action>, answer: Value) -> serde_json::Result<Vec<String>> {
    Ok(match action {
        Some(Action::Set) => result(&serde_json::from_value(answer)?),
        None => table(&serde_json::from_value(answer)?),
    })
}

fn table(view: &ClockView) -> Vec<String> {
    let mut table = Table::new(&["CLOCK", "SHOWS", "AHEAD OF THE CLUSTER"]);
    table.add(vec!["cluster".to_owned(), date(view.cluster), String::new()]);
    for clock in &view.nodes {
        let ahead = (clock.time as f64 - view.cluster as f64) / 1_000.0;
        table.add(vec![format!("node {}", clock.node), date(clock.time), format!("{ahead:+.1} s")]);
    }
    let jump = view.jumped_from.map(|from| {
        format!(
            "The time has jumped from {}, so deadlines and deletions are paused. When the nodes' clocks are right, \
             run `tandem ctl clock set`.",
            date(from)
        )
    });
    table.lines().into_iter().chain(jump).collect()
}

fn result(set: &ClockSet) -> Vec<String> {
    let future = match set.future {
        Some(rows) if rows.calls + rows.orders == 0 => None,
        Some(rows) => Some(format!(
            "dated in the future, and not changed: {} call records, {} work orders; check the due dates of these orders",
            rows.calls, rows.orders
        )),
        None => Some("the records that are dated in the future could not be counted".to_owned()),
    };
    let done = format!("the cluster's time was {} and is now {}", date(set.from), date(set.to));
    [done].into_iter().chain(future).collect()
}

fn date(unix_ms: u64) -> String {
    let time = Timestamp::from_millisecond(unix_ms.cast_signed()).unwrap_or(Timestamp::MAX);
    time.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()
}
