//! What nodes report about a trunk is kept, bounded, and unknown to version 4.

use tandem_center::directory::{OutboundRule, TrunkConfig};
use tandem_center::trunk_status::{ROUTE_BYTES_MAX, TrunkReport, TrunkStatus};
use tandem_center::version::Reads;
use tandem_center::{Center, Command, Directory, Reply, Wire};

use crate::script::{NODE, Script, directory};

fn report(report: TrunkReport) -> Command {
    Command::TrunkReport { trunk: "home".into(), report }
}

fn with_trunk() -> Directory {
    let mut all = directory();
    all.trunks.insert("home".into(), TrunkConfig::default());
    let rule =
        OutboundRule { trunk: "home".into(), prefix: "77".into(), ..all.outbound[0].clone() };
    all.outbound.push(rule);
    all
}

#[test]
fn the_status_of_a_trunk_is_stored_until_the_trunk_is_removed() {
    let mut script = Script::with(with_trunk());
    script.gives(Command::Reads { node: NODE, reads: Reads::HERE, witness: false });
    script.gives(Command::Agree { version: 5, nodes: vec![NODE] });
    let route = Some(Wire::from(&b"route"[..]));
    script.gives(report(TrunkReport::Route(route.clone())));
    script.gives(report(TrunkReport::error(&"名".repeat(200))));
    let last_error = Some((script.center.at(), "名".repeat(133).into()));
    script.gives(report(TrunkReport::RenewalRequested));
    let answered = |request| report(TrunkReport::RenewalAnswered { request, attempted: true });
    assert_eq!(script.gives(answered(2)), Reply::Already, "nobody has asked for it");
    assert_eq!(script.gives(answered(1)), Reply::Done);
    assert_eq!(script.gives(answered(1)), Reply::Already);
    let long = Wire::from(&[0; ROUTE_BYTES_MAX + 1][..]);
    assert!(script.tries(report(TrunkReport::Route(Some(long)))).is_err());

    let (renewals_requested, renewals_answered, renewal_attempted) = (1, 1, true);
    let status =
        TrunkStatus { route, last_error, renewals_requested, renewals_answered, renewal_attempted };
    let stored = Center::load(&script.center.save()).expect("its own state");
    assert_eq!(stored.trunk_status("home"), Some(&status));
    script.gives(Command::Configure(Box::new(directory())));
    assert_eq!(script.center.trunk_status("home"), None);
}

#[test]
fn a_report_is_not_written_for_nodes_of_older_versions() {
    let command = report(TrunkReport::RenewalRequested);
    assert!(command.encode(3).is_err() && command.encode(4).is_err());
    assert_eq!(Command::decode(&command.encode(5).unwrap()), Ok(command));
}
