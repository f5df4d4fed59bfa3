//! `tandem check`: checks a node's file, its flows and this machine, and says what an upgrade changes.
//!
//! It only reads, so the node may be running. A published configuration is read from the data folder.

mod changes;
mod flows;
mod stored;

use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use tandem_http::https::renewal;
use tandem_node::{advice, machine_requirements, ports};
use tandem_settings::address::machine;
use tandem_settings::config::Config;

use super::screen;
use crate::file_passwords;

/// `data` replaces the file's data folder, and must have a node's data.
pub(super) fn run(file: Option<&PathBuf>, data: Option<&Path>) -> anyhow::Result<()> {
    let mut config = super::load(file)?;
    super::run::apply_environment(&mut config)?;
    let is_named = data.is_some();
    config.node.data = stored::current_folder(data.unwrap_or(&config.node.data));
    let center = match stored::center(&config.node.data) {
        Ok(None) if is_named => bail!("{} has no data of a node", config.node.data.display()),
        Ok(None) => {
            let data = config.node.data.display();
            screen::say(&format!(
                "only the file is checked: {data} has no data. Name another folder with --data"
            ));
            None
        }
        Err(error) if !is_named => {
            screen::say(&format!("only the file is checked: {error:#}"));
            None
        }
        read => read?,
    };
    let published = center.as_ref().map(|center| stored::published(&config, center));
    let published = published.transpose()?.flatten();
    let in_force = published.as_ref().unwrap_or(&config);

    renewal::at_start(&config)?;
    say_advice(&config, in_force)?;
    if let Some((published, center)) = published.as_ref().zip(center.as_ref()) {
        flows::say_advice(published, &center.directory().flows);
    }
    let folder = config.input(&config.flows.directory);
    let problems = if folder.is_dir() {
        flows::check_flows(&config, &folder, published.is_some())?
    } else {
        Vec::new()
    };
    problems.iter().for_each(|problem| screen::say(problem));
    if !problems.is_empty() {
        bail!("problems in the flows of {}: {}", folder.display(), problems.len());
    }
    tandem_node::files::keyring(&config)?;
    super::object_store::check(&config)?;
    changes::of(in_force, center.as_ref()).iter().for_each(|line| screen::say(line));
    match file_passwords::check(&config) {
        // The file may belong to a centre whose data is on another machine.
        Err(error) if center.is_none() => screen::say(&format!("for a first start: {error}")),
        checked => drop(checked?),
    }
    screen::say("the configuration and its flows are valid");
    Ok(())
}

fn say_advice(of_file: &Config, in_force: &Config) -> anyhow::Result<()> {
    let machine = machine::addresses().context("the addresses of this machine are not known")?;
    let silent = advice::advice(in_force, &machine);
    let here = silent.iter().map(ToString::to_string);
    let here = here.chain(machine_requirements::of(in_force)).chain(ports::of_others(of_file));
    let here = here.chain(super::optional::missing(in_force));
    here.for_each(|advice| screen::say(&format!("on this machine: {advice}")));
    tandem_node::in_force::file_is_overridden(of_file).into_iter().for_each(screen::say);
    tandem_node::sites::layout::check(in_force).iter().for_each(|line| screen::say(line));
    in_force.fraud_advice().iter().for_each(|advice| screen::say(&format!("advice: {advice}")));
    Ok(())
}
