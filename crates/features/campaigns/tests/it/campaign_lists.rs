//! Lists and do-not-call files, from the bytes of a file to the rows, without a node.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod updates;

use std::fmt::Write as _;
use std::time::{Duration, Instant};

use rusqlite::Connection;
use serde_json::json;
use tandem_campaigns::lists::ExistingLeads;
use tandem_campaigns::lists::do_not_call_file::{self, DoNotCallImport, DoNotCallReport};
use tandem_campaigns::lists::job::{ListImport, LoadedList};
use tandem_campaigns::lists::plan::{self, LeadBody, Plan, Target};
use tandem_campaigns::lists::report::{ListCounts, ListReport};
use tandem_campaigns::numbers::Numbers;
use tandem_campaigns::opt_outs::CallPurpose;
use tandem_campaigns::{Campaigns, do_not_call, leads};
use tandem_center::directory::Role;
use tandem_center::numbering::Numbering;
use tandem_center::{AgentId, Millis, Record};
use tandem_cluster::records::Records;
use tandem_records::{Row, Sink};
use tandem_sheets::Import;
use tandem_store::jobs::{self, JobCommand, JobState, JobView, Jobs, NewJob};
use tandem_store::{Catalog, Failure, outcome, record, testing};

const CAMPAIGN: i64 = 1;

fn usa() -> Numbering {
    Numbering { country: "1".into(), national: "1".into(), international: "011".into(), digits: 10 }
}

fn china() -> Numbering {
    Numbering { country: "86".into(), national: "0".into(), international: "00".into(), digits: 11 }
}

fn catalog() -> Catalog {
    Catalog::of(&[&Campaigns])
}

/// The records of a node with one campaign.
struct Office {
    numbering: Numbering,
    existing: ExistingLeads,
    purpose: Option<CallPurpose>,
    index: u64,
    db: Connection,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Office {
    fn new(numbering: Numbering) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(catalog()))).unwrap();
        let db = Connection::open(&path).unwrap();
        let mut office = Self {
            numbering,
            existing: ExistingLeads::Skip,
            purpose: None,
            index: 0,
            db,
            records,
            _folder,
        };
        office.write(&Record::Agreed { version: 4 });
        office.write(&Record::Agreed { version: 5 });
        office.run(
            "INSERT INTO campaign (number, state, revision, settings) VALUES (1, 'draft', 1, '{}')",
        );
        office
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    fn run(&self, sql: &str) {
        self.db.execute(sql, []).unwrap();
    }

    fn command(&mut self, command: &JobCommand) -> i64 {
        let by = Some((AgentId::parse("sue").unwrap(), Role::Supervisor));
        self.write(&record::<Jobs>(Millis(1_800_000_000_000), by, command));
        outcome::<Jobs>(&self.db, self.index).unwrap().unwrap().unwrap()
    }

    fn target(&self) -> Target<'_> {
        let (zone, numbering) = ("America/Denver", &self.numbering);
        Target {
            campaign: CAMPAIGN,
            zone,
            numbering,
            country_code: "",
            allow_unknown_numbers: false,
        }
    }

    fn plan(&self, file: impl AsRef<[u8]>) -> Plan {
        plan::of_file(&self.db, self.target(), self.existing, &mut Import::of(&file)).unwrap()
    }

    fn refusal(&self, file: &str) -> String {
        match plan::of_file(&self.db, self.target(), self.existing, &mut Import::of(file)) {
            Err(Failure::Refused(error)) => error.message,
            other => panic!("{other:?}"),
        }
    }

    fn start(&mut self, job: NewJob, parts: &[String]) -> i64 {
        let (input, mut chunks) = (-(self.index as i64), 0);
        for (part, content) in (0..).zip(parts) {
            for command in JobCommand::upload(input, part, content.as_bytes()) {
                self.command(&command);
                chunks += 1;
            }
        }
        self.command(&JobCommand::Start { job, input, chunks })
    }

    fn start_list(&mut self, plan: &Plan) -> i64 {
        self.start(ListImport::job(CAMPAIGN, "Spring", 1, plan), &plan.parts)
    }

    fn start_do_not_call(&mut self, file: &str, code: &str) -> (i64, DoNotCallReport) {
        let planned = do_not_call_file::plan(
            &self.db,
            (&self.numbering, code),
            self.purpose,
            &mut Import::of(file),
        );
        let (report, parts) = planned.unwrap();
        (self.start(DoNotCallImport::job(&report.counts), &parts), report)
    }

    fn step(&mut self, job: i64) -> JobView {
        self.command(&jobs::next_step(&self.db).unwrap().unwrap());
        jobs::read(&self.db, job).unwrap().unwrap().view
    }

    fn finish(&mut self, job: i64) -> JobView {
        (0..100).map(|_| self.step(job)).find(|view| !view.state.is_unfinished()).unwrap()
    }

    fn loaded(&mut self, job: i64) -> LoadedList {
        serde_json::from_value(self.finish(job).result.unwrap()).unwrap()
    }

    /// Loads a file, and checks that the preview was right.
    fn load(&mut self, file: impl AsRef<[u8]>) -> ListReport {
        let plan = self.plan(file);
        let job = self.start_list(&plan);
        assert_eq!(self.loaded(job).counts, plan.report.counts);
        plan.report
    }

    fn forbid(&self, phone: &str) {
        do_not_call::add(&testing::transaction(&self.db, &catalog(), 0), phone, "agent").unwrap();
    }

    fn texts(&self, sql: &str) -> Vec<String> {
        tandem_store::all(&self.db, sql, [], |row| row.get(0)).unwrap()
    }

    fn count(&self, table: &str) -> u32 {
        self.db.query_row(&format!("SELECT count(*) FROM {table}"), [], |row| row.get(0)).unwrap()
    }
}

/// A file of different valid numbers in no order, from five time zones.
fn many(rows: u64) -> String {
    let mut file = String::from("name,phone,city,consent\n");
    for row in 0..rows {
        let (area, local) =
            ([212, 312, 303, 415, 907][row as usize % 5], 2_000_000 + row * 7_919 % 8_000_000);
        writeln!(file, "Person {row},{area}{local},Springfield,form {row}").unwrap();
    }
    file
}

#[test]
fn a_number_has_the_normal_form_and_its_time_zones() {
    for (numbering, written, phone, zones) in [
        (usa(), "(212) 555-0123", "+12125550123", "America/New_York"),
        (usa(), "1 312 555 0123", "+13125550123", "America/Chicago"),
        (usa(), "416 555 0123", "+14165550123", "America/Toronto"),
        (usa(), "011 49 30 901820", "+4930901820", "Europe/Berlin"),
        (usa(), "+39 02 1234 5678", "+390212345678", "Europe/Rome"),
        (usa(), "800 555 0123", "+18005550123", ""),
        (china(), "138 0013 8000", "+8613800138000", "Asia/Shanghai"),
        (china(), "010-65529988", "+861065529988", "Asia/Shanghai"),
    ] {
        let number = Numbers::new(&numbering).check(written).unwrap();
        assert_eq!((number.phone.as_str(), number.zones.join(",").as_str()), (phone, zones));
        assert_eq!(number.phone, numbering.normal(written));
    }
    let numbering = usa();
    let mut numbers = Numbers::new(&numbering);
    assert_eq!(numbers.check("+44 020 7946 0000").unwrap().phone, "+442079460000");
    for (written, why) in [
        ("call me", "not a telephone number"),
        ("555 0123", "no country code"),
        ("999 555 0123", "not a valid number"),
        ("+999 1234567", "not a valid number"),
    ] {
        assert!(numbers.check(written).unwrap_err().message.contains(why), "{written}");
    }
}

#[test]
fn columns_become_the_lead_and_its_fields() {
    let mut office = Office::new(usa());
    let report = office.load(
        "Spring offer\n\
         Account;First Name;Last Name;Mobile;Home Phone;Time Zone;Opt-in;Größe;Queue;会员级别;2nd Offer\n\
         A1;Ann;Lee;212-555-0123;312 555 0188 ext. 4;america/phoenix;web form 2026-03-01;XL;gold;金;yes\n\
         A2;Bo;;800 555 0123;;;No;;;;\n",
    );
    let lead = leads::get(&office.db, 1).unwrap().unwrap();
    assert_eq!(lead.phones, ["+12125550123", "+13125550188"]);
    assert_eq!(lead.zones, "America/Chicago,America/New_York,America/Phoenix");
    assert_eq!(
        json!([lead.name, lead.reference, lead.consent, lead.fields]),
        json!(["Ann Lee", "A1", "web form 2026-03-01",
            { "groesse": "XL", "lead_queue": "gold", "会员级别": "金", "lead_2nd_offer": "yes", "extension": "4",
              "first_name": "Ann", "last_name": "Lee" }])
    );
    let lead = leads::get(&office.db, 2).unwrap().unwrap();
    assert_eq!((lead.zones.as_str(), lead.consent), ("America/Denver", None));
    let ListCounts { without_time_zone, several_time_zones, without_consent, .. } = report.counts;
    assert_eq!((without_time_zone, several_time_zones, without_consent), (1, 1, 1));
    assert_eq!(report.counts.notes("America/Denver", true).map(|notes| notes.len()), [3, 3]);
    assert_eq!(report.columns[9].field.as_deref(), Some("会员级别"));
}

#[test]
fn skipped_rows_are_counted_and_come_back_as_a_file_that_can_be_loaded() {
    let mut office = Office::new(usa());
    office.load("2125550100\n");
    office.forbid("+12125550199");
    let report = office.load(
        "name,phone,time zone\n\
         Good,2125550101,\n\
         Again,+1 212 555 0101,\n\
         Known,2125550100,\n\
         Forbidden,2125550199,\n\
         Half,2125550199; 2125550102,\n\
         =Short,555,\n\
         Lost,2125550103,Mars\n\
         Comma,2125550104,,more\n\
         Nobody,,\n",
    );
    let (rows, loaded, invalid, without_consent) = (9, 2, 4, 2);
    let ones = ListCounts {
        duplicates: 1,
        already_in_campaign: 1,
        do_not_call: 1,
        numbers_dropped: 1,
        ..ListCounts::default()
    };
    assert_eq!(report.counts, ListCounts { rows, loaded, invalid, without_consent, ..ones });
    assert_eq!(report.problems[0], "line 3: line 2 has the same number");
    assert_eq!(report.problems.len(), 8);
    let phones = office.texts("SELECT phones FROM campaign_lead WHERE list = 2 ORDER BY number");
    assert_eq!(phones, [r#"["+12125550101"]"#, r#"["+12125550102"]"#]);

    let file = report.skipped_csv.unwrap();
    assert!(file.contains(",'=Short,"), "{file}");
    let again =
        office.load(file.replace(",Mars", ",America/Chicago").replace(",555,", ",2125550105,"));
    assert_eq!((again.counts.rows, again.counts.loaded), (7, 2));
    assert_eq!(
        office.texts("SELECT name FROM campaign_lead WHERE list = 3 ORDER BY number"),
        ["=Short", "Lost"]
    );
    assert!(again.skipped_csv.unwrap().starts_with("\u{feff}not imported because,name,phone,"));
}

#[test]
fn a_chinese_workbook_is_read() {
    let mut office = Office::new(china());
    let rows = [["姓名", "手机号", "同意"], ["王小明", "13800138000", "2026-03-01 门店"]];
    let rows = rows.into_iter().map(|row| row.map(str::to_owned).to_vec());
    let table = tandem_store::sheets::InMemory::new("名单", rows);
    office.load(table.file(tandem_store::sheets::Format::Xlsx).unwrap());
    let lead = office.texts("SELECT name || phone || zones || consent FROM campaign_lead");
    assert_eq!(lead, ["王小明+8613800138000Asia/Shanghai2026-03-01 门店"]);
}

#[test]
fn a_list_of_another_country_is_read_as_its_people_write_numbers() {
    for numbering in [usa(), china()] {
        let office = Office::new(numbering);
        let file = b"phone\n020 7946 0123\n0044 20 7946 0124\n2079460125\n";
        let target = Target { country_code: "44", ..office.target() };
        let leads = plan::of_file(&office.db, target, office.existing, &mut Import::of(file))
            .unwrap()
            .report
            .first;
        let phones = Vec::from_iter(leads.iter().map(|lead| lead.phones[0].as_str()));
        assert_eq!(phones, ["+442079460123", "+442079460124", "+442079460125"]);
    }
}

#[test]
fn country_codes_and_american_zone_names_are_read() {
    let file = "Country Code,Phone,Time Zone\n44,2079460123,\n1,2125550123,EST\n1,2125550124,Pacific Time (US & Canada)\n86,13800138000,CST\n";
    let office = Office::new(usa());
    let leads = office.plan(file).report.first.into_iter();
    assert_eq!(
        Vec::from_iter(leads.map(|lead| format!("{} {}", lead.phones[0], lead.time_zone.unwrap()))),
        [
            "+442079460123 Europe/London",
            "+12125550123 America/New_York",
            "+12125550124 America/Los_Angeles,America/New_York"
        ]
    );
    assert_eq!(office.plan("Country Code,Phone\nUS,2125550123\n").report.counts.loaded, 1);
}

#[test]
fn a_do_not_call_file_may_have_remarks_or_separate_area_codes() {
    for file in [
        "303,5550101\n303,5550102\n415,5550103\n",
        "303,5550101,\n303,5550102,\n415,5550103,\n",
        "Number\n303-555-0101 (home)\n303.555.0102 and (415) 555 0103\n",
    ] {
        let mut office = Office::new(Numbering::default());
        let (job, _) = office.start_do_not_call(file, "1");
        office.finish(job);
        assert_eq!(
            office.texts("SELECT phone FROM do_not_call"),
            ["+13035550101", "+13035550102", "+14155550103"]
        );
    }
}

#[test]
fn a_vicidial_download_is_loaded_by_its_statuses() {
    let mut office = Office::new(china());
    let mut file = "lead_id\tstatus\tvendor_lead_code\tlist_id\tphone_code\tphone_number\tfirst_name\tlast_name\talt_phone\n".to_owned();
    for (at, status) in ["NEW", "NA", "CALLBK", "SALE", "NI", "DNC"].into_iter().enumerate() {
        writeln!(file, "{at}\t{status}\tV{at}\t101\t1\t312555010{at}\tJo\tKim\t415555010{at}")
            .unwrap();
    }
    let ListCounts { loaded, finished, do_not_call, added_to_do_not_call, callbacks, .. } =
        office.load(file).counts;
    assert_eq!((loaded, finished, do_not_call, added_to_do_not_call, callbacks), (3, 2, 1, 2, 1));
    assert_eq!(
        office.texts("SELECT reference FROM campaign_lead ORDER BY number"),
        ["V0", "V1", "V2"]
    );
    assert_eq!(office.texts("SELECT phone FROM do_not_call"), ["+13125550105", "+14155550105"]);
}

#[test]
fn vicidials_calls_count_as_attempts_and_a_name_has_one_line() {
    let mut office = Office::new(usa());
    let file = "lead_id,phone_number,first_name,called_count,status\n1,3125550100,\"Jo\n\u{7}Kim\",4,NA\n\
                2,3125550101,Al,0,NEW\n3,3125550102,Fax,1,AFAX\n";
    let report = office.load(file);
    assert_eq!((report.counts.called_before, report.counts.finished), (1, 1));
    let problem = &report.problem_details[0];
    assert_eq!(problem.error.message, "the status AFAX needs no further call");
    assert_eq!(office.texts("SELECT name || attempts FROM campaign_lead"), ["Jo Kim4", "Al0"]);
    office.load("phone,called_count\n3125550103,4\n");
    assert_eq!(leads::get(&office.db, 3).unwrap().unwrap().attempts, 0);
    let lead = LeadBody {
        phones: vec!["3125550104".into()],
        name: "A\0\tB\n".into(),
        ..LeadBody::default()
    };
    assert_eq!(
        plan::of_leads(&office.db, office.target(), office.existing, vec![lead])
            .unwrap()
            .report
            .first[0]
            .name,
        "A B"
    );
}

#[test]
fn vicidials_standard_format_needs_no_headings() {
    let mut office = Office::new(Numbering::default());
    office.load("K7||200|44|2079460000|Dr|Eve|M|Hart|3 Elm St|||Leeds|||LS1|GBR|F|1970-02-03||||likes tea|0|\nK8||200|1|3035550111\n");
    let lead = leads::get(&office.db, 1).unwrap().unwrap();
    assert_eq!(
        [&lead.phone, &lead.name, &lead.zones, &lead.fields["comments"]],
        ["+442079460000", "Eve M Hart", "Europe/London", "likes tea"]
    );
    assert_eq!(office.count("campaign_lead"), 2);
}

#[test]
fn leads_from_json_are_checked_like_rows() {
    let office = Office::new(usa());
    let leads = json!([
        { "phones": ["2125550123"], "fields": { "plan": "gold" } },
        { "phones": ["9995550123"] },
        { "phones": ["2125550124"], "fields": { "Plan B": "x" } },
        { "phones": ["2125550125"], "name": "x".repeat(1_025) },
        { "phones": [] },
    ]);
    for (allow_unknown_numbers, expected) in [(false, (1, 4, 0)), (true, (2, 3, 1))] {
        let target = Target { allow_unknown_numbers, ..office.target() };
        let plan = plan::of_leads(
            &office.db,
            target,
            office.existing,
            serde_json::from_value(leads.clone()).unwrap(),
        );
        let counts = plan.unwrap().report.counts;
        assert_eq!((counts.loaded, counts.invalid, counts.without_time_zone), expected);
    }
}

#[test]
fn a_file_that_cannot_be_used_is_refused_with_the_cause() {
    let office = Office::new(usa());
    for (file, cause) in [
        ("", "no rows"),
        ("name,phone\n", "no rows"),
        ("name,town\nAnn,Leeds\n", r#"found: "name", "town""#),
        ("name,phone,Name\nAnn,2125550123,x\n", "two columns"),
        ("name,phone\n\"Ann,2125550123\n", "line 2, column 1"),
        ("name,phone\nAnn,2.13E+09\n", "line 2: \"2.13E+09\" is not a telephone number"),
        ("phone,card\n2125550123,4.11E+15\n", "has lost digits"),
        ("phone\n21255501/23\n", "not a telephone number"),
        ("<html></html>", "web page"),
    ] {
        let message = office.refusal(file);
        assert!(message.contains(cause), "{file:?}: {message}");
    }
}

#[test]
fn a_list_is_loading_until_the_last_step_and_notices_what_changed_meanwhile() {
    let mut office = Office::new(usa());
    let plan = office.plan(many(300));
    let (first, second) = (office.start_list(&plan), office.start_list(&plan));
    office.forbid("+12122000000");
    for leads in [249, 299] {
        office.step(first);
        assert_eq!(office.count("campaign_lead"), leads);
        assert_eq!(office.texts("SELECT state FROM campaign_list"), ["loading"]);
    }
    let LoadedList { list, counts } = office.loaded(first);
    assert_eq!((list, counts.loaded, counts.do_not_call), (Some(1), 299, 1));
    let LoadedList { list, counts } = office.loaded(second);
    assert_eq!((list, counts.loaded, counts.already_in_campaign), (None, 0, 299));
    assert_eq!(office.texts("SELECT state FROM campaign_list"), ["active"]);
}

#[test]
fn a_cancelled_or_failed_load_leaves_nothing() {
    let mut office = Office::new(usa());
    let plan = office.plan(many(300));
    for end in [JobState::Cancelled, JobState::Failed] {
        let job = office.start_list(&plan);
        office.step(job);
        if end == JobState::Cancelled {
            office.step(job);
            office.command(&JobCommand::Cancel { job });
        } else {
            office.run("UPDATE campaign SET state = 'finished'");
        }
        assert_eq!(office.finish(job).state, end);
        let tables =
            ["campaign_list", "campaign_lead", "campaign_lead_phone", "campaign_lead_count"];
        assert_eq!(tables.map(|table| office.count(table)), [0; 4]);
    }
}

#[test]
fn a_do_not_call_export_is_a_column_of_numbers() {
    let mut office = Office::new(Numbering::default());
    office.forbid("+12125550100");
    let file = "2125550100\r\n2125550101\r\n12125550101\r\n9995550102\r\nunlisted\r\n";
    let (job, report) = office.start_do_not_call(file, "1");
    let counts = json!({ "rows": 5, "added": 2, "already_listed": 1, "duplicates": 1, "invalid": 1, "unknown": 1 });
    assert_eq!((json!(report.counts), office.finish(job).result), (counts.clone(), Some(counts)));
    assert_eq!(
        office.texts("SELECT phone FROM do_not_call"),
        ["+12125550100", "+12125550101", "+19995550102"]
    );
    // Without a country these numbers would protect nobody.
    let refused =
        do_not_call_file::plan(&office.db, (&office.numbering, ""), None, &mut Import::of(file));
    assert!(
        matches!(refused, Err(Failure::Refused(error)) if error.message.contains("no country code"))
    );
}

#[test]
fn cancelling_a_do_not_call_import_keeps_what_people_asked_for() {
    let mut office = Office::new(usa());
    office.forbid("+12125550100");
    let (job, _) = office.start_do_not_call("phone\n2125550100\n2125550101\n2125550102\n", "");
    office.step(job);
    assert_eq!(office.count("do_not_call"), 3);
    office.forbid("+12125550102");
    office.command(&JobCommand::Cancel { job });
    assert_eq!(office.finish(job).state, JobState::Cancelled);
    assert_eq!(office.texts("SELECT phone FROM do_not_call"), ["+12125550100", "+12125550102"]);
}

#[test]
#[ignore = "a measurement; ROWS sets the size"]
fn a_long_list_is_loaded_in_short_steps() {
    let rows = std::env::var("ROWS").map_or(1_000_000, |rows| rows.parse().unwrap());
    let mut office = Office::new(usa());
    let (file, began) = (many(rows), Instant::now());
    let plan = office.plan(file);
    println!("checked {rows} rows in {:?}", began.elapsed());
    let (job, mut steps) = (office.start_list(&plan), Vec::<Duration>::new());
    loop {
        let began = Instant::now();
        let state = office.step(job).state;
        steps.push(began.elapsed());
        if !state.is_unfinished() {
            break;
        }
    }
    steps.sort();
    let at = |percent: usize| steps[(steps.len() - 1) * percent / 100];
    println!("{} steps: median {:?}, p99 {:?}, longest {:?}", steps.len(), at(50), at(99), at(100));
    assert_eq!(u64::from(office.count("campaign_lead")), rows);
}
