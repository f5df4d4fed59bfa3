//! Calls as a table for spreadsheets, the newest first.
//!
//! A file in somebody's language opens by a double click: it has the mark of UTF-8, and times and durations with which spreadsheets
//! compute. It also has names in place of ids, each agent's own result, and the customer.
//! Without a language it is for programs: columns by their names, times in RFC 3339, and seconds.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use rusqlite::{Connection, OptionalExtension as _};
use tandem_center::Millis;
use tandem_protocol::customer::{AgentResult, NamedCustomer};
use tandem_store::Failure;
use tandem_store::sheets::{Head, Kind, Page, Row, Source};

use super::headings::{Language, word};
use super::schema::direction_name;
use crate::archive::ArchiveReader;
use crate::query::{CdrQuery, CdrRow};
use crate::{archive, search_plan};

/// For each row that a page may have, it looks at about so many calls. So a rare condition makes no long query.
const CALLS_PER_ROW: usize = 20;

/// The places of times, durations and other numbers among the columns.
const TIMES: [usize; 3] = [9, 10, 11];
const DURATIONS: [usize; 3] = [12, 13, 14];
const NUMBERS: [usize; 4] = [17, 18, 24, 25];

/// The columns, in their order.
const COLUMNS: [&str; 26] = [
    "call",
    "direction",
    "from_number",
    "from_name",
    "to_number",
    "flow",
    "queue",
    "agent",
    "trunk",
    "arrived",
    "answered",
    "ended",
    "wait_seconds",
    "talk_seconds",
    "hold_seconds",
    "outcome",
    "ended_by",
    "transfers",
    "parties",
    "disposition",
    "note",
    "recording",
    "scores",
    "failure",
    "sip_status",
    "q850_cause",
];

/// What a field is.
enum Field {
    /// Words. From outside, perhaps.
    Text(String),
    /// A figure.
    Number(f64),
    /// A code of ours, behind what it is a code of.
    Code(&'static str, &'static str),
    /// A moment in Unix milliseconds, if there was one.
    Time(Option<u64>),
    /// Seconds.
    Duration(f64),
}

/// What people call the things that records have by id. An id that has no name here stands for itself.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// By the name of a column, such as `queue`, and an id.
    pub by_column: BTreeMap<&'static str, BTreeMap<String, String>>,
    /// The labels of dispositions, by code and queue.
    pub results: BTreeMap<String, BTreeMap<String, String>>,
}

impl Names {
    fn of<'a>(&'a self, column: &str, id: &'a str) -> &'a str {
        self.by_column.get(column).and_then(|names| names.get(id)).map_or(id, String::as_str)
    }

    fn result<'a>(&'a self, result: &'a AgentResult) -> Option<&'a str> {
        let code = result.disposition.as_deref()?;
        let Some(labels) = self.results.get(code) else { return Some(code) };
        let own = result.queue.as_ref().and_then(|queue| labels.get(queue));
        Some(own.or_else(|| labels.values().next()).map_or(code, String::as_str))
    }

    /// The results or the notes of a call. Each has its author, unless that can only be the call's agent.
    fn of_each_agent<'a>(
        &'a self,
        row: &'a CdrRow,
        part: impl Fn(&'a AgentResult) -> Option<&'a str>,
    ) -> String {
        let last = row.cdr.agent.as_ref().map(|agent| agent.as_str());
        let is_alone = row.results.iter().all(|of| Some(of.agent.as_str()) == last);
        let parts = row.results.iter().filter_map(|of| {
            let (agent, text) = (self.of("agent", &of.agent), part(of)?);
            Some(if is_alone { text.to_owned() } else { format!("{agent}: {text}") })
        });
        Vec::from_iter(parts).join("; ")
    }
}

/// How a file is written.
#[derive(Debug)]
pub struct Form {
    /// Of the times.
    pub zone: TimeZone,
    /// Of the people who open it; none: it is for programs.
    pub language: Option<Language>,
    /// Only for people.
    pub names: Names,
}

impl Form {
    fn head(&self) -> Head {
        let (language, is_for_people) = (self.language, self.language.is_some());
        let columns = Vec::from_iter(COLUMNS.into_iter().chain(language.map(|_| "customer")));
        let (time, duration) = match language {
            Some(_) => (Kind::Second, Kind::Duration),
            None => (Kind::Escaped, Kind::Number),
        };
        let headings = columns.iter().map(|name| word(name, language));
        let mut head = Head::new(word("Calls", language), headings)
            .with(Kind::Escaped, 0..columns.len())
            .with(time, TIMES)
            .with(duration, DURATIONS)
            .with(Kind::Number, NUMBERS);
        (head.has_mark, head.is_wide) = (is_for_people, is_for_people);
        head
    }

    fn row(&self, row: &CdrRow) -> Row {
        self.fields(row).into_iter().map(|field| self.text(field)).collect()
    }

    fn fields(&self, row: &CdrRow) -> Vec<Field> {
        let (mut fields, names) = (Vec::from(fields(row)), &self.names);
        if self.language.is_none() {
            return fields;
        }
        for (column, field) in COLUMNS.into_iter().zip(&mut fields) {
            let Field::Text(text) = field else { continue };
            match column {
                "disposition" => *text = names.of_each_agent(row, |of| names.result(of)),
                "note" => *text = names.of_each_agent(row, |of| of.note.as_deref()),
                _ => *text = names.of(column, text).to_owned(),
            }
        }
        let customer = row.customer.as_ref().map(|of| of.name.clone());
        fields.push(Field::Text(customer.unwrap_or_default()));
        fields
    }

    fn text(&self, field: Field) -> String {
        match (field, self.language) {
            (Field::Text(text), _) => text,
            (Field::Duration(seconds), Some(_)) => {
                let seconds = seconds.round() as u64;
                format!("{}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
            }
            (Field::Number(number) | Field::Duration(number), _) => number.to_string(),
            (Field::Code(_, code), None) => code.to_owned(),
            (Field::Code(of, code), language) => word(&format!("{of} {code}"), language).to_owned(),
            (Field::Time(at), None) => written(at, &self.zone, "%Y-%m-%dT%H:%M:%S%.3f%:z"),
            (Field::Time(at), Some(_)) => written(at, &self.zone, "%Y-%m-%d %H:%M:%S"),
        }
    }
}

/// Finds the customer of an ended call.
pub type CustomerLookup = fn(&Connection, &CdrRow) -> rusqlite::Result<Option<NamedCustomer>>;

/// The calls of a query, whatever its limit.
#[derive(Debug)]
pub struct CallExport {
    /// Its `to` and `after` move with each page.
    pub query: CdrQuery,
    pub form: Form,
    /// An archived call that cannot be read fails the export.
    pub archive: ArchiveReader,
    /// None leaves the column of customers empty.
    pub customers: Option<CustomerLookup>,
}

impl CallExport {
    /// Where the next page stops looking, unless the query's own period ends before.
    fn floor(&self, db: &Connection, calls: usize) -> rusqlite::Result<Option<Millis>> {
        let (first, last) = search_plan::period(&self.query);
        let archived = archive::last_arrival(db)?.map(|_| "archived_call");
        let mut floor = None;
        for table in ["cdr"].into_iter().chain(archived) {
            let mut select = db.prepare_cached(&format!(
                "SELECT arrived_ms FROM {table} WHERE arrived_ms > ?1 AND arrived_ms < ?2
                 ORDER BY arrived_ms DESC LIMIT 1 OFFSET ?3"
            ))?;
            let found = select.query_row([first, last, calls as i64], |row| row.get::<_, i64>(0));
            floor = floor.max(found.optional()?);
        }
        Ok(floor.map(|at| Millis(at.cast_unsigned())))
    }
}

impl Source for CallExport {
    fn survey(&mut self, _: &Connection, _: usize) -> Result<Option<Head>, Failure> {
        Ok(Some(self.form.head()))
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let floor = self.floor(db, limit * CALLS_PER_ROW)?;
        let query = CdrQuery { from: floor.or(self.query.from), limit, ..self.query.clone() };
        let calls = self.archive.read_whole(|| {
            let mut calls = crate::cdrs(db, &query)?;
            if let Some(look_up) = self.customers {
                for call in &mut calls {
                    call.customer = look_up(db, call)?;
                }
            }
            Ok(calls)
        })?;
        let after = calls.get(limit - 1).map(|last| (last.cdr.arrived, last.cdr.call));
        // Of several limits of the time, SQLite begins at the first one, which is `to`.
        let to = after.map(|(arrived, _)| Millis(arrived.0 + 1)).or(floor);
        (self.query.to, self.query.after) = (to, after);
        let rows = calls.iter().map(|call| self.form.row(call)).collect();
        Ok(Page { rows, is_last: to.is_none() })
    }
}

fn fields(row: &CdrRow) -> [Field; COLUMNS.len()] {
    let CdrRow { cdr, disposition, scores, failure, .. } = row;
    let text = |text: &str| Field::Text(text.to_owned());
    let maybe = |of: Option<String>| Field::Text(of.unwrap_or_default());
    let seconds = |ms: u64| Field::Duration(ms as f64 / 1_000.0);
    let time = |at: Millis| Field::Time(Some(at.0));
    let code = |code: Option<u16>| code.map_or_else(|| text(""), |code| Field::Number(code.into()));
    let (said, note) = disposition.clone().unzip();
    [
        Field::Text(cdr.call.to_string()),
        Field::Code("goes", direction_name(cdr.direction)),
        text(&cdr.from.number),
        maybe(cdr.from.name.as_deref().map(str::to_owned)),
        text(&cdr.to),
        maybe(cdr.flow.as_deref().map(str::to_owned)),
        maybe(cdr.queue.as_ref().map(ToString::to_string)),
        maybe(cdr.agent.as_ref().map(ToString::to_string)),
        maybe(cdr.trunk.as_deref().map(str::to_owned)),
        time(cdr.arrived),
        Field::Time(cdr.answered.map(|at| at.0)),
        time(cdr.ended),
        seconds(cdr.wait_ms),
        seconds(cdr.talk_ms),
        seconds(cdr.hold_ms),
        Field::Code("is", cdr.result.name()),
        Field::Code("by", cdr.ended_by.name()),
        Field::Number(cdr.transfers.into()),
        Field::Number(cdr.parties.into()),
        maybe(said.map(|said| said.to_string())),
        maybe(note.flatten().map(|note| note.to_string())),
        maybe(cdr.recording.as_ref().map(ToString::to_string)),
        Field::Text(
            scores.iter().map(|(of, score)| format!("{of}={score}")).collect::<Vec<_>>().join(" "),
        ),
        failure.map_or_else(|| text(""), |failure| Field::Code("fails", failure.reason.name())),
        code(failure.and_then(|failure| failure.sip_status)),
        code(failure.and_then(|failure| failure.q850_cause).map(u16::from)),
    ]
}

/// What the clocks of a zone show then.
fn written(ms: Option<u64>, zone: &TimeZone, form: &str) -> String {
    let at = ms.and_then(|ms| Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok());
    at.map_or_else(String::new, |at| at.to_zoned_datetime(zone.clone()).strftime(form).to_string())
}

#[cfg(test)]
pub(crate) mod tests {
    use std::io::Cursor;

    use calamine::{Data, Reader as _, Xlsx};
    use tandem_center::{Cdr, Record};
    use tandem_store::Reader;
    use tandem_store::sheets::escape::harmless;
    use tandem_store::sheets::{Format, InMemory, read_all};

    use super::*;
    use crate::archive::Note;
    use crate::condition::Condition;
    use crate::tests::{cdr, kept, talks};

    fn form(zone: &TimeZone, language: Option<Language>) -> Form {
        Form { zone: zone.clone(), language, names: Names::default() }
    }

    fn file(row: &CdrRow, form: &Form, format: Format) -> Vec<u8> {
        InMemory { head: form.head(), rows: vec![form.row(row)] }.file(format).unwrap()
    }

    /// The CSV file of a call.
    fn text(row: &CdrRow, form: Form) -> String {
        String::from_utf8(file(row, &form, Format::Csv)).unwrap()
    }

    /// The stored calls of a query, read in pages of this size.
    pub(crate) fn exported(
        db: &Connection,
        query: CdrQuery,
        language: Option<Language>,
        limit: usize,
    ) -> InMemory {
        let (form, archive) = (form(&TimeZone::UTC, language), ArchiveReader::default());
        read_all(db, CallExport { query, form, archive, customers: None }, limit).unwrap()
    }

    fn row(call: u64) -> CdrRow {
        CdrRow::new(cdr(call), &[], BTreeMap::new(), None)
    }

    #[test]
    fn what_begins_like_a_formula_is_text_and_what_has_commas_is_one_field() {
        for begins in ["=", "+", "-", "@", "\t", "\r", "\n"] {
            let mut row = row(1);
            row.cdr.from.name = Some(format!("{begins}HYPERLINK(\"http://x\",1)").into());
            let file = text(&row, form(&TimeZone::UTC, None));
            let field = format!("\"'{begins}HYPERLINK(\"\"http://x\"\",1)\"");
            assert!(file.contains(&field), "{file:?}");
        }
        assert_eq!(harmless("Ana = Ben"), "Ana = Ben");
    }

    #[test]
    fn a_double_click_shows_names_and_times_and_programs_read_what_they_read() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        let mut row = row(0);
        (row.cdr.from.name, row.cdr.talk_ms) = (Some("王小明".into()), 3_723_400);
        let people = text(&row, form(&berlin, Some(Language::En)));
        assert!(people.starts_with("\u{feff}Call,Direction,Caller,"), "{people}");
        for said in ["王小明", ",2025-11-24 13:00:00,", ",1:02:03,", ",Abandoned,"] {
            assert!(people.contains(said), "{said}: {people}");
        }
        let programs = text(&row, form(&berlin, None));
        assert!(programs.starts_with("call,direction,from_number,"), "{programs}");
        for said in ["王小明", ",2025-11-24T13:00:00.000+01:00,", ",3723.4,", ",abandoned,"] {
            assert!(programs.contains(said), "{said}: {programs}");
        }
    }

    #[test]
    fn people_get_names_and_each_agents_own_result_and_programs_get_ids() {
        let saved = [
            ("ben", "repair", "booked", None),
            ("ana", "sales", "passed", Some("wants a repair")),
            // A note alone, which is stored with the last disposition of the call.
            ("ben", "repair", "passed", Some("on Monday")),
        ];
        let notes = (1..).zip(saved).map(|(index, (agent, queue, code, note))| Note {
            index,
            agent: agent.into(),
            queue: Some(queue.into()),
            disposition: code.into(),
            note: note.map(Into::into),
            at: 0,
            is_carried: index == 3,
        });
        let mut call = talks(talks(cdr(0), "ana", 9), "ben", 9);
        call.queue = tandem_center::QueueId::parse("repair").ok();
        let mut row = CdrRow::new(call, &Vec::from_iter(notes), BTreeMap::new(), None);
        row.customer = Some(NamedCustomer { id: "7".into(), name: "Alice".into() });
        let map = |pairs: &[(&str, &str)]| {
            BTreeMap::from_iter(pairs.iter().map(|&(id, name)| (id.to_owned(), name.to_owned())))
        };
        let people = map(&[("ana", "Ana Li"), ("ben", "Ben Wu")]);
        let names = Names {
            by_column: [("agent", people), ("queue", map(&[("repair", "Repairs")]))].into(),
            results: BTreeMap::from([
                ("booked".into(), map(&[("hotel", "Room booked"), ("repair", "Visit booked")])),
                ("passed".into(), map(&[("sales", "Passed on")])),
            ]),
        };
        let utc = TimeZone::UTC;
        let file = |language| text(&row, Form { names: names.clone(), ..form(&utc, language) });
        let (people, programs) = (file(Some(Language::En)), file(None));
        let own =
            ",Ana Li: Passed on; Ben Wu: Visit booked,Ana Li: wants a repair; Ben Wu: on Monday,";
        for said in [",Repairs,Ben Wu,", own, ",Customer\r\n", ",Alice\r\n"] {
            assert!(people.replace('"', "").contains(said), "{said}: {people}");
        }
        for said in [",repair,ben,", ",passed,on Monday,", ",q850_cause\r\n"] {
            assert!(programs.contains(said), "{said}: {programs}");
        }
    }

    #[test]
    fn pages_of_any_size_have_each_call_once_also_where_few_match() {
        let noon = cdr(0).arrived.0;
        let call = |number: u64| {
            let (arrived, wait_ms) = (Millis(noon + number / 3), number % 50);
            Record::Cdr(Box::new(Cdr { arrived, wait_ms, ..cdr(number) }))
        };
        let (_folder, path) = kept(&Vec::from_iter((1..=150).map(call)));
        let db = Reader::new(&path).connect().unwrap();
        for (condition, count) in [
            (None, 150),
            (Some(Condition::WaitAtLeastMs(49)), 3),
            (Some(Condition::All(vec![Condition::From(noon + 5), Condition::To(noon + 45)])), 120),
        ] {
            let query = CdrQuery { condition, limit: 1_000, ..CdrQuery::default() };
            let listed = crate::cdrs(&db, &query).unwrap();
            let listed = Vec::from_iter(listed.iter().map(|row| row.cdr.call.to_string()));
            assert_eq!(listed.len(), count);
            for limit in [1, 2, 3, 150] {
                let rows = exported(&db, query.clone(), None, limit).rows;
                assert_eq!(
                    Vec::from_iter(rows.iter().map(|row| row[0].clone())),
                    listed,
                    "{limit}"
                );
            }
        }
    }

    /// The cells of a workbook.
    fn cells(row: CdrRow, language: Option<Language>) -> Vec<Vec<Data>> {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        let file = Cursor::new(file(&row, &form(&berlin, language), Format::Xlsx));
        let mut book: Xlsx<_> = calamine::open_workbook_from_rs(file).unwrap();
        let sheet = book.worksheet_range_at(0).unwrap().unwrap();
        sheet.rows().map(<[Data]>::to_vec).collect()
    }

    #[test]
    fn excel_computes_with_what_people_get_and_programs_get_what_they_got() {
        let scores = BTreeMap::from([("friendliness".to_owned(), 5), ("speed".to_owned(), 4)]);
        let mut row = CdrRow { scores, ..row(0) };
        row.cdr.wait_ms = 90_000;
        let file = text(&row, form(&TimeZone::UTC, None));
        assert!(file.ends_with(",friendliness=5 speed=4,,,\r\n"), "{file}");

        let [arrived, wait, outcome] = ["arrived", "wait_seconds", "outcome"]
            .map(|name| COLUMNS.iter().position(|of| *of == name).unwrap());
        let [headings, fields] = &cells(row.clone(), Some(Language::Zh))[..] else { panic!() };
        let said = [arrived, wait, outcome].map(|column| headings[column].to_string());
        assert_eq!(said, ["来电时间", "等待时长", "结果"]);
        let [Data::DateTime(came), Data::DateTime(waited)] = [&fields[arrived], &fields[wait]]
        else {
            panic!("{fields:?}");
        };
        // 24 November 2025, one o'clock on the clocks of Berlin when it is noon in London.
        assert!((came.as_f64() - (45_985.0 + 13.0 / 24.0)).abs() < 1e-6, "{came:?}");
        assert!(waited.is_duration() && (waited.as_f64() * 86_400.0 - 90.0).abs() < 0.01);
        assert_eq!(fields[outcome].to_string(), "客户放弃");

        let [headings, fields] = &cells(row, None)[..] else { panic!() };
        assert_eq!(headings.iter().map(ToString::to_string).collect::<Vec<_>>(), COLUMNS);
        assert_eq!(fields[arrived].to_string(), "2025-11-24T13:00:00.000+01:00");
        assert_eq!(
            (&fields[wait], fields[outcome].to_string()),
            (&Data::Float(90.0), "abandoned".into())
        );
    }
}
