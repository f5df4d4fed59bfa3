//! `docs/operate/runbook.md`, held against what it speaks of: each alarm and rule has a section, each command exists, and
//! whoever types the commands of a procedure as they stand there gets what it promises.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use clap::Parser as _;
use tandem::cli::Cli;
use tandem_protocol::alarm::Kind;

use crate::prometheus::grafana;
use crate::support::cluster::Cluster;
use crate::support::damage::zero_a_page;
use crate::support::line::Line;
use crate::support::{Node, fresh_directory, program, wait_until};

/// This section and those after it are procedures, not alarms.
const PROCEDURES: &str = "\n## Upgrade\n";

pub(crate) struct Runbook(String);

impl Runbook {
    pub(crate) fn read() -> Self {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/operate/runbook.md");
        Self(fs::read_to_string(file).unwrap())
    }

    /// The sections with their anchors, as GitHub makes them.
    fn sections(&self) -> impl Iterator<Item = (String, &str)> {
        self.0.split("\n## ").skip(1).map(|section| {
            let (title, text) = section.split_once('\n').unwrap();
            (title.to_lowercase().replace(' ', "-"), text)
        })
    }

    fn section(&self, anchor: &str) -> &str {
        let found = self.sections().find(|(title, _)| title == anchor);
        found.unwrap_or_else(|| panic!("docs/operate/runbook.md has no section {anchor}")).1
    }

    /// Types the commands of a section about this node. What `systemctl` does, `service` does.
    fn follow(
        &self,
        (section, cluster, node): (&str, &mut Cluster, usize),
        mut service: impl FnMut(&mut Cluster, &str),
    ) -> String {
        let mut said = String::new();
        for command in commands(self.section(section)) {
            match command.strip_prefix("systemctl ") {
                Some(what) => service(cluster, what),
                None if command.starts_with("journalctl ") => (),
                None => said += &types(&command, cluster, node),
            }
        }
        said
    }

    /// Upgrades a node; whoever does it makes a pause before and after they stop it.
    pub(crate) fn upgrades(&self, cluster: &mut Cluster, node: usize, pause: Duration) {
        self.follow(("upgrade", cluster, node), |cluster, what| match what {
            "stop tandem" => {
                std::thread::sleep(pause);
                cluster.nodes[node - 1].end();
                std::thread::sleep(pause);
            }
            "start tandem" => cluster.restart(node),
            other => panic!("{other}"),
        });
    }
}

/// The lines of the blocks of commands.
fn commands(text: &str) -> Vec<String> {
    let blocks = text.split("```sh\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    blocks
        .flat_map(str::lines)
        .map(|line| line.trim().to_owned())
        .filter(|l| !l.is_empty())
        .collect()
}

/// Types a command in a shell, about this node instead of node 2 and at the addresses of the test.
fn types(command: &str, cluster: &Cluster, node: usize) -> String {
    let prefix = cluster.http(1).ip().to_string();
    let prefix = prefix.strip_suffix('1').unwrap();
    let number = node.to_string();
    let words = command.split(' ').map(|word| if word == "2" { &number } else { word });
    let mut line =
        words.collect::<Vec<_>>().join(" ").replace("10.0.0.2:", &format!("{prefix}{node}:"));
    line = line.replace("/var/lib/tandem", cluster.nodes[node - 1].data.to_str().unwrap());
    if line.starts_with("tandem ctl") {
        line += &format!(" --server http://{}", cluster.http(node % 3 + 1));
    }
    if line.contains(" members add ") || line.contains(" members remove ") {
        line += " --yes"; // Only who sits at a terminal is asked.
    }
    let folder = fresh_directory("path");
    symlink(program(), folder.join("tandem")).unwrap();
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
    let output = Command::new("bash")
        .args(["-c", &line])
        .env("PATH", path)
        .env("TANDEM_PASSWORD", "admin")
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.success(), "{line}\n{said}");
    said
}

#[test]
fn each_alarm_and_each_rule_has_a_section_that_says_three_things() {
    let runbook = Runbook::read();
    let rules = fs::read_to_string(grafana().join("alerts.yml")).unwrap();
    let mut wanted = BTreeSet::from_iter(Kind::all().map(|kind| kind.facts().name.to_owned()));
    for rule in rules.split("- alert: ").skip(1) {
        let name = rule.lines().next().unwrap();
        let url = rule.split("runbook_url: \"").nth(1).and_then(|rest| rest.split('"').next());
        let anchor = url.and_then(|url| url.strip_prefix("docs/operate/runbook.md#"));
        let anchor = anchor.unwrap_or_else(|| panic!("{name} leads to no section"));
        if anchor != "{{ $labels.name }}" {
            assert!(runbook.section(anchor).contains(name), "{anchor} does not speak of {name}");
            wanted.insert(anchor.to_owned());
        }
    }
    for anchor in wanted {
        let section = runbook.section(&anchor);
        let places =
            ["**Callers**", "**Look**", "**Type**", "```sh"].map(|part| section.find(part));
        assert!(places.iter().all(Option::is_some) && places.is_sorted(), "{anchor}: {places:?}");
    }
    let (alarms, _) = runbook.0.split_once(PROCEDURES).unwrap();
    let alarms = Runbook(alarms.to_owned());
    for (anchor, text) in alarms.sections() {
        let is_alarm = Kind::all().any(|kind| kind.facts().name == anchor);
        let is_of_rule = text.split('`').any(|word| rules.contains(&format!("alert: {word}\n")));
        assert!(is_alarm || is_of_rule, "{anchor} is about nothing that can be alarmed");
    }
}

#[test]
fn each_command_in_it_exists() {
    let runbook = Runbook::read();
    let inline = runbook.0.split('`').filter(|text| text.starts_with("tandem ctl "));
    let all: Vec<String> =
        commands(&runbook.0).into_iter().chain(inline.map(str::to_owned)).collect();
    let ours: Vec<_> = all.iter().filter(|line| line.starts_with("tandem ")).collect();
    assert!(ours.len() > 20, "{all:?}");
    for line in ours {
        if let Err(error) = Cli::try_parse_from(line.split(' ')) {
            panic!("{line}: {error}");
        }
    }
}

#[test]
fn a_lost_node_comes_back_and_a_lost_machine_is_replaced_by_what_is_written_there() {
    let mut cluster = Cluster::by_init("127.10.4.", 3, |text| text);
    let runbook = Runbook::read();
    cluster.nodes[1].kill();
    let said = runbook.follow(("node-missed", &mut cluster, 2), |cluster, what| {
        assert_eq!(what, "start tandem");
        cluster.restart(2);
    });
    assert!(said.lines().any(|line| line.starts_with("2     yes")), "{said}");
    calls_echo(&cluster, 2);

    // The file of node 2 does not name the node that leads.
    leads(&cluster, 3);
    cluster.nodes[1].kill();
    let said = runbook.follow(("replace-a-machine", &mut cluster, 2), |cluster, what| {
        assert_eq!(what, "start tandem");
        let http = cluster.http(2).to_string();
        cluster.nodes[1] = Node::start_in(cluster.config(2), &http, &fresh_directory("replaced"));
    });
    assert!(said.lines().any(|line| line.starts_with("2     voter")), "{said}");
    cluster.nodes[1].wait_ready();
    calls_echo(&cluster, 2);
    // It is one of three that decide: another one may be lost.
    cluster.nodes[2].kill();
    calls_echo(&cluster, 2);

    // That one is lost with its configuration.
    let refused = cluster.join_by_init(3, 1, &[]).unwrap_err();
    assert!(refused.contains("run `tandem ctl members remove 3` first"), "{refused}");
    types("tandem ctl members remove 2", &cluster, 3);
    cluster.join_by_init(3, 1, &["--replace", "3"]).unwrap();
    calls_echo(&cluster, 3);
}

#[test]
fn damaged_records_raise_an_alarm_and_heal_and_can_be_replaced_by_what_is_written_there() {
    let mut cluster = Cluster::by_init("127.10.5.", 3, |text| text);
    calls_echo(&cluster, 1);
    cluster.nodes[0].end();
    zero_a_page(&cluster.nodes[0].data);
    cluster.starts(1);
    let alarm = |cluster: &Cluster| cluster.metric(1, "tandem_alarm{name=\"records-damaged\"}");
    wait_until("the alarm", Duration::from_secs(30), || alarm(&cluster) == Some(1.0));
    let repairs = |cluster: &Cluster| cluster.metric(1, "tandem_records_repairs_total");
    wait_until("the repair", Duration::from_secs(30), || repairs(&cluster) == Some(1.0));
    tandem_store::Reader::of_node(&cluster.nodes[0].data).check().unwrap();
    cluster.nodes[0].wait_ready();
    calls_echo(&cluster, 1);

    // The procedure for a node that cannot repair itself. The file of node 1 names no other member.
    let said = Runbook::read().follow(("records-damaged", &mut cluster, 1), |cluster, what| {
        if what == "stop tandem" {
            return cluster.nodes[0].end();
        }
        cluster.edit(1, |text| text.replacen("[cluster]\n", "[cluster]\njoin = true\n", 1));
        cluster.starts(1);
    });
    assert!(said.lines().any(|line| line.starts_with("1     voter")), "{said}");
    cluster.nodes[0].wait_ready();
    cluster.records_are(1, 2);
    tandem_store::Reader::of_node(&cluster.nodes[0].data).check().unwrap();
    assert_eq!(alarm(&cluster), Some(0.0));
}

fn leads(cluster: &Cluster, node: usize) {
    wait_until("it leads", Duration::from_secs(30), || {
        let leader = cluster.leader();
        if leader != node {
            // It is typed at the node after the one that is named.
            types(&format!("tandem ctl transfer {node}"), cluster, (leader + 1) % 3 + 1);
        }
        leader == node
    });
}

fn calls_echo(cluster: &Cluster, node: usize) {
    let mut line = Line::new("127.0.0.1", cluster.sip(node));
    let offer = line.sdp("sendrecv");
    line.calls("alice", "echo", &offer);
    let answer = line.repeats_until(&[200], Duration::from_secs(30));
    line.goes_on(&answer);
    line.acks("");
    line.hangs_up();
}
