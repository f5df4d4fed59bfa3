//! The one way from a number to a destination. What a number may mean depends on where it comes from.

use std::sync::Arc;

use crate::directory::{Destination, Outside};
use crate::numbering::{DIGITS_MIN, dial_string, digits};
use crate::{AgentId, Center, Route};

/// Where a number comes from.
#[derive(Clone, Copy, Debug)]
pub(super) enum Origin<'a> {
    /// This person has dialled it, at a desk or a phone. Only they can name a queue or take the emergency route.
    Staff(&'a AgentId),
    /// Settings, a flow, a program or a forwarding give it as staff would dial it, with or without a trunk's prefix.
    Settings,
    /// It is a customer's number. It has no trunk's prefix, and is neither an extension nor a code.
    Customer,
}

impl Center {
    /// Where a number leads.
    pub(super) fn resolve(&self, origin: Origin<'_>, number: &str) -> Option<Destination> {
        if let Origin::Staff(by) = origin
            && let Some(found) =
                self.named_queue(number).or_else(|| self.emergency_destination(by, number))
        {
            return Some(found);
        }
        if self.version() < 7 {
            return self.destination_in_version_6(number);
        }
        let is_customer = matches!(origin, Origin::Customer);
        if self.directory.is_ours(number) {
            let found = match self.directory.route_of(number) {
                Some(route) => self.destination_of(route),
                None => self.directory.destination(number),
            };
            // A customer who calls from a SIP address can be listed with it.
            let is_address = matches!(found, Some(Destination::Inside(Route::Target(_))));
            return found.filter(|_| is_address || !is_customer);
        }
        let way = if is_customer {
            self.directory.way_to_customer(number)
        } else {
            self.directory.way_of_dialled(number)
        };
        way.filter(|way| !self.truncates_emergency_number(way)).map(Destination::Outside)
    }

    /// Where a route leads. None if no trunk takes its number.
    #[must_use]
    pub fn destination_of(&self, route: &Route) -> Option<Destination> {
        if let Route::Outside(number) = route
            && self.version() >= 7
        {
            return self.directory.way_of_dialled(number).map(Destination::Outside);
        }
        self.directory.leads(route)
    }

    /// Where a flow's transfer leads. Version 5 knows only numbers.
    #[must_use]
    pub fn transfer_target(&self, number: &str, named: Option<&Route>) -> Option<Destination> {
        match named.filter(|_| self.version() >= 6) {
            Some(route) => self.leads_somewhere(route).then(|| Destination::Inside(route.clone())),
            None => self.resolve(Origin::Settings, number),
        }
    }

    /// Staff reach a queue as `queue:ID`, because one behind a menu may have no number.
    pub(super) fn named_queue(&self, dialled: &str) -> Option<Destination> {
        let route = Route::named(dialled).filter(|_| self.version() >= 6)?;
        self.directory.queues.contains_key(route.queue()?).then_some(Destination::Inside(route))
    }

    /// Whether a phone that dials this may reach a trunk, in any version. A number of ours that is routed outside does not
    /// count: the operator has configured that for any caller.
    #[must_use]
    pub fn dials_outside(&self, dialled: &str) -> bool {
        let directory = &self.directory;
        !directory.is_ours(dialled)
            && (directory.outside(dialled).is_some() || directory.way_of_dialled(dialled).is_some())
    }

    /// What staff would dial to reach this customer: the number itself, unless its first digits would pass for a trunk's
    /// prefix. None if it cannot be called.
    #[must_use]
    pub fn dial_string_of_customer(&self, number: &str) -> Option<Arc<str>> {
        let found = self.resolve(Origin::Customer, number)?;
        let Destination::Outside(way) = &found else { return Some(number.into()) };
        let written = digits(number).unwrap_or_else(|| number.to_owned());
        let normal = self.directory.numbering.as_ref().map(|rule| rule.normal(&written));
        let leads_there =
            |text: &String| self.resolve(Origin::Settings, text).as_ref() == Some(&found);
        let plain = [written].into_iter().chain(normal).find(leads_there);
        Some(plain.map_or_else(|| Arc::clone(&way.number), Into::into))
    }

    /// The number of a callback as staff would dial it. A flow may have put a trunk's prefix before it, as in
    /// `9{caller_number}`.
    pub(super) fn dial_string_of_call_back(&self, number: &str, caller: &str) -> Option<Arc<str>> {
        let added = number.strip_suffix(caller).filter(|added| !added.is_empty());
        if added.is_some_and(|prefix| self.directory.ways(prefix).next().is_some()) {
            return Some(number.into());
        }
        let numbering = self.directory.numbering.as_deref().cloned().unwrap_or_default();
        if number == caller || number.starts_with('0') || numbering.normal(number).starts_with('+')
        {
            return self.dial_string_of_customer(number);
        }
        let is_callable = match self.resolve(Origin::Settings, number)? {
            Destination::Outside(way) => self.is_long_enough(&way),
            Destination::Inside(_) => true,
        };
        is_callable.then(|| number.into())
    }

    fn is_long_enough(&self, way: &Outside) -> bool {
        let mut rules = self.directory.ways(&way.prefix);
        digits(&way.number).is_some_and(|number| {
            rules.all(|(rule, _)| number.len() >= usize::from(rule.strip) + DIGITS_MIN)
        })
    }

    /// A text from a desk or a phone as it is dialled and kept. From version 7 on, a `tel:` address is a customer's number.
    pub(super) fn as_dialled(&self, written: &Arc<str>) -> Arc<str> {
        if self.version() >= 7 {
            if Route::named(written).is_some() || super::transfer::named_mailbox(written).is_some()
            {
                return Arc::clone(written);
            }
            let is_link = written.get(..4).is_some_and(|it| it.eq_ignore_ascii_case("tel:"));
            let customer = dial_string(written).filter(|_| is_link);
            if let Some(number) = customer.and_then(|it| self.dial_string_of_customer(&it)) {
                return number;
            }
        }
        let number = self.directory.tidied(written);
        if self.version() < 5 || self.directory.is_ours(&number) {
            return number;
        }
        dial_string(&number).map_or(number, Into::into)
    }
}
