//! Calls prefer agents and trunks at their own site, and service addresses stay where they work.

use tandem_center::directory::Strategy;
use tandem_center::sites::{Assignments, IDLE_LEAD_SECONDS, Location, SitesCommand};
use tandem_center::{CallId, Center, Command, Directory, HomeId, NodeId, Reply, Seen, Wire};

use crate::script::{NODE, Script, agent, directory, queue};
use crate::trunks::{ana_calls, goes_by, trunks};

const NEIGHBOUR: NodeId = NodeId(2);
const SOUTH: NodeId = NodeId(3);

fn up(node: NodeId) -> Command {
    let homes = vec![(HomeId::first_of(node), Wire::from(&b"address"[..]))];
    Command::NodeUp { node, homes, sockets_are_lost: false }
}

fn lost(node: NodeId) -> Command {
    Command::NodeLost { node, silent_ms: 0 }
}

fn locate(node: NodeId, site: &str, network: &str) -> Command {
    let (site, network) = (Some(site.into()), Some(network.into()));
    let location = Location { site, network, public_address: None };
    Command::Sites(Box::new(SitesCommand::Locate(node, location)))
}

/// Nodes 1 and 2, bob and the trunk `third` are in the north. Node 3, ana and the other trunks are in the south.
fn two_sites(directory: Directory) -> Script {
    let mut script = Script::of_version(5, directory);
    for (node, site) in [(NODE, "north"), (NEIGHBOUR, "north"), (SOUTH, "south")] {
        script.gives(up(node));
        script.gives(locate(node, site, site));
    }
    let trunks = [("first", "south"), ("second", "south"), ("third", "north")];
    script.gives(Command::Sites(Box::new(SitesCommand::Assign(Assignments {
        agents: [(agent("ana"), "south".into()), (agent("bob"), "north".into())].into(),
        trunks: trunks.map(|(trunk, site)| (trunk.into(), site.into())).into(),
    }))));
    script
}

fn calls_north(script: &mut Script) -> CallId {
    let mut arrived = script.arrived("echo");
    arrived.home = Some((HomeId::first_of(NODE), 0));
    let call = arrived.call;
    script.gives(Command::Arrived(Box::new(arrived)));
    call
}

fn holders(script: &Script) -> Vec<u64> {
    script.center.homes().map(|(_, home)| home.holder.0).collect()
}

fn place(script: &Script, call: CallId) -> (NodeId, Option<HomeId>) {
    (script.call(call).owner, script.call(call).home)
}

#[test]
fn a_caller_gets_a_local_agent_unless_a_remote_one_is_idle_much_longer() {
    for (strategy, lead, expected) in [
        (Strategy::LongestIdle, IDLE_LEAD_SECONDS - 5, ["bob", "ana"]),
        (Strategy::LongestIdle, IDLE_LEAD_SECONDS, ["ana", "bob"]),
        (Strategy::FewestCalls, 1, ["bob", "ana"]),
        (Strategy::RoundRobin, 1, ["ana", "bob"]),
    ] {
        let mut all = directory();
        all.queues.get_mut(&queue("sales")).unwrap().strategy = strategy;
        let mut script = two_sites(all);
        script.is_ready("ana");
        script.after_seconds(lead);
        script.is_ready("bob");
        let calls = [script.dials("sales"), script.dials("sales")];
        assert_eq!(calls.map(|call| script.offered_to(call).unwrap()), expected, "{strategy:?}");
    }
}

#[test]
fn a_local_trunk_is_preferred_within_its_priority_only() {
    for (priority, expected) in [(2, "third"), (3, "first")] {
        let mut all = trunks();
        let first = all.trunks.get_mut("first").unwrap();
        (first.priority, first.weight) = (2, 100);
        all.trunks.get_mut("second").unwrap().priority = priority;
        let third = all.trunks.get_mut("third").unwrap();
        (third.priority, third.weight) = (priority, 1);
        let mut script = two_sites(all);
        script.is_ready("ana");
        let call = ana_calls(&mut script);
        assert_eq!(&*goes_by(&script, call, 1).unwrap().0, expected);
    }
}

#[test]
fn calls_of_a_lost_site_move_without_their_addresses() {
    let mut script = two_sites(directory());
    let call = calls_north(&mut script);
    script.gives(lost(NODE));
    assert_eq!(place(&script, call), (NEIGHBOUR, Some(HomeId::first_of(NODE))));
    script.gives(lost(NEIGHBOUR));
    assert_eq!(place(&script, call), (SOUTH, Some(HomeId::first_of(SOUTH))));
    assert_eq!(holders(&script), [2, 2, 3]);
    script.gives(up(NODE));
    assert_eq!((holders(&script), script.call(call).owner), (vec![1, 1, 3], SOUTH));
}

#[test]
fn addresses_move_between_sites_that_share_a_network() {
    let mut script = two_sites(directory());
    script.gives(locate(SOUTH, "south", "north"));
    script.gives(lost(NODE));
    script.gives(lost(NEIGHBOUR));
    assert_eq!(holders(&script), [3, 3, 3]);
}

#[test]
fn the_last_node_of_a_site_drains_call_by_call() {
    let mut script = two_sites(directory());
    let call = calls_north(&mut script);
    script.gives(Command::Drain { node: NODE });
    assert_eq!(script.center.next_owner(script.call(call)), None, "it moves with its address");
    script.gives(lost(NEIGHBOUR));
    assert_eq!(script.gives(Seen::HandedOver.of(call)), Reply::Done);
    assert_eq!(place(&script, call), (SOUTH, Some(HomeId::first_of(SOUTH))));
    assert_eq!(holders(&script), [1, 1, 3]);
}

#[test]
fn sites_are_stored_and_wait_for_version_5() {
    let script = two_sites(directory());
    assert_eq!(Center::load(&script.center.save()).unwrap().sites(), script.center.sites());
    assert_eq!([3, 4, 5].map(|of| locate(NODE, "a", "a").encode(of).is_ok()), [false, false, true]);
}
