//! Recordings over HTTP: who may have which, what is written down of it, holds and deletion.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use tandem_api::backend::Backend as _;
use tandem_audio::media_engine::PortEvent;
use tandem_audio::recordings::Recordings;
use tandem_center::directory::QueueConfig;
use tandem_center::{AgentId, CallId, Command, Directory, QueueId, RecordingId};
use tandem_http::backend::server_backend::ServerBackend as _;
use tandem_http::client::Server;
use tandem_media::port::PortKey;
use tandem_media::wav;
use tandem_node::files::PartRows;
use tandem_store::Reader;
use tempfile::TempDir;

use crate::http::{is_described, refused};
use crate::script::Script;

/// A centre that records, with its records and recordings in a folder.
struct Archive {
    script: Script,
    folder: TempDir,
}

/// The operator changes something.
pub(crate) fn configure(script: &Script, change: impl FnOnce(&mut Directory)) {
    let mut directory = script.backend.look(|center| (**center.directory()).clone());
    change(&mut directory);
    script.gives(Command::Configure(Box::new(directory)));
}

/// Serves the recordings in a folder, with their index and the records in `data`.
pub(crate) fn serve(script: &Script, folder: PathBuf, data: &Path) {
    let rows = Arc::new(PartRows::read_only(Reader::of_node(data)));
    let opened = Recordings::open(script.backend.files(), rows, folder, data, Default::default());
    let recordings = opened.unwrap();
    tokio::spawn(Arc::clone(&recordings).maintain());
    script.backend.serve_recordings(recordings);
}

impl Archive {
    fn new() -> Self {
        let script = Script::new();
        let folder = tempfile::tempdir().unwrap();
        configure(&script, |directory| {
            directory.queues.values_mut().for_each(|queue| queue.record = true);
        });
        script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
        let place = folder.path().join("recordings");
        serve(&script, place, folder.path());
        Self { script, folder }
    }

    /// A call that this agent took, with a recording of a second; it is over and cleared.
    async fn call_with(&self, agent: &str) -> (CallId, String) {
        let script = &self.script;
        let mut desk = script.ready_desk(agent).await;
        let call = script.alice_calls("sales");
        if agent == "ana" {
            desk.does(json!({ "do": "accept", "call": call.to_string() })).await;
        }
        script.phone_answers(call, 1);
        let recording = script.backend.look(|center| center.call(call).unwrap().recording.clone());
        let RecordingId(name) = recording.expect("sales are recorded");
        self.write(&name);
        script.leg_hangs_up(call, 0);
        script.gives(Command::Cleared { calls: vec![call] });
        desk.leaves().await;
        (call, name.to_string())
    }

    fn write(&self, name: &str) {
        let stamp = wav::Stamp { node: 1, epoch: 0, began_ms: 1_780_000_000_000 };
        let mut file = wav::part_header(8_000, 2, 32_000, &stamp).to_vec();
        file.extend([1; 32_000]);
        let path = self.folder.path().join("recordings").join(format!("{name}.0.wav"));
        std::fs::write(&path, file).unwrap();
        let key = PortKey { call: 1, leg: 0 };
        let recordings = self.script.backend.recordings().unwrap();
        recordings.hear(&PortEvent::RecordingEnded { key, path });
    }

    async fn get(&self, who: &Server, path: &str, range: &str) -> StatusCode {
        let url = format!("{}/api/v1/recordings/{path}", self.script.base());
        let request = reqwest::Client::new().get(url).bearer_auth(who.token().unwrap());
        request.header("range", range).send().await.unwrap().status()
    }

    /// Who did what, and whether they were refused, the oldest first.
    async fn accesses(&self) -> Vec<String> {
        let root = self.script.logged_in("root").await;
        let page: Value = root.get("/api/v1/access").await.unwrap();
        is_described("/api/v1/access", "get", "200", &page);
        let told = page["items"].as_array().unwrap().iter().rev().map(|access| {
            assert_eq!(access["address"], "127.0.0.1");
            let refused = if access["refused"] == true { "!" } else { "" };
            let [agent, action] = ["agent", "action"].map(|key| access[key].as_str().unwrap());
            format!("{refused}{agent} {action}")
        });
        told.collect()
    }
}

#[tokio::test]
async fn agents_have_their_own_recordings_and_each_download_is_one_entry() {
    let archive = Archive::new();
    let script = &archive.script;
    let (_, of_ana) = archive.call_with("ana").await;
    let (_, of_ben) = archive.call_with("ben").await;
    let (ana, sue) = (script.logged_in("ana").await, script.logged_in("sue").await);
    let listed = async |who: &Server, asked: &str| -> Vec<String> {
        let page: Value = who.get(&format!("/api/v1/recordings{asked}")).await.unwrap();
        is_described("/api/v1/recordings", "get", "200", &page);
        let names = page["items"].as_array().unwrap().iter();
        names.map(|item| item["recording"].as_str().unwrap().to_owned()).collect()
    };
    assert_eq!(listed(&ana, "").await, [&*of_ana]);
    assert_eq!(listed(&sue, "?limit=9").await, [of_ben.clone(), of_ana.clone()]);
    assert_eq!(listed(&sue, "?where=%7B%22agent%22:%22ben%22%7D").await, [&*of_ben]);
    for range in ["bytes=0-9", "bytes=10-99", "bytes=100-"] {
        assert_eq!(archive.get(&ana, &of_ana, range).await, StatusCode::PARTIAL_CONTENT);
    }
    assert_eq!(archive.get(&ana, &of_ben, "").await, StatusCode::FORBIDDEN);
    assert_eq!(archive.get(&sue, &format!("{of_ben}?download=true"), "").await, StatusCode::OK);
    script.backend.advance(15 * 60_000);
    let ana = script.logged_in("ana").await; // The first log-in holds as long as an entry.
    assert_eq!(archive.get(&ana, &of_ana, "").await, StatusCode::OK);
    let told = [
        "ana list",
        "sue list",
        "sue list",
        "ana listen",
        "!ana listen",
        "sue download",
        "ana listen",
    ];
    assert_eq!(archive.accesses().await, told);
}

#[tokio::test]
async fn a_player_is_one_entry_and_its_ticket_admits_one_recording_while_its_session_lasts() {
    let archive = Archive::new();
    let script = &archive.script;
    let (_, of_ana) = archive.call_with("ana").await;
    let (_, of_ben) = archive.call_with("ben").await;
    let ticket_of = async |who: &Server| -> String {
        let given: Value = who.get(&format!("/api/v1/recordings/{of_ana}/playback")).await.unwrap();
        is_described("/api/v1/recordings/{id}/playback", "get", "200", &given);
        assert!(!given.to_string().contains(who.token().unwrap().rsplit('.').next().unwrap()));
        given["ticket"].as_str().unwrap().to_owned()
    };
    let sends = async |method, path: &str, ticket: &str| {
        let url = format!("{}/api/v1/recordings/{path}?ticket={ticket}", script.base());
        reqwest::Client::new()
            .request(method, url)
            .header("range", "bytes=9-")
            .send()
            .await
            .unwrap()
    };
    let plays = async |ticket: &str| sends(Method::GET, &of_ana, ticket).await.status();
    let (ana, root) = (script.logged_in("ana").await, script.logged_in("root").await);
    let ticket = ticket_of(&ana).await;
    let played = sends(Method::GET, &of_ana, &ticket).await;
    assert_eq!(played.status(), StatusCode::PARTIAL_CONTENT);
    assert_eq!(played.headers()["cache-control"], "no-store");
    let peaks: Value = ana.get(&format!("/api/v1/recordings/{of_ana}/peaks")).await.unwrap();
    assert_eq!(peaks, json!({ "left": vec![2; 480], "right": vec![2; 480] }));
    for route in ["playback", "peaks"] {
        assert_eq!(
            archive.get(&ana, &format!("{of_ben}/{route}"), "").await,
            StatusCode::FORBIDDEN
        );
    }
    assert_eq!(archive.accesses().await, ["ana listen", "!ana listen"]);

    let of_root = ticket_of(&root).await;
    for (method, path) in [
        (Method::GET, of_ben.clone()),
        (Method::DELETE, of_ana.clone()),
        (Method::GET, format!("{of_ana}/playback")),
    ] {
        assert_eq!(sends(method, &path, &of_root).await.status(), StatusCode::UNAUTHORIZED);
    }
    assert_eq!(plays(root.token().unwrap()).await, StatusCode::UNAUTHORIZED);
    let () = ana.delete("/api/v1/session").await.unwrap();
    assert_eq!(plays(&ticket).await, StatusCode::UNAUTHORIZED);
    assert_eq!(plays(&of_root).await, StatusCode::PARTIAL_CONTENT);
    script.backend.advance(15 * 60_000);
    assert_eq!(plays(&of_root).await, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn nothing_is_given_that_cannot_be_written_down() {
    let archive = Archive::new();
    let (_, recording) = archive.call_with("ana").await;
    let sue = archive.script.logged_in("sue").await;
    archive.script.backend.set_leader(false);
    assert_eq!(archive.get(&sue, &recording, "").await, StatusCode::SERVICE_UNAVAILABLE);
    archive.script.backend.set_leader(true);
    assert_eq!(archive.get(&sue, &recording, "").await, StatusCode::OK);
}

#[tokio::test]
async fn a_held_recording_is_deleted_only_when_it_is_released() {
    let archive = Archive::new();
    let script = &archive.script;
    let (_, recording) = archive.call_with("ana").await;
    let [ana, sue, root] = [
        script.logged_in("ana").await,
        script.logged_in("sue").await,
        script.logged_in("root").await,
    ];
    let (path, hold) =
        (format!("/api/v1/recordings/{recording}"), format!("/api/v1/recordings/{recording}/hold"));
    let why = json!({ "reason": "case 12" });
    assert_eq!(refused(ana.post(&hold, &why).await)["code"], "wrong-role");
    let () = sue.post(&hold, &why).await.unwrap();
    let list: Value = sue.get("/api/v1/recordings").await.unwrap();
    assert_eq!(list["items"][0]["held"]["reason"], "case 12");
    assert_eq!(refused(sue.delete(&path).await)["code"], "wrong-role");
    assert_eq!(refused(root.delete(&path).await)["code"], "conflict");
    let () = sue.delete(&hold).await.unwrap();
    let () = root.delete(&path).await.unwrap();
    assert_eq!(archive.get(&sue, &recording, "").await, StatusCode::NOT_FOUND);
    assert_eq!(refused(sue.post(&hold, &why).await)["code"], "not-found");
    let list: Value = sue.get("/api/v1/recordings").await.unwrap();
    assert_eq!(list["items"], json!([]));
    let file = archive.folder.path().join("recordings").join(format!("{recording}.0.wav"));
    while file.exists() {
        tokio::time::sleep(std::time::Duration::from_millis(10)).await;
    }
    let told = ["!ana hold", "sue hold", "sue list", "!sue delete", "sue release", "root delete"];
    assert_eq!(archive.accesses().await, told);
}

#[tokio::test]
async fn supervisors_have_what_they_supervise() {
    let archive = Archive::new();
    let (_, recording) = archive.call_with("ana").await;
    let supervises = |queue: &str| {
        configure(&archive.script, |directory| {
            directory.queues.insert(QueueId::parse("rest").unwrap(), QueueConfig::default());
            let sue = directory.agents.get_mut(&AgentId::parse("sue").unwrap()).unwrap();
            sue.supervises = vec![QueueId::parse(queue).unwrap()];
        });
    };
    let sue = archive.script.logged_in("sue").await;
    supervises("rest");
    assert_eq!(archive.get(&sue, &recording, "").await, StatusCode::FORBIDDEN);
    let list: Value = sue.get("/api/v1/recordings").await.unwrap();
    assert_eq!(list["items"], json!([]));
    supervises("sales");
    assert_eq!(archive.get(&sue, &recording, "").await, StatusCode::OK);
    let list: Value = sue.get("/api/v1/recordings").await.unwrap();
    assert_eq!(list["items"].as_array().unwrap().len(), 1);
}
