//! Corrected files, stated zones, and do-not-call files with a purpose.

use serde_json::json;
use tandem_campaigns::lists::ExistingLeads;
use tandem_campaigns::lists::job::Repeats;
use tandem_campaigns::lists::plan;
use tandem_campaigns::lists::report::ListCounts;
use tandem_campaigns::opt_outs::CallPurpose;
use tandem_campaigns::{consent, leads};
use tandem_center::Record;
use tandem_store::jobs::{JobCommand, JobState};

use super::{Office, usa};

const FILE: &str = "account,name,phone,mobile,time zone,consent,amount,note\n\
    A1,Ann Lee,2125550101,2125550111,Pacific,yes,10,first\n\
    A2,Bo Park,2125550102,,,yes,20,second\n\
    A3,Cy Diaz,2125550103,,,,30,third\n";

/// A campaign of version 6 with the leads of [`FILE`].
fn office() -> Office {
    let mut office = Office::new(usa());
    office.write(&Record::Agreed { version: 6 });
    office.run(
        r#"UPDATE campaign SET settings = '{"name": "Arrears", "rules": {"attempts_max": 6}}'"#,
    );
    office.existing = ExistingLeads::Update;
    office.load(FILE);
    office
}

fn column(office: &Office, value: &str) -> Vec<String> {
    office.texts(&format!("SELECT coalesce({value}, '') FROM campaign_lead ORDER BY number"))
}

#[test]
fn a_corrected_file_changes_only_what_it_has_columns_for() {
    let mut office = office();
    assert_eq!(office.load(FILE).counts.unchanged, 3);
    let mut ann = leads::get(&office.db, 1).unwrap().unwrap();
    let report = office.load(
        "phone,amount\n2125550101,15\n2125550102,20\n2125550103,\n2125550104,40\n2125550101,99\n",
    );
    let ListCounts { loaded, updated, unchanged, duplicates, .. } = report.counts;
    assert_eq!((loaded, updated, unchanged, duplicates), (1, 2, 1, 1));
    assert_eq!(
        json!(report.changes[0]),
        json!({ "line": 2, "lead": 1, "name": "Ann Lee", "values": [{ "field": "amount", "before": "10", "after": "15" }] })
    );
    ann.fields.insert("amount".into(), "15".into());
    assert_eq!(leads::get(&office.db, 1).unwrap(), Some(ann));
    assert_eq!(column(&office, "fields ->> 'amount'"), ["15", "20", "", "40"]);
    office.existing = ExistingLeads::Skip;
    assert_eq!(office.load(FILE).counts.already_in_campaign, 3);
}

#[test]
fn a_reference_corrects_a_number_but_never_replaces_a_person() {
    let mut office = office();
    let file =
        "account,name,phone\nA1,Ann Lee,3125550101\nA2,Di Wu,3125550102\nA9,Cy Diaz,2125550103\n";
    let ListCounts { updated, loaded, already_in_campaign, .. } = office.load(file).counts;
    assert_eq!((updated, loaded, already_in_campaign), (1, 1, 1));
    assert_eq!(
        column(&office, "phone || zones")[0],
        "+13125550101America/Chicago,America/Los_Angeles"
    );
    office.load("account,amount\nA2,1\nA3,2\nA7,3\n");
    assert_eq!(
        column(&office, "name || (fields ->> 'amount')"),
        ["Ann Lee10", "Bo Park20", "Cy Diaz2", ""]
    );
}

#[test]
fn a_reference_that_a_spreadsheet_has_reformatted_still_matches() {
    let mut office = office();
    office.load("account,phone\n001001,2125550104\n");
    for written in ["1001", "1001.0", "1,001", "1 001", "1.001E+03", "１００１"] {
        assert_eq!(
            office.plan(format!("account;amount\n{written};\n")).report.counts.unchanged,
            1,
            "{written}"
        );
    }
    assert!(office.refusal("account,amount\n1002,5\n").contains("no lead has the reference"));
}

#[test]
fn an_old_export_brings_back_nobody_who_was_erased_or_has_withdrawn() {
    for existing in [ExistingLeads::Skip, ExistingLeads::Update] {
        let mut office = office();
        office.existing = existing;
        office.run("UPDATE campaign_lead SET phone = 'erased-1', phones = '[]', name = '' WHERE number = 1");
        office.run("UPDATE campaign_lead SET campaign = 2, phones = phones WHERE number = 2");
        office.run("INSERT INTO campaign_lead_withdrawal VALUES (2)");
        let counts = office
            .plan("tandem_lead,name,phone\n1,Ann Lee,2125550101\n2,Bo Park,2125550102\n")
            .report
            .counts;
        assert_eq!((counts.loaded, counts.do_not_call), (0, 2), "{existing:?}");
    }
}

#[test]
fn a_corrected_state_replaces_its_zone_and_an_unknown_one_is_reported() {
    let mut office = office();
    office.load("phone,state\n2125550102,Okla.\n");
    let zones = column(&office, "zones").remove(1);
    assert_eq!(zones, "America/Chicago,America/New_York");
    let report = office
        .load(format!("phone,state,time_zone\n2125550102,NY,\"{zones}\"\n2125550104,Oklohoma,\n"));
    assert_eq!(column(&office, "zones")[1], "America/New_York");
    assert!(json!(report.problems).to_string().contains("not a known state"));
}

#[test]
fn an_export_is_matched_by_lead_number() {
    let mut office = office();
    let report = office.load(
        "tandem_lead,name,phone,tandem_state\n1,Ann Lee,2125550111,done\n2,Bo Park,2125550122,done\n3,Di Wu,2125550133,\n",
    );
    assert_eq!((report.counts.updated, report.counts.already_in_campaign), (2, 1));
    assert_eq!(column(&office, "phone"), ["+12125550111", "+12125550122", "+12125550103"]);
    assert_eq!(column(&office, "state || fields")[1], r#"waiting{"amount":"20","note":"second"}"#);
}

#[test]
fn a_refusal_blocks_the_existing_lead_and_an_older_file_does_not_lift_it() {
    for (existing, file) in [
        (ExistingLeads::Update, "account,do not call\nA1,TRUE\n"),
        (ExistingLeads::UpdateAndReset, "phone,marketing consent\n2125550101,no\n"),
        (ExistingLeads::Update, "phone,consent,amount\n2125550101,withdrawn,#REF!\n"),
        (ExistingLeads::Skip, "phone,consent\n2125550111,no\n"),
    ] {
        let mut office = office();
        office.run("UPDATE campaign_lead SET state = 'exhausted' WHERE number = 1");
        office.existing = existing;
        assert_eq!(office.load(file).counts.closed, 1, "{file}");
        assert_eq!(office.texts("SELECT phone FROM do_not_call"), ["+12125550101", "+12125550111"]);
        office.existing = ExistingLeads::UpdateAndReset;
        office.load(FILE.replace("2125550101,2125550111", "2125550199,"));
        assert_eq!(column(&office, "state"), ["blocked", "waiting", "waiting"]);
    }
}

#[test]
fn a_refusal_counts_whichever_file_is_loaded_first() {
    let (refusal, plain) = ("phone,consent\n2125550104,remove me\n", "phone\n2125550104\n");
    for files in [[refusal, plain], [plain, refusal]] {
        let mut office = office();
        office.existing = ExistingLeads::Skip;
        for file in files {
            office.load(file);
        }
        assert_eq!(office.texts("SELECT phone FROM do_not_call"), ["+12125550104"]);
        let waiting =
            office.texts("SELECT name FROM campaign_lead WHERE state = 'waiting' ORDER BY number");
        assert_eq!(waiting, ["Ann Lee", "Bo Park", "Cy Diaz"]);
    }
}

#[test]
fn an_import_that_skips_existing_leads_gives_them_its_flags_and_nothing_else() {
    let mut office = office();
    office.existing = ExistingLeads::Skip;
    let mut ann = leads::get(&office.db, 1).unwrap().unwrap();
    let file =
        "name,phone,amount,note,suppress\nAnn Li,2125550101,99,,Y\nBo Park,2125550102,99,,N\n";
    let report = office.load(file);
    assert_eq!((report.counts.updated, report.counts.already_in_campaign), (1, 1));
    assert_eq!(
        json!(report.consent_values),
        json!([{ "value": "suppress = Y", "leads": 1, "is_consent": null }])
    );
    ann.fields.insert("suppress".into(), "Y".into());
    assert_eq!(leads::get(&office.db, 1).unwrap(), Some(ann));
    assert_eq!(office.load(file).counts.already_in_campaign, 2);
}

/// What campaign 1 asks about its leads.
fn questions(office: &Office) -> Vec<String> {
    consent::unclear(&office.db, 1).unwrap().into_iter().map(|of| of.value).collect()
}

#[test]
fn a_possible_refusal_holds_its_lead_even_if_its_row_would_be_skipped() {
    for (file, question) in [
        ("phone,consent\n2125550101,stop calling me\n", "stop calling me"),
        ("phone,consent\n2125550101,expired\n", "expired"),
        ("phone,notes\n2125550101,Opted out\n", "notes = Opted out"),
        ("phone,name\n2125550101,Ann (do not call)\n", "name_remark = Ann (do not call)"),
        ("account,phone,consent\nA9,2125550101,go away\n", "other_row = go away"),
        ("phone,consent\n2125550104,yes\n2125550104,go away\n", "other_row = go away"),
        ("phone,consent,phone consent\n2125550104,go away,no\n", "consent = go away"),
    ] {
        let mut office = office();
        office.existing = ExistingLeads::Skip;
        let asked = office.load(file).consent_values;
        assert_eq!(Vec::from_iter(asked.iter().map(|of| &*of.value)), [question], "{file}");
        assert_eq!(questions(&office), [question], "{file}");
        assert_eq!(office.count("do_not_call"), 0, "{file}");
    }
}

#[test]
fn a_refusal_or_an_open_question_in_another_campaign_holds_a_new_lead() {
    let mut office = office();
    office.load("phone,opt-in,DND\n2125550104,take me off,\n2125550105,,see letter\n");
    office.run("UPDATE campaign_lead SET campaign = 2, phones = phones");
    office.run(&format!(
        "INSERT INTO campaign_consent VALUES (2, {}, 0, 1)",
        consent::key("take me off")
    ));
    let report = office.plan("phone\n2125550101\n2125550104\n2125550105\n").report;
    let asked = Vec::from_iter(report.consent_values.iter().map(|of| (&*of.value, of.leads)));
    assert_eq!(asked, [("refused_in_campaign = 2", 1), ("unclear_in_campaign = 2", 1)]);
    assert_eq!(report.counts.loaded, 3);
}

#[test]
fn missing_consent_can_be_supplied_and_a_final_status_closes_the_lead() {
    let mut office = office();
    office.run("UPDATE campaign_lead SET state = 'blocked' WHERE number = 3");
    office.run("INSERT INTO campaign_refusal VALUES (3, 1, '+12125550103', 1, 'no-consent')");
    office.load("list_id,phone_number,status,consent\n1,2125550102,SALE,\n1,2125550103,NEW,yes\n");
    assert_eq!(column(&office, "state"), ["waiting", "done", "waiting"]);
}

#[test]
fn used_up_leads_are_called_again_on_request_and_within_the_cap() {
    let mut office = office();
    office.run("UPDATE campaign_lead SET state = iif(number = 2, 'done', 'exhausted'), attempts = 2 * number");
    assert_eq!(office.load(FILE).counts.reset, 0);
    office.existing = ExistingLeads::UpdateAndReset;
    let counts = office.load(FILE).counts;
    assert_eq!((counts.reset, counts.not_reset), (1, 1));
    assert_eq!(column(&office, "state || attempts"), ["waiting2", "done4", "exhausted6"]);
}

#[test]
fn cancelling_keeps_existing_leads_and_a_later_edit_is_not_overwritten() {
    let mut office = office();
    let plan = office.plan("phone,amount\n2125550101,11\n2125550102,22\n2125550104,44\n");
    let job = office.start_list(&plan);
    office.step(job);
    office.command(&JobCommand::Cancel { job });
    assert_eq!(office.finish(job).state, JobState::Cancelled);
    assert_eq!(column(&office, "fields ->> 'amount'"), ["10", "20", "30"]);

    let job = office.start_list(&plan);
    office.run("UPDATE campaign_lead SET consent = NULL WHERE number = 1");
    let counts = office.loaded(job).counts;
    assert_eq!((counts.updated, counts.changed_meanwhile), (1, 1));
    assert_eq!(column(&office, "fields ->> 'amount'"), ["10", "22", "30", "44"]);
}

#[test]
fn a_stated_state_counts_beside_the_area_code() {
    let (both, east) = ("America/Los_Angeles,America/New_York", "America/New_York");
    let mut office = office();
    office.load("Phone,State\n2125550102,California\n2125550103,open\n2125550104,CA\n");
    assert_eq!(column(&office, "zones"), [both, both, east, both]);
    office.load("Phone,State\n2125550102,NY\n");
    assert_eq!(column(&office, "zones")[1], east);
    for fields in [json!({ "state": "CA" }), json!({ "timezone": "PST" })] {
        let rows = serde_json::from_value(json!([{ "phones": ["2125550105"], "fields": fields }]))
            .unwrap();
        let (report, _) = plan::of_rows(&office.db, office.target(), Repeats::Never, rows).unwrap();
        assert_eq!(report.first[0].time_zone.as_deref(), Some(both));
    }
}

#[test]
fn a_do_not_call_file_blocks_the_calls_of_its_purposes() {
    let mut office = office();
    let file = "phone,purpose\n3125550101,\n3125550102,Collections\n3125550103,all\n3125550104,angry\n3125550102,survey\n";
    let list = "phone\n3125550101\n3125550102\n3125550103\n3125550104\n";
    office.purpose = Some(CallPurpose::Marketing);
    let (job, _) = office.start_do_not_call(file, "");
    office.step(job);
    office.step(job);
    office.command(&JobCommand::Cancel { job });
    office.finish(job);
    assert_eq!(office.plan(list).report.counts.loaded, 4);
    for added in [5, 0] {
        let (job, report) = office.start_do_not_call(file, "");
        assert_eq!((report.counts.added, report.counts.for_one_purpose), (added, 3));
        assert_eq!(office.finish(job).result, Some(json!(report.counts)));
    }
    assert_eq!(office.plan(list).report.counts.loaded, 0);
    office.run("UPDATE campaign SET settings = json_set(settings, '$.purpose', 'collections')");
    office.load(list);
    assert_eq!(column(&office, "phone")[3..], ["+13125550101"]);
}

#[test]
fn version_5_gets_only_parts_that_it_can_read() {
    let mut office = Office::new(usa());
    office.load(FILE);
    let plan = office.plan("phone,consent\n2125550102,withdrawn\n");
    assert_eq!(plan.parts, [r#"{"DoNotCall":["+12125550102"]}"#]);
    assert_eq!(json!(plan.report.counts).as_object().unwrap().len(), 14);
    let (job, _) = office.start_do_not_call("phone,purpose\n3125550101,marketing\n", "");
    office.finish(job);
    assert_eq!(office.count("do_not_call"), 1);
}

#[test]
fn the_preview_counts_the_leads_whose_region_requires_consent() {
    let office = office();
    office.run(r#"UPDATE campaign SET settings = '{"name": "A", "rules": {"regions": [{"regions": ["US-OK"], "needs_consent": true}]}}'"#);
    let file = "phone,state,consent\n2125550103,Okla.,\n2125550104,oklahoma,\n4055550105,,\n4055550106,,yes\n2125550107,NY,\n";
    let counts = office.plan(file).report.counts;
    assert_eq!((counts.without_consent, counts.without_regional_consent), (4, 3));
    assert!(counts.notes("UTC", false)[0].concat().contains("their region requires consent"));
}

#[test]
fn the_preview_warns_that_a_corrected_number_needs_a_reset() {
    let mut office = office();
    office.run("UPDATE campaign_lead SET state = 'exhausted'");
    let file = FILE.replace("5550102", "5550122").replace("third", "last");
    let counts = office.plan(&file).report.counts;
    assert_eq!((counts.updated, counts.need_reset), (2, 1));
    assert!(counts.notes("UTC", false)[0].concat().contains("unless you reset them: 1."));
    office.existing = ExistingLeads::UpdateAndReset;
    assert_eq!(office.plan(&file).report.counts.need_reset, 0);
}

#[test]
fn an_exported_lead_on_the_do_not_call_list_does_not_come_back_with_its_second_number() {
    let mut office = office();
    office.run("UPDATE campaign_lead SET campaign = 2, phones = phones WHERE number = 1");
    let (job, _) = office.start_do_not_call("2125550101\n", "");
    office.finish(job);
    let plan = office.plan("tandem_lead,name,phone\n1,Ann Lee,2125550101; 2125550111\n");
    assert_eq!((plan.report.counts.loaded, plan.report.counts.do_not_call), (0, 1));
}

#[test]
fn a_corrected_number_keeps_the_zone_that_its_row_states_and_is_dialled_first() {
    let mut office = office();
    office.load("account,phone,mobile,time zone\nA2,4155550102,2125550102,\nA3,4155550103,,America/New_York\n");
    assert_eq!(column(&office, "phone")[1..], ["+14155550102", "+14155550103"]);
    assert_eq!(column(&office, "zones")[2], "America/Los_Angeles,America/New_York");
}

#[test]
fn a_corrected_first_or_last_name_keeps_the_other_half() {
    let mut office = office();
    office.load("phone,first name,last name\n2125550104,Jonna,Smith\n");
    for (heading, half, name) in
        [("first name", "Jon", "Jon Smith"), ("last name", "Smyth", "Jon Smyth")]
    {
        office.load(format!("phone,{heading}\n2125550104,{half}\n"));
        assert_eq!(column(&office, "name")[3], name);
    }
}
