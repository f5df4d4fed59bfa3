//! An empty disk, a clone and an unmounted disk are refused and named, while the real cluster carries on.

use std::fs;
use std::process::Command;
use std::time::Duration;

use crate::support::cluster::{Cluster, others};
use crate::support::{Node, fresh_directory, get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// Waits for the node's end, and checks its last words.
fn ends_with(node: &mut Node, why: &str) {
    wait_until("the node ends", HALF_A_MINUTE, || node.has_ended());
    let log = node.log_text();
    assert!(log.lines().last().is_some_and(|line| line.contains(why)), "{log}");
}

fn logs(node: &Node, text: &str) {
    wait_until(text, HALF_A_MINUTE, || node.log_text().contains(text));
}

#[test]
fn the_first_node_with_an_empty_disk_does_not_displace_its_cluster() {
    let mut cluster = Cluster::by_init("127.79.1.", 3, |text| text);
    let data = cluster.nodes[0].data.clone();
    let disk = data.with_file_name("unmounted");
    cluster.nodes[0].kill();
    fs::rename(&data, &disk).unwrap();
    cluster.starts(1);
    // On a busy machine nobody may call in time, and it goes on as below.
    wait_until("it waits, or has founded a cluster", HALF_A_MINUTE, || {
        let waits =
            |(_, text): (u16, String)| text.contains("is a member of a cluster that exists");
        get(cluster.http(1), "/readyz", None).is_ok_and(waits) || cluster.nodes[0].has_ended()
    });
    cluster.nodes[0].kill();
    fs::remove_dir_all(&data).unwrap();

    cluster.nodes[1..].iter().for_each(Node::freeze);
    cluster.restart(1);
    cluster.nodes[1..].iter().for_each(Node::thaw);
    let why = "node 1 was started with an empty data directory and has founded a second cluster";
    ends_with(&mut cluster.nodes[0], why);
    for real in &mut cluster.nodes[1..] {
        real.wait_ready();
        assert!(!real.log_text().contains("this node is no member"), "{}", real.log_text());
    }
    wait_until("a real node names it", HALF_A_MINUTE, || {
        cluster.nodes[1..].iter().any(|real| real.log_text().contains(why))
    });
    cluster.starts(1);
    ends_with(&mut cluster.nodes[0], "This data directory is not used again");

    fs::remove_dir_all(&data).unwrap();
    fs::rename(&disk, &data).unwrap();
    cluster.restart(1);
}

#[test]
fn a_clone_at_another_address_is_refused_and_the_real_node_is_never_missed() {
    let mut cluster = Cluster::start("127.79.2.", 15);
    let [real, _] = others(cluster.leader());
    let folder = fresh_directory("clone");
    let (data, config) = (folder.join("data"), folder.join("node.toml"));
    cluster.nodes[real - 1].kill();
    let copied = Command::new("cp").arg("-a").args([&cluster.nodes[real - 1].data, &data]).status();
    assert!(copied.unwrap().success());
    cluster.restart(real);
    let text = fs::read_to_string(cluster.config(real)).unwrap();
    fs::write(&config, text.replace(&format!("127.79.2.{real}"), "127.79.2.9")).unwrap();
    let missed = || [1, 2, 3].map(|node| cluster.metric(node, "tandem_nodes_missed_total "));
    let before = missed();
    assert!(before.iter().all(Option::is_some));

    let mut clone = Node::start_in(&config, "127.79.2.9:8080", &data);
    let why = "a second process uses a clone of its data directory";
    ends_with(&mut clone, why);
    // The first refusal ends the clone, so the third node may never see it again.
    let names_it = |node: usize| cluster.nodes[node - 1].log_text().contains(why);
    wait_until("the refusing node names it", HALF_A_MINUTE, || {
        others(real).into_iter().any(names_it)
    });
    assert_eq!(missed(), before);
    assert_eq!(get(cluster.http(real), "/readyz", None).unwrap().0, 200);

    cluster.nodes[real - 1].kill();
    ends_with(&mut Node::start_in(&config, "127.79.2.9:8080", &data), "is not used again");
    cluster.restart(real);
}

#[test]
fn a_single_node_founds_nothing_on_a_listed_disk_that_is_not_mounted() {
    let folder = fresh_directory("unmounted");
    let (config, disk) = (folder.join("node.toml"), folder.join("disk"));
    let text = "sip = { udp = ['127.79.3.1:5060'], tcp = [] }\nhttp.listen = '127.79.3.1:8080'\n";
    fs::write(&config, text).unwrap();
    fs::create_dir(&disk).unwrap();
    fs::write(folder.join("fstab"), format!("tmpfs {} tmpfs\n", disk.display())).unwrap();
    // The node gets an /etc of its own.
    let start = |then: &str| {
        let script = format!(
            r#"cd "$0" && mount -n -t tmpfs tmpfs /etc && cp fstab /etc && {then} && exec "$@""#
        );
        let with = ["unshare", "--mount", "sh", "-c", &script, folder.to_str().unwrap()];
        Node::start_under(&with.map(String::from), &config, "127.79.3.1:8080", &disk)
    };
    ends_with(&mut start("true"), "its disk is not mounted");
    assert_eq!(fs::read_dir(&disk).unwrap().count(), 0);
    logs(&start("mount -n -t tmpfs tmpfs disk"), "the node is up");
}
