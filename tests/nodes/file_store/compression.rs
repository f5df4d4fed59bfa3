//! Compressed recordings on three nodes: new ones, old ones on request, and a backup of them.

use super::*;
use crate::support::s3::S3;

/// The suffixes of a recording's files on all nodes.
fn stored(cluster: &Cluster, id: &str) -> String {
    let files = paths(cluster, id);
    let mut suffixes =
        Vec::from_iter(files.iter().map(|path| path.extension().unwrap().to_str().unwrap()));
    suffixes.sort_unstable();
    suffixes.join(" ")
}

fn paths(cluster: &Cluster, id: &str) -> Vec<PathBuf> {
    let folders = cluster.nodes.iter().map(|node| fs::read_dir(node.data.join("recordings")));
    let paths = folders.flat_map(Result::unwrap).map(|entry| entry.unwrap().path());
    paths
        .filter(|path| path.file_name().unwrap().to_str().unwrap().starts_with(&format!("{id}.")))
        .collect()
}

#[test]
fn new_recordings_are_compressed_and_old_ones_on_request_unless_they_are_held() {
    // Node 2 follows the default.
    let cluster = start_with("127.0.77.3", |node| match node {
        1 => "\n[recording]\ncompress_after_seconds = 0\nstore_as = \"lossless\"\n",
        _ => "\n[recording]\ncompress_after_seconds = 0\n",
    });
    let admin = Person::at(cluster.http(3), "admin");
    let mut ids = Vec::new();
    for node in [1, 1, 2] {
        leave_message(cluster.sip(node));
        wait_until("it is listed", A_MINUTE, || messages(&admin).len() > ids.len());
        ids.push(messages(&admin).into_iter().find(|id| !ids.contains(id)).unwrap());
    }
    let [old, held, new] = &ids[..] else { panic!("{ids:?}") };
    let becomes = |id, files| wait_until(files, A_MINUTE, || stored(&cluster, id) == files);
    becomes(new, "opus opus");
    becomes(old, "wav wav");
    let original = download(admin.at, old, &admin.token).1;

    ctl(&cluster, 3, &["recordings", "hold", held]).unwrap();
    let sue = Person::at(admin.at, "sue");
    assert_eq!(sue.tries("POST", "recording-compressions", r#"{"older_than_days":0}"#).0, 403);
    assert_eq!(admin.tries("POST", "recording-compressions", "{}").0, 400);
    for (days, counts) in [("1", [0, 0, 0]), ("0", [1, 1, 1])] {
        let said =
            ctl(&cluster, 3, &["recordings", "compress", "--older-than-days", days]).unwrap();
        let job = format!("jobs/{}", said.split_whitespace().last().unwrap());
        admin.sees(&job, "/state", "done");
        let result = &admin.gets(&job)["result"];
        assert_eq!(
            ["compressed", "held", "unchanged"].map(|key| &result[key]),
            counts.map(Value::from).each_ref()
        );
    }
    becomes(old, "opus opus");
    becomes(held, "wav wav");
    let files = [1, 2, 3].map(|node| download(cluster.http(node), old, &admin.token));
    assert!(files.iter().all(|(status, file)| *status == 200 && *file == files[0].1));
    assert!(files[0].1.len() == original.len() && files[0].1 != original);

    let copy = paths(&cluster, old).remove(0);
    let good = fs::read(&copy).unwrap();
    assert!(download(admin.at, &format!("{old}?format=opus"), &admin.token) == (200, good.clone()));
    fs::write(&copy, &good[1..]).unwrap();
    wait_until("the copy is good again", A_MINUTE, || fs::read(&copy).is_ok_and(|now| now == good));
    assert_eq!(settled(&cluster, 3)["lost"], 0);

    assert_eq!(admin.tries("DELETE", &format!("recordings/{old}"), "").0, 204);
    becomes(old, "");
}

#[test]
fn the_bucket_and_later_backups_keep_only_the_compressed_file() {
    let s3 = S3::start("127.0.41.9");
    let own = "files = 's3://tandem/live'\ncache_days = 0\n[recording]\nstore_as = 'lossless'\n";
    let more = format!("\n{}{own}compress_after_seconds = 0\n", s3.section());
    let cluster = start_with("127.0.77.4", |_| &more);
    let admin = Person::at(cluster.http(3), "admin");
    leave_message(cluster.sip(1));
    let bucket_has = |suffix: &str| {
        let only = || matches!(&s3.keys("live/recordings")[..], [only] if only.ends_with(suffix));
        wait_until(suffix, A_MINUTE, only);
    };
    bucket_has(".wav");
    wait_until("it is listed", A_MINUTE, || settled(&cluster, 1)["needed"] == 1);
    wait_until("the call has ended", A_MINUTE, || admin.gets("calls")["items"] == json!([]));
    let (id, folder) = (messages(&admin).remove(0), fresh_directory("backups"));
    fs::write(folder.join("store.toml"), &more).unwrap();
    let runs = |line: &str| {
        let line = line.replace('~', folder.to_str().unwrap());
        let line = line.replace('@', cluster.nodes[0].data.to_str().unwrap());
        tandem(&Vec::from_iter(line.split(' '))).unwrap()
    };
    let backup = "backup --data @ --config ~/store.toml --to ~/to";
    runs(&format!("{backup} --create"));

    ctl(&cluster, 3, &["recordings", "compress", "--older-than-days", "0"]).unwrap();
    admin.sees("jobs", "/items/0/result/compressed", 1);
    wait_until("the original is gone", A_MINUTE, || !stored(&cluster, &id).contains("wav"));
    // The bucket is cleaned some seconds after a check.
    settled(&cluster, 3);
    bucket_has(".opus");
    let (status, file) = download(admin.at, &format!("{id}?format=opus"), &admin.token);
    assert_eq!(status, 200);

    runs(backup);
    runs("restore ~/to --data ~/new");
    let restored = fs::read_dir(folder.join("new/recordings")).unwrap();
    assert!(
        Vec::from_iter(restored.map(|entry| fs::read(entry.unwrap().path()).unwrap())) == [file]
    );
}
