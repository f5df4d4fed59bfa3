//! `follow_me`: a person's mobile that rings for their direct calls, in addition to their phone.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use tandem_center::Directory;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::Mobile;
use tandem_center::emergency::Routes;

use super::check::Checker;
use super::destination::{OUTSIDE_DIGITS_MIN, mobile_not_outside};
use super::entries::Agent;
use super::{Config, messages};

tandem_center::diagnostics! {
    follow_me_is_emergency(number):
        "{number} is an emergency number: enter the person's mobile number", "{number} 是紧急号码：请填写此人的手机号码";
    follow_me_too_short(number):
        "{number} is too short for a mobile number", "{number} 太短，不是手机号码";
    follow_me_is_only_phone(number):
        "{number} is already this person's only phone, so it cannot ring in addition to it: remove one of the two",
        "{number} 已用于代替此人的话机，不能再设为随行手机：请删除其中一项";
}

impl Agent {
    /// None while the person is suspended.
    pub(super) fn second_phone(&self) -> Option<Mobile> {
        let number = self.follow_me.as_ref().filter(|_| !self.suspended)?;
        Some(Mobile { number: number.as_str().into(), rings_together: !self.follow_me_after_phone })
    }
}

impl Checker<'_> {
    /// Asks the dial plan, so the rest of the configuration must be valid.
    pub(super) fn check_follow_me(&mut self, config: &Config) {
        let plan = LazyCell::new(|| (config.dial_plan(BTreeMap::new()), config.emergency_routes()));
        for (index, person) in config.agent.iter().enumerate() {
            let Some(number) = &person.follow_me else { continue };
            let problem = if person.mobile == person.follow_me {
                Some(follow_me_is_only_phone(number))
            } else {
                problem(number.as_str(), &plan.0, &plan.1)
            };
            if let Some(problem) = problem {
                self.note(("agent", Some(index), "follow_me"), problem);
            }
        }
    }
}

fn problem(number: &str, plan: &Directory, emergency: &Routes) -> Option<Diagnostic> {
    let way = plan.way_of_dialled(number);
    let reaches_emergency_service = way.as_ref().is_some_and(|way| {
        let mut rules = plan.ways(&way.prefix);
        rules.any(|(rule, _)| emergency.contains_key(&plan.sent(rule, &way.number)))
    });
    if plan.route_of(number).is_some() {
        Some(mobile_not_outside(number))
    } else if emergency.contains_key(number) || reaches_emergency_service {
        Some(follow_me_is_emergency(number))
    } else if number.bytes().filter(u8::is_ascii_digit).count() < OUTSIDE_DIGITS_MIN {
        Some(follow_me_too_short(number))
    } else {
        way.is_none().then(|| messages::number_without_trunk(number))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRUNK: &str = "[[trunk]]\nname = 't'\naddress = 'sip:192.0.2.1'\nprefix = '9'\n\
                         emergency_numbers = ['112', '5550112']\n";

    /// The mobile in the directory, or the code of the first problem.
    fn outcome(trunk_keys: &str, keys: &str) -> String {
        let text = format!(
            "{TRUNK}{trunk_keys}\n[[number]]\nnumber = '5550100'\necho = true\n\
             [[agent]]\nid = 'ana'\n{keys}"
        );
        let config = match Config::built_in().with_published(&text) {
            Ok(config) => config,
            Err(problems) => return problems[0].reason.as_ref().unwrap().name.to_owned(),
        };
        let (_, ana) = config.directory(BTreeMap::new()).agents.pop_first().unwrap();
        ana.forwarding.map_or_else(String::new, |forwarding| {
            let Mobile { number, rings_together } = forwarding.mobile.unwrap();
            format!("{number} {}", if rings_together { "together" } else { "after" })
        })
    }

    #[test]
    fn a_mobile_rings_together_or_after_the_phone_unless_its_owner_is_suspended() {
        for (keys, expected) in [
            ("", "913800138000 together"),
            ("follow_me_after_phone = true", "913800138000 after"),
            ("suspended = true", ""),
            ("mobile = '913800138000'", "follow_me_is_only_phone"),
        ] {
            assert_eq!(outcome("", &format!("follow_me = '9 138 0013 8000'\n{keys}")), expected);
        }
        assert_eq!(outcome("", "follow_me_after_phone = true"), "");
    }

    #[test]
    fn it_must_lead_outside_and_to_no_emergency_service() {
        let strips = "strip_prefix = true";
        let rewrites = "rewrite = [{ pattern = '91380013112', strip = 8 }]";
        for (trunk_keys, number, expected) in [
            (strips, "13800138000", "13800138000 together"),
            ("", "13800138000", "number_without_trunk"),
            ("", "5550100", "mobile_not_outside"),
            ("", "9201", "follow_me_too_short"),
            ("", "112", "follow_me_is_emergency"),
            (strips, "95550112", "follow_me_is_emergency"),
            (rewrites, "91380013112", "follow_me_is_emergency"),
        ] {
            let keys = format!("follow_me = '{number}'");
            assert_eq!(outcome(trunk_keys, &keys), expected, "{number}");
        }
    }
}
