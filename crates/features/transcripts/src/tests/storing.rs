//! Live lines, and how a transcript follows its recording: into the search, the export and deletion.

use serde_json::json;
use tandem_center::directory::DialPlan;
use tandem_protocol::scope::{Scope, Supervised};
use tandem_protocol::words::Role;
use tandem_store::search::Search;
use tandem_store::views::{Requester, SearchHit, SearchQuery};
use tandem_store::{Data as _, DataSubject, PersonalData, events};

use super::*;
use crate::rules::LIVE_LINES_MAX;
use crate::transcript::Speaker::{Agent, Customer};
use crate::transcript::TranscriptState;

#[test]
fn live_lines_are_stored_once_in_the_order_of_speech_and_only_their_agents_are_told() {
    let (mut centre, call) = (Centre::new(), name(1));
    assert_eq!(centre.read(&call).state, TranscriptState::None);
    centre.hears(&call, &[line(5, Agent, "Since when?")]);
    centre.hears(&call, &[line(2, Customer, "It leaks."), line(5, Agent, "Since when?")]);
    assert_eq!(centre.texts(&call), ["It leaks.", "Since when?"]);
    assert_eq!(centre.read(&call).state, TranscriptState::Live);
    let news = events::after(&centre.db, 0).unwrap();
    let told = |agent| {
        news.iter()
            .filter_map(|event| event.told(&Requester::with_role(agent, Role::Agent)))
            .count()
    };
    assert_eq!((told("ana"), told("ben")), (2, 0));

    centre.ends(cdr(1, "support", "ana"));
    centre.hears(&call, &[line(9, Customer, "Goodbye.")]);
    assert_eq!(centre.texts(&call).len(), 3, "the last line comes after the end");
    assert_eq!(centre.read(&call).state, TranscriptState::Waiting);
}

#[test]
fn an_endless_call_says_where_its_live_transcript_ends() {
    let (mut centre, call) = (Centre::new(), name(1));
    centre.hears(&call, &[line(0, Customer, "Hello")]);
    centre.db.execute("UPDATE transcript SET live_lines = ?1", [LIVE_LINES_MAX - 1]).unwrap();
    centre.hears(&call, &[1, 2, 3].map(|second| line(second, Customer, "More")));
    assert_eq!(centre.texts(&call), ["Hello", "More", "a live transcript ends after 3000 lines"]);
}

#[test]
fn a_transcript_is_deleted_with_its_recording_and_does_not_come_back() {
    let (mut centre, call) = (Centre::new(), name(1));
    centre.hears(&call, &[line(2, Customer, "My kettle leaks.")]);
    centre.ends(cdr(1, "support", "ana"));
    assert_eq!(found(&centre, "kettle", &person("ana", Role::Agent, &[])).len(), 1);
    assert!(Transcripts.audit(&centre.db).unwrap().proven.is_some());
    let attempt = centre.claims(&call).unwrap();

    centre.deletes(&call);
    centre.hears(&call, &[line(9, Customer, "The kettle, I said.")]);
    assert_eq!(centre.run(Command::Renew { recording: call.clone(), attempt }), Ok(None));
    centre.run(Command::Finish { recording: call.clone(), result: Default::default() }).unwrap();
    centre.run(Command::Enqueue(vec![call.clone()])).unwrap();
    assert_eq!(centre.read(&call), Transcript::default());
    assert_eq!(Transcripts.audit(&centre.db).unwrap(), Default::default());
    assert_eq!(index(&centre).view().marked("call").unwrap(), 0, "the index has dropped its words");
}

#[test]
fn a_voicemail_that_was_not_left_leaves_no_words() {
    let (mut centre, begun) = (Centre::new(), format!("{}-1", name(1)));
    centre.hears(&begun, &[line(2, Customer, "Never mind.")]);
    centre.ends(Cdr { recording: None, ..cdr(1, "support", "") });
    centre.hears(&begun, &[line(3, Customer, "Goodbye.")]);
    assert_eq!(centre.read(&begun), Transcript::default());
    assert_eq!(Transcripts.audit(&centre.db).unwrap(), Default::default());
}

#[test]
fn the_audit_finds_a_transcript_that_has_outlived_its_recording() {
    let (mut centre, call) = (Centre::new(), name(1));
    centre.hears(&call, &[line(2, Customer, "Hello")]);
    centre.ends(cdr(1, "support", "ana"));
    centre.db.execute_batch("DELETE FROM recording").unwrap();
    let finding = format!("the transcript of {call} has outlived its recording");
    assert_eq!(Transcripts.audit(&centre.db).unwrap().findings, [finding]);
}

#[test]
fn the_search_finds_only_what_one_may_hear_and_the_export_only_what_is_the_persons() {
    let mut centre = Centre::new();
    centre.hears(&name(1), &[line(0, Agent, "Hello."), line(62, Customer, "My kettle leaks.")]);
    centre.hears(&name(2), &[line(0, Customer, "The kettle 水壶漏水了")]);
    centre.ends(cdr(1, "support", "ana"));
    centre.ends(cdr(2, "sales", "ben"));
    let voicemail = centre.takes_voicemail(3, "sales");
    centre.hears(&voicemail, &[line(0, Customer, "About the kettle.")]);
    centre.ends(Cdr { recording: None, ..cdr(3, "support", "ana") });

    let titles = |text, who: &Requester| {
        let mut titles = Vec::from_iter(found(&centre, text, who).into_iter().map(|hit| hit.title));
        titles.sort();
        titles
    };
    let (ana, admin) =
        (person("ana", Role::Agent, &["support"]), person("root", Role::Administrator, &[]));
    let mut sue = person("sue", Role::Supervisor, &["sales"]);
    sue.scope =
        Scope::Only(Supervised { queues: ["sales".to_owned()].into(), ..Supervised::default() });
    assert_eq!(titles("kettle", &ana), ["01001"]);
    assert_eq!(titles("kettle", &person("cy", Role::Agent, &["sales"])), ["01003"]);
    assert_eq!(titles("kettle", &sue), ["01002", "01003"]);
    assert_eq!(titles("kettle", &admin), ["01001", "01002", "01003"]);
    assert_eq!(titles("kettle", &person("ana", Role::Handler, &["sales"])), [""; 0]);
    assert_eq!(titles("漏水", &admin), ["01002"]);
    assert_eq!(found(&centre, "kettle", &ana)[0].detail, "1:02 My kettle leaks.");

    let numbers = ["01002", "01003"].map(String::from).into();
    let (subject, mut data) =
        (DataSubject { numbers, ..Default::default() }, PersonalData::default());
    Transcripts.export(&centre.db, &subject, &admin, &mut data).unwrap();
    let texts = data.sections["transcripts"].iter().map(|one| one["lines"][0]["text"].clone());
    assert_eq!(Vec::from_iter(texts), [json!("The kettle 水壶漏水了"), json!("About the kettle.")]);
}

fn person(user: &str, role: Role, queues: &[&str]) -> Requester {
    let queues = Some(queues.iter().map(ToString::to_string).collect());
    Requester { user: user.to_owned(), role, queues, scope: Scope::Everybody, now: START }
}

fn index(centre: &Centre) -> Search {
    let index = Search::new(&centre.folder.path().join("search"), Centre::catalog());
    index.purge(&centre.db).unwrap();
    index
}

fn found(centre: &Centre, text: &str, requester: &Requester) -> Vec<SearchHit> {
    let (index, plan) = (&index(centre), &DialPlan::default());
    Transcripts.search(&centre.db, &SearchQuery { text, requester, index, plan, limit: 9 }).unwrap()
}
