//! What the defaults change for a centre that comes from Tandem 1.0, and how it keeps each old behaviour.

mod databases;

use std::collections::BTreeSet;

use tandem_center::directory::NumberPattern;
use tandem_center::flow::Flow;
use tandem_center::fraud::{Account, Limit, Limits, Scope};
use tandem_center::{Center, Route};
use tandem_settings::config::Config;
use tandem_settings::config::published::entries;
use tandem_settings::password_rule;
use tandem_sign_in::settings::IdentityProvider;

/// Data of this format version has run with these defaults already.
const SINCE: u8 = 7;

/// Names in one line. The others are counted.
const NAMED_MAX: usize = 10;

/// What changes whatever the configuration says.
const FOR_EVERY_CENTRE: [&str; 3] = [
    "- Other machines need an API key to read /metrics.",
    "- Each node takes a backup before the upgrade becomes final, and then daily unless you have set another schedule.",
    "- If HTTPS uses the centre's own authority, its root must be replaced on every computer.",
];

/// A change, and what restores the old behaviour.
type Change = (String, String);

/// The lines to print. Without the centre's state, they follow from the configuration alone.
pub(super) fn of(config: &Config, center: Option<&Center>) -> Vec<String> {
    if config.is_witness() || center.is_some_and(|center| center.version() >= SINCE) {
        return Vec::new();
    }
    let changes = strangers(config).into_iter().chain(limits(config)).chain(destinations(config));
    let changes =
        changes.chain(passwords(config)).chain(api_keys(config)).chain(recordings(config));
    let changes = changes.chain(databases::changes(config)).chain(center.and_then(secret_steps));
    let mut lines = Vec::from_iter(changes.flat_map(|(change, old)| {
        [format!("- {change}"), format!("  To keep the old behaviour: {old}")]
    }));
    if center.is_some() || !lines.is_empty() {
        lines.insert(0, "An upgrade from Tandem 1.0 changes this for your centre:".to_owned());
        lines.extend(FOR_EVERY_CENTRE.map(str::to_owned));
    }
    lines
}

fn named(names: impl Iterator<Item = String>) -> Option<String> {
    let mut names = Vec::from_iter(names);
    let more = names.drain(NAMED_MAX.min(names.len())..).count();
    names.extend((more > 0).then(|| format!("and {more} more")));
    (!names.is_empty()).then(|| names.join(", "))
}

/// Whether the file or the environment sets a key of the node.
fn is_set(config: &Config, section: &str, key: &str) -> bool {
    let variable = format!("TANDEM__{section}__{key}").to_uppercase();
    entries(&config.text.0)[section].get(key).is_some()
        || config.variables.iter().any(|name| name.starts_with(&variable))
}

fn strangers(config: &Config) -> Option<Change> {
    if config.sip.require_authentication.is_some() {
        return None;
    }
    let mut change = "Calls from unknown addresses reach only queues and flows. They ring no \
                      extension and lead to no outside number, also not from a flow."
        .to_owned();
    let numbers = config.directory_before_hashing(Default::default()).numbers;
    let closed = numbers.iter().filter(|(_, route)| {
        matches!(route, Route::Agent(_) | Route::Target(_) | Route::Outside(_))
    });
    if let Some(numbers) = named(closed.map(|(number, _)| number.to_string())) {
        change += &format!(" Only trunks and phones can call these numbers: {numbers}.");
    }
    let unlisted = config.trunk.iter().filter(|trunk| trunk.sources.is_empty());
    if let Some(trunks) = named(unlisted.map(|trunk| trunk.name.to_string())) {
        change +=
            &format!(" List the provider's addresses in `sources` of these trunks: {trunks}.");
    }
    Some((change, "set [sip] require_authentication = false on every node.".to_owned()))
}

/// The limit that applies to an account: its own, or else that of its scope.
fn limit_of(limits: &Limits, account: &Account) -> Limit {
    let found = limits.get(account).or_else(|| limits.get(&account.scope.account("")));
    found.cloned().unwrap_or_default()
}

fn limits(config: &Config) -> Vec<Change> {
    if config.trunk.is_empty() {
        return Vec::new();
    }
    let written = config.written_call_limits();
    let change = |(account, now): (Account, Limit)| {
        let before = limit_of(&written, &account);
        let daily = |before: Option<u32>, now: Option<u32>, unit: &str| {
            let max = now.filter(|_| before.is_none())?;
            Some((format!("at most {max} {unit} a day"), format!("{unit}_per_day = 0")))
        };
        let open = named(now.open.iter().filter_map(|pattern| match pattern {
            NumberPattern::Exact(number) => Some(number.to_string()),
            NumberPattern::Prefix(prefix) => Some(format!("{prefix}*")),
            NumberPattern::Anonymous => None,
        }));
        let except = open.map(|open| format!(" (still open: {open})")).unwrap_or_default();
        let closed = |before: bool, now: bool, key: &str| {
            let except = if key == "international" { &*except } else { "" };
            (now && !before)
                .then(|| (format!("no {key} numbers{except}"), format!("{key} = \"allowed\"")))
        };
        let found = [
            daily(before.calls, now.calls, "calls"),
            daily(before.minutes, now.minutes, "minutes"),
            closed(before.closes_international, now.closes_international, "international"),
            closed(before.closes_premium, now.closes_premium, "premium"),
        ];
        let (what, keys): (Vec<_>, Vec<_>) = found.into_iter().flatten().unzip();
        let scope = match account.scope {
            Scope::Agent => "agent",
            Scope::Flow => "flow",
            Scope::Trunk => "trunk",
        };
        let (whose, only) = match &*account.name {
            "" => (format!("each {scope}"), String::new()),
            name => (account.to_string(), format!(", only = \"{name}\"")),
        };
        let change = format!("Outgoing calls of {whose}: {}.", what.join(", "));
        let old = format!(
            "set {} in the [[call_limit]] with per = \"{scope}\"{only} (Admin → Call limits).",
            keys.join(", ")
        );
        (!what.is_empty()).then_some((change, old))
    };
    config.call_limits().into_iter().filter_map(change).collect()
}

/// The outside numbers of the configuration that the default limits close.
fn destinations(config: &Config) -> Option<Change> {
    let directory = config.directory_before_hashing(Default::default());
    let forwarded = directory.numbers.values().filter_map(|route| {
        if let Route::Outside(number) = route { Some(&**number) } else { None }
    });
    let mobiles = config.agent.iter().filter_map(|of| Some(of.mobile.as_ref()?.as_str()));
    let of_people = config
        .agent
        .iter()
        .flat_map(|of| [&of.forward_busy, &of.forward_no_answer, &of.forward_signed_out]);
    let of_queues = config.queue.iter().flat_map(|of| {
        [
            &of.overflow,
            &of.overflow_full,
            &of.overflow_wait,
            &of.overflow_empty,
            &of.overflow_closed,
        ]
    });
    let others = of_people.chain(of_queues).filter_map(|to| to.as_ref()?.number());
    let numbers = Vec::from_iter(BTreeSet::from_iter(forwarded.chain(mobiles).chain(others)));
    let closed = |limits| Center::closed_under(directory.clone(), limits, &numbers);
    let (before, now) = (closed(config.written_call_limits()), closed(config.call_limits()));
    let change = format!(
        "Calls can no longer be forwarded to: {}. Also check the outside numbers in flows and in numbers' rules.",
        named(now.into_iter().filter(|number| !before.contains(number)))?
    );
    let old = "set [numbering] country_code, and add them to open_numbers in the [[call_limit]] with per = \"trunk\".";
    Some((change, old.to_owned()))
}

fn passwords(config: &Config) -> Option<Change> {
    let mut change = "New passwords must have 8 characters and must not be obvious. Existing \
                      passwords keep working, and those stored as hashes cannot be checked."
        .to_owned();
    let mut owners = Vec::from_iter(password_rule::weak_in(config).map(|weak| weak.owner));
    owners.dedup();
    if let Some(owners) = named(owners.into_iter().map(str::to_owned)) {
        change += &format!(" Change the weak ones of: {owners}.");
    }
    let old = "set [http] strong_passwords = false on every node.".to_owned();
    (!is_set(config, "http", "strong_passwords")).then_some((change, old))
}

fn api_keys(config: &Config) -> Option<Change> {
    let mut unset =
        config.all::<IdentityProvider>().iter().filter(|of| of.api_key_days.is_none()).peekable();
    let days = unset.peek()?.key_days();
    let change = format!(
        "API keys work for {days} days after their owner's last single sign-on at: {}.",
        named(unset.map(|of| of.id.to_string()))?
    );
    Some((change, "set api_key_days = 36500 in each [[identity_provider]].".to_owned()))
}

fn secret_steps(center: &Center) -> Option<Change> {
    let flows = center.directory().flows.iter();
    let steps = flows.filter_map(|(name, text)| Flow::parse(name, text).ok()).flat_map(|flow| {
        Vec::from_iter(flow.suspected_secrets().map(|step| format!("{step} of flow {}", flow.name)))
    });
    let change = format!(
        "These steps seem to ask for a PIN, so agents, prompts and orders get a mask instead of the answer: {}.",
        named(steps)?
    );
    Some((change, "set secret_input = false in each of these steps.".to_owned()))
}

fn recordings(config: &Config) -> Option<Change> {
    let change = "New recordings are compressed to Opus, which loses detail for good. So are \
                  those that were still waiting for compression; older ones stay as they are. \
                  A centre that began with 1.0 compresses already.";
    let old = "set [recording] store_as = \"lossless\" on every node.";
    (!is_set(config, "recording", "store_as")).then(|| (change.to_owned(), old.to_owned()))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const CENTRE: &str = "[[trunk]]\nname = 'a'\naddress = 'sip:127.0.0.1'\n\
        [[agent]]\nid = 'ana'\npassword = '1'\n[[number]]\nnumber = '201'\nagent = 'ana'\n";

    fn changes(text: &str) -> String {
        of(&Config::parse(text, Path::new("node.toml")).unwrap(), None).join("\n")
    }

    #[test]
    fn each_change_is_named_until_its_old_behaviour_is_chosen() {
        let provider = "[[identity_provider]]\nid = 'x'\nissuer = 'https://id.example'\n\
            client_id = 'tandem'\ngroup = [{ name = 'staff', role = 'agent' }]\n";
        let said = changes(&format!("{CENTRE}{provider}"));
        for words in [
            "can call these numbers: 201.",
            "of these trunks: a.",
            "each agent: at most 500 calls a day, at most 900 minutes a day.",
            "each trunk: at most 10000 calls a day, at most 20000 minutes a day, no international numbers, no premium numbers.",
            "weak ones of: ana.",
            "for 30 days after their owner's last single sign-on at: x.",
            "compressed to Opus",
            "an API key to read /metrics",
        ] {
            assert!(said.contains(words), "{words} is not in {said}");
        }
        let unlimited = |per| {
            format!("[[call_limit]]\nper = '{per}'\ncalls_per_day = 0\nminutes_per_day = 0\n")
        };
        let old = format!(
            "[sip]\nrequire_authentication = false\n[http]\nstrong_passwords = false\n\
             [recording]\nstore_as = 'lossless'\n{CENTRE}{provider}api_key_days = 36500\n{}\
             international = 'allowed'\npremium = 'allowed'\n",
            ["agent", "flow", "trunk"].map(unlimited).concat()
        );
        assert_eq!(changes(&old), "");
    }

    #[test]
    fn countries_that_stay_open_are_named() {
        let said = changes(&format!(
            "{CENTRE}[[call_limit]]\nper = 'trunk'\nopen_numbers = ['+43*', '+41*']"
        ));
        assert!(said.contains("no international numbers (still open: +43*, +41*)"), "{said}");
    }

    #[test]
    fn configured_destinations_are_named_if_they_become_closed() {
        let said = changes(
            "[numbering]\ncountry_code = '86'\nnational_prefix = '0'\nnational_digits = 11
             [[trunk]]\nname = 'a'\naddress = 'sip:127.0.0.1'\nprefix = '9'\nstrip_prefix = true\nadd_prefix = '0000'
             [[agent]]\nid = 'ana'\nmobile = '913800138000'\nforward_busy = '900442079460000'
             [[number]]\nnumber = '301'\noutside = '9008816555000'
             [[number]]\nnumber = '302'\noutside = '901065529988'",
        );
        assert!(said.contains("forwarded to: 900442079460000, 9008816555000. Also"), "{said}");
    }
}
