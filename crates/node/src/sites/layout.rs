//! The voters by site, and which site's loss the cluster survives.
//!
//! A running node saves the layout in its data folder, because `tandem check` asks no node and a configuration
//! file need not name all members.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{fs, io};

use serde::{Deserialize, Serialize};
use tandem_settings::config::Config;
use tandem_settings::config::sections::{Member, MemberRole};

const FILE: &str = "sites.json";

/// The site and role of a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placed {
    /// All members without one share a site.
    pub site: Option<String>,
    /// Whether it only votes.
    pub is_witness: bool,
}

/// The voters by their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout(pub(super) BTreeMap<u64, Placed>);

/// What `tandem check` says about sites. Nothing if there are none.
#[must_use]
pub fn check(config: &Config) -> Vec<String> {
    let path = config.node.data.join(FILE);
    let saved = fs::read(&path).and_then(|bytes| Ok(serde_json::from_slice::<Layout>(&bytes)?));
    let mut layout = Layout::of(&config.cluster.member);
    let source = match saved {
        Ok(saved) => {
            // This node's own site may just have been edited.
            let own = layout.0.remove_entry(&config.node.id.get().into());
            layout = saved;
            layout.0.extend(own);
            "as this node last saw the cluster".to_owned()
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => "by this file".to_owned(),
        Err(error) => format!("by this file, as {} cannot be read ({error})", path.display()),
    };
    let lines = layout.verdicts().into_iter().chain(layout.unknown_sites(config));
    let mut lines: Vec<String> = lines.map(|line| format!("  {line}")).collect();
    if !lines.is_empty() {
        lines.insert(0, format!("sites, {source}:"));
    }
    lines
}

impl Layout {
    /// Of the members in a configuration.
    #[must_use]
    pub fn of(members: &[Member]) -> Self {
        let placed = |member: &Member| Placed {
            site: member.site.as_ref().map(ToString::to_string),
            is_witness: member.role == MemberRole::Witness,
        };
        Self(members.iter().map(|member| (member.id.get().into(), placed(member))).collect())
    }

    fn has_sites(&self) -> bool {
        self.0.values().any(|member| member.site.is_some())
    }

    pub(super) fn save(&self, data: &Path) -> io::Result<()> {
        let path = data.join(FILE);
        if !self.has_sites() && !path.exists() {
            return Ok(());
        }
        let new = path.with_extension("new");
        fs::write(&new, serde_json::to_vec(self)?)?;
        fs::rename(new, path)
    }

    /// A line for each site, which says whether the cluster survives its loss.
    #[must_use]
    pub fn verdicts(&self) -> Vec<String> {
        let sites: BTreeSet<_> = self.0.values().map(|member| member.site.as_deref()).collect();
        sites.into_iter().filter(|_| self.has_sites()).map(|site| self.verdict(site)).collect()
    }

    fn verdict(&self, site: Option<&str>) -> String {
        let (lost, left): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|(_, member)| member.site.as_deref() == site);
        let nodes: Vec<String> = lost.iter().map(|(id, _)| format!("node {id}")).collect();
        let name = format!("{} ({})", site.unwrap_or("the unnamed site"), nodes.join(", "));
        let (votes, all) = (left.len(), self.0.len());
        let why = if left.iter().all(|(_, member)| member.is_witness) {
            "no other site takes calls. Add a node at another site".to_owned()
        } else if votes <= all / 2 {
            let advice = match lost.len() - votes {
                0 => "a witness at a separate site".to_owned(),
                more => format!("{} members at other sites", more + 1),
            };
            format!("that leaves {votes} of {all} votes, which is no majority. Add {advice}")
        } else {
            return format!("the cluster survives the loss of {name}");
        };
        format!("the cluster would NOT survive the loss of {name}: {why}")
    }

    /// A line for each site that the configuration uses and at which no node takes calls.
    pub(super) fn unknown_sites(&self, config: &Config) -> Vec<String> {
        let assigned = config.site_assignments();
        let mut used: BTreeSet<&str> =
            assigned.agents.values().chain(assigned.trunks.values()).map(|site| &**site).collect();
        let rules = config.number.iter().flat_map(|number| &number.when);
        used.extend(rules.filter_map(|rule| Some(rule.site.as_ref()?.as_str())));
        used.retain(|site| {
            self.0.values().all(|of| of.is_witness || of.site.as_deref() != Some(site))
        });
        let line = |site| {
            format!(
                "an agent, trunk or routing rule names the site {site}, where no node takes calls"
            )
        };
        used.into_iter().map(line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Members at these sites. Those at `w` are witnesses.
    fn fatal(sites: &str) -> Vec<String> {
        let placed = |site: char| Placed { site: Some(site.to_string()), is_witness: site == 'w' };
        let verdicts = Layout((1..).zip(sites.chars().map(placed)).collect()).verdicts();
        let prefix = "the cluster would NOT survive the loss of ";
        verdicts.iter().filter_map(|line| Some(line.strip_prefix(prefix)?.to_owned())).collect()
    }

    #[test]
    fn a_site_may_be_lost_if_a_majority_with_calls_is_left() {
        assert_eq!(
            ["abw", "aabbw", "abc", "ab", "aabw"].map(|of| fatal(of).len()),
            [0, 0, 0, 2, 1]
        );
        let larger = "a (node 1, node 2): that leaves 1 of 3 votes, which is no majority. Add 2 \
                      members at other sites";
        assert_eq!(fatal("aab"), [larger]);
        assert!(fatal("aaw")[0].contains("no other site takes calls"));
    }
}
