//! Checks the flows in a node's folder against its configuration.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::Arc;

use tandem_audio::speech;
use tandem_center::flow::{FlowName, Surroundings};
use tandem_database::settings::Database;
use tandem_media::clip::Clip;
use tandem_node::flows::FlowFolder;
use tandem_settings::config::Config;

use crate::cli::screen;
use crate::features::FEATURES;

/// Recorded prompts that flows name and that cannot be played: their callers would hear nothing.
fn silent_prompts(
    folder: &Path,
    around: &Surroundings,
    flows: &BTreeMap<FlowName, Arc<str>>,
) -> Vec<String> {
    let is_named = |name: &&String| flows.values().any(|text| text.contains(name.as_str()));
    let named = around.prompts.iter().flatten().filter(is_named);
    let wrong = named.filter_map(|name| {
        let file = folder.join(name);
        let read = fs::read(&file).map_err(|error| error.to_string());
        let played =
            read.and_then(|bytes| Clip::from_wav(&bytes).map_err(|error| error.to_string()));
        played.err().map(|error| format!("{}: {error}", file.display()))
    });
    wrong.collect()
}

pub(super) fn say_advice(config: &Config, flows: &BTreeMap<FlowName, Arc<str>>) {
    for advice in tandem_node::advice::of_flows(&FEATURES.for_node(), config, flows) {
        screen::say(&format!("advice: {advice}"));
    }
}

/// Returns the errors. Flows that a published configuration has replaced get no advice.
pub(super) fn check_flows(
    config: &Config,
    folder: &Path,
    is_ignored: bool,
) -> anyhow::Result<Vec<String>> {
    let around = Surroundings {
        prompts: Some(speech::files_below(&config.input(&config.prompts.directory))),
        queues: Some(config.queue.iter().map(|queue| queue.id.to_string()).collect()),
        languages: Some(config.speech.voices.keys().cloned().collect()),
        calendars: Some(config.calendar.iter().map(|calendar| calendar.name.to_string()).collect()),
        called: Some(config.called_flows()),
        fax_channels: Some(config.fax_channels()),
        credentials: Some(config.credential_origins()),
        databases: Some(config.all::<Database>().iter().map(|of| of.id.to_string()).collect()),
        services: Some(config.service.iter().map(|service| service.id.to_string()).collect()),
    };
    let mut flows = FlowFolder::new(folder.to_owned());
    flows.look(&around)?;
    let mut problems: Vec<String> = flows.errors().iter().map(ToString::to_string).collect();
    let names = flows.texts();
    if !is_ignored {
        say_advice(config, &names);
    }
    problems.extend(silent_prompts(&config.input(&config.prompts.directory), &around, &names));
    let limited = tandem_node::call_limits::limited_flows(config);
    let unknown = limited.filter(|name| !names.contains_key(*name));
    problems.extend(unknown.map(|name| format!("[[call_limit]]: there is no flow {name}")));
    let numbers = config.number.iter().flat_map(|entry| {
        let flows = entry.all_answers().filter_map(|answers| answers.flow);
        flows.map(|flow| (format!("number {}", entry.number), flow))
    });
    let queues = config.queue.iter().flat_map(|queue| {
        let flows = [&queue.after_flow, &queue.waiting_flow].into_iter().flatten();
        flows.map(|flow| (format!("queue {}", queue.id), flow))
    });
    let named = config.destinations().into_iter();
    let named =
        named.filter_map(|((section, _, key), to)| Some((format!("{section}.{key}"), to.flow()?)));
    let all = numbers.chain(queues).map(|(from, flow)| (from, flow.as_str())).chain(named);
    for (from, flow) in all.filter(|(_, flow)| !names.contains_key(*flow)) {
        let folder = folder.display();
        problems
            .push(format!("{from} leads to flow {flow}, which has errors or is not in {folder}"));
    }
    let whole = config.directory_before_hashing(names);
    for (flow, step, problem) in tandem_settings::config::destination::flow_problems(&whole) {
        problems.push(format!("flow {flow}, step {step}: {problem}"));
    }
    problems.extend(whole.check_size().err().map(|error| error.to_string()));
    Ok(problems)
}
