//! The cost of TLS and SRTP on both legs of a call, against a plain call.
//!
//! SIPp has neither, so a second node stands on both sides of the measured one: it passes SIPp's calls on, and plays
//! the echo that they end at.

use tandem_http::https::authority;

use super::node::{Node, fresh_directory};
use super::report::{Figure, Report};
use super::sipp::{Sipp, percentile};

const OUTER: &str = "127.0.0.21";
const MEASURED: &str = "127.0.0.22";

pub(crate) fn compare(report: &mut Report) {
    let folder = fresh_directory("encrypted");
    authority::make(&folder, &[OUTER, MEASURED].map(str::to_owned).into()).unwrap();
    let start = |ip: &str, other: &str, number: &str, uses_tls: bool| {
        let tls = if uses_tls { ";transport=tls" } else { "" };
        let authority = if uses_tls { "tls_authority = 'authority.pem'" } else { "" };
        let config = format!(
            "[sip]\nudp = ['{ip}:5060']\ntcp = []\ntls_port = 5061\nrequire_authentication = false\n[http]\nlisten = '{ip}:8080'\n\
             [https]\nplain = true\ncertificate = 'certificate.pem'\nkey = 'key.pem'\n\
             [[trunk]]\nname = 'other'\naddress = 'sip:{other}{tls}'\nsources = ['{other}']\n{authority}\n\
             [[number]]\nnumber = 'on'\ntarget = 'sip:{number}@{other}{tls}'\n[[number]]\nnumber = 'echo'\necho = true\n"
        );
        let file = folder.join(format!("{ip}.toml"));
        std::fs::write(&file, config).unwrap();
        Node::start_with(&file, &format!("{ip}:8080"))
    };
    let costs = |uses_tls: bool| {
        let _outer = start(OUTER, MEASURED, "on", uses_tls);
        let node = start(MEASURED, OUTER, "echo", uses_tls);
        let cost = |scenario: &str, load: &[&str]| {
            let before = node.cpu_seconds();
            let is_good = Sipp::call_at(&format!("{OUTER}:5060"), "on", scenario, load).finish();
            if is_good { node.cpu_seconds() - before } else { f64::NAN }
        };
        let setup = cost("uac_b2bua.xml", &["-r", "100", "-m", "1000"]);
        let talk = cost("uac_media.xml", &["-r", "50", "-m", "100", "-d", "15000", "-mp", "12000"]);
        // Each call is 50 packets a second from either side, in and out.
        let relayed = node.metric("tandem_rtp_packets_total") / (100.0 * 15.0 * 200.0);
        println!(
            "TLS and SRTP {uses_tls}: {setup:.2} s without audio, {talk:.2} s with {relayed:.3} of the packets"
        );
        [setup, if relayed > 0.95 { talk } else { f64::NAN }]
    };
    let rounds: Vec<_> = (0..3).map(|_| (costs(false), costs(true))).collect();
    let names = [
        "call with TLS and SRTP on both legs, no audio: multiple of a plain call's CPU time",
        "call with TLS and SRTP on both legs, 15 s of audio: multiple of a plain call's CPU time",
    ];
    for (at, name) in names.into_iter().enumerate() {
        let mut multiples: Vec<f64> =
            rounds.iter().map(|(plain, secure)| secure[at] / plain[at]).collect();
        multiples.sort_by(f64::total_cmp);
        let value = if multiples.iter().any(|one| one.is_nan()) {
            f64::NAN
        } else {
            percentile(&multiples, 0.5)
        };
        report.push(Figure { name, value, unit: "", reach: Some(1.3), less: true, peer: "" });
    }
}
