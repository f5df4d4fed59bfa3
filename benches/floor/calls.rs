//! The cases that measure calls with audio: what one costs, and how many fit on a core.

use std::time::{Duration, Instant};

use anyhow::ensure;
use reqwest::Method;
use tandem_drill::browser::Page;
use tandem_protocol::words::Role;
use tokio::time::sleep;

use crate::audio::{Audio, Heard, Line};
use crate::node::{self, Node, Process};
use crate::options::Options;
use crate::rtpengine::Rtpengine;
use crate::sip::{PHONES, SPEAKING, Sip};
use crate::until;

/// Between the starts of two calls.
const PAUSE: Duration = Duration::from_millis(25);

/// DTLS handshakes at a time.
const HANDSHAKES: usize = 4;

/// From the last answer to the measurement.
const SETTLE: Duration = Duration::from_secs(2);

const QUEUE: &str = "talk";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phone {
    Browser,
    Sip,
}

/// Callers who talk with agents of their own queue until they are told to hang up.
pub(crate) struct Calls {
    pub(crate) audio: Audio,
    sip: Sip,
    phone: Phone,
    count: usize,
}

impl Calls {
    pub(crate) fn new(options: &Options, phone: Phone) -> anyhow::Result<Self> {
        let audio = Audio::start()?;
        Ok(Self { sip: Sip::start(Some(audio.clone()), options.codec)?, audio, phone, count: 0 })
    }

    /// The queue does not answer by itself, so that no caller takes its music for an agent.
    pub(crate) fn configuration(&self, agents: usize, record: bool) -> String {
        let device = match self.phone {
            Phone::Browser => String::new(),
            Phone::Sip => format!("device = 'sip:{{id}}@{}'\n", self.sip.phones),
        };
        format!(
            "[[number]]\nnumber = '{QUEUE}'\nqueue = '{QUEUE}'\n\
             [[queue]]\nid = '{QUEUE}'\nanswer = false\nrecord = {record}\n\
             [[agent_range]]\nprefix = '{SPEAKING}'\ncount = {agents}\ndigits = 4\nqueues = ['{QUEUE}']\n\
             always_ready = true\n{device}"
        )
    }

    /// Adds agents and callers until so many talk.
    pub(crate) async fn raise_to(&mut self, count: usize) -> anyhow::Result<()> {
        for agent in (self.count..count).filter(|_| self.phone == Phone::Browser) {
            let token = node::token(&format!("{SPEAKING}{agent:04}"), Role::Agent);
            self.audio.add(Line::Page(Box::new(Page::open(PHONES, node::HTTP, &token, None)?)));
            if agent.is_multiple_of(HANDSHAKES) {
                self.audio.until_connected().await?;
            }
        }
        self.audio.until_connected().await?;
        for _ in self.count..count {
            self.sip.call(QUEUE, None);
            sleep(PAUSE).await;
        }
        self.count = count;
        until("audio flows in all calls", async || {
            let answered = self.sip.counts()?.answered;
            Ok(answered == count && self.audio.is_flowing(count).await?)
        })
        .await?;
        sleep(SETTLE).await;
        Ok(())
    }

    async fn require_recording(&self, node: &Node) -> anyhow::Result<()> {
        let active = node.metric("tandem_recordings_active").await? as usize;
        let failures = node.metric("tandem_recording_failures_total").await? as usize;
        ensure!(
            (active, failures) == (self.count, 0),
            "{active} recordings run, {failures} failed"
        );
        Ok(())
    }

    async fn hang_up(&self) -> anyhow::Result<()> {
        self.sip.hang_up();
        until("all calls have ended", async || Ok(self.sip.counts()?.ended == self.count)).await
    }

    /// Hangs up, and requires a recording of each call.
    async fn end_recorded(&self, node: &Node) -> anyhow::Result<()> {
        self.require_recording(node).await?;
        self.hang_up().await?;
        until("each call has a recording", async || {
            sleep(Duration::from_secs(1)).await;
            let page = node.ask(Method::GET, "cdrs?limit=1000", None).await?;
            let records = page["items"].as_array().into_iter().flatten();
            let recorded = records.filter(|record| record["recording"].is_string()).count();
            Ok(recorded == self.count.min(1_000))
        })
        .await
    }
}

pub(crate) async fn recorded(options: &Options) -> anyhow::Result<()> {
    for &count in &options.calls {
        let plain = cost(options, count, Phone::Sip, false).await?;
        let sip = cost(options, count, Phone::Sip, true).await?;
        println!("  => recording adds {:.0} % to a SIP call", (sip / plain - 1.0) * 100.0);
        let browser = cost(options, count, Phone::Browser, true).await?;
        println!("  => a recorded browser call costs {:.2} times a SIP call", browser / sip);
    }
    Ok(())
}

/// Compression begins long after a call, so the other cases do not see it.
pub(crate) async fn compression(options: &Options) -> anyhow::Result<()> {
    for &count in &options.calls {
        let mut calls = Calls::new(options, Phone::Sip)?;
        let soon = "[recording]\nstore_as = 'opus'\ncompress_after_seconds = 5\n";
        let node = Node::start(options, &(calls.configuration(count, true) + soon), None).await?;
        let idle = node.process.idle_cores().await?;
        calls.raise_to(count).await?;
        measure(options, &calls.audio, &node.process).await?.0.require_speech()?;
        calls.hang_up().await?;
        let began = Instant::now();
        let compress = async {
            for done in 1..=count {
                until("the next recording is compressed", async || {
                    let is_done =
                        node.metric("tandem_recordings_compressed_total").await? >= done as f64;
                    sleep(if is_done { Duration::ZERO } else { Duration::from_secs(1) }).await;
                    Ok(is_done)
                })
                .await?;
            }
            anyhow::Ok(())
        };
        let (cores, compressed) = node.process.cores(compress).await?;
        compressed?;
        let cpu_ms = (cores - idle) * began.elapsed().as_secs_f64() * 1_000.0;
        let page = node.ask(Method::GET, "cdrs?limit=1000", None).await?;
        let records = page["items"].as_array().into_iter().flatten();
        let talks = Vec::from_iter(records.filter_map(|record| record["talk_ms"].as_f64()));
        let seconds = talks.iter().sum::<f64>() / 1_000.0 / talks.len() as f64;
        let cost = cpu_ms / seconds / count as f64;
        println!("  => {count} recordings of {seconds:.0} s: {cost:.2} ms of CPU for each second");
    }
    Ok(())
}

pub(crate) async fn against_rtpengine(options: &Options) -> anyhow::Result<()> {
    for &count in &options.calls {
        let ours = cost(options, count, Phone::Browser, false).await?;
        let (rtpengine, audio) = (Rtpengine::start(options)?, Audio::start()?);
        let idle = rtpengine.process.idle_cores().await?;
        for call in 0..count {
            rtpengine.bridge(call, options.codec)?.into_iter().for_each(|line| audio.add(line));
            audio.until_connected().await?;
        }
        until("audio flows in all calls", async || audio.is_flowing(count).await).await?;
        sleep(SETTLE).await;
        let (heard, cores) = measure(options, &audio, &rtpengine.process).await?;
        let theirs = report("calls through rtpengine", count, (cores, idle), &heard)?;
        println!("  => an unrecorded browser call costs {:.2} times rtpengine's", ours / theirs);
    }
    Ok(())
}

/// Milliseconds of CPU for each second of a call.
async fn cost(options: &Options, count: usize, phone: Phone, record: bool) -> anyhow::Result<f64> {
    let mut calls = Calls::new(options, phone)?;
    let node = Node::start(options, &calls.configuration(count, record), None).await?;
    let idle = node.process.idle_cores().await?;
    calls.raise_to(count).await?;
    let (heard, cores) = measure(options, &calls.audio, &node.process).await?;
    let what = format!(
        "{} {} calls",
        if record { "recorded" } else { "unrecorded" },
        if phone == Phone::Browser { "browser" } else { "SIP" }
    );
    let cost = report(&what, count, (cores, idle), &heard)?;
    if record {
        calls.end_recorded(&node).await?;
    }
    Ok(cost)
}

async fn measure(
    options: &Options,
    audio: &Audio,
    process: &Process,
) -> anyhow::Result<(Heard, f64)> {
    audio.listen(async { Ok(process.cores(sleep(options.length)).await?.0) }).await
}

fn report(
    what: &str,
    count: usize,
    (cores, idle): (f64, f64),
    heard: &Heard,
) -> anyhow::Result<f64> {
    heard.require_speech()?;
    let cost = (cores - idle) * 1_000.0 / count as f64;
    println!(
        "  {count} {what}: {cost:.2} ms of CPU a second each ({cores:.3} cores, idle {idle:.3})"
    );
    println!("      {}", heard.words());
    Ok(cost)
}

pub(crate) async fn capacity(options: &Options) -> anyhow::Result<()> {
    let mut calls = Calls::new(options, Phone::Browser)?;
    let most = options.calls.last().copied().unwrap_or_default();
    let node = Node::start(options, &calls.configuration(most, true), None).await?;
    let idle = node.process.idle_cores().await?;
    let (mut carried, mut limit) = (0, "no larger size was tried".to_owned());
    for &count in &options.calls {
        let step = async {
            calls.raise_to(count).await?;
            let (heard, cores) = measure(options, &calls.audio, &node.process).await?;
            report("recorded browser calls", count, (cores, idle), &heard)?;
            let cause = if heard.is_limited_by_load() { "the LOAD GENERATOR" } else { "the node" };
            ensure!(heard.lost + heard.dropped == 0, "audio was lost, and {cause} is the limit");
            // A thread that is behind for long leaves frames out, so the node had less to do.
            ensure!(heard.is_complete(options.length), "the LOAD GENERATOR sent too few packets");
            calls.require_recording(&node).await
        };
        if let Err(error) = step.await {
            limit = format!("at {count}, {error:#}");
            break;
        }
        carried = count;
    }
    println!("  => {carried} recorded browser calls with no loss; {limit}");
    ensure!(carried > 0, "even the smallest size failed");
    if carried == most {
        calls.end_recorded(&node).await?;
    }
    Ok(())
}
