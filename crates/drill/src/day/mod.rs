//! A working day in a few hours: all kinds of work at once on three nodes, with faults, a backup and a rolling upgrade.
//!
//! This file starts and stops the work. [`schedule`] does things to the nodes meanwhile, [`usage`] watches what they consume, and
//! [`claims`] judges the calls.

mod browsers;
mod campaign;
mod claims;
mod far_ends;
mod readers;
mod schedule;
mod usage;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::task::spawn_blocking;

use self::browsers::Browsers;
use self::campaign::Campaign;
use self::far_ends::FarEnds;
use self::readers::Readers;
use self::schedule::Schedule;
use crate::addresses::{Addresses, NODES};
use crate::cast::Cast;
use crate::cluster::Cluster;
use crate::config::ADMINISTRATOR;
use crate::judge::Judged;
use crate::load::{Load, Plan};
use crate::operator::{audits, state_claim};
use crate::traffic::client::Client;
use crate::traffic::mail_server::MailServer;
use crate::traffic::{self, Traffic};
use crate::{DrillOptions, rows};

pub(super) const NAME: &str = "day";

/// The length of every call. Calls are short so that two hours have as many as a real day.
const TALK: Duration = Duration::from_secs(10);

/// Between two chats, two pairs of mails, and two work orders.
const CASE_PAUSE: Duration = Duration::from_secs(2);

/// The queues that are called in turn. Only the first is recorded, to spare the disk, and so is that of the browsers.
const QUEUES: [&str; 3] = ["claims", "billing", "support"];

/// The fewest calls with browser agents at a time. With so many, some are talking whenever a node goes away.
const BROWSER_CALLS_MIN: usize = 3;

pub(super) async fn play(
    round: usize,
    (order, addresses): (&DrillOptions, Addresses),
    folder: &Path,
    says: &dyn Fn(&str),
) -> anyhow::Result<Judged> {
    let length = Duration::from_secs(order.minutes * 60);
    let sellers = order.calls.div_ceil(4);
    let browser_calls = order.calls.div_ceil(8).max(BROWSER_CALLS_MIN);
    let browser_agents = with_reserve(browser_calls);
    let mail_server = Arc::new(MailServer::start(addresses.web()).await?);
    let far_ends = FarEnds::start(addresses.callees())?;
    let sections = configuration(order.calls, sellers, far_ends.address)
        + &browsers::configuration(browser_agents)
        + &traffic::configuration(&mail_server);
    let own = std::env::current_exe()?;
    let mut cluster =
        Cluster::begin_as(&own, (&Cast::default(), &sections), addresses, folder).await?;

    let bases: Vec<String> = (0..NODES).map(|node| cluster.base(node)).collect();
    let traffic = Traffic::start(bases.clone(), &mail_server, CASE_PAUSE).await?;
    let administrator = Client::new(bases.clone())?.logged_in(ADMINISTRATOR).await?;
    let campaign = Campaign::start(&administrator, sellers, length).await?;
    let readers = Readers::start(&administrator, &bases).await?;
    let browsers = Browsers::start(&administrator, addresses, browser_agents).await?;
    let call = |calls: usize, numbers, prefix| {
        let plan = Plan { long: 0, pause: TALK / calls as u32, talk: TALK, numbers, prefix };
        Load::start(addresses.callers(), (0..NODES).map(|node| cluster.sip(node)).collect(), plan)
    };
    let load = call(order.calls, &QUEUES[..], '8')?;
    let browser_load = call(browser_calls, &[browsers::QUEUE], '7')?;

    let began = Instant::now();
    let schedule =
        Schedule { length, other: order.other.as_deref(), backups: folder.join("backups"), says };
    let of_schedule = schedule.play(&mut cluster).await?;

    says("the work ends; checking records, recordings and attachments");
    campaign.finish().await?;
    let period = began..Instant::now();
    let of_readers = readers.stop().await?;
    let [played, of_browsers] = [load, browser_load].map(|load| spawn_blocking(|| load.stop()));
    let (played, of_browsers) = (played.await??, of_browsers.await??);
    let resumed = browsers.stop().await?;
    let of_traffic = traffic.stop().await?;
    // The phones must still be there for the campaign's last calls, and to notice any that come too late.
    tokio::time::sleep_until((period.end + campaign::LAST_CALL * 2).into()).await;
    let customers = spawn_blocking(move || far_ends.stop()).await??;
    let mut judged = claims::of_calls(round, &played, began);
    claims::add_browser_calls(&mut judged, &of_browsers, resumed, began);
    judged.claims.extend(campaign::claims(&customers, &period));
    judged.claims.extend(of_traffic);
    judged.claims.extend(of_readers.into_iter().chain(of_schedule));
    judged.claims.push(state_claim(&audits(&cluster).await?));
    let calls = played.calls.iter().chain(&of_browsers.calls);
    judged.claims.extend(claims::of_records(&cluster, &administrator, calls, &customers).await?);
    judged.claims.push(rows::claim(&cluster).await?);
    Ok(judged)
}

/// A quarter more agents than callers.
fn with_reserve(callers: usize) -> usize {
    callers + callers.div_ceil(4)
}

fn is_recorded(queue: &str) -> bool {
    [QUEUES[0], browsers::QUEUE].contains(&queue)
}

/// The queues, the agents with SIP phones, and the trunk. Recordings are compressed soon, so that faults meet that work too, and
/// the nodes come to rest for their comparison.
fn configuration(callers: usize, sellers: usize, phones: SocketAddr) -> String {
    let queue = |id: &str| {
        format!(
            "[[number]]\nnumber = '{id}'\nqueue = '{id}'\n\n\
             [[queue]]\nid = '{id}'\nwrap_up_seconds = 0\nanswer = false\nrecord = {}\n\n",
            is_recorded(id)
        )
    };
    let agents = |team: &str, count: usize, queues: &[&str]| {
        format!(
            "[[agent_range]]\nprefix = '{}-{team}'\nfirst = 1\ncount = {count}\ndigits = 3\nqueues = {queues:?}\n\
             device = 'sip:{{id}}@{phones}'\nalways_ready = true\n\n",
            far_ends::AGENT
        )
    };
    [
        "[recording]\ncompress_after_seconds = 10\n\n".to_owned(),
        QUEUES.map(queue).concat(),
        // The campaign dials all day, and the drill sets no country.
        "[[call_limit]]\nper = 'trunk'\ncalls_per_day = 0\nminutes_per_day = 0\ninternational = 'allowed'\n\n".to_owned(),
        queue(campaign::QUEUE),
        queue(browsers::QUEUE),
        agents("service", with_reserve(callers), &QUEUES),
        agents("sales", sellers, &[campaign::QUEUE]),
        format!(
            "[[trunk]]\nname = 'customers'\naddress = 'sip:{phones}'\nshows = '+12125550100'\n\n"
        ),
    ]
    .concat()
}
