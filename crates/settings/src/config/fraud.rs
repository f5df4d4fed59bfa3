//! `[[call_limit]]` and `[scanners]`: protection against toll fraud and scanners, and the limits that apply by default.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::NumberPattern;
use tandem_center::fraud::{
    Account, LIMITS_BYTES_MAX, Limit, Limits, Scope, encoded_bytes, knows_premium_numbers,
};

use super::check::Checker;
use super::distribution::pattern;
use super::http::Network;
use super::types::{BanMinutes, DailyAmount, Pattern};
use super::{Config, messages};

/// The calls and minutes a day of each account for which nothing else is configured.
const DAILY_DEFAULTS: [(Scope, u32, u32); 3] =
    [(Scope::Agent, 500, 900), (Scope::Flow, 1_000, 5_000), (Scope::Trunk, 10_000, 20_000)];

/// Emergency numbers that the call core does not know. A centre that has listed none must still reach them.
///
/// Each entry is a country code and its numbers, because one country's emergency number can be premium-rate in another.
/// The source is `resources/ShortNumberMetadata.xml` of libphonenumber 9.0.35: its `emergency` numbers, except Gabon's
/// range 13xx, and some of its `expandedEmergency` numbers.
const FURTHER_EMERGENCY: &str = "\
    1:211,311,333,511,919,990 20:123,180 212:19,177 213:14 216:197,198 218:191 220:16,116 221:116 225:170,180 \
    228:171,172,177 229:114,116 230:114 231:355 232:019 233:191 234:199 236:114,1220 237:13 238:130,131,132 241:1730 242:116 \
    243:114,123,177,188 248:114,116 250:114 251:91,92,93,939,991,997 252:555,888 254:114,116 255:114,116,199 257:114,116 \
    258:197,198 260:991,993 263:114,993,994 264:10111 265:199,997,998 267:997,998 27:10111,10177 291:114,116 298:114 \
    30:166,199 32:106,107 33:114,191,197 34:085,088 350:199 355:125,127,128,129 357:199 359:150,160,166 36:104,105,107 \
    370:01,02,03,011,022,033 371:01,02,03 373:901,902,903 376:116 381:92,93,94 382:123,124 383:194 385:93,94,194 387:123,124 \
    389:194 39:114 41:140 420:150,151,152,153,154,155,156,157,158,159 421:150,155,158 43:123,140 45:114 46:90000 48:997,998 \
    501:90,990 502:123 503:913 504:199 505:128 509:114 51:105,116 52:060,065,066,068,080 53:104,105,106,107 54:106,107 \
    55:116,123,128,191,194,197,198,199 56:131,132 57:106,114,116,123,132,156 58:171 592:912,913 595:128 598:128 61:106 \
    65:993 66:191,199,1669 672:955,977 673:991,993 676:922,933 679:917 682:996,998 685:994,996 686:194,195,992,993,994 \
    687:16 7:01,02,03 82:123 84:114 850:819 852:992 855:666 856:191,195 86:12110,12119,12395 880:199 90:155 91:1298,2611 \
    92:16,1122 94:116 95:199 960:104,191 961:140,175 962:114,191,197 964:104 966:997,998 967:191,194,195,199 968:1444,9999 \
    971:997,998 973:199,998 974:997,998 976:105 977:106 98:116,123,125,194 993:01,02,03 995:011,022,033 \
    998:01,02,03,001,002,003,050";

/// Limits on outgoing calls for each agent, flow or trunk, on all nodes together. A day ends at midnight UTC. Emergency
/// numbers are never limited. The keys that an entry leaves out keep their defaults.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CallLimit {
    /// What people call this entry.
    pub name: Option<String>,
    /// What it limits.
    pub per: LimitScope,
    /// One agent, flow or trunk; without it, each of them. Such an entry takes the keys that it leaves out from the
    /// general one, and adds to its lists.
    pub only: Option<String>,
    /// Calls a day, answered or not. 0: no limit. By default 500 for an agent, 1,000 for a flow and 10,000 for a trunk.
    pub calls_per_day: Option<DailyAmount>,
    /// Answered minutes a day. Calls in progress count, and end when the minutes are used up. 0: no limit. By default
    /// 900 for an agent, 5,000 for a flow and 20,000 for a trunk.
    pub minutes_per_day: Option<DailyAmount>,
    /// Numbers outside the country of `[numbering]`. By default they are closed on every trunk.
    pub international: Option<NumberAccess>,
    /// Premium-rate and satellite numbers. By default they are closed on every trunk.
    pub premium: Option<NumberAccess>,
    /// Further numbers that are closed, such as `["+49180*"]`.
    #[serde(default)]
    pub closed_numbers: Vec<Pattern>,
    /// Exceptions, such as `["+44*"]`. Opening a country does not open its premium-rate numbers.
    #[serde(default)]
    pub open_numbers: Vec<Pattern>,
    /// Numbers that no limit refuses or counts, such as further emergency numbers.
    #[serde(default)]
    pub exempt_numbers: Vec<Pattern>,
}

/// What a call limit applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LimitScope {
    /// What a person dials, consults or transfers to.
    Agent,
    /// A flow's transfers and callbacks, and the faxes of a channel (`fax:ID`).
    Flow,
    /// Every call that leaves by a trunk.
    Trunk,
}

/// Whether a kind of number can be called.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NumberAccess {
    /// It can.
    Allowed,
    /// Calls to it are refused.
    Closed,
}

/// The sources that never count as SIP scanners, and how long a ban lasts. Trunks, nodes and registered phones need no entry.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Scanners {
    /// Addresses and networks that are never ignored or banned, such as a SIP proxy in front of the nodes.
    pub trusted: Vec<Network>,
    /// Whether loopback and private networks are trusted, too.
    pub trust_private: bool,
    /// How long a ban lasts.
    pub ban_minutes: BanMinutes,
}

impl Default for Scanners {
    fn default() -> Self {
        Self { trusted: Vec::new(), trust_private: true, ban_minutes: BanMinutes::of::<60>() }
    }
}

impl From<LimitScope> for Scope {
    fn from(scope: LimitScope) -> Self {
        match scope {
            LimitScope::Agent => Self::Agent,
            LimitScope::Flow => Self::Flow,
            LimitScope::Trunk => Self::Trunk,
        }
    }
}

impl CallLimit {
    fn account(&self) -> Account {
        Scope::from(self.per).account(self.only.as_deref().unwrap_or_default())
    }

    fn laid_over(&self, mut limit: Limit) -> Limit {
        let amount = |of: DailyAmount| Some(of.get()).filter(|amount| *amount > 0);
        let is_closed = |access| access == NumberAccess::Closed;
        limit.calls = self.calls_per_day.map_or(limit.calls, amount);
        limit.minutes = self.minutes_per_day.map_or(limit.minutes, amount);
        limit.closes_international =
            self.international.map_or(limit.closes_international, is_closed);
        limit.closes_premium = self.premium.map_or(limit.closes_premium, is_closed);
        limit.closed.extend(self.closed_numbers.iter().map(pattern));
        limit.open.extend(self.open_numbers.iter().map(pattern));
        limit.exempt.extend(self.exempt_numbers.iter().map(pattern));
        limit
    }
}

/// Those of every country, until the centre's is set.
fn further_emergency_numbers(country: &str) -> BTreeSet<&'static str> {
    let entries = FURTHER_EMERGENCY.split(' ').filter_map(|entry| entry.split_once(':'));
    let own = entries.filter(|(code, _)| country.is_empty() || *code == country);
    own.flat_map(|(_, numbers)| numbers.split(',')).collect()
}

fn default_limits(country: &str) -> Limits {
    let limit = |(scope, calls, minutes): (Scope, u32, u32)| {
        let is_trunk = scope == Scope::Trunk;
        let emergency = further_emergency_numbers(country).into_iter().filter(|_| is_trunk);
        let limit = Limit {
            calls: Some(calls),
            minutes: Some(minutes),
            closes_international: is_trunk,
            closes_premium: is_trunk,
            exempt: emergency.map(|number| NumberPattern::Exact(number.into())).collect(),
            ..Limit::default()
        };
        (scope.account(""), limit)
    };
    DAILY_DEFAULTS.map(limit).into()
}

impl Config {
    /// The limits for the replicated state: the entries, laid over the defaults.
    #[must_use]
    pub fn call_limits(&self) -> Limits {
        self.call_limits_over(default_limits(&self.numbering().rule().country))
    }

    /// What the entries alone say.
    #[must_use]
    pub fn written_call_limits(&self) -> Limits {
        self.call_limits_over(Limits::new())
    }

    fn call_limits_over(&self, mut limits: Limits) -> Limits {
        let mut entries: Vec<_> = self.call_limit.iter().collect();
        entries.sort_by_key(|entry| &entry.only);
        for entry in entries {
            let general = limits.get(&Scope::from(entry.per).account("")).cloned();
            limits.insert(entry.account(), entry.laid_over(general.unwrap_or_default()));
        }
        limits
    }

    /// What the limits need to know about the country.
    #[must_use]
    pub fn fraud_advice(&self) -> Vec<Diagnostic> {
        if self.trunk.is_empty() {
            return Vec::new();
        }
        let (limits, mut advice) = (self.call_limits(), Vec::new());
        let country = self.numbering().rule().country;
        if country.is_empty() && limits.values().any(|limit| limit.closes_international) {
            advice.push(advice_no_country());
        } else if !knows_premium_numbers(&country)
            && limits.values().any(|limit| limit.closes_premium && limit.closed.is_empty())
        {
            advice.push(advice_no_premium_ranges());
        }
        advice
    }
}

impl Checker<'_> {
    pub(super) fn check_call_limits(&mut self, config: &Config) {
        let accounts = config.call_limit.iter().map(|entry| entry.account().to_string());
        self.unique("call_limit", "per", accounts.map(|name| name.trim_end().to_owned()));
        for (at, entry) in config.call_limit.iter().enumerate() {
            let Some(name) = entry.only.as_deref() else { continue };
            let problem = match entry.per {
                LimitScope::Agent if config.people().all(|person| person.id.as_str() != name) => {
                    messages::config_agent_unknown(name)
                }
                LimitScope::Trunk
                    if config.trunk.iter().all(|trunk| trunk.name.as_str() != name) =>
                {
                    messages::call_limit_trunk_unknown(name)
                }
                LimitScope::Agent | LimitScope::Flow | LimitScope::Trunk => continue,
            };
            self.note(("call_limit", Some(at), "only"), problem);
        }
        if encoded_bytes(&config.call_limits()) > LIMITS_BYTES_MAX {
            self.note(
                ("call_limit", Some(0), "per"),
                messages::call_limits_too_large(LIMITS_BYTES_MAX),
            );
        }
    }
}

tandem_center::diagnostics! {
    advice_no_country():
        "[numbering] country_code: until it is set, every number that begins with + is closed as international. Set the country in the centre settings",
        "尚未设置国家或地区，所有以 + 开头的号码都会被当作国际号码拦截。请在中心设置中选择";
    advice_no_premium_ranges():
        "[[call_limit]] closed_numbers: list your country's premium-rate ranges, because they are not built in",
        "系统没有内置您所在国家或地区的高资费号段，请在呼出限额中将其列为禁拨号码";
}
