//! Which number is meant, where it leads, and what the operator's lists say of it.
//!
//! A number is looked for as it is written, and then in the other writings that [`Numbering`] knows. Where
//! no rule is replicated yet, only what is written counts.
//!
//! [`Numbering`]: crate::numbering::Numbering

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{
    CallerClass, Destination, Directory, NumberPattern, OutboundRule, Outside, Route, Screening,
};
use crate::ids::AgentId;
use crate::numbering::{DIGITS_MIN, Number, digits};

impl Directory {
    /// A number in all its writings, to be compared.
    #[must_use]
    pub fn number<'a>(&self, written: &'a str) -> Number<'a> {
        Number::of(written, self.numbering.as_deref())
    }

    /// What somebody dialled, without what people put between digits. What is called so here stays.
    #[must_use]
    pub fn tidied(&self, written: &Arc<str>) -> Arc<str> {
        let name = AgentId::parse(written);
        let is_here =
            self.numbers.contains_key(written) || name.is_ok_and(|name| self.has_phone(&name));
        let tidy = self.numbering.as_ref().filter(|_| !is_here).and_then(|_| digits(written));
        tidy.filter(|tidy| **tidy != **written).map_or_else(|| Arc::clone(written), Into::into)
    }

    /// Whether it is a number or an agent of this call centre.
    pub(crate) fn is_ours(&self, number: &str) -> bool {
        let is_agent = AgentId::parse(number).is_ok_and(|name| self.agents.contains_key(&name));
        is_agent || self.route_of(number).is_some()
    }

    /// The class of a caller with this number who dialled that one.
    #[must_use]
    pub fn class_of(&self, caller: &str, called: &str) -> Option<&CallerClass> {
        if self.classes.is_empty() {
            return None;
        }
        let (caller, called) = (self.number(caller), self.number(called));
        self.classes.iter().find(|class| class.is_of(&caller, &called))
    }

    /// The status to refuse this caller with, or None when they are let in.
    #[must_use]
    pub fn refuses(&self, caller: &str) -> Option<u16> {
        self.screening.refuses(&self.number(caller))
    }

    /// Where a number of ours leads: its own route, else that of the longest number that stands for
    /// all that begin like it.
    #[must_use]
    pub fn route_of(&self, number: &str) -> Option<&Route> {
        self.route_as_written(number, 0).or_else(|| {
            let number = self.number(number);
            let mut others = number.writings().skip(1);
            // The beginning of a whole number is longer than that of extensions.
            others.find_map(|writing| self.route_as_written(writing, DIGITS_MIN))
        })
    }

    fn route_as_written(&self, number: &str, range_min: usize) -> Option<&Route> {
        let beginnings = number.char_indices().rev().map(|(end, _)| &number[..end]);
        let range = || {
            let mut long = beginnings.into_iter().filter(|beginning| beginning.len() >= range_min);
            long.find(|beginning| self.ranges.contains(*beginning))
        };
        self.numbers.get(number).or_else(|| self.numbers.get(range()?))
    }

    /// Where a number leads that an agent or a flow dials: a number of ours, else the agent of that
    /// name, whom nobody outside can call by it, else the longest matching outbound rule.
    #[must_use]
    pub fn destination(&self, number: &str) -> Option<Destination> {
        if let Some(route) = self.route_of(number) {
            return self.leads(route);
        }
        if let Ok(agent) = AgentId::parse(number)
            && self.agents.contains_key(&agent)
        {
            return Some(Destination::Inside(Route::Agent(agent)));
        }
        self.outside(number).map(Destination::Outside)
    }

    /// The same, of a route that is known. Nothing if no trunk leads there.
    pub(crate) fn leads(&self, route: &Route) -> Option<Destination> {
        match route {
            Route::Outside(number) => self.outside(number).map(Destination::Outside),
            Route::Flow(_)
            | Route::Queue(_)
            | Route::Target(_)
            | Route::Echo
            | Route::Agent(_)
            | Route::Plan(_)
            | Route::Reject(_) => Some(Destination::Inside(route.clone())),
        }
    }

    /// The way out to a number: the longest outbound rule that matches it as it is dialled; else one
    /// that matches another writing of it, if the trunk is given the same number by it.
    pub(crate) fn outside(&self, number: &str) -> Option<Outside> {
        let dialled = self.tidied(&number.into());
        let matching = |dialled: &str| {
            let rules = self.outbound.iter().filter(|rule| dialled.starts_with(&*rule.prefix));
            rules.max_by_key(|rule| rule.prefix.len())
        };
        let way =
            |rule: &OutboundRule, number: Arc<str>| Outside { prefix: rule.prefix.clone(), number };
        if let Some(rule) = matching(&dialled) {
            return Some(way(rule, dialled));
        }
        let numbering = self.numbering.as_ref()?;
        // An extension that is not there is not looked for outside.
        let normal = Some(numbering.normal(&dialled)).filter(|normal| normal.starts_with('+'))?;
        let writings = numbering.with_prefix(&normal);
        let ways_out = self.ways_out();
        // Behind a nine people press digits.
        let pressed = || writings.iter().filter(|writing| !writing.starts_with('+'));
        let behind = ways_out.iter().flat_map(|way| pressed().map(move |of| format!("{way}{of}")));
        writings.iter().cloned().chain(behind).find_map(|dialled| {
            let rule = matching(&dialled)?;
            let is_same = numbering.normal(&rule.rewrite(&dialled)) == normal;
            is_same.then(|| way(rule, dialled.into()))
        })
    }

    /// What is dialled to get outside, and taken off the front again.
    pub(super) fn ways_out(&self) -> BTreeSet<String> {
        let rules = self.outbound.iter().filter(|rule| rule.strip > 0);
        rules.map(|rule| rule.prefix.chars().take(rule.strip.into()).collect()).collect()
    }
}

impl Screening {
    /// What refused callers receive unless configured: Decline (RFC 3261 §21.6.2).
    pub const STATUS_DEFAULT: u16 = 603;

    fn refuses(&self, number: &Number<'_>) -> Option<u16> {
        if self.allowed.iter().any(|pattern| pattern.matches(number)) {
            return None;
        }
        let blocked = self.blocked.iter().find(|blocked| blocked.pattern.matches(number));
        let others = if self.status == 0 { Self::STATUS_DEFAULT } else { self.status };
        blocked.map(|blocked| blocked.status).or(self.allowed_only.then_some(others))
    }
}

impl NumberPattern {
    /// Whether this line speaks of the number, in one of its writings.
    #[must_use]
    pub fn matches(&self, number: &Number<'_>) -> bool {
        match self {
            Self::Exact(exact) => number.writings().any(|writing| writing == &**exact),
            Self::Prefix(prefix) => number.writings().any(|writing| writing.starts_with(&**prefix)),
            // RFC 3323 §4.1.1.3: callers who hide use this user part.
            Self::Anonymous => {
                let written = number.written();
                written.is_empty() || written.eq_ignore_ascii_case("anonymous")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Blocked, TrunkConfig};
    use super::*;
    use crate::numbering::Numbering;

    fn germany() -> Numbering {
        let (country, national) = ("49".to_owned(), "0".to_owned());
        Numbering { country, national, ..Numbering::default() }
    }

    /// A centre in Berlin whose trunk is reached so.
    fn with(prefix: &str, strip: u8, add: &str) -> Directory {
        let rule =
            OutboundRule { prefix: prefix.into(), trunk: "out".into(), strip, add: add.into() };
        Directory {
            numbers: [("+493012345".into(), Route::Echo), ("1-2".into(), Route::Echo)].into(),
            trunks: [("out".into(), TrunkConfig::default())].into(),
            outbound: vec![rule],
            numbering: Some(Arc::new(germany())),
            ..Directory::default()
        }
    }

    /// What the trunk is given.
    fn dials(directory: &Directory, number: &str) -> Option<Arc<str>> {
        let outside = directory.outside(number)?;
        directory.ways(&outside.prefix).map(|(rule, _)| rule.rewrite(&outside.number)).next()
    }

    #[test]
    fn a_number_is_dialled_as_the_trunk_needs_it_however_it_is_written() {
        let pasted = ["0711 555 16 01", "+49 (0)711 5551601", "\u{202a}(0711) 555-1601\u{202c}"];
        for number in pasted {
            assert_eq!(dials(&with("0", 0, ""), number).as_deref(), Some("07115551601"));
            assert_eq!(dials(&with("0", 1, "+49"), number).as_deref(), Some("+497115551601"));
            assert_eq!(dials(&with("+", 0, ""), number).as_deref(), Some("+497115551601"));
        }
        // Nine to get outside.
        for number in ["+49 711 5551601", "0711 5551601", "9 0711 5551601"] {
            assert_eq!(
                dials(&with("9", 1, ""), number).as_deref(),
                Some("07115551601"),
                "{number}"
            );
        }
        assert_eq!(dials(&with("0", 1, ""), "+49 711 5551601").as_deref(), Some("07115551601"));
        assert_eq!(dials(&with("9", 1, ""), "1000"), None);
    }

    #[test]
    fn a_number_of_ours_is_found_in_every_writing_and_names_stay() {
        let mut directory = with("0", 0, "");
        for number in ["+493012345", "03012345", "004930 12345", "493012345"] {
            let number = directory.tidied(&number.into());
            assert_eq!(directory.route_of(&number), Some(&Route::Echo), "{number}");
        }
        assert_eq!(&*directory.tidied(&"1-2".into()), "1-2");
        assert_eq!(&*directory.tidied(&"1-3 4".into()), "134");
        assert_eq!(&*directory.tidied(&"sip:bob@host".into()), "sip:bob@host");
        directory.numbering = None;
        assert_eq!(
            (directory.route_of("03012345"), &*directory.tidied(&"0 1".into())),
            (None, "0 1")
        );
    }

    #[test]
    fn lists_speak_of_a_number_and_not_of_its_writing() {
        let mut directory = with("0", 0, "");
        let block = |pattern| Blocked { pattern, status: 603 };
        directory.screening.blocked = vec![
            block(NumberPattern::Exact("07115551601".into())),
            block(NumberPattern::Prefix("+4989".into())),
            block(NumberPattern::Prefix("4".into())),
        ];
        for caller in ["+497115551601", "07115551601", "0049 711 5551601", "0891234567", "4711"] {
            assert_eq!(directory.refuses(caller), Some(603), "{caller}");
        }
        for caller in ["+497115551602", "+49301234567", "1000", ""] {
            assert_eq!(directory.refuses(caller), None, "{caller}");
        }
    }
}
