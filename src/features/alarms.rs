//! The alarms agree with the rules for Prometheus and with the runbook.

use std::collections::BTreeSet;

use tandem_protocol::alarm::{Kind, Severity};

#[test]
fn the_rules_of_prometheus_page_for_what_pages() {
    let root = env!("CARGO_MANIFEST_DIR");
    let rules = std::fs::read_to_string(format!("{root}/grafana/alerts.yml")).unwrap();
    let lists: Vec<&str> = rules.split("tandem_alarm{name=~\"").skip(1).collect();
    // They are the cluster's, and have a rule for all nodes together.
    let of_all = ["node-missed", "no-leader", "nobody-serves-a-queue", "callers-wait"];
    let named = |severity| {
        let of = Kind::all().map(Kind::facts).filter(|of| of.severity == severity);
        let names = of.map(|facts| facts.name).filter(|name| !of_all.contains(name));
        names.map(str::to_owned).collect::<BTreeSet<String>>()
    };
    for (list, severity) in lists.iter().zip([Severity::Page, Severity::Ticket]) {
        let list = list.split('"').next().unwrap_or_default().split('|');
        assert_eq!(list.map(str::to_owned).collect::<BTreeSet<_>>(), named(severity));
    }
    assert_eq!(lists.len(), 2);
}

#[test]
fn every_alarm_has_a_name_of_its_own_and_stands_in_the_documents() {
    let root = env!("CARGO_MANIFEST_DIR");
    let text = std::fs::read_to_string(format!("{root}/docs/operate/runbook.md")).unwrap();
    let names = Vec::from_iter(Kind::all().map(|kind| kind.facts().name));
    for name in &names {
        assert!(text.contains(&format!("| `{name}` |")), "{name} is not in runbook.md");
    }
    assert_eq!(BTreeSet::from_iter(&names).len(), names.len());
}
