//! Whom the gate of node 2 admits as node 1.

use tandem_cluster::NodeId;
use tandem_cluster::identity::Direction::{Accepted, Dialled};
use tandem_cluster::identity::{
    Beginning, ClusterId, Direction, Gate, Identity, Liveness, Refusal, View,
};

const CLUSTER: ClusterId = ClusterId { id: 7, founded_at: 1_000 };
const SILENT: Liveness = Liveness { echoed: None, is_gone: false };

fn view(voters: &[NodeId], learners: &[NodeId], index: u64) -> View {
    View { voters: voters.to_vec(), learners: learners.to_vec(), index, has_leader: true }
}

fn three() -> View {
    view(&[1, 2, 3], &[], 10)
}

fn gate(node: NodeId, identity: Identity, view: View) -> Gate {
    let mut gate = Gate::new(node, identity, 0);
    gate.set_view(view);
    gate
}

fn founder(node: NodeId, cluster: ClusterId, view: View) -> Gate {
    gate(node, Identity::at_start(None, Beginning::Founds(cluster), node), view)
}

fn empty(token: u64) -> Gate {
    gate(1, Identity::at_start(None, Beginning::Joins, token), View::default())
}

/// A new process on this directory, or on one of release 1.0.
fn started(node: NodeId, on: Option<&Gate>, (token, log_end): (u64, u64), view: View) -> Gate {
    let beginning = Beginning::Continues { log_end, is_alone: view.voters == [node] };
    gate(node, Identity::at_start(on.map(|on| on.identity().clone()), beginning, token), view)
}

fn echoed(at: u64) -> Liveness {
    Liveness { echoed: Some(at), is_gone: false }
}

fn meet(
    judge: &mut Gate,
    peer: &Gate,
    (now, direction): (u64, Direction),
    liveness: Liveness,
) -> Result<(), Refusal> {
    let card = peer.card(judge.card(0).node);
    judge.admit(now, (card.node, Some(&card)), direction, liveness)
}

/// Node 2, which has found node 1 at its address.
fn acquainted() -> (Gate, Gate) {
    let (mut judge, first) = (founder(2, CLUSTER, three()), founder(1, CLUSTER, three()));
    assert_eq!(meet(&mut judge, &first, (0, Dialled), SILENT), Ok(()));
    (judge, first)
}

#[test]
fn the_younger_single_node_is_told_to_go_and_never_the_cluster() {
    let younger = ClusterId { id: 8, founded_at: 2_000 };
    for mut real in [acquainted().0, started(2, None, (22, 50), three())] {
        let mut second = founder(1, younger, view(&[1], &[], 1));
        assert_eq!(meet(&mut real, &second, (5_000, Dialled), SILENT), Err(Refusal::SecondCluster));
        assert_eq!(meet(&mut second, &real, (5_000, Accepted), SILENT), Err(Refusal::OtherCluster));
        assert_eq!(second.admit(5_000, (3, None), Accepted, SILENT), Err(Refusal::OtherCluster));
        assert!(Refusal::SecondCluster.is_final(&real.card(1)));
        assert!(!Refusal::OtherCluster.is_final(&second.card(2)));
        real.set_view(View { has_leader: false, ..three() });
        assert!(!Refusal::SecondCluster.is_final(&real.card(1)));
    }
    let older = founder(1, ClusterId { id: 8, founded_at: 500 }, view(&[1], &[], 1));
    for other in [older, founder(1, younger, three())] {
        let refused = meet(&mut acquainted().0, &other, (5_000, Dialled), SILENT);
        assert_eq!(refused, Err(Refusal::OtherCluster));
    }
}

#[test]
fn a_clone_is_named_once_the_real_node_has_answered_beside_it() {
    let (mut judge, real) = acquainted();
    // The second is a copy from before the upgrade, which has made up its own identity.
    let mut legacy = (started(2, None, (22, 50), three()), started(1, None, (11, 50), three()));
    meet(&mut legacy.0, &legacy.1, (0, Dialled), SILENT).unwrap();
    for (judge, real, copy) in [(&mut judge, &real, Some(&real)), (&mut legacy.0, &legacy.1, None)]
    {
        let clone = started(1, copy, (99, 60), three());
        assert_eq!(meet(judge, &clone, (5_000, Accepted), echoed(4_950)), Err(Refusal::Contested));
        assert_eq!(meet(judge, &clone, (5_200, Accepted), echoed(5_150)), Err(Refusal::Clone));
        assert_eq!(judge.admitted(), [(1, Some(real.identity().run))]);
    }
}

#[test]
fn a_restart_is_admitted_when_the_old_process_is_gone_or_silent() {
    let gone = Liveness { is_gone: true, ..echoed(4_950) };
    for (now, liveness) in [(5_010, gone), (5_950, echoed(4_950))] {
        let (mut judge, first) = acquainted();
        let again = started(1, Some(&first), (11, 50), three());
        let early = meet(&mut judge, &again, (5_000, Accepted), echoed(4_950));
        assert_eq!(early, Err(Refusal::Contested));
        assert_eq!(meet(&mut judge, &again, (now, Accepted), liveness), Ok(()));
        assert!(!judge.is_admitted(1, Some(first.identity().run)));
    }
}

#[test]
fn a_clone_that_came_while_the_real_node_was_down_does_not_keep_it_out() {
    let (mut judge, first) = acquainted();
    let [clone, real] = [99, 11].map(|token| started(1, Some(&first), (token, 50), three()));
    assert_eq!(meet(&mut judge, &clone, (5_000, Accepted), SILENT), Ok(()));
    assert_eq!(meet(&mut judge, &real, (5_100, Dialled), SILENT), Ok(()));
    assert_eq!(meet(&mut judge, &clone, (5_200, Accepted), SILENT), Err(Refusal::Contested));
    assert_eq!(meet(&mut judge, &clone, (5_400, Accepted), echoed(5_350)), Err(Refusal::Clone));
}

#[test]
fn after_its_own_start_a_node_asks_at_the_address_first() {
    let (before, real) = acquainted();
    let mut judge = started(2, Some(&before), (22, 50), three());
    let clone = started(1, Some(&real), (99, 50), three());
    assert_eq!(meet(&mut judge, &clone, (10, Accepted), SILENT), Err(Refusal::Contested));
    assert_eq!(meet(&mut judge, &real, (20, Accepted), SILENT), Ok(()));
}

#[test]
fn an_old_copy_is_refused_also_after_a_restart_of_the_judge() {
    let (mut judge, first) = acquainted();
    let later = started(1, Some(&first), (11, 50), three());
    meet(&mut judge, &later, (5_000, Dialled), SILENT).unwrap();
    let mut judge = started(2, Some(&judge), (22, 90), three());
    let copy = started(1, Some(&first), (99, 50), three());
    assert_eq!(meet(&mut judge, &copy, (10, Dialled), SILENT), Err(Refusal::Stale));
    let single = started(1, Some(&later), (98, 5), view(&[1], &[], 1));
    assert_eq!(meet(&mut judge, &single, (10, Dialled), SILENT), Err(Refusal::Stale));
    let with_longer_log = started(1, Some(&first), (97, 51), three());
    assert_eq!(meet(&mut judge, &with_longer_log, (10, Dialled), SILENT), Ok(()));
}

#[test]
fn an_emptied_voter_returns_only_by_being_removed_and_added() {
    let ((mut judge, old), (mut absent, _), mut new) = (acquainted(), acquainted(), empty(11));
    assert_eq!(meet(&mut judge, &new, (5_000, Dialled), SILENT), Err(Refusal::Emptied));
    judge.set_view(view(&[2, 3], &[], 11));
    meet(&mut new, &judge, (5_100, Dialled), SILENT).unwrap();
    assert_eq!(new.identity().cluster, None);
    judge.set_view(view(&[2, 3], &[1], 12));
    assert_eq!(meet(&mut judge, &new, (5_200, Dialled), SILENT), Ok(()));
    meet(&mut new, &judge, (5_200, Accepted), SILENT).unwrap();
    assert_eq!(new.identity().cluster, Some(CLUSTER));

    new.set_view(view(&[1, 2, 3], &[], 13));
    assert_eq!(meet(&mut absent, &new, (5_300, Accepted), echoed(5_250)), Ok(()));
    let old = started(1, Some(&old), (12, 500), three());
    assert_eq!(meet(&mut judge, &old, (9_000, Accepted), SILENT), Err(Refusal::Stale));
}

#[test]
fn members_of_release_1_0_are_upgraded_one_by_one() {
    // The second cluster began with this release, and had the older member from the start.
    for mut judge in [started(2, None, (22, 50), three()), founder(2, CLUSTER, three())] {
        assert_eq!(judge.admit(0, (1, None), Dialled, SILENT), Ok(()));
        let mut upgraded = started(1, None, (11, 50), three());
        assert_eq!(meet(&mut upgraded, &judge, (0, Accepted), SILENT), Ok(()));
        assert_eq!(meet(&mut judge, &upgraded, (5_000, Dialled), SILENT), Ok(()));
        assert_eq!(upgraded.identity().cluster, judge.identity().cluster);
        assert_eq!(judge.admit(9_000, (1, None), Dialled, SILENT), Ok(()), "and rolled back");
    }
}
