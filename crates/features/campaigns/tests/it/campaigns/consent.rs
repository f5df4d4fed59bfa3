//! Only a known yes is consent, in new lists and in those that are already loaded.

use serde_json::json;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::consent::{self, words, words::Reading};
use tandem_campaigns::leads::NewLead;
use tandem_campaigns::lists::ExistingLeads;
use tandem_campaigns::lists::plan::{self, Target};
use tandem_campaigns::lists::report::ListReport;
use tandem_campaigns::work;
use tandem_center::numbering::Numbering;
use tandem_sheets::Import;

use super::office::{MINUTE, Office, agent, lead};
use super::{agentless, reason};

fn preview(office: &Office, file: &str) -> ListReport {
    let numbering = &Numbering::default();
    let target = Target {
        campaign: 1,
        zone: "UTC",
        numbering,
        country_code: "1",
        allow_unknown_numbers: false,
    };
    plan::of_file(&office.db, target, ExistingLeads::Skip, &mut Import::of(file)).unwrap().report
}

fn decision(value: &str, is_consent: bool) -> CampaignCommand {
    CampaignCommand::DecideConsent { campaign: 1, key: consent::key(value), is_consent }
}

/// Leads as version 5 stored them.
fn loaded() -> Vec<NewLead> {
    let values = [
        "yes",
        "Unsubscribed",
        "未同意",
        "Fair 2026-03-01",
        "fair 2026-04-17",
        "leave me be",
        "yes",
    ];
    let with = |(at, value): (u32, &str)| NewLead { consent: Some(value.into()), ..lead(at) };
    let mut leads = Vec::from_iter((1..).zip(values).map(with));
    leads[6].fields.insert("do_not_call".into(), "TRUE".into());
    leads
}

fn states(office: &Office) -> String {
    office.texts("SELECT state FROM campaign_lead ORDER BY number").join(" ")
}

#[test]
fn only_known_words_are_a_yes() {
    for (reading, values) in [
        (
            Reading::Yes,
            "yes| Y |TRUE|1|1.0|Opted-in|web form 2026-03-01|3/1/2026|3/1/2026 12:30|yes: until 2099-12-31|yes: 有效期至 2099-12-31|yes: 2026-03-01|2026-03-01T10:00:00Z|已同意|网页表单 2026-03-01|门店登记 2026-03-02|2026-03-01 门店|yes: at the fair|yes: simulated|yes: 模拟的同意记录|yes: club rules|yes: 1 Jan 2026|yes: by email|yes: through the website 2026-03-01|yes: 2026-03-01 10:30 until 31 Dec 2099",
        ),
        (
            Reading::Unclear,
            "maybe|yes?|2|-1|opt-in: 0|form not signed|unconfirmed|yes, email only|not opted out|0000-00-00|待同意|取消授权|未退订|✗|*|2099-12-31|web form 12/31/2099|31.12.2099|2099年12月31日|yes: 2099-01-01|yes: at the fair 1/1/2099|yes: 1 Jan 2099|yes: January 1st, 2099|yes: from March 2099|yes: until 2020-01-01|yes: valid to 2020-01-01|yes: until last spring|yes: expired 2026-01-01|yes: no calls|yes: but not by phone|yes: email only|yes: sms|yes: 仅限短信|never|never call again|no more calls|not by phone|未同意，别再打|expired|pending",
        ),
        (Reading::No, "|-|no|No.|FALSE|0|0.0|n/a|No consent|Not given|not opted in|未同意|否"),
        (
            Reading::Objects,
            "Unsubscribed|withdrawn 2026-05-02|Opted-out|opt out|Do not call|Don't call|denied|STOP|remove me|yes: revoked|已撤回|不同意",
        ),
    ] {
        for value in values.split('|') {
            assert_eq!(words::read(value), reading, "{value:?}");
        }
    }
}

#[test]
fn a_column_that_forbids_calls_skips_its_row() {
    let office = Office::of_version(5);
    for (heading, allows, forbids, listed) in [
        ("Do Not Call", "FALSE", "TRUE", 1),
        ("Do not phone", "", "x", 1),
        ("Is_DNC__c", "0", "1", 1),
        ("是否禁呼", "否", "是", 1),
        ("DND", "", "yes", 1),
        ("OK to call", "yes", "no", 1),
        ("OK to call", "", "FALSE", 1),
        ("Status", "Declined", "Do not call", 1),
        ("Lead Status", "Open", "DNC", 1),
        ("Consent", "yes", "Do not call", 1),
        ("Do not allow Phone Calls", "Allow", "Do Not Allow", 1),
        ("Opt-out", "no", "2026-05-02", 1),
        ("Consent", "yes", "Unsubscribed", 1),
        ("Phone consent", "yes", "withdrawn", 1),
        ("DND", "", "active", 1),
        ("DND", "0", "-1", 1),
        ("撤回同意", "", "2026-05-02", 1),
        ("Permission to call", "yes", "revoked", 1),
        ("Call allowed", "yes", "denied", 1),
        ("Marketing", "yes", "opted out", 1),
        ("Marketing permission", "yes", "refused", 1),
        ("可以联系", "是", "withdrawn", 1),
    ] {
        let file = format!(
            "Name,Phone,DNC checked,{heading}\nAnn,2125550123,yes,{allows}\nBo,2125550124,,{forbids}\nBo,2125550124,,\n"
        );
        let ListReport { first, counts, .. } = preview(&office, &file);
        assert_eq!(
            (counts.loaded, &*first[0].name, counts.added_to_do_not_call),
            (1, "Ann", listed),
            "{heading}"
        );
    }
}

#[test]
fn the_preview_lists_unclear_values_and_follows_the_answers() {
    let mut office = Office::running(&agentless(), Vec::new());
    let rows = Vec::from_iter((10..70).map(|at| format!("21255501{at},code {at}\n")));
    let file = format!("phone,consent\n{}", rows.concat());
    assert_eq!(preview(&office, &file).counts.without_consent, 60);
    office.tries("sue", &decision("Code 10", false)).unwrap();
    office.tries("sue", &decision("*", true)).unwrap();
    let ListReport { counts, consent_values, .. } = preview(&office, &file);
    assert_eq!(
        json!([counts.without_consent, consent_values[0], consent_values[50]]),
        json!([1, { "value": "code 10", "leads": 1, "is_consent": false }, { "value": "*", "leads": 10, "is_consent": true }])
    );
}

#[test]
fn loaded_refusals_are_blocked_and_unclear_values_wait_for_a_planner() {
    let mut more = agentless();
    more["rules"] = json!({ "needs_consent": true });
    let mut office = Office::running_in(5, &more, loaded());
    office.dials();
    assert_eq!(states(&office), "calling blocked blocked held held held blocked");
    office.now += MINUTE;
    assert_eq!(office.status().0, "unclear-consent");
    let values = consent::unclear(&office.db, 1).unwrap();
    let values = Vec::from_iter(values.iter().map(|of| (&*of.value, of.leads, of.is_consent)));
    assert_eq!(values, [("Fair 2026-03-01", 2, None), ("leave me be", 1, None)]);

    let yes = decision("Fair 2026-03-01", true);
    assert!(reason(office.tries("sue", &yes)).ends_with("upgrade"));
    let mut office = office.upgraded();
    assert!(reason(office.tries("ana", &yes)).ends_with("forbidden"));
    assert!(!office.releases());
    office.tries("sue", &yes).unwrap();
    office.tries("sue", &decision("leave me be", false)).unwrap();
    assert!(office.releases());
    office.dials();
    assert_eq!(states(&office), "calling blocked blocked calling calling blocked blocked");
}

#[test]
fn a_campaign_that_needs_no_consent_still_respects_refusals_and_holds_unclear_values() {
    let mut office = Office::running(&agentless(), loaded());
    office.dials();
    assert_eq!(states(&office), "calling blocked calling held held held blocked");
    office.now += MINUTE;
    assert_eq!(office.status().0, "unclear-consent");
}

#[test]
fn a_future_date_is_marked_so_that_it_never_turns_into_consent() {
    let file =
        "phone,consent\n2125550141,2099-12-31\n2125550142,remove me\n2125550143,2026-03-02\n";
    let ListReport { first, consent_values, .. } = preview(&Office::of_version(6), file);
    let stored = Vec::from_iter(first.iter().map(|lead| lead.consent.as_deref().unwrap()));
    assert_eq!(stored, ["future date: 2099-12-31", "2026-03-02"]);
    assert_eq!(
        json!(consent_values),
        json!([{ "value": "future date: 2099-12-31", "leads": 1, "is_consent": null }])
    );
    assert_eq!(words::read("future date: 2020-12-31"), Reading::Unclear);

    let report = preview(&Office::of_version(6), "phone,consent\n2125550141,yes: 2099-01-01\n");
    assert_eq!(report.first[0].consent.as_deref(), Some("future date: yes: 2099-01-01"));
    assert_eq!(words::read("future date: yes: 2020-01-01"), Reading::Unclear);
}

#[test]
fn the_preview_asks_about_columns_that_look_like_flags() {
    let office = Office::of_version(6);
    for (heading, value, question) in [
        ("Suppress", "Y", Some("suppress = Y")),
        ("Suppress", "N", None),
        ("Opt-out date", "2026-05-02", Some("opt_out_date = 2026-05-02")),
        ("Marketing", "FALSE", Some("marketing = FALSE")),
        ("Call?", "0", Some("call = 0")),
        ("是否接受营销", "否", Some("是否接受营销 = 否")),
        ("OK to call", "ask first", Some("ok_to_call = ask first")),
        ("Phone consent", "2099-12-31", Some("phone_consent = 2099-12-31")),
        ("Notes", "Angry, do not call again", Some("notes = Angry, do not call again")),
        ("Notes", "Prefers mornings", None),
        ("Email opt out", "yes", None),
        ("Call count", "1", None),
        ("Homeowner", "yes", None),
        ("DND", "not checked", Some("dnd = not checked")),
        ("Permission to call", "yes", None),
        ("Permission to call", "ask my son", Some("permission_to_call = ask my son")),
        ("Permission to call", "none", Some("permission_to_call = none")),
        ("Consent missing", "yes", Some("consent_missing = yes")),
        ("GDPR basis", "gone", Some("gdpr_basis = gone")),
        ("Consent source", "Trade fair", None),
        ("Consent until", "2020-01-01", Some("consent_until = 2020-01-01")),
        ("Consent until", "2099-01-01", None),
        ("Subscribed", "no", Some("subscribed = no")),
        ("Subscribed", "yes", None),
        ("Notes", "Opted out", Some("notes = Opted out")),
        ("Notes", "Unsubscribed", Some("notes = Unsubscribed")),
        ("Notes", "DNC", Some("notes = DNC")),
        ("Notes", "asked not to be called", Some("notes = asked not to be called")),
        ("Notes", "客户拒绝联系", Some("notes = 客户拒绝联系")),
        ("Status", "退订", Some("status = 退订")),
        ("Status", "deceased", Some("status = deceased")),
        ("Disposition", "stop calling me", Some("disposition = stop calling me")),
        ("Extra 3", "doesn't want any more calls", Some("extra_3 = doesn't want any more calls")),
        ("Notes", "No answer, call again", None),
        ("Notes", "Did not call back", None),
        ("Status", "new", None),
        ("Status", "Not contacted", None),
        ("Status", "未退订", None),
        ("Email status", "unsubscribed", None),
        ("City", "Dunstable", None),
        ("Phone verified", "true", None),
        ("Primary contact", "no", None),
        ("是否已联系", "否", None),
        ("Notes", "No contact yet", None),
        ("Best time to call", "mornings", None),
        ("Marketing channel", "Radio", None),
    ] {
        let report =
            preview(&office, &format!("Name,Phone,{heading}\nAnn,2125550123,\"{value}\"\n"));
        let asked = report.consent_values.first().map(|of| &*of.value);
        assert_eq!((report.counts.loaded, asked), (1, question), "{heading}");
    }
}

#[test]
fn a_flag_holds_its_leads_until_it_is_explained_and_gives_no_consent() {
    for (needs_consent, expected) in
        [(false, "calling blocked calling calling"), (true, "calling blocked blocked calling")]
    {
        let flags = [(Some("yes"), "Y"), (Some("yes"), "N"), (None, "Y"), (Some("yes"), "")];
        let leads = (1..).zip(flags).map(|(at, (consent, flag))| NewLead {
            consent: consent.map(str::to_owned),
            fields: [("call_flag".to_owned(), flag.to_owned())].into(),
            ..lead(at)
        });
        let mut more = agentless();
        more["rules"] = json!({ "needs_consent": needs_consent });
        let mut office = Office::running(&more, leads.collect());
        office.dials();
        assert_eq!(states(&office), "held held held calling");
        let values = consent::unclear(&office.db, 1).unwrap();
        let values = Vec::from_iter(values.iter().map(|of| (&*of.value, of.leads)));
        assert_eq!(values, [("call_flag = Y", 2), ("call_flag = N", 1)]);

        office.tries("sue", &decision("call_flag = Y", true)).unwrap();
        office.tries("sue", &decision("call_flag = N", false)).unwrap();
        assert!(office.releases());
        office.now += MINUTE;
        office.dials();
        assert_eq!(states(&office), expected);
    }
}

#[test]
fn an_answer_for_all_other_values_allows_no_call_to_a_refusal() {
    let with = |(at, value): (u32, &str)| NewLead { consent: Some(value.into()), ..lead(at) };
    let leads = (1..).zip(["trade fair", "stop calling me"]).map(with);
    let mut office = Office::running(&agentless(), leads.collect());
    office.tries("sue", &decision("*", true)).unwrap();
    office.dials();
    assert_eq!(states(&office), "calling held");
}

#[test]
fn an_agent_is_given_no_lead_with_unclear_consent() {
    let more = json!({ "mode": "preview", "rules": { "needs_consent": true } });
    let mut office = Office::running(&more, loaded().split_off(5));
    let picked = work::next(&office.db, &office.campaign(), &agent("ana"), office.now, 0).unwrap();
    assert_eq!(picked.leads, []);
    office.sets_aside(picked);
    assert_eq!(states(&office), "held blocked");
}

#[test]
fn an_opt_out_stops_the_lead_of_an_earlier_row_or_list() {
    let office = Office::running(&agentless(), vec![lead(1)]);
    let listed = |rows: &str| {
        preview(&office, &format!("phone,consent\n{rows}\n")).counts.added_to_do_not_call
    };
    assert_eq!(listed("2125550177,yes\n2125550177,Unsubscribed"), 1);
    assert_eq!(listed(&format!("{},Unsubscribed", lead(1).phones[0])), 1);
    assert_eq!(listed("2125550177,yes\n2125550178,Unsubscribed"), 1);
}

#[test]
fn a_no_after_a_yes_is_a_withdrawal_and_an_empty_cell_is_not() {
    let consenting = NewLead { consent: Some("yes".into()), ..lead(1) };
    let office =
        Office::running(&agentless(), vec![consenting, NewLead { consent: None, ..lead(2) }]);
    let listed = |rows: &str| {
        preview(&office, &format!("phone,consent\n{rows}\n")).counts.added_to_do_not_call
    };
    for (number, value, count) in
        [(1, "no", 1), (1, "未同意", 1), (1, "expired", 0), (1, "", 0), (1, "N/A", 0), (2, "no", 0)]
    {
        assert_eq!(listed(&format!("{},{value}", lead(number).phones[0])), count, "{value}");
    }
    assert_eq!(listed("2125550177,yes\n2125550177,no"), 1);
    assert_eq!(listed("2125550177,no\n2125550177,no"), 0);
}
