//! `[[trunk.rewrite]]`: rules that change a number by pattern before a trunk is sent it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::{REWRITES_MAX, Rewrite};

use super::Config;
use super::check::Checker;
use super::trunk::Trunk;
use super::types::{Dialled, StripCount};

/// Exceptions in all rules of a trunk. More are refused. So many of 7 digits fit into one request to the API.
const EXCEPTIONS_MAX: usize = 25_000;

/// Characters of a pattern or an exception.
const CHARACTERS_MAX: usize = 64;

/// Changes the numbers that match a pattern, after `strip_prefix` and `add_prefix`. A trunk has at most 100 rules, and the
/// first that matches applies. Emergency calls are not rewritten.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RewriteRule {
    /// Matches the whole number, such as `1[3-9]XXXXXXXXX`: `X` is any digit, `Z` is 1 to 9, `N` is 2 to 9, `[3-57]` is
    /// one of those digits, and a final `.` is one or more characters.
    pub pattern: String,
    /// The rule skips numbers that begin with one of these. A trunk's rules can have 25,000 together.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<String>,
    /// How many characters are removed from the front. A `+` counts as one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub strip: Option<StripCount>,
    /// What is put in front after that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub add: Option<Dialled>,
    /// Whether the result goes on to the following rules.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub continues: bool,
}

tandem_center::diagnostics! {
    rewrite_pattern_invalid(rule, pattern):
        "rule {rule}: \"{pattern}\" is not a pattern. Use digits, +, X (any digit), Z (1-9), N (2-9), sets such as [3-9], and a final dot for any further digits",
        "规则 {rule}：“{pattern}”不是有效的号码模式。可使用数字、+、X（任意数字）、Z（1-9）、N（2-9）、[3-9] 这样的范围，以及末尾的点（后续任意位）";
    rewrite_exception_invalid(rule, value):
        "rule {rule}: the exception \"{value}\" is not the beginning of a number. Write digits, such as 1380100",
        "规则 {rule}：例外“{value}”不是号码的开头。请填写数字，例如 1380100";
    rewrite_rules_too_many(max): "a trunk can have at most {max} rewrite rules", "每条中继最多 {max} 条号码变换规则";
    rewrite_exceptions_too_many(count, max):
        "the trunk's rules have {count} exceptions, but at most {max} are allowed. A shorter beginning can replace all that start with it",
        "该中继的规则共有 {count} 个例外号段，最多允许 {max} 个。可用较短的号段代替以它开头的所有号段";
}

impl RewriteRule {
    pub(super) fn of_directory(&self) -> Rewrite {
        Rewrite {
            pattern: self.pattern.as_str().into(),
            except: self.except.iter().map(|beginning| beginning.as_str().into()).collect(),
            strip: self.strip.map_or(0, StripCount::get),
            add: self.add.as_ref().map_or("", Dialled::as_str).into(),
            continues: self.continues,
        }
    }

    /// The wrong key, and why. People count rules from 1.
    fn problem(&self, place: usize) -> Option<(&'static str, Diagnostic)> {
        let quoted = |text: &str| format!("{text:.CHARACTERS_MAX$}");
        if self.pattern.len() > CHARACTERS_MAX || !Rewrite::is_pattern(&self.pattern) {
            return Some(("pattern", rewrite_pattern_invalid(place + 1, quoted(&self.pattern))));
        }
        let is_beginning = |text: &str| {
            (1..=CHARACTERS_MAX).contains(&text.len())
                && text.bytes().all(|byte| byte.is_ascii_digit() || b"+*#".contains(&byte))
        };
        let wrong = self.except.iter().find(|text| !is_beginning(text))?;
        Some(("except", rewrite_exception_invalid(place + 1, quoted(wrong))))
    }
}

impl Trunk {
    /// Whether the digits that staff dial to choose this trunk are taken off, at least for some numbers.
    #[must_use]
    pub fn removes_prefix(&self) -> bool {
        let removes = |rule: &RewriteRule| {
            rule.pattern.starts_with(&self.prefix) && rule.strip.is_some_and(|it| it.get() > 0)
        };
        self.strip_prefix || self.rewrite.iter().any(removes)
    }
}

impl Checker<'_> {
    pub(super) fn check_rewrites(&mut self, config: &Config) {
        for (index, Trunk { rewrite, .. }) in config.trunk.iter().enumerate() {
            let whole = ("trunk", Some(index), "rewrite");
            if rewrite.len() > REWRITES_MAX {
                self.note(whole, rewrite_rules_too_many(REWRITES_MAX));
            }
            let exceptions: usize = rewrite.iter().map(|rule| rule.except.len()).sum();
            if exceptions > EXCEPTIONS_MAX {
                self.note(whole, rewrite_exceptions_too_many(exceptions, EXCEPTIONS_MAX));
            }
            for (place, rule) in rewrite.iter().enumerate() {
                if let Some((key, problem)) = rule.problem(place) {
                    self.note(("trunk", Some(index), &format!("rewrite.{place}.{key}")), problem);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::path::Path;

    use super::*;

    const TRUNK: &str = "[[trunk]]\nname = 't'\naddress = 'sip:192.0.2.1'\nprefix = '9'\n\
                         strip_prefix = true\n";

    fn exceptions(count: usize) -> String {
        let all = Vec::from_iter((0..count).map(|at| (1_380_000 + at).to_string()));
        format!("except = {all:?}")
    }

    #[test]
    fn mobiles_of_other_towns_get_a_zero_in_every_notation() {
        let text = format!(
            "{TRUNK}rewrite = [
               {{ pattern = '+861[3-9]XXXXXXXXX', strip = 3, continues = true }},
               {{ pattern = '01[3-9]XXXXXXXXX', strip = 1, continues = true }},
               {{ pattern = '1[3-9]XXXXXXXXX', add = '0', {} }},
               {{ pattern = '+86.', strip = 3, add = '0' }},
               {{ pattern = '0139.', add = 'never' }},
             ]",
            exceptions(EXCEPTIONS_MAX).replace("\"139", "\"159")
        );
        let config = Config::parse(&text, Path::new("test.toml")).unwrap();
        let directory = config.directory(BTreeMap::new());
        assert_eq!(directory.check(), Ok(()));
        for (dialled, sent) in [
            ("913912345678", "013912345678"),
            ("9013912345678", "013912345678"),
            ("9+8613912345678", "013912345678"),
            ("913801001234", "13801001234"),
            ("9013801001234", "13801001234"),
            ("9+8613801001234", "13801001234"),
            ("9+861055501234", "01055501234"),
            ("955501234", "55501234"),
        ] {
            assert_eq!(&*directory.sent(&directory.outbound[0], dialled), sent, "{dialled}");
        }
    }

    #[test]
    fn a_mistake_is_reported_at_its_line() {
        let rule = |keys: &str| format!("[[trunk.rewrite]]\npattern = 'X.'\n{keys}");
        let list = |rules: String| format!("rewrite = [{rules}]");
        let many = format!("{{ pattern = 'X.', {} }}", exceptions(EXCEPTIONS_MAX + 1));
        for (rules, line, code) in [
            (list("{ pattern = '_1X.' }".to_owned()), 6, "rewrite_pattern_invalid"),
            (rule("[[trunk.rewrite]]\npattern = '^1[0-9]+$'"), 9, "rewrite_pattern_invalid"),
            (rule("except = ['138', '139 0100']"), 8, "rewrite_exception_invalid"),
            (rule("except = ['']"), 8, "rewrite_exception_invalid"),
            (rule("add = '0@host'"), 8, "value_not_a_number"),
            (list(many), 6, "rewrite_exceptions_too_many"),
            (list("{ pattern = 'X.' },".repeat(REWRITES_MAX + 1)), 6, "rewrite_rules_too_many"),
        ] {
            let text = format!("{TRUNK}{rules}");
            let error = Config::parse(&text, Path::new("test.toml")).map(drop).unwrap_err();
            let problem = &error.problems[0];
            let found = (problem.at.unwrap().0, problem.reason.as_ref().unwrap().name);
            assert_eq!(found, (line, code));
        }
    }
}
