//! Reports, the audit and personal data, on rows that are written directly: the guards would not let faulty ones through.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;

use rusqlite::{Connection, params};
use serde_json::{Value, json};
use tandem_campaigns::Campaigns;
use tandem_campaigns::reports::compliance::compliance;
use tandem_campaigns::reports::export::ReportExport;
use tandem_campaigns::reports::readable::{Language, Wording};
use tandem_campaigns::reports::results::{CampaignGrouping as By, answers, results};
use tandem_campaigns::reports::sheets::CampaignSheet as Sheet;
use tandem_campaigns::reports::{Period, Reported, reported};
use tandem_protocol::scope::{Scope, Supervised};
use tandem_protocol::words::Role;
use tandem_store::search::Search;
use tandem_store::sheets::{InMemory, read_all};
use tandem_store::views::{Requester, SearchQuery, TimelineItem, TimelineQuery};
use tandem_store::{Catalog, Data as _, DataSubject, PersonalData, all, testing};

const MINUTE: i64 = 60_000;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;
/// Tuesday, 1 December 2026, 10:00 in Berlin.
const TEN: i64 = 1_796_115_600_000;
const ALWAYS: Period = (0, i64::MAX);

fn phone(lead: i64) -> String {
    format!("+4930555{lead:04}")
}

fn supervisor(queues: Option<&str>) -> Requester {
    let only = |queue: &str| Supervised {
        queues: BTreeSet::from([queue.to_owned()]),
        ..Supervised::default()
    };
    let scope = queues.map(only).map_or(Scope::Everybody, Scope::Only);
    Requester { user: "sue".into(), role: Role::Supervisor, queues: None, scope, now: TEN }
}

fn person(lead: i64) -> DataSubject {
    DataSubject {
        name: "Alice".into(),
        numbers: [phone(lead)].into(),
        salt: 7,
        ..DataSubject::default()
    }
}

/// One campaign with the default rules, two lists, and the leads 1 to 200.
struct Rows {
    db: Connection,
    catalog: Catalog,
}

impl Rows {
    fn new() -> Self {
        let rows =
            Self { db: Connection::open_in_memory().unwrap(), catalog: Catalog::of(&[&Campaigns]) };
        rows.catalog.create_tables(&rows.db).unwrap();
        rows.db.execute_batch(tandem_records::customer_links::SCHEMA).unwrap();
        let settings = json!({
            "name": "Winter offer", "queue": "sales", "time_zone": "Europe/Berlin", "rules": { "as_of": "2026-12-01" },
            "form": [{ "name": "colour", "label": "Which colour?" }],
        });
        rows.run(&format!(
            "INSERT INTO campaign (number, state, revision, settings) VALUES (1, 'running', 1, '{settings}');
             INSERT INTO campaign_list (number, campaign, name, weight, state) VALUES (1, 1, 'Odd', 1, 'active'), (2, 1, 'Even', 1, 'active')"
        ));
        for lead in 1..=200 {
            let sql = "INSERT INTO campaign_lead (number, campaign, list, phone, phones, name, zones, consent, fields, reference, state, due_ms, attempts)
                       VALUES (?1, 1, 2 - ?1 % 2, ?2, json_array(?2), 'Name ' || ?1, 'Europe/Berlin', 'form ' || ?1, '{}', 'K' || ?1, 'waiting', 0, 0)";
            rows.db.execute(sql, (lead, phone(lead))).unwrap();
        }
        rows
    }

    fn run(&self, sql: &str) {
        self.db.execute_batch(sql).unwrap();
    }

    fn set_rules(&self, rules: &Value) {
        let sql =
            "UPDATE campaign SET revision = revision + 1, settings = json_patch(settings, ?1)";
        self.db.execute(sql, [json!({ "rules": rules }).to_string()]).unwrap();
    }

    /// An attempt of a minute. Ana talks in those that are connected.
    fn dial(&self, lead: i64, at: i64, outcome: &str) {
        let sql = "INSERT INTO campaign_attempt (call, campaign, list, lead, revision, phone, caller_id, agent, started_ms, ended_ms, talk_ms, outcome, abandoned, counts)
                   SELECT ?1 || '@' || ?2, 1, list, ?1, (SELECT revision FROM campaign), phone, '+4930100', iif(?3 = 'connected', 'ana', NULL),
                     ?2, ?2 + 60000, iif(?3 = 'connected', 40000, 0), ?3, ?3 = 'abandoned', ?3 <> 'congestion'
                   FROM campaign_lead WHERE number = ?1";
        assert_eq!(self.db.execute(sql, params![lead, at, outcome]).unwrap(), 1);
    }

    /// At 10: 40 connected, 20 not answered, 1 abandoned. At 11: 10 connected, 30 busy. At 12: 5 connected.
    fn with_a_day() -> Self {
        let rows = Self::new();
        let mut leads = 1..;
        let parts = [
            (0, 40, "connected"),
            (0, 20, "no-answer"),
            (0, 1, "abandoned"),
            (1, 10, "connected"),
            (1, 30, "busy"),
            (2, 5, "connected"),
        ];
        for (hour, count, outcome) in parts {
            leads
                .by_ref()
                .take(count)
                .for_each(|lead| rows.dial(lead, TEN + hour * HOUR + lead, outcome));
        }
        rows.run(&format!(
            r#"UPDATE campaign_attempt SET result = 'sale', is_sale = 1, amount = 1950, note = 'secret', answers = '{{"colour":"red"}}' WHERE lead <= 2;
               UPDATE campaign_attempt SET result = 'not-interested', answers = '{{"colour":"blue"}}' WHERE lead = 3;
               INSERT INTO campaign_refusal VALUES (1, 1, '{0}', {1}, 'too-soon'), (1, 1, '{0}', {2}, 'do-not-call');
               INSERT INTO do_not_call VALUES ('{0}', {1}, 'ana', 'call')"#,
            phone(1),
            TEN + 2 * MINUTE,
            TEN + HOUR,
        ));
        rows
    }

    fn campaigns(&self) -> Vec<Reported> {
        reported(&self.db, |_| true).unwrap()
    }

    fn sheet(&self, period: Period, sheet: Sheet, by: By) -> Vec<String> {
        let export = ReportExport::new(self.campaigns(), period, (sheet, by), None);
        let InMemory { head, rows } = read_all(&self.db, export, 7).unwrap();
        assert!(rows.iter().all(|row| row.len() == head.headings.len()), "{sheet:?}");
        let is_counted = matches!(sheet, Sheet::Attempts | Sheet::Calls);
        assert_eq!(head.count, if is_counted { rows.len() } else { 0 }, "{sheet:?}");
        rows.iter().map(|row| row.join("|")).collect()
    }

    /// The results' cells in these columns.
    fn results(&self, period: Period, by: By, columns: std::ops::Range<usize>) -> Vec<String> {
        let cut = |row: &String| row.split('|').collect::<Vec<_>>()[columns.clone()].join("|");
        self.sheet(period, Sheet::Results, by).iter().map(cut).collect()
    }

    fn findings(&self) -> Vec<String> {
        let audit = Campaigns.audit(&self.db).unwrap();
        assert_eq!(audit.proven.is_some(), audit.findings.is_empty());
        audit.findings
    }

    fn erase(&self, subject: &DataSubject) -> Result<Value, tandem_store::Failure> {
        Ok(json!(
            testing::erase(&testing::transaction(&self.db, &self.catalog, TEN + DAY), subject)?.0
        ))
    }

    fn export(&self, subject: &DataSubject) -> Value {
        let mut data = PersonalData::default();
        Campaigns.export(&self.db, subject, &supervisor(None), &mut data).unwrap();
        json!(data.sections)
    }
}

#[test]
fn results_are_grouped_and_name_the_best_hour() {
    let rows = Rows::with_a_day();
    let total = "total||106|56|55|1|1.79|2|39.00|2200";
    assert_eq!(
        rows.results(ALWAYS, By::Campaign, 0..10),
        ["1|Winter offer|106|56|55|1|1.79|2|39.00|2200", total]
    );
    let hours = [
        "10||61|41|40|1|2.44|2|39.00|1600",
        "11||40|10|10|0|0.00|0|0.00|400",
        "12||5|5|5|0|0.00|0|0.00|200",
        total,
    ];
    assert_eq!(rows.results(ALWAYS, By::Hour, 0..10), hours);
    assert_eq!(rows.results((TEN + HOUR, TEN + 2 * HOUR), By::Hour, 0..10)[..1], hours[1..2]);
    let report = |by| results(&rows.db, &rows.campaigns(), ALWAYS, by).unwrap();
    assert_eq!(report(By::Hour).best_hour, Some(10), "noon has too few attempts");
    let attempts = |by| {
        json!(
            report(by)
                .groups
                .into_iter()
                .map(|of| (of.name.unwrap_or(of.key), of.figures.attempts))
                .collect::<Vec<_>>()
        )
    };
    assert_eq!(attempts(By::List), json!([["Odd", 53], ["Even", 53]]));
    assert_eq!(attempts(By::Agent), json!([["", 51], ["ana", 55]]));
    assert_eq!(
        attempts(By::Outcome),
        json!([["abandoned", 1], ["busy", 30], ["connected", 55], ["no-answer", 20]])
    );
    assert_eq!(attempts(By::Result), json!([["", 103], ["Not interested", 1], ["Sale", 2]]));
}

#[test]
fn costs_add_up_attempts_minutes_and_agent_hours() {
    let rows = Rows::with_a_day();
    rows.run(
        r#"UPDATE campaign SET settings = json_patch(settings, '{"costs": {"per_attempt": 0.005, "per_minute": 0.1, "per_agent_hour": 36}}');
           UPDATE campaign_attempt SET answered_ms = ended_ms - 30000 WHERE outcome = 'connected';
           UPDATE campaign_attempt SET agent_first = 1 WHERE lead = 1"#,
    );
    // 106 attempts: 0.53. 55 half minutes: 2.75. 54 talks of 40 s and a whole call of 60 s: 22.20.
    assert_eq!(rows.results(ALWAYS, By::Campaign, 10..15)[0], "52.83|3.64|0|25.48|12.74");
    assert_eq!(rows.results(ALWAYS, By::Hour, 14..15)[1], "", "no sale, no cost per sale");
}

#[test]
fn scripts_are_compared_and_one_that_comes_back_keeps_its_number() {
    let rows = Rows::new();
    let changes = [
        json!({ "script": "Hello" }),
        json!({ "script": "Good day" }),
        json!({ "lines": 4 }),
        json!({ "script": "Hello" }),
        json!({ "mode": "agentless", "message": "Hi.", "questions": [{ "name": "a", "text": "Well?" }] }),
    ];
    for (lead, change) in (1..).zip(changes) {
        rows.run(&format!("UPDATE campaign SET revision = revision + 1, settings = json_patch(settings, '{change}')"));
        rows.dial(lead, TEN + lead, "connected");
    }
    assert_eq!(
        rows.results(ALWAYS, By::Script, 0..3)[..3],
        ["1.1|Winter offer|2", "1.2|Winter offer|2", "1.3|Winter offer|1"]
    );
    assert_eq!(rows.results(ALWAYS, By::Script, 15..16), ["Hello", "Good day", "Hi.\nWell?", ""]);
}

#[test]
fn the_best_time_is_named_by_weekday_and_hour() {
    let rows = Rows::with_a_day();
    (150..180).for_each(|lead| rows.dial(lead, TEN + 6 * DAY + 8 * HOUR, "connected"));
    assert_eq!(rows.results(ALWAYS, By::Day, 0..1), ["2026-12-01", "2026-12-07", "total"]);
    assert_eq!(rows.results(ALWAYS, By::Weekday, 0..1), ["mon", "tue", "total"]);
    assert_eq!(rows.results(ALWAYS, By::WeekdayHour, 15..16)[..2], ["best time", ""]);
    let report = results(&rows.db, &rows.campaigns(), ALWAYS, By::WeekdayHour).unwrap();
    assert_eq!((report.best_time.as_deref(), report.best_hour), (Some("mon 18"), None));
}

#[test]
fn an_attempt_stands_for_its_call_in_the_timeline_also_across_pages() {
    let (subject, requester) = (person(1), supervisor(None));
    let item = |kind, id: &str| TimelineItem { kind, id: id.into(), ..TimelineItem::default() };
    let call = TimelineItem { recordings: vec!["r".into()], ..item("call", "a") };
    let merged = |after, items| {
        let query = TimelineQuery {
            subject: &subject,
            requester: &requester,
            before: (0, after),
            limit: 9,
        };
        json!(
            query
                .merge(items)
                .iter()
                .map(|item| json!([item.kind, item.id, item.recordings]))
                .collect::<Vec<_>>()
        )
    };
    assert_eq!(
        merged("", vec![call.clone(), item("call", "b"), item("campaign-attempt", "a")]),
        json!([["campaign-attempt", "a", ["r"]], ["call", "b", []]])
    );
    assert_eq!(merged("campaign-attempt.a", vec![call]), json!([]));
}

#[test]
fn answers_are_counted_and_rare_ones_summed_up() {
    let rows = Rows::with_a_day();
    assert_eq!(
        rows.sheet(ALWAYS, Sheet::Answers, By::Campaign),
        ["1|colour|Which colour?|red|2", "1|colour|Which colour?|blue|1"]
    );
    rows.run("UPDATE campaign_attempt SET answers = json_object('age', 'a' || lead)");
    let question = answers(&rows.db, &rows.campaigns(), ALWAYS).unwrap().remove(0);
    assert_eq!((question.answers.len(), question.others, question.text), (50, 56, None));
}

#[test]
fn the_compliance_report_covers_whole_days_with_the_rules_of_their_time() {
    let rows = Rows::with_a_day();
    rows.set_rules(&json!({ "abandon_percent": 1.0, "as_of": "2026-12-02" }));
    rows.dial(150, TEN + DAY, "connected");
    rows.run("UPDATE campaign_attempt SET abandoned = 1 WHERE lead = 150");
    let days = [
        "1|Winter offer|2026-12-01|106|0|56|1|1.79|3.00|true",
        "1|Winter offer|2026-12-02|1|0|1|1|100.00|1.00|false",
    ];
    assert_eq!(rows.sheet(ALWAYS, Sheet::Days, By::Campaign), days);
    let evening = (TEN + 9 * HOUR, TEN + 14 * HOUR);
    assert_eq!(rows.sheet(evening, Sheet::Days, By::Campaign), days[..1]);
    assert_eq!(
        rows.sheet(evening, Sheet::Refusals, By::Campaign),
        ["1|Winter offer|do-not-call|1", "1|Winter offer|too-soon|1"]
    );
    let attempts = rows.sheet(evening, Sheet::Attempts, By::Campaign);
    let first = "2026-12-01T10:00:00.001+01:00||||2026-12-01T10:01:00.001+01:00|1@1796115600001|1|1|1|+49305550001|Europe/Berlin|form 1|+4930100|ana|connected||false|true|40|sale";
    assert_eq!((attempts.len(), attempts[0].as_str()), (106, first));
    let report = compliance(&rows.db, &rows.campaigns(), ALWAYS).unwrap().remove(0);
    let sets: Vec<_> =
        report.rule_sets.iter().map(|used| (used.first_ms, used.rules.as_of.as_str())).collect();
    assert_eq!(sets, [(TEN + 1, "2026-12-01"), (TEN + DAY, "2026-12-02")]);
    assert_eq!(rows.sheet(ALWAYS, Sheet::Rules, By::Campaign).len(), 2);
    assert_eq!(
        rows.findings(),
        ["campaign 1 abandoned 1 of 1 answered calls on 2026-12-02, more than 1 %"]
    );
}

#[test]
fn tables_for_people_have_names_and_words_of_their_language() {
    let rows = Rows::new();
    rows.set_rules(
        &json!({ "regions": [{ "regions": ["US-FL"], "caps": [{ "attempts": 3, "days": 7 }] }] }),
    );
    rows.dial(1, TEN, "connected");
    rows.run(&format!(
        r#"UPDATE campaign SET settings = json_patch(settings, '{{"results": [{{"code": "r1", "label": "成交", "kind": "sale"}}]}}');
           UPDATE campaign_attempt SET result = 'r1', answers = '{{"colour":"red"}}';
           INSERT INTO campaign_refusal VALUES (1, 1, '+49', {TEN}, 'too-soon')"#
    ));
    let wording =
        Wording { language: Language::Zh, people: [("ana".into(), "安娜".into())].into() };
    for (sheet, expected) in [
        (
            Sheet::Calls,
            "|Winter offer|Odd|Name 1|+49305550001|K1|安娜|已与坐席通话|成交||40||40||red",
        ),
        (
            Sheet::Attempts,
            "|Winter offer|Odd|Name 1|+49305550001|Europe/Berlin|form 1|+4930100|安娜|已与坐席通话||否|是|40|成交",
        ),
        (Sheet::Results, "安娜|1|1|1|0|"),
        (Sheet::Answers, "Winter offer|Which colour?|red|1"),
        (Sheet::Days, "Winter offer|2026-12-01|1|0|1|0|0.00|3.00|是"),
        (Sheet::Rules, "|US-FL: 7 天内 3 次"),
        (Sheet::Refusals, "Winter offer|距上次呼叫太近|1"),
    ] {
        let wording = Some(wording.clone());
        let export = ReportExport::new(rows.campaigns(), ALWAYS, (sheet, By::Agent), wording);
        let table = read_all(&rows.db, export, 1).unwrap();
        let table = [vec![table.head.headings], table.rows].concat();
        assert!(table[1].join("|").contains(expected), "{:?}", table[1]);
        let english = table[0].iter().map(String::as_str).filter(|heading| heading.is_ascii());
        assert!(english.eq((sheet == Sheet::Calls).then_some("Which colour?")), "{:?}", table[0]);
    }
}

#[test]
fn supervisors_find_the_campaigns_of_their_queues() {
    let (rows, folder) = (Rows::new(), tempfile::tempdir().unwrap());
    let (index, plan) = (
        Search::new(folder.path(), rows.catalog.clone()),
        tandem_center::directory::DialPlan::default(),
    );
    let hits = |text, requester: &Requester| {
        Campaigns
            .search(
                &rows.db,
                &SearchQuery { text, requester, index: &index, plan: &plan, limit: 5 },
            )
            .unwrap()
            .len()
    };
    assert_eq!(
        [None, Some("sales"), Some("support")].map(|queue| hits("WINT", &supervisor(queue))),
        [1, 1, 0]
    );
    assert_eq!(hits("summer", &supervisor(None)), 0);
    for number in ["+49 30 5550007", "030 555-0007", "49305550007"] {
        assert_eq!(
            [None, Some("support")].map(|queue| hits(number, &supervisor(queue))),
            [1, 0],
            "{number}"
        );
    }
    assert_eq!(hits("winter", &Requester { role: Role::Agent, ..supervisor(None) }), 0);
}

#[test]
fn a_list_is_searched_by_name_number_and_reference() {
    let rows = Rows::new();
    let found = |asked| {
        let leads = tandem_campaigns::leads::of_list(&rows.db, 1, asked, (0, 3)).unwrap();
        Vec::from_iter(leads.iter().map(|lead| lead.number))
    };
    assert_eq!(
        ["", "name 17", "(030) 555-0007", "K9", "%"].map(found),
        [vec![1, 3, 5], vec![17, 171, 173], vec![7], vec![9], vec![]]
    );
}

#[test]
fn the_table_of_calls_says_who_bought_what() {
    let rows = Rows::with_a_day();
    rows.run(r#"UPDATE campaign_lead SET fields = '{"city":"Bonn"}' WHERE number = 2"#);
    let calls = rows.sheet(ALWAYS, Sheet::Calls, By::Campaign);
    assert_eq!(calls.len(), 106);
    assert_eq!(
        calls[1],
        "2026-12-01 10:00:00|Winter offer|Even|Name 2|+49305550002|K2|ana|connected|Sale|19.50|40|secret|sale|40||red|Bonn"
    );
    assert_eq!(
        calls[40],
        "2026-12-01 10:00:00|Winter offer|Odd|Name 41|+49305550041|K41||no-answer|||0|||0|||"
    );
}

#[test]
fn the_audit_names_each_broken_guard() {
    let fault = |lead: i64, at: i64, prepare: &dyn Fn(&Rows)| {
        let rows = Rows::with_a_day();
        prepare(&rows);
        assert_eq!(rows.findings(), [""; 0]);
        rows.dial(lead, at, "busy");
        rows.findings().join("; ").replace(&format!("campaign call {lead}@{at} "), "")
    };
    assert_eq!(fault(1, TEN + DAY, &|_| ()), "went to a number on the do-not-call list");
    assert_eq!(
        fault(2, TEN + 30 * MINUTE + 1, &|_| ()),
        "came too soon after the last attempt to its number"
    );
    assert_eq!(fault(2, TEN + 30 * MINUTE + 2, &|_| ()), "");
    assert_eq!(
        fault(2, TEN + 500, &|rows| rows.set_rules(&json!({ "gap_minutes": 0 }))),
        "began during another call to its number"
    );
    assert_eq!(fault(2, TEN + 10 * HOUR, &|_| ()), "began outside the calling hours");
    assert_eq!(
        fault(61, TEN + 2 * DAY, &|_| ()),
        "had no agent during the rest after an abandoned call"
    );
    let twice = |rows: &Rows| (1..3).for_each(|hour| rows.dial(2, TEN + hour * HOUR, "busy"));
    assert_eq!(fault(2, TEN + DAY + 1, &twice), "exceeded its number's attempts in 24 hours");
    assert_eq!(fault(2, TEN + DAY + 2, &twice), "");
    assert_eq!(
        fault(2, TEN + DAY, &|rows| rows.set_rules(&json!({ "attempts_max": 1 }))),
        "exceeded its lead's attempts"
    );
    let no_consent = |rows: &Rows| {
        rows.run("UPDATE campaign_lead SET consent = NULL");
        rows.set_rules(&json!({ "needs_consent": true }));
    };
    assert_eq!(fault(2, TEN + DAY, &no_consent), "went to a lead without consent");
}

#[test]
fn the_audit_allows_what_the_guards_allow() {
    let rows = Rows::with_a_day();
    (0..8).for_each(|turn| rows.dial(150, TEN + turn * 5 * MINUTE, "congestion"));
    rows.dial(150, TEN + 40 * MINUTE, "busy");
    rows.dial(61, TEN + DAY, "connected");
    rows.set_rules(&json!({ "attempts_max": 1, "gap_minutes": 9_999, "abandon_percent": 0.0, "hours": { "tue": "18:00-19:00" } }));
    rows.dial(151, TEN + 8 * HOUR, "connected");
    rows.set_rules(&json!({ "needs_consent": true }));
    rows.dial(152, TEN + 8 * HOUR + 1, "busy");
    rows.run("DELETE FROM campaign_lead WHERE number = 5; UPDATE campaign_lead SET consent = NULL");
    assert_eq!(rows.findings(), [""; 0]);
    let proven = Campaigns.audit(&rows.db).unwrap().proven.unwrap();
    assert!(
        proven.contains("118 campaign attempts") && proven.contains("not checked for 1 "),
        "{proven}"
    );
}

#[test]
fn the_timeline_has_attempts_and_refusals_in_pages() {
    let rows = Rows::with_a_day();
    let (subject, requester, mut seen) = (person(1), supervisor(None), Vec::new());
    let mut before = (i64::MAX, String::new());
    loop {
        let query = TimelineQuery {
            subject: &subject,
            requester: &requester,
            before: (before.0, &before.1),
            limit: 1,
        };
        let items = Campaigns.timeline(&rows.db, &query).unwrap();
        let Some(item) = items.into_iter().max_by_key(|item| item.position()) else { break };
        before = item.position();
        seen.push(json!([item.kind, item.state, item.disposition, item.text]));
    }
    let expected = json!([
        ["campaign-refusal", "do-not-call", null, "Winter offer"],
        ["campaign-refusal", "too-soon", null, "Winter offer"],
        ["campaign-opt-out", "all", null, phone(1)],
        ["campaign-attempt", "connected", "sale", "Winter offer: secret"],
    ]);
    assert_eq!(json!(seen), expected);
}

#[test]
fn a_lead_and_its_attempts_stay_with_their_customer_when_the_number_is_reassigned() {
    let rows = Rows::with_a_day();
    let mut hers = rows.export(&person(1));
    let of_number = json!({ "do-not-call": hers.as_object_mut().unwrap().remove("do-not-call") });
    rows.run("INSERT INTO call_customer SELECT call, 'alice', 'campaign', started_ms, NULL, 1 FROM campaign_attempt WHERE lead = 1");
    let bob = DataSubject { customer: "bob".into(), ..person(1) };
    let alice = DataSubject { customer: "alice".into(), ..DataSubject::default() };
    assert_eq!(rows.export(&bob), of_number);
    assert_eq!(rows.erase(&bob).unwrap()["erased"], json!({}));
    assert_eq!(rows.export(&alice), hers);
    assert_eq!(
        rows.erase(&alice).unwrap()["erased"],
        json!({ "campaign-leads": 1, "campaign-attempts": 1, "campaign-refusals": 2 })
    );
    assert_eq!(rows.export(&alice), json!({}));
}

#[test]
fn an_erasure_keeps_the_figures_and_the_do_not_call_entry() {
    let rows = Rows::with_a_day();
    rows.set_rules(&json!({ "needs_consent": true }));
    rows.run("UPDATE campaign_lead SET phones = json_array(phone, '+4917099'), phone = '+4917099' WHERE number = 1");
    rows.dial(1, TEN + 3 * MINUTE, "busy");
    rows.run(
        "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 448)
              INSERT INTO campaign_refusal SELECT 1, 1, '+4917099', i, 'no-route' FROM n",
    );
    let (exported, other) = (rows.export(&person(1)), rows.export(&person(2)));
    assert_eq!(exported["campaign-leads"][0]["consent"], "form 1");
    assert_eq!(exported["campaign-attempts"][0]["answers"], json!({ "colour": "red" }));
    assert_eq!(exported["campaign-attempts"][1]["phone"], "+4917099");
    let figures = || {
        [Sheet::Results, Sheet::Days, Sheet::Refusals]
            .map(|sheet| rows.sheet(ALWAYS, sheet, By::Result))
    };
    let before = figures();

    let report = rows.erase(&person(1)).unwrap();
    assert_eq!(
        report["erased"],
        json!({ "campaign-leads": 1, "campaign-attempts": 2, "campaign-refusals": 450 })
    );
    assert_eq!(report["kept"]["lead-other-number"]["items"], json!(["1"]));
    assert!(report["kept"]["do-not-call"].is_object());
    assert_eq!(rows.export(&person(1)), json!({ "do-not-call": exported["do-not-call"] }));
    assert_eq!((figures(), rows.findings(), rows.export(&person(2))), (before, vec![], other));
    rows.run("UPDATE campaign_lead SET state = 'waiting' WHERE number = 1");
    let left = "SELECT concat_ws('|', phone, phones, name, consent, reference, state) FROM campaign_lead WHERE number = 1
                UNION SELECT concat_ws('|', phone, answers, note, consent) FROM campaign_attempt WHERE lead = 1
                UNION SELECT phone FROM campaign_refusal UNION SELECT phone FROM campaign_lead_phone WHERE lead = 1";
    let left: Vec<String> = all(&rows.db, left, [], |row| row.get(0)).unwrap();
    let expected = ["0", "0|{}|[erased]", "1-1", "1-1|[]|[erased]|blocked", "1-1|{}|[erased]"];
    assert_eq!(left, expected.map(|rest| format!("erased-00000007-{rest}")));
}

#[test]
fn an_erasure_waits_for_a_call_in_progress() {
    let rows = Rows::with_a_day();
    rows.run("UPDATE campaign_attempt SET outcome = NULL, ended_ms = NULL WHERE lead = 2");
    assert!(format!("{:?}", rows.erase(&person(2)).unwrap_err()).contains("waits for the end"));
    assert!(rows.erase(&person(3)).is_ok());
}

#[test]
fn live_totals_count_the_last_hour() {
    let totals = Campaigns.totals(&Rows::with_a_day().db, TEN + 2 * HOUR).unwrap();
    let expected = json!({ "running": 1, "leads_waiting": 200, "leads_for_agents": 0, "attempts_last_hour": 45, "answered_last_hour": 15, "abandoned_last_hour": 0 });
    assert_eq!(json!(totals), expected);
}
