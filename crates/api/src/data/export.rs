//! Sends every export, in steps that run only when the client has taken the bytes before.
//!
//! Between two steps an export holds no thread, connection, snapshot or file, so it ends with its response. A failure within the first
//! bytes is an ordinary error. A later one aborts the response, so that no client takes a part of a file for all of it.

use std::fmt;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::http::header::CONTENT_DISPOSITION;
use actix_web::web::Bytes;
use futures_util::{Stream, StreamExt as _, TryStreamExt as _, stream};
use rusqlite::Connection;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_store::sheets::{Format, Head, Source, Writer};
use tandem_store::{Failure, Reader};
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::routing::answer::{Sheet, XLSX};

/// Exports that are under way. One more is refused as busy.
static PLACES: Semaphore = Semaphore::const_new(32);

/// Steps that run at a time. Each takes a processor, which calls need. The others wait in turn.
static TURNS: Semaphore = Semaphore::const_new(2);

/// A step takes milliseconds, unless it computes a report or waits for the archive. Then it is stopped after this time.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);

/// Rows that one step of a survey looks at.
const SURVEY_ROWS: usize = 10_000;

/// The size of a page. A wide table has fewer rows in it.
const PAGE_ROWS: usize = 1_000;
const PAGE_CELLS: usize = 50_000;

/// The response begins after this many bytes or steps. A file that has ended by then is sent with its length.
const HELD_BYTES: usize = 64 << 10;
const HELD_STEPS: usize = 16;

/// An export's place on this node, and its way to the rows.
#[derive(Debug)]
pub struct Export {
    records: Reader,
    _place: SemaphorePermit<'static>,
}

impl Export {
    /// Takes a place, if one is free.
    pub fn new(records: Reader) -> Result<Self, Unavailable> {
        Ok(Self { records, _place: PLACES.try_acquire().map_err(|_| Unavailable::Busy)? })
    }

    /// The rows.
    #[must_use]
    pub fn records(&self) -> &Reader {
        &self.records
    }

    /// Runs one step on a snapshot of the rows, and gives its state back.
    pub async fn step<S: Send + 'static, T: Send + 'static>(
        &self,
        mut state: S,
        work: impl FnOnce(&Connection, &mut S) -> Result<T, Failure> + Send + 'static,
    ) -> Result<(S, T), ErrorBody> {
        let turn = TURNS.acquire().await.map_err(|_| Unavailable::Stopping)?;
        let done = self.records.ask_within(STEP_TIMEOUT, move |db| {
            let (_turn, _snapshot) = (turn, tandem_store::snapshot(db)?);
            match work(db, &mut state) {
                Ok(result) => Ok(Ok((state, result))),
                Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(Err(error)),
                Err(Failure::Store(error)) => Err(error),
            }
        });
        done.await?
    }
}

/// A table whose columns are known, and of which nothing has been sent.
pub struct Table {
    export: Export,
    source: Box<dyn Source>,
    head: Head,
}

impl fmt::Debug for Table {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.head.fmt(formatter)
    }
}

impl Table {
    /// Finds the columns.
    pub async fn survey(records: Reader, mut source: Box<dyn Source>) -> Result<Self, ErrorBody> {
        let export = Export::new(records)?;
        loop {
            let head;
            (source, head) = export.step(source, |db, of| of.survey(db, SURVEY_ROWS)).await?;
            if let Some(head) = head {
                return Ok(Self { export, source, head });
            }
        }
    }

    /// As [`Head::count`].
    #[must_use]
    pub fn count(&self) -> usize {
        self.head.count
    }

    /// Sends it as a file, to be saved under this name and the format's extension.
    pub async fn send(self, format: Format, name: &str) -> Result<Sheet, ErrorBody> {
        let (media_type, extension) = match format {
            Format::Csv => ("text/csv; charset=utf-8; header=present", "csv"),
            Format::Xlsx => (XLSX, "xlsx"),
            Format::Json => ("application/json", "json"),
        };
        let limit = (PAGE_CELLS / self.head.headings.len().max(1)).clamp(1, PAGE_ROWS);
        let state = (self.source, Writer::new(format, self.head)?);
        let pieces = stream::try_unfold(Some((self.export, state)), move |left| async move {
            let Some((export, state)) = left else { return Ok(None) };
            let written = export.step(state, move |db, (source, writer)| {
                let page = source.page(db, limit)?;
                Ok((writer.write(&page.rows, page.is_last)?, page.is_last))
            });
            let (state, (piece, is_last)) = written.await?;
            Ok(Some((piece, (!is_last).then_some((export, state)))))
        });
        respond(media_type, format!("{name}.{extension}"), pieces).await.map(Sheet)
    }
}

/// Sends the pieces of a file, to be saved under this name.
pub async fn respond(
    media_type: &'static str,
    name: String,
    pieces: impl Stream<Item = Result<Vec<u8>, ErrorBody>> + 'static,
) -> Result<HttpResponse, ErrorBody> {
    let mut response = HttpResponse::Ok();
    response.content_type(media_type);
    response.insert_header((CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")));
    let (mut pieces, mut held) = (Box::pin(pieces), Vec::new());
    for _ in 0..HELD_STEPS {
        let Some(piece) = pieces.try_next().await? else { return Ok(response.body(held)) };
        held.extend(piece);
        if held.len() >= HELD_BYTES {
            break;
        }
    }
    let rest = pieces.inspect_err(move |error| {
        tracing::warn!(%error, file = name, "an export has failed, so its download was aborted");
    });
    Ok(response.streaming(stream::iter([Ok(held)]).chain(rest).map_ok(Bytes::from)))
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;
    use std::pin::Pin;

    use actix_web::body::MessageBody as _;
    use tandem_store::sheets::Page;

    use super::*;

    /// Reads the records for each page, and never ends.
    struct Endless;

    impl Source for Endless {
        fn survey(&mut self, _: &Connection, _: usize) -> Result<Option<Head>, Failure> {
            Ok(Some(Head::new("Endless", ["text"])))
        }

        fn page(&mut self, db: &Connection, _: usize) -> Result<Page, Failure> {
            let text: String = db.query_row("SELECT max(text) FROM note", [], |row| row.get(0))?;
            Ok(Page { rows: vec![vec![text.repeat(HELD_BYTES)]], is_last: false })
        }
    }

    #[tokio::test]
    async fn an_unread_export_holds_no_snapshot_and_a_dropped_one_no_place() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.sqlite");
        let db = Connection::open(&file).unwrap();
        db.execute_batch("PRAGMA journal_mode = WAL; CREATE TABLE note AS SELECT 'a' AS text")
            .unwrap();
        let records = Reader::new(&file);
        let begin = async || {
            let table = Table::survey(records.clone(), Box::new(Endless)).await?;
            table.send(Format::Csv, "notes").await.map(|sheet| sheet.0.into_body())
        };
        let mut unread = Vec::new();
        for _ in 0..PLACES.available_permits() {
            unread.push(begin().await.unwrap());
        }
        assert_eq!(begin().await.err(), Some(Unavailable::Busy.into()));

        db.execute_batch("UPDATE note SET text = 'b'").unwrap();
        let checkpoint = "PRAGMA wal_checkpoint(TRUNCATE)";
        assert_eq!(db.query_row(checkpoint, [], |row| row.get(0)), Ok(false), "it is not blocked");
        let mut body = unread.pop().unwrap();
        for end in [b"a\r\n", b"b\r\n"] {
            let piece = poll_fn(|context| Pin::new(&mut body).poll_next(context)).await;
            assert!(piece.unwrap().unwrap().ends_with(end), "no page is read ahead");
        }
        drop(body);
        assert!(begin().await.is_ok());
    }
}
