//! The flow step `notify`, and the channels and templates that flows name.

use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{Flow, Operation, Step, StepKind, StepName, StepVerb};
use tandem_settings::config::Config;

use crate::settings::{Channel, Template};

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
    step_template_unknown(step, id): "step {step} needs the template {id}, which does not exist", "步骤 {step} 使用的模板 {id} 不存在";
}

/// The steps that name a channel or a template which does not exist. Names that come from variables are not checked.
pub(crate) fn broken_references(flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
    let mut problems = Vec::new();
    for (name, step) in &flow.steps {
        let Step::Feature(step) = step else { continue };
        let fixed = |key: &str| step.arguments.get(key)?.as_fixed().map(str::to_owned);
        let (channel, template) = if step.operation == NOTIFY {
            (fixed("channel"), fixed("template"))
        } else {
            (flow.bot(name).and_then(|bot| bot.sms), None)
        };
        let channel = channel.filter(|id| config.find::<Channel>(id).is_none());
        let template = template.filter(|id| config.find::<Template>(id).is_none());
        problems.extend(channel.map(|id| (name.clone(), step_channel_unknown(name, id))));
        problems.extend(template.map(|id| (name.clone(), step_template_unknown(name, id))));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_notice_needs_its_channel_and_its_template() {
        let centre = "queue = [{ id = 'q' }]\nchannel = [{ id = 'web', queue = 'q', chat = {} }]\n\
                      template = [{ id = 'done', text = 'Done.' }]";
        let config = Config::parse(centre, "test.toml".as_ref()).unwrap();
        let broken = |keys: &str| {
            let text = format!(
                "start = 'n'\nsteps.end = {{ do = 'hang_up' }}\n\
                 steps.n = {{ do = 'notify', {keys}, next = 'end', on_failure = 'end' }}"
            );
            let found = broken_references(&Flow::parse("test", &text).unwrap(), &config);
            Vec::from_iter(found.into_iter().map(|(_, problem)| problem.reason.unwrap().name))
        };
        assert_eq!(broken("channel = 'web', template = 'done'"), [""; 0]);
        assert_eq!(broken("channel = 'web', template = '{caller_name}'"), [""; 0]);
        assert_eq!(
            broken("channel = 'sms', template = 'nope'"),
            ["step_channel_unknown", "step_template_unknown"]
        );
    }
}
