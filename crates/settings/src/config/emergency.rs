//! Which numbers are for emergencies, which trunks carry them, and advice where that is guessed or cannot work.

use std::collections::BTreeSet;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::TRUNKS_OF_PREFIX_MAX;
use tandem_center::emergency::{EmergencyRoute, Routes};

use tandem_center::numbering::is_number;

use super::Config;
use super::trunk::Trunk;

/// Emergency numbers in every country, as on mobile phones.
const EVERYWHERE: &str = "112 911";

/// Further ones by country code.
const BY_COUNTRY: [(&str, &str); 12] = [
    ("33", "15 17 18"),
    ("39", "113 115 118"),
    ("41", "117 118 144"),
    ("43", "122 133 144"),
    ("44", "999"),
    ("49", "110"),
    ("55", "190 192 193"),
    ("61", "000"),
    ("64", "111"),
    ("65", "995 999"),
    ("81", "110 118 119"),
    ("86", "110 119 120 122"),
];

/// Further ones while neither the country nor any number is configured.
const COUNTRY_UNKNOWN: &str = "000 110 119 120 999";

impl Trunk {
    fn lists(&self, number: &str) -> bool {
        self.emergency_numbers.iter().any(|listed| listed.as_str() == number)
    }

    /// Other prefixes tend to lead to another office, where 112 may be an extension.
    fn seems_public(&self) -> bool {
        matches!(self.prefix.as_str(), "" | "0" | "9") || self.prefix.starts_with('+')
    }

    /// Whether its prefix already takes this number and leaves it whole, as in a route made by hand.
    fn is_made_for(&self, number: &str) -> bool {
        let is_whole = !self.strip_prefix || self.add_prefix.ends_with(&self.prefix);
        self.prefix.len() > 1 && number.starts_with(&self.prefix) && is_whole
    }
}

impl Config {
    /// The emergency routes for the replicated state.
    #[must_use]
    pub fn emergency_routes(&self) -> Routes {
        let (numbers, mut routes) = (self.emergency_numbers(), Routes::new());
        let people = self.numbers_of_people();
        for &number in &numbers {
            let trunks = self.emergency_trunks(number);
            let sent =
                |trunk: &&Trunk| (trunk.name.as_str().into(), self.sent_to(trunk, number).into());
            let route =
                EmergencyRoute { number: number.into(), trunks: trunks.iter().map(sent).collect() };
            let is_listed = trunks.iter().any(|trunk| trunk.lists(number));
            let prefixed =
                self.with_prefixes(number).into_iter().filter(|it| !numbers.contains(it.as_str()));
            for dialled in prefixed.chain([number.to_owned()]) {
                // A guess must not turn calls to a colleague into calls to the police.
                if is_listed || !self.is_extension(&dialled, &people) {
                    routes.insert(dialled.into(), route.clone());
                }
            }
        }
        // North Americans put a 1 before every number, and so do their phones' dial plans.
        if let Some(route) =
            routes.get("911").filter(|_| self.numbering().rule().country == "1").cloned()
        {
            let all = self.with_prefixes("1911").into_iter().chain(["1911".into(), "+1911".into()]);
            for dialled in all.filter(|dialled| !self.is_extension(dialled, &people)) {
                routes.entry(dialled.into()).or_insert_with(|| route.clone());
            }
        }
        routes
    }

    /// Where an emergency call would fail or relies on a guess, and what to write.
    #[must_use]
    pub fn emergency_advice(&self) -> Vec<Diagnostic> {
        if self.trunk.is_empty() {
            return vec![advice_emergency_no_trunk()];
        }
        let (routes, people) = (self.emergency_routes(), self.numbers_of_people());
        let is_guessed = !self.lists_emergency_numbers();
        let mut advice = Vec::new();
        if is_guessed {
            let numbers: BTreeSet<&str> = routes.values().map(|route| &*route.number).collect();
            let trunks = routes.values().flat_map(|route| &route.trunks);
            let trunks: BTreeSet<&str> = trunks.map(|(name, _)| &**name).collect();
            advice.push(advice_emergency_guessed(
                Vec::from_iter(numbers).join(", "),
                Vec::from_iter(trunks).join(", "),
            ));
        }
        for number in self.emergency_numbers() {
            let all = self.with_prefixes(number).into_iter().chain([number.to_owned()]);
            for dialled in all.filter(|dialled| self.is_extension(dialled, &people)) {
                let clash = match (routes.contains_key(dialled.as_str()), is_guessed) {
                    (true, _) => advice_extension_shadowed(dialled, number),
                    (false, true) => advice_emergency_shadowed(dialled, number),
                    (false, false) => continue,
                };
                advice.push(clash);
            }
        }
        let forwarded = self.number.iter().filter(|entry| {
            let mut outside = entry.all_answers().filter_map(|answers| answers.outside);
            outside.any(|to| routes.contains_key(to.as_str()))
        });
        advice.extend(forwarded.map(|entry| advice_emergency_forwarded(&entry.number)));
        let agents = self.people().filter(|it| it.device.is_some() && it.phone_password.is_none());
        let shared = self.phone.iter().filter(|it| it.password.is_none()).map(|it| it.name.clone());
        let without: Vec<_> =
            agents.filter(|it| !it.always_ready).map(|it| it.id.clone()).chain(shared).collect();
        advice.extend(
            without.first().map(|first| advice_emergency_no_password(first, without.len())),
        );
        advice
    }

    /// The emergency numbers that reach no trunk. Where numbers are listed, an unlisted 112 or 911 may be an extension.
    #[must_use]
    pub fn unrouted_emergency_numbers(&self) -> BTreeSet<&str> {
        let (routes, mut numbers) = (self.emergency_routes(), self.emergency_numbers());
        numbers.retain(|number| match routes.get(*number) {
            Some(route) => route.trunks.is_empty(),
            None => {
                !self.lists_emergency_numbers() || EVERYWHERE.split(' ').all(|of| of != *number)
            }
        });
        numbers
    }

    /// Whether any trunk has `emergency_numbers`.
    #[must_use]
    pub fn lists_emergency_numbers(&self) -> bool {
        self.trunk.iter().any(|trunk| !trunk.emergency_numbers.is_empty())
    }

    fn emergency_numbers(&self) -> BTreeSet<&str> {
        let country = self.numbering().rule().country;
        let national = BY_COUNTRY.iter().find(|(code, _)| *code == country).map(|(_, all)| *all);
        let is_unknown = country.is_empty() && !self.lists_emergency_numbers();
        let built_in =
            national.or(is_unknown.then_some(COUNTRY_UNKNOWN)).into_iter().chain([EVERYWHERE]);
        let listed = self.trunk.iter().flat_map(|trunk| &trunk.emergency_numbers);
        let mut numbers: BTreeSet<&str> =
            listed.map(super::types::EmergencyNumber::as_str).collect();
        built_in.for_each(|list| numbers.extend(list.split(' ')));
        numbers
    }

    /// The trunks of the first rule that finds any, and no more than an ordinary call tries.
    fn emergency_trunks(&self, number: &str) -> Vec<&Trunk> {
        let rules: [fn(&Trunk, &str) -> bool; 5] = [
            Trunk::lists,
            |trunk, _| !trunk.emergency_numbers.is_empty(),
            Trunk::is_made_for,
            |trunk, _| trunk.seems_public(),
            |_, _| true,
        ];
        let mut found = rules.iter().map(|fits| {
            Vec::from_iter(
                self.trunk.iter().filter(|trunk| fits(trunk, number)).take(TRUNKS_OF_PREFIX_MAX),
            )
        });
        found.find(|trunks| !trunks.is_empty()).unwrap_or_default()
    }

    /// The number after each prefix that people dial for an outside line.
    fn with_prefixes(&self, number: &str) -> BTreeSet<String> {
        let public = self.trunk.iter().filter(|trunk| trunk.seems_public());
        let trunks = public.chain(self.emergency_trunks(number));
        let trunks = trunks.filter(|trunk| {
            !trunk.prefix.is_empty() && (trunk.strip_prefix || trunk.prefix == "9")
        });
        trunks.map(|trunk| format!("{}{number}", trunk.prefix)).collect()
    }

    /// A trunk without emergency settings keeps a routing code or the outside line of a PBX, which it needs for every
    /// call. A country code would spoil the number.
    fn sent_to(&self, trunk: &Trunk, number: &str) -> String {
        let (add, rule) = (trunk.add_prefix.as_str(), self.numbering().rule());
        if !trunk.emergency_numbers.is_empty() || trunk.emergency_prefix.is_some() {
            let prefix = trunk.emergency_prefix.as_ref().map_or("", |prefix| prefix.as_str());
            return format!("{prefix}{number}");
        }
        if trunk.is_made_for(number) {
            let stripped = if trunk.strip_prefix { trunk.prefix.len() } else { 0 };
            return format!("{add}{}", &number[stripped..]);
        }
        let is_country = add.starts_with(&rule.international) || add == rule.country || add == "1";
        let code = add.split('+').next().filter(|_| !is_country).unwrap_or_default();
        let line = if trunk.prefix == "9" && !trunk.strip_prefix { "9" } else { "" };
        format!("{code}{line}{number}")
    }

    fn numbers_of_people(&self) -> BTreeSet<String> {
        let ids = self.people().filter(|person| is_number(person.id.as_str()));
        let extensions = self.agent.iter().filter_map(|person| person.extension.as_ref());
        ids.map(|person| person.id.to_string()).chain(extensions.map(ToString::to_string)).collect()
    }

    fn is_extension(&self, dialled: &str, people: &BTreeSet<String>) -> bool {
        people.contains(dialled)
            || self.fax_lines.iter().any(|line| line.number == dialled)
            || self.number.iter().any(|entry| {
                let rest = dialled.strip_prefix(entry.number.as_str());
                rest.is_some_and(|rest| rest.is_empty() || entry.prefix)
            })
    }
}

tandem_center::diagnostics! {
    advice_emergency_no_trunk():
        "there is no trunk, so nobody can call an emergency number from here",
        "尚未配置中继，因此无法拨打紧急号码";
    advice_emergency_guessed(numbers, trunks):
        "no emergency route is set, so Tandem guesses: {numbers} go to {trunks}. List your emergency numbers on each trunk whose provider connects them",
        "尚未设置紧急呼叫路由，系统暂将 {numbers} 送往 {trunks}。请在能接通紧急号码的每条中继上填写这些号码";
    advice_extension_shadowed(extension, number):
        "extension {extension} clashes with the emergency number {number}: staff who dial it reach the emergency service. Give the extension another number",
        "分机 {extension} 与紧急号码 {number} 冲突，拨打后会接通紧急服务。请更换分机号";
    advice_emergency_shadowed(extension, number):
        "extension {extension} clashes with the emergency number {number}: staff who dial it reach the extension. Give the extension another number",
        "分机 {extension} 与紧急号码 {number} 冲突，拨打后只会接通该分机。请更换分机号";
    advice_emergency_forwarded(number):
        "number {number} forwards its callers to an emergency number, without the emergency route. Remove it: staff can dial emergency numbers directly",
        "号码 {number} 会把来电转到紧急号码，但不经过紧急呼叫路由。请将其删除，员工可直接拨打紧急号码";
    advice_emergency_no_password(person, count):
        "phones without a password cannot dial emergency numbers: set one for {person} ({count} in all)",
        "没有密码的话机无法拨打紧急号码。请为 {person} 设置话机密码（共 {count} 部未设置）";
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const NINE: &str = "prefix = '9'\nstrip_prefix = true\n";
    const LISTS: &str = "emergency_numbers = ['112', '933']\n";
    const SECOND: &str = "[[trunk]]\nname = 'b'\naddress = 'sip:b'\n";

    fn text(keys: &[&str]) -> String {
        format!("[[trunk]]\nname = 'a'\naddress = 'sip:a'\n{}", keys.concat())
    }

    fn config(keys: &[&str]) -> Config {
        Config::parse(&text(keys), Path::new("node.toml")).unwrap()
    }

    #[test]
    fn each_trunk_is_sent_the_whole_number() {
        let cases: [(&[&str], &str, &str); 20] = [
            (&[NINE, "[numbering]\ncountry_code = '1'"], "91911", "a:911"),
            (&[NINE, "[numbering]\ncountry_code = '1'"], "+1911", "a:911"),
            (&[LISTS, "[numbering]\ncountry_code = '1'\n[[agent]]\nid = '1911'"], "1911", ""),
            (&[NINE], "911", "a:911"),
            (&[NINE], "9911", "a:911"),
            (&[NINE], "999", "a:999"),
            (&[NINE], "9115550100", ""),
            (&[NINE, "add_prefix = '+49'"], "112", "a:112"),
            (&[NINE, "add_prefix = '77#'"], "9112", "a:77#112"),
            (&["prefix = '9'"], "9911", "a:9911"),
            (&[NINE, "[numbering]\ncountry_code = '86'"], "122", "a:122"),
            (&[NINE, "[numbering]\ncountry_code = '1'"], "110", ""),
            (&[NINE, SECOND], "112", "a:112 b:112"),
            (&[NINE, SECOND, "prefix = '7'\nstrip_prefix = true"], "7112", ""),
            (&[NINE, SECOND, "prefix = '911'"], "911", "b:911"),
            (&[NINE, SECOND, LISTS], "9933", "b:933"),
            (&[NINE, SECOND, LISTS], "911", "b:911"),
            (&[LISTS, "add_prefix = '5'\nemergency_prefix = '0'"], "112", "a:0112"),
            (&[NINE, "[[agent]]\nid = '112'"], "112", ""),
            (&[LISTS, "[[agent]]\nid = '112'"], "112", "a:112"),
        ];
        for (keys, dialled, wanted) in cases {
            let trunks = config(keys)
                .emergency_routes()
                .remove(dialled)
                .into_iter()
                .flat_map(|route| route.trunks);
            let sent: Vec<_> = trunks.map(|(name, sent)| format!("{name}:{sent}")).collect();
            assert_eq!(sent.join(" "), wanted, "{dialled} with {keys:?}");
        }
    }

    #[test]
    fn a_missing_route_a_clash_and_a_forwarded_number_are_reported() {
        let cases: [(&[&str], &str); 5] = [
            (&[LISTS, "[[agent]]\nid = 'ana'\ndevice = 'sip:a@b'"], "set one for ana (1 in all)"),
            (&[NINE], "guesses: 000, 110, 112, 119, 120, 911, 999 go to a."),
            (&["[[agent]]\nid = '112'"], "number 112: staff who dial it reach the extension"),
            (&[NINE, LISTS, "[[number]]\nnumber = '9112'\necho = true"], "extension 9112 clashes"),
            (&[NINE, LISTS, "[[number]]\nnumber = '5'\noutside = '911'"], "number 5 forwards"),
        ];
        for (keys, wanted) in cases {
            let advice = format!("{:?}", config(keys).emergency_advice());
            assert!(advice.contains(wanted), "{advice}");
        }
        assert_eq!(config(&[NINE, LISTS]).emergency_advice(), []);
        let wrong = Config::parse(&text(&["emergency_numbers = ['11*']"]), Path::new("node.toml"));
        assert!(wrong.unwrap_err().to_string().contains("2 to 15 digits"));
    }
}
