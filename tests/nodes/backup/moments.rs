//! Whatever `backup list` shows can be restored.

use super::{back_up, does, list, refuses, tables};
use crate::support::cluster::Cluster;
use crate::support::fresh_directory;
use crate::support::person::Person;

#[test]
fn each_listed_id_and_time_leads_to_its_backup() {
    let mut cluster = Cluster::by_init("127.11.6.", 1, |text| text);
    let (data, folder) = (cluster.nodes[0].data.clone(), fresh_directory("backups"));
    let sue = Person::at(cluster.http(1), "sue");
    for number in 1..=2 {
        let path = format!("customers/{number:016x}");
        assert_eq!(sue.tries("PUT", &path, r#"{"name":"Alice"}"#).0, 200);
        back_up(&data, &folder, &["--create"]);
    }
    cluster.nodes[0].end();

    let from = folder.to_str().unwrap();
    let customers_with = |option: &str, value: &str| {
        let new = fresh_directory("new").join("data");
        does(&["restore", from, "--data", new.to_str().unwrap(), option, value]);
        tables(&new)["customer"].len()
    };
    let listed = list(&folder);
    assert_eq!(listed.lines().count(), 2);
    for (line, customers) in listed.lines().zip(1..) {
        let words = Vec::from_iter(line.split_whitespace());
        assert_eq!(customers_with("--at", words[0]), customers, "{line}");
        assert_eq!(customers_with("--backup", words[4]), customers, "{line}");
        for time in words[5..].iter().filter(|word| word.ends_with('Z')) {
            assert!(customers_with("--at", time) >= customers, "{line}");
        }
    }
    let new = fresh_directory("new").join("data");
    let said = refuses(&["restore", from, "--data", new.to_str().unwrap(), "--backup", "monday"]);
    assert!(said.contains("there is no backup monday"), "{said}");
}
