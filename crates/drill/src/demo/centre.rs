//! The call centre of the demonstration as files in a folder of its own: one node, or three.
//!
//! Owns the addresses and the configuration. Everything that the nodes write is in that folder, too.

use std::fmt::Write as _;
use std::fs;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};

use super::people::Cast;
use super::{mailbox, settings, trunk};
use crate::solutions::{self, SHOP, Solution};

/// The queue that every solution has, and its number.
pub(super) const OF_SOLUTIONS: &str = "service";

const HTTP_PORT: u16 = 8080;
const SIP_PORT: u16 = 5060;
const CLUSTER_PORT: u16 = 7000;

/// Where one node is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place {
    pub(super) sip: SocketAddr,
    pub(super) http: SocketAddr,
    cluster: SocketAddr,
}

impl Place {
    /// Another one at the same address, with any free ports.
    pub(super) fn beside(self) -> io::Result<Self> {
        let any = || TcpListener::bind((self.sip.ip(), 0));
        let (sip, http) = (any()?, any()?);
        Ok(Self { sip: sip.local_addr()?, http: http.local_addr()?, ..self })
    }

    /// At this address, with the usual ports where nobody has them.
    fn at(ip: Ipv4Addr) -> io::Result<Self> {
        Ok(Self {
            sip: free(ip, SIP_PORT)?,
            http: free(ip, HTTP_PORT)?,
            cluster: free(ip, CLUSTER_PORT)?,
        })
    }
}

/// The places of so many nodes, each at an address of its own from `first` on.
pub(super) fn places(first: Ipv4Addr, count: u32) -> io::Result<Vec<Place>> {
    (0..count).map(|more| Place::at(Ipv4Addr::from(u32::from(first) + more))).collect()
}

/// This port, or any other if somebody has it.
fn free(ip: Ipv4Addr, port: u16) -> io::Result<SocketAddr> {
    let is_free = |port| -> io::Result<SocketAddr> {
        let tcp = TcpListener::bind((ip, port))?;
        let at = tcp.local_addr()?;
        UdpSocket::bind(at)?;
        Ok(at)
    };
    is_free(port).or_else(|_| is_free(0))
}

/// Writes everything into `folder`; the file of each node. `phones` are those of the colleagues, in
/// their order.
pub(super) fn write(
    folder: &Path,
    places: &[Place],
    (phones, trunk, crm): (&[SocketAddr], SocketAddr, &str),
    solution: Option<Solution>,
    speech_models: Option<&Path>,
) -> io::Result<Vec<PathBuf>> {
    fs::create_dir_all(folder.join("flows"))?;
    let service = match solution {
        Some(_) => {
            solutions::serve(solutions::answers_in(folder), (places[0].http.ip(), 0))?.to_string()
        }
        None => String::new(),
    };
    let played = solution.unwrap_or(SHOP);
    played.write(folder, &service)?;
    let shared = played.centre_of_demo().replace(solutions::SERVICE, &service);
    let shared = format!("{shared}\n{}", settings::write(folder, solution, crm)?);
    // The simulated customers live in several countries.
    let shared = shared + "\n[[call_limit]]\nper = \"trunk\"\ninternational = \"allowed\"\n";
    let shared = mailbox::serve(shared.replace(trunk::SHIPPED_ADDRESS, &trunk.to_string()))?;
    let colleagues = colleagues(solution, phones);
    // One core cannot transcribe all simulated calls, and the visitor's must not wait for them.
    let agents: Vec<_> =
        Cast::staff(solution).take(1).map(|of| of.id).chain(["ana", "sue", "admin"]).collect();
    let speech = speech_models
        .map(|models| format!("[speech]\nmodels = {models:?}\ntranscribe_agents = {agents:?}\n\n"));
    let speech = speech.unwrap_or_default();
    let file = |node: usize| {
        let file = folder.join(format!("node{}.toml", node + 1));
        let own = own(folder, places, node);
        fs::write(&file, format!("{own}{speech}{shared}\n{colleagues}")).map(|()| file)
    };
    (0..places.len()).map(file).collect()
}

/// The folder of a node's data.
pub(super) fn data(folder: &Path, node: usize) -> PathBuf {
    folder.join(format!("data{}", node + 1))
}

/// The simulated callers are no trunks. Only this machine can reach the demo.
pub(super) fn own(folder: &Path, places: &[Place], node: usize) -> String {
    let Place { sip, http, cluster } = places[node];
    let mut text = format!(
        "[node]\nid = {}\ndata = {:?}\ndrain_seconds = 0\n\n[sip]\nudp = [\"{sip}\"]\n\
         tcp = [\"{sip}\"]\nrequire_authentication = false\n\n[http]\nlisten = \"{http}\"\n\n",
        node + 1,
        data(folder, node),
    );
    if places.len() == 1 {
        return text;
    }
    let secret = "of a demonstration on loopback";
    let _ = write!(text, "[cluster]\nlisten = \"{cluster}\"\nsecret = \"{secret}\"\n\n");
    for (number, place) in places.iter().enumerate() {
        let _ = write!(
            text,
            "[[cluster.member]]\nid = {}\naddress = \"{}\"\nhttp = \"{}\"\n\n",
            number + 1,
            place.cluster,
            place.http,
        );
    }
    text
}

fn colleagues(solution: Option<Solution>, phones: &[SocketAddr]) -> String {
    let (cast, mut text) = (Cast::of(solution), String::new());
    let teams =
        if solution.is_some_and(|of| of.is_chinese) { ["一组", "二组"] } else { ["A", "B"] };
    for (number, name) in teams.iter().enumerate() {
        let _ = write!(text, "[[team]]\nid = \"team-{number}\"\nname = {name:?}\n\n");
    }
    for (number, (colleague, phone)) in Cast::staff(solution).zip(phones).enumerate() {
        let queues = solution.filter(|_| !colleague.is_outbound()).map(|_| &[OF_SOLUTIONS][..]);
        let id = colleague.id;
        let _ = write!(
            text,
            "[[agent]]\nid = \"{id}\"\nname = {:?}\npassword = \"{id}\"\nqueues = {:?}\n\
             device = \"sip:{id}@{phone}\"\nskills = {{ orders = {} }}\nteam = \"team-{}\"\n\n",
            cast.marked(colleague.name),
            queues.unwrap_or(colleague.queues),
            colleague.orders,
            number % teams.len(),
        );
    }
    // A chat must not keep them or Ana from calls.
    let people: Vec<&str> = cast.colleagues.iter().map(|of| of.id).chain(["ana"]).collect();
    let _ = writeln!(
        text,
        "[[capacity]]\nid = \"simulated\"\npeople = {people:?}\ncall_points = 70\nchats = 1"
    );
    text
}

#[cfg(test)]
mod tests {
    use tandem_settings::config::Config;
    // They bring the sections, steps and permissions that the demos use.
    use {tandem_reports as _, tandem_sales as _, tandem_sign_in as _};

    use super::*;

    const CRM: &str = "http://127.0.0.1:9";

    #[test]
    fn nodes_take_what_is_written() {
        let folder = tempfile::tempdir().unwrap();
        let phones = vec!["127.0.0.1:9".parse().unwrap(); Cast::staff(None).count()];
        for count in [1, 3] {
            let places = places(Ipv4Addr::LOCALHOST, count).unwrap();
            for file in
                write(folder.path(), &places, (&phones, phones[0], CRM), None, Some(folder.path()))
                    .unwrap()
            {
                let config = Config::load(&file).unwrap_or_else(|error| panic!("{error}"));
                assert_eq!(config.agent.len(), phones.len() + 6);
                assert_eq!(config.moves_addresses(), count > 1);
            }
        }
    }

    #[tokio::test]
    async fn the_shop_and_every_solution_call_customers_by_the_simulated_trunk() {
        let folder = tempfile::tempdir().unwrap();
        let (places, at) =
            (places(Ipv4Addr::LOCALHOST, 1).unwrap(), "127.0.0.1:9".parse().unwrap());
        let phones = vec![at; Cast::of(None).colleagues.len()];
        for name in ["shop", "hotline", "etc", "utility", "car", "telesales", "follow-up"] {
            let solution = name.parse().ok().map(Solution::with_shared_samples);
            let files = write(folder.path(), &places, (&phones, at, CRM), solution, None).unwrap();
            let config = Config::load(&files[0]).unwrap_or_else(|error| panic!("{error}"));
            let [trunk] = &config.trunk[..] else { panic!("{name} has not one trunk") };
            assert_eq!((trunk.address.as_str(), &*trunk.prefix), ("sip:127.0.0.1:9", ""), "{name}");
        }
    }
}
