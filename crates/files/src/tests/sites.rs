//! The two copies of a file are at different sites.

use super::site::Site as Cluster;

/// Nodes 1 and 2 are in the north, and node 3 is in the south.
fn assign_sites(cluster: &Cluster) {
    let sites = [(1, "north".into()), (2, "north".into()), (3, "south".into())];
    (1..=3).for_each(|node| cluster.at(node).set_sites(sites.clone().into()));
}

#[tokio::test]
async fn copies_go_to_another_site_and_catch_up_after_its_outage() {
    let cluster = Cluster::of(3).await;
    let mut files = vec![cluster.put(1, b"from before there were sites").await];
    assign_sites(&cluster);
    assert_eq!(cluster.holders(cluster.put(1, b"new").await), [1, 3]);
    cluster.set_down(3, true);
    for number in 0..8 {
        files.push(cluster.put(1, &[number]).await);
    }
    assert!(files.iter().all(|hash| cluster.holders(*hash) == [1, 2]));
    assert_eq!(cluster.pass(1, None).await.under_replicated, 10);
    cluster.set_down(3, false);
    assert_eq!(cluster.pass(1, None).await.copied, 9);
    for node in [3, 2, 1] {
        let report = cluster.pass(node, None).await;
        assert_eq!((report.copied, report.under_replicated), (0, 0));
    }
    assert!(files.iter().all(|hash| matches!(cluster.holders(*hash)[..], [1 | 2, 3])));
}
