//! Stores the pages of an incoming fax, joins them into one PDF, and recognises its text afterwards.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use tandem_fax::{Page, pdf};
use tandem_host::fax::{FaxCall, Job};
use tandem_host::{Host, attachments};
use tandem_modem_api::{Event, Outcome};
use tandem_store::files::FILE_BYTES_MAX;
use tandem_store::{all, of_json};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use super::{commit, ending, mode, read_pages, settings};
use crate::command::TEXT_CHARACTERS_MAX;
use crate::fax::FaxCommand;
use crate::fax::receiving::Reception;
use crate::update::cut;

/// Pages whose text is recognised. Each takes seconds of a core.
const OCR_PAGES_MAX: usize = 10;

/// Storing a page is repeated for this long, which outlasts an election.
const STORE_WITHIN: Duration = Duration::from_secs(5);
const STORE_AGAIN_AFTER: Duration = Duration::from_millis(200);

pub(super) async fn transmit(node: &dyn Host, call: &FaxCall) -> anyhow::Result<()> {
    let (id, channel, from) = (call.call.to_string(), call.channel.clone(), call.number.clone());
    commit(node, FaxCommand::Answered { call: id.clone(), channel, from }).await?;
    let ending = ending(receive_pages(node, call).await);
    commit(node, FaxCommand::ReceptionEnded { call: id, ending }).await
}

/// The modem confirms a page when it is asked for the next event, so each is committed before that.
async fn receive_pages(node: &dyn Host, call: &FaxCall) -> anyhow::Result<Outcome> {
    let settings = settings(node, &call.channel)?;
    let job = Job { mode: mode(&settings, 0), station_id: settings.number, pages: Vec::new() };
    let (mut transmission, mut count, mut bytes) = (call.line.start(job)?, 0, 0);
    loop {
        let (page, is_damaged) = match transmission.next().await {
            Event::Received { page, bad_rows } => (page, bad_rows > 0),
            Event::Ended(outcome) => return Ok(outcome),
            Event::Confirmed => bail!("the other side confirmed a page"),
        };
        let dpi = (page.x_dpi, page.y_dpi);
        let file =
            spawn_blocking(move || pdf::write([Page::new(page.width, dpi, &page.bits)])).await?;
        (count, bytes) = (count + 1, bytes + file.len());
        ensure!(bytes <= FILE_BYTES_MAX, "a fax has at most {} MiB", FILE_BYTES_MAX >> 20);
        let (call, hash) = (call.call.to_string(), store_page(node, file).await?);
        commit(node, FaxCommand::Received { call, page: count, hash, is_damaged }).await?;
    }
}

async fn store_page(node: &dyn Host, file: Vec<u8>) -> anyhow::Result<String> {
    let began = Instant::now();
    loop {
        match attachments::store(node, file.clone()).await {
            Err(_) if began.elapsed() < STORE_WITHIN => sleep(STORE_AGAIN_AFTER).await,
            stored => return Ok(stored.context("a page could not be stored")?.hash),
        }
    }
}

/// Puts the faxes whose calls are over into the inbox. One whose pages cannot be read now holds up no other.
pub(super) async fn deliver(node: Arc<dyn Host>) -> anyhow::Result<bool> {
    let text = "SELECT call, body FROM fax_incoming WHERE ended_ms IS NOT NULL ORDER BY number";
    let ended = node.ask(|db| all(db, text, [], |row| Ok((row.get(0)?, of_json(row, 1)?)))).await?;
    let mut result = Ok(true);
    for (call, reception) in ended {
        result = deliver_one(&*node, call, reception).await.and(result);
    }
    result
}

async fn deliver_one(node: &dyn Host, call: String, reception: Reception) -> anyhow::Result<()> {
    let mut pages = Vec::new();
    for hash in &reception.pages {
        // The rules notice a lost page by the count.
        pages.extend(read_pages(node, hash).await?.unwrap_or_default());
    }
    let document = match pages.len() as u32 {
        0 => None,
        count => Some((attachments::store(node, pdf::write(pages)).await?.hash, count)),
    };
    commit(node, FaxCommand::Deliver { call, document }).await
}

/// Recognises the text of the next fax, which is in the inbox already.
pub(super) async fn recognise(node: Arc<dyn Host>) -> anyhow::Result<bool> {
    let text =
        "SELECT message, body ->> '$.fax.document' FROM fax_ocr CROSS JOIN said ON number = message
                ORDER BY message LIMIT 1";
    let next: Option<(i64, String)> =
        node.ask(|db| all(db, text, [], |row| row.try_into())).await?.pop();
    let Some((message, hash)) = next else { return Ok(false) };
    let (text, failure) = text_of(&*node, &hash)
        .await
        .unwrap_or_else(|error| (String::new(), Some(error.to_string())));
    commit(&*node, FaxCommand::Recognised { message, text, failure }).await.map(|()| true)
}

/// The text, and why it is incomplete.
async fn text_of(node: &dyn Host, hash: &str) -> anyhow::Result<(String, Option<String>)> {
    let pages = read_pages(node, hash).await?.context("its pages are lost")?;
    let (count, first) = (pages.len(), pdf::write(pages.into_iter().take(OCR_PAGES_MAX)));
    let whole = tandem_documents::ocr(&first).await?.join("\n\n");
    let text = cut(&whole, TEXT_CHARACTERS_MAX);
    let limit =
        format!("at most {OCR_PAGES_MAX} pages and {TEXT_CHARACTERS_MAX} characters are read");
    let failure = (count > OCR_PAGES_MAX || text.len() < whole.len()).then_some(limit);
    Ok((text.trim().to_owned(), failure))
}
