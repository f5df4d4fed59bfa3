//! The flow step `notify`, and the channels that flows name.

use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{Flow, Operation, Step, StepKind, StepName, StepVerb};
use tandem_settings::config::Config;

use crate::settings::Channel;

/// Sends a notice.
pub(crate) const NOTIFY: Operation = Operation::new("notify", 5);

tandem_center::flow_step!(StepKind {
    name: "notify",
    verbs: &[StepVerb {
        operation: NOTIFY,
        required: &["channel"],
        one_of: &["template", "text"],
        optional: &["to"],
        table: Some("values"),
        changes_something: true,
    }],
    sets: &[],
    has_save: false,
});

tandem_center::diagnostics! {
    step_channel_unknown(step, id): "step {step} needs the channel {id}, which does not exist", "步骤 {step} 使用的渠道 {id} 不存在";
}

/// The steps that name a channel which does not exist. Names that come from variables are not checked.
pub(crate) fn broken_references(flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
    let problems = flow.steps.iter().filter_map(|(name, step)| {
        let Step::Feature(step) = step else { return None };
        let channel = if step.operation == NOTIFY {
            step.arguments.get("channel")?.as_fixed()?.to_owned()
        } else {
            flow.bot(name)?.sms?
        };
        config
            .find::<Channel>(&channel)
            .is_none()
            .then(|| (name.clone(), step_channel_unknown(name, channel)))
    });
    problems.collect()
}
