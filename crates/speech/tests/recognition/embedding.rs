//! The sentence embedding, in a process that has no other model.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use serde_json::{Value, json};
use tandem_speech_api::{
    EMBEDDINGS_BYTES_MAX, EMBEDDINGS_MAX, EMBEDDINGS_PATH, EMBEDDINGS_URGENT_MAX,
};
use tandem_speech_api::{Embeddings, STATUS_PATH, Status};

use crate::process::{PROGRAM, Process, TOKEN, client, models};

fn embedding_alone() -> PathBuf {
    PathBuf::from(format!("{}-embedding", models().display()))
}

async fn ask(process: &Process, input: Value) -> (u16, Value) {
    let request = client().post(format!("http://{}{EMBEDDINGS_PATH}", process.address));
    let body = json!({ "input": input, "model": "any" });
    let response = request.bearer_auth(TOKEN).json(&body).send().await.unwrap();
    (response.status().as_u16(), response.json().await.unwrap())
}

async fn vectors(process: &Process, input: Value) -> Vec<Vec<f32>> {
    let Embeddings { data, .. } = serde_json::from_value(ask(process, input).await.1).unwrap();
    assert!(data.iter().enumerate().all(|(index, it)| it.index == index));
    data.into_iter().map(|it| it.embedding).collect()
}

async fn status(process: &Process) -> Status {
    let request = client().get(format!("http://{}{STATUS_PATH}", process.address));
    request.bearer_auth(TOKEN).send().await.unwrap().json().await.unwrap()
}

fn dot(a: &[f32], b: &[f32]) -> f32 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

/// One test, because loading the model takes longer than all of this.
#[tokio::test]
async fn the_embedding_serves_alone() {
    let process = Process::start(&embedding_alone(), &[]);
    vectors_follow_the_meaning(&process).await;
    answers_have_the_format_and_limits(&process).await;
    a_turn_overtakes_long_requests(&process).await;
}

async fn vectors_follow_the_meaning(process: &Process) {
    let texts = [
        "I have lost my card.",
        "我的卡丢了。",
        "My card has gone missing.",
        "Will it rain tomorrow?",
    ];
    let all = vectors(process, json!(texts)).await;
    assert!(all.iter().all(|it| it.len() == 384 && (dot(it, it) - 1.0).abs() < 1e-4));
    // The expected values are those of the published weights in 32 bits.
    for (other, cosine) in all[1..].iter().zip([0.97, 0.90, -0.01]) {
        assert!((dot(&all[0], other) - cosine).abs() < 0.04, "{} {cosine}", dot(&all[0], other));
    }
    let beginnings = [
        [0.030, 0.028, -0.021, 0.020, -0.004, 0.015, 0.018, 0.057],
        [0.027, 0.040, -0.030, 0.026, 0.033, 0.003, 0.024, 0.056],
    ];
    for (vector, expected) in all.iter().zip(beginnings) {
        assert!(vector.iter().zip(expected).all(|(a, b)| (a - b).abs() < 0.015), "{vector:?}");
    }
    assert_eq!(vectors(process, json!(texts[1])).await, all[1..2]);
    let backwards: Vec<_> = texts.iter().rev().cycle().take(12).collect();
    assert!(vectors(process, json!(backwards)).await.iter().rev().take(4).eq(&all));
}

async fn answers_have_the_format_and_limits(process: &Process) {
    let (_, answer) = ask(process, json!(["", "长".repeat(50_000)])).await;
    assert_eq!([&answer["object"], &answer["data"][0]["object"]], ["list", "embedding"]);
    assert_eq!([0, 1].map(|at| &answer["data"][at]["truncated"]), [false, true]);
    let embedding_model = Some(answer["model"].as_str().unwrap().to_owned());
    assert_eq!(status(process).await, Status { embedding_model, ..Status::default() });
    for (input, code, fault) in [
        (json!([]), 400, "1 to 64 texts, not 0"),
        (json!(vec!["a"; EMBEDDINGS_MAX + 1]), 400, "1 to 64 texts, not 65"),
        (json!([1, 2]), 400, "a text or a list of texts"),
        (json!("a".repeat(EMBEDDINGS_BYTES_MAX)), 413, "larger than 1048576 bytes"),
    ] {
        let (status, body) = ask(process, input).await;
        assert!(status == code && body.to_string().contains(fault), "{status} {body}");
    }
}

async fn a_turn_overtakes_long_requests(process: &Process) {
    let long = json!(vec!["a ".repeat(126); EMBEDDINGS_MAX]);
    let mut long: FuturesUnordered<_> = (0..4).map(|_| ask(process, long.clone())).collect();
    let turns = async {
        for _ in 0..3 {
            let turn = vectors(process, json!(vec!["yes"; EMBEDDINGS_URGENT_MAX])).await;
            assert_eq!(turn.len(), EMBEDDINGS_URGENT_MAX);
        }
    };
    tokio::select! {
        biased;
        _ = long.next() => panic!("a long request was answered first"),
        () = turns => {}
    }
}

fn install(from: &Path, to: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(PROGRAM);
    command.arg("install").args(arguments).arg("--from").arg(from).arg("--models").arg(to);
    command.output().unwrap()
}

#[tokio::test]
async fn a_folder_without_the_embedding_is_copied_and_served() {
    let folder = tempfile::tempdir().unwrap();
    let refused = install(&models(), folder.path(), &["--only-embedding"]);
    assert!(String::from_utf8(refused.stderr).unwrap().contains("cannot install embedding/"));
    let nothing_else = ["--live", "none", "--accurate", "none", "--no-voices"];
    let copied = install(&models(), folder.path(), &nothing_else);
    assert!(copied.status.success());
    assert!(String::from_utf8(copied.stdout).unwrap().contains("has no sentence embedding"));

    let of_1_0_0 = r#"{"live": null, "accurate": null, "voices": false, "built": {}}"#;
    fs::write(folder.path().join("installed.json"), of_1_0_0).unwrap();
    let process = Process::start(folder.path(), &[]);
    assert_eq!(status(&process).await.embedding_model, None);
    let (status, body) = ask(&process, json!("hello")).await;
    assert!(status == 404 && body.to_string().contains("install --only-embedding"), "{body}");
}

#[test]
fn installing_only_the_embedding_keeps_the_other_models() {
    let (folder, source) = (tempfile::tempdir().unwrap(), embedding_alone());
    let read = |folder: &Path| -> Value {
        serde_json::from_slice(&fs::read(folder.join("installed.json")).unwrap()).unwrap()
    };
    // With the graph in place, nothing has to be converted.
    for name in ["onnxruntime", "embedding"] {
        symlink(source.join(name), folder.path().join(name)).unwrap();
    }
    let built = &read(&source)["built"];
    let mut installed =
        json!({ "live": "tiny", "accurate": "base", "voices": true, "built": built });
    fs::write(folder.path().join("installed.json"), installed.to_string()).unwrap();
    assert!(install(&source, folder.path(), &["--only-embedding"]).status.success());
    installed["embedding"] = true.into();
    assert_eq!(read(folder.path()), installed);
}
