//! Saved reports, their turns and their mails.

use calamine::{Reader as _, Xlsx};
use serde_json::{Value, json};
use tandem_center::Millis;
use tandem_center::objects::{Object, ObjectKey, Objects};
use tandem_center::publication::Written;
use tandem_conversations::delivery::outgoing;
use tandem_settings::config::Config;
use tandem_store::files::{Files, StoredFile};

use super::{Centre, MONDAY, asker, call, ended};
use crate::mail_text::{self, Names};
use crate::saved::{self, SavedReport, StoredReport};
use crate::{DAY_MS, HOUR_MS, Reports, errors};

fn daily(channel: &str) -> Value {
    json!({
        "name": "Daily", "period": "yesterday",
        "report": { "measures": ["contacts", "lost-share", "talk"], "dimensions": ["kind", "agent"], "compare": "before" },
        "schedule": { "frequency": "daily", "hour": 0, "zone": "UTC", "channel": channel, "to": ["a@example.org", "b@example.org"] },
    })
}

impl Centre {
    fn saves(&mut self, report: &Value) -> i64 {
        self.does::<Reports>("sue", json!({ "save": { "report": report, "next": MONDAY } }))
            .unwrap()
    }

    fn mails(&mut self, report: i64, due: i64, mut mail: Value) {
        self.now = due;
        let file = StoredFile::of(b"figures");
        self.write([tandem_store::record::<Files>(Millis(due as u64), None, &file.in_store())]);
        if let Some(text) = mail.get_mut("Ok") {
            *text = json!({ "text": text, "file": { "name": "report.xlsx", "hash": file.hash } });
        }
        let mailing = json!({ "report": report, "turn": [due, due + DAY_MS], "mail": mail });
        self.does::<Reports>("", json!({ "mail": mailing })).unwrap();
    }

    fn stored(&self, id: i64) -> StoredReport {
        saved::those(&self.db, "id = ?1", [id]).unwrap().remove(0)
    }
}

#[test]
fn each_turn_is_mailed_once_under_its_own_subject() {
    let mut centre = Centre::new();
    let id = centre.saves(&daily("mail"));
    for (day, text) in [(0, "Sunday\n{one}"), (0, "Again\n1"), (1, "Monday\n2")] {
        centre.mails(id, MONDAY + day * DAY_MS, json!({ "Ok": text }));
    }
    let sent =
        centre.lines("SELECT number FROM said WHERE letter NOT NULL").into_iter().map(|number| {
            let mail =
                outgoing(&centre.db, number.parse().unwrap(), String::new(), |_| None, |_| None);
            let (_, mail, files) = mail.unwrap().unwrap();
            assert_eq!(
                Vec::from_iter(files.iter().map(|file| (&*file.name, file.bytes))),
                [("report.xlsx", 7)]
            );
            format!("{} {}", mail.to, mail.subject)
        });
    let expected = [
        "a@example.org Sunday",
        "b@example.org Sunday",
        "a@example.org Monday",
        "b@example.org Monday",
    ];
    assert_eq!(Vec::from_iter(sent), expected);
    assert_eq!(
        centre.lines("SELECT DISTINCT body -> 'files' FROM said"),
        ["[]"],
        "agents cannot open the spreadsheet"
    );
    let stored = centre.stored(id);
    assert_eq!(
        (stored.next, stored.mailed, stored.problem),
        (Some(MONDAY + 2 * DAY_MS), Some(MONDAY + DAY_MS), None)
    );
    assert_eq!(centre.lines("SELECT id FROM contact"), [""; 0], "a report's mail is no contact");
}

#[test]
fn a_mail_that_fails_is_shown_and_the_next_turn_comes() {
    let mut centre = Centre::new();
    let [id, astray] = ["mail", "gone"].map(|channel| centre.saves(&daily(channel)));
    centre.mails(astray, MONDAY, json!({ "Ok": "Sunday" }));
    let problem = errors::report_not_mailed("b@example.org", "there is no mail channel gone");
    assert_eq!(centre.stored(astray).problem, Some(problem));
    centre.mails(id, MONDAY, json!({ "Err": errors::report_owner_gone("sue") }));
    assert_eq!(centre.stored(id).problem, Some(errors::report_owner_gone("sue")));
    centre.mails(id, MONDAY + DAY_MS, json!({ "Ok": "Monday" }));
    assert_eq!(centre.stored(id).problem, None);
    centre
        .db
        .execute("UPDATE outbox SET state = 'failed', detail = '550' WHERE number = 2", [])
        .unwrap();
    assert_eq!(centre.stored(id).problem, Some(errors::report_not_mailed("b@example.org", "550")));
    let told = centre.lines("SELECT what FROM news WHERE subject = 'reports' AND what <> 'saved'");
    assert_eq!(told, ["not-mailed", "not-mailed", "mailed"]);
}

#[test]
fn only_its_owner_changes_a_report_and_others_see_it_if_it_is_shared() {
    let (mut centre, mut shared) = (Centre::new(), daily("mail"));
    shared["is_shared"] = true.into();
    let [own, shared] = [daily("mail"), shared].map(|report| centre.saves(&report));
    let seen = |person, is_administrator| {
        Vec::from_iter(
            saved::seen_by(&centre.db, person, is_administrator).unwrap().iter().map(|of| of.id),
        )
    };
    assert_eq!(
        [seen("sue", false), seen("sam", false), seen("root", true)],
        [vec![own, shared], vec![shared], vec![own, shared]]
    );
    let deletions =
        ["ana", "sam", "sue"].map(|who| centre.does::<Reports>(who, json!({ "delete": shared })));
    assert_eq!(
        deletions,
        [Err(errors::report_forbidden()), Err(errors::report_not_found(shared)), Ok(0)]
    );
}

#[test]
fn the_text_of_a_mail_in_both_languages_and_its_spreadsheet() {
    let mut centre = Centre::new();
    let calls = [(1, MONDAY - HOUR_MS, "ana"), (2, MONDAY, "ana"), (3, MONDAY, "")];
    centre.write(calls.map(|(number, at, agent)| ended(call(number, at, "support", agent))));
    let (saved, asker): (SavedReport, _) =
        (serde_json::from_value(daily("mail")).unwrap(), asker("UTC"));
    let result = centre.report(daily("mail")["report"].take());
    let [english, chinese] = [false, true].map(|is_chinese| {
        let names =
            Names::read(&centre.db, &asker.staff, (None, &Objects::new()), is_chinese).unwrap();
        mail_text::of(&saved, &result, &names, &asker.zone)
    });
    let expected = "Daily, 2026-03-02\nIn brackets: 2026-03-01\n\n\
        Total\n  Contacts: 2 (1)\n  Lost share: 50.0 % (0.0 %)\n  Average talk time: 0:01:00 (0:01:00)\n\n\
        Calls / (none)\n  Contacts: 1 (0)\n  Lost share: 100.0 % (–)\n  Average talk time: – (–)\n\n\
        Calls / ANA\n  Contacts: 1 (1)\n  Lost share: 0.0 % (0.0 %)\n  Average talk time: 0:01:00 (0:01:00)\n";
    assert_eq!(english, expected);
    let expected = "Daily, 2026-03-02\n括号内为： 2026-03-01\n\n\
        合计\n  服务量: 2 (1)\n  流失率: 50.0 % (0.0 %)\n  平均通话时长: 0:01:00 (0:01:00)\n\n\
        通话 / （无）\n  服务量: 1 (0)\n  流失率: 100.0 % (–)\n  平均通话时长: – (–)\n\n\
        通话 / ANA\n  服务量: 1 (1)\n  流失率: 0.0 % (0.0 %)\n  平均通话时长: 0:01:00 (0:01:00)\n";
    assert_eq!(chinese, expected);

    let names = Names::read(&centre.db, &asker.staff, (None, &Objects::new()), false).unwrap();
    assert_eq!(names.by_dimension["channel"]["order:sales_order"], "Sales order");
    let (name, content) = mail_text::workbook(&saved.report, &result, &names, &asker.zone).unwrap();
    assert_eq!(name, "report-2026-03-02.xlsx");
    let sheet =
        Xlsx::new(std::io::Cursor::new(content)).unwrap().worksheet_range("Report").unwrap();
    let rows =
        sheet.rows().map(|row| Vec::from_iter(row.iter().map(ToString::to_string)).join("|"));
    let expected = [
        "From|Kind|Agent|Contacts|Lost share (%)|Average talk time (s)|Contacts, earlier|Lost share (%), earlier|Average talk time (s), earlier",
        "46083|Calls|(none)|1|100||0||",
        "46083|Calls|ANA|1|0|60|1|0|60",
        "Total|||2|50|60|1|0|60",
    ];
    assert_eq!(Vec::from_iter(rows), expected);
}

#[test]
fn choices_results_and_removed_objects_are_named_in_the_readers_language() {
    let text = r#"
[[order_type]]
id = "repair"
counted_in = "days"
field = [
  { id = "area", holds = "choice", values = ["North"], values_zh = ["北区"] },
  { id = "mode", holds = "choice", values = ["Road"], values_zh = ["公路"] },
]
"#;
    let config = Config::parse(text, "test.toml".as_ref()).unwrap();
    let body = Written("[[unit]]\nid = 'roads'\nname = 'Roads'\nname_zh = '公路处'".into());
    let removed = Object { is_archived: true, body, ..Object::default() };
    let objects = Objects::from([(ObjectKey::new("unit", "roads"), removed)]);
    let (centre, staff) = (Centre::new(), asker("UTC").staff);
    let settings = json!({ "name": "Spring", "results": [{ "code": "sale", "label": "Bought" }] });
    let insert = "INSERT INTO campaign (state, revision, settings) VALUES ('draft', 1, ?1)";
    centre.db.execute(insert, [settings.to_string()]).unwrap();
    for (is_chinese, expected) in
        [(false, ["Road", "North", "Roads"]), (true, ["公路", "北区", "公路处"])]
    {
        let names = Names::read(&centre.db, &staff, (Some(&config), &objects), is_chinese).unwrap();
        let keys = [("field:mode", "Road"), ("area", "North"), ("unit", "roads")];
        assert_eq!(keys.map(|(dimension, key)| &*names.by_dimension[dimension][key]), expected);
        assert_eq!(names.by_dimension["result"]["sale"], "Bought");
    }
}
