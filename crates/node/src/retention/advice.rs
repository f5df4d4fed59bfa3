//! Warns of retention rules that do not do what they seem to say.

use tandem_settings::config::Config;
use tandem_settings::config::entries::{Queue, Retention};

use crate::advice::Advice;

pub(crate) fn of(config: &Config) -> Vec<Advice> {
    let (rules, mut found) = (&config.retention, Vec::new());
    for (number, rule) in (1..).zip(rules) {
        let overrules = |(place, other): &(usize, &Retention)| {
            let is_twin = (&other.queue, &other.disposition) == (&rule.queue, &rule.disposition);
            (*place < number || is_twin) && outlasts(other, rule)
        };
        if let Some((longer, _)) = (1..).zip(rules).find(overrules) {
            found.push(advice_retention_overruled(number, longer));
        }
        if let Some(code) = rule.disposition.as_ref().filter(|code| is_unknown(code, &config.queue))
        {
            found.push(advice_retention_unmatched(number, code));
        }
    }
    if config.recording.disk_mb_max.is_some() && !rules.is_empty() {
        found.push(advice_retention_over_limit());
    }
    found.into_iter().map(|message| Advice::new("[[retention]]", message)).collect()
}

/// Whether `other` matches every call that `rule` does, and keeps it longer.
fn outlasts(other: &Retention, rule: &Retention) -> bool {
    let days = |of: &Retention| of.keep_days.map_or(u32::MAX, |days| days.get());
    (other.queue.is_none() || other.queue == rule.queue)
        && (other.disposition.is_none() || other.disposition == rule.disposition)
        && days(other) > days(rule)
}

/// Where no queue lists any dispositions, agents type their own.
fn is_unknown(code: &str, queues: &[Queue]) -> bool {
    let mut known = queues.iter().flat_map(|queue| queue.dispositions.keys()).peekable();
    known.peek().is_some() && known.all(|known| known.as_str() != code)
}

tandem_center::diagnostics! {
    advice_retention_overruled(number, longer):
        "rule {number} deletes nothing, because rule {longer} keeps the same recordings longer. A shorter exception must come first: remove rule {longer}, and add it again if it is the more general one",
        "保留规则 {number} 不会删除任何录音，因为规则 {longer} 对相同录音保留更久。期限较短的例外须排在前面：请删除规则 {longer}，如果它是通用规则，再重新添加";
    advice_retention_unmatched(number, code):
        "rule {number} may match no call, because no queue lists the disposition `{code}`. Use the disposition's code, not its name",
        "保留规则 {number} 可能匹配不到通话，因为没有队列使用结果“{code}”。请填写结果的代码，而不是名称";
    advice_retention_over_limit():
        "[recording] disk_mb_max deletes no recording that these rules keep, so the disk must have room for them all",
        "录音的磁盘限额不会删除保留规则要求保留的录音，请确保磁盘容量足够";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_without_effect_are_named() {
        for (rule, more, expected) in [
            ("disposition = 'dispute'", "", None),
            ("queue = 'sales', keep_days = 7", "", Some("rule 2 deletes nothing")),
            ("disposition = 'Disputed'", "", Some("rule 2 may match no call")),
            (
                "queue = 'sales'",
                "recording.disk_mb_max = 9",
                Some("[recording] disk_mb_max deletes no recording that these rules keep"),
            ),
        ] {
            let text = format!(
                "queue = [{{ id = 'sales', dispositions.dispute = 'Disputed' }}]\n\
                 retention = [{{ keep_days = 30 }}, {{ {rule} }}]\n{more}"
            );
            let found = of(&Config::parse(&text, "test.toml".as_ref()).unwrap());
            let found = found.iter().filter_map(|advice| advice.message.split(',').next());
            assert_eq!(Vec::from_iter(found), Vec::from_iter(expected));
        }
    }
}
