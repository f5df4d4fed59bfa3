//! The numbers that emergency calls show, by site and by phone, and advice where one would not work as meant.

use std::collections::{BTreeMap, BTreeSet};

use tandem_center::diagnostic::Diagnostic;
use tandem_center::emergency::CallerIds;
use tandem_center::{AgentId, Directory, Route};

use super::Config;
use super::types::{Dialled, Name};

tandem_center::diagnostics! {
    advice_emergency_caller_id_is_public(number):
        "customers call {number}, which is also an emergency caller ID. For an hour after an emergency call, their calls would first ring the phone that dialled. Use a number of its own",
        "紧急呼叫主叫号码 {number} 同时是客户拨打的号码。紧急呼叫后的一小时内，客户来电会先振铃拨出该呼叫的话机。请改用专用号码";
    advice_emergency_caller_id_site_unknown(site):
        "no node or person is at site {site}, so its emergency caller ID is never shown. Correct the site's name",
        "站点 {site} 没有节点或人员，其紧急呼叫主叫号码不会被使用。请更正站点名称";
}

impl Config {
    /// None if there are none, so that the directory stays what version 6 makes.
    pub(super) fn emergency_caller_ids(&self) -> Option<CallerIds> {
        let entry = |name: &Name, number: Option<&Dialled>| {
            Some((AgentId::parse(name.as_str()).ok()?, number?.as_str().into()))
        };
        let own = self.agent.iter().map(|of| entry(&of.id, of.emergency_caller_id.as_ref()));
        let shared = self.phone.iter().map(|of| entry(&of.name, of.emergency_caller_id.as_ref()));
        let sites = self.centre.emergency_caller_ids.iter();
        let ids = CallerIds {
            phones: own.chain(shared).flatten().collect(),
            sites: sites.map(|(site, id)| (site.as_str().into(), id.as_str().into())).collect(),
        };
        (ids != CallerIds::default()).then_some(ids)
    }

    /// The warnings about emergency caller IDs. A running node knows the sites that the nodes have `reported`.
    #[must_use]
    pub fn emergency_caller_id_advice(&self, reported: Option<&[String]>) -> Vec<Diagnostic> {
        let Some(ids) = self.emergency_caller_ids() else { return Vec::new() };
        let plan = self.dial_plan(BTreeMap::new());
        let numbers = BTreeSet::from_iter(ids.phones.values().chain(ids.sites.values()));
        let public = numbers.into_iter().filter(|number| {
            plan.route_of(number).is_some_and(|route| serves_customers(&plan, route))
        });
        let mut advice = Vec::from_iter(public.map(advice_emergency_caller_id_is_public));
        if reported.is_some() || !self.may_lack_sites() {
            let members = self.cluster.member.iter().filter_map(|member| member.site.as_ref());
            let people = self.agent.iter().filter_map(|person| person.site.as_ref());
            let mut known = BTreeSet::from_iter(members.chain(people).map(Name::as_str));
            known.extend(reported.into_iter().flatten().map(String::as_str));
            let unknown = ids.sites.keys().filter(|site| !known.contains(&***site));
            advice.extend(unknown.map(advice_emergency_caller_id_site_unknown));
        }
        advice
    }
}

/// Whether it leads to a queue or a flow, at least at times.
fn serves_customers(directory: &Directory, route: &Route) -> bool {
    let is_service = |route: &Route| matches!(route, Route::Queue(_) | Route::Flow(_));
    let Route::Plan(number) = route else { return is_service(route) };
    directory.plans.get(number).is_some_and(|plan| {
        plan.rules.iter().map(|rule| &rule.route).chain([&plan.otherwise]).any(is_service)
    })
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const CENTRE: &str = "[numbering]\ncountry_code = '49'\nnational_prefix = '0'\n\
                          [[queue]]\nid = 'q'\n[[number]]\nnumber = '0305550100'\nqueue = 'q'\n\
                          [[number]]\nnumber = '0305550101'\nagent = 'ana'\n\
                          [[number]]\nnumber = '0305550102'\nagent = 'ana'\n\
                          when = [{ share = 5, queue = 'q' }]\n\
                          [[agent]]\nid = 'ana'\nsite = 'north'\n";

    fn config(more: &str) -> Config {
        Config::parse(&format!("{CENTRE}{more}"), Path::new("test.toml")).unwrap()
    }

    #[test]
    fn people_shared_phones_and_sites_have_their_numbers() {
        assert_eq!(config("").directory(BTreeMap::new()).emergency_caller_ids, None);
        let all = "emergency_caller_id = '+49 30 5550101'\n\
                   [[phone]]\nname = 'hall'\nemergency_caller_id = '0305550111'\n\
                   [centre.emergency_caller_ids]\nnorth = '0305550112'";
        let ids = config(all).directory(BTreeMap::new()).emergency_caller_ids.unwrap();
        let phones = Vec::from_iter(ids.phones.iter().map(|(of, id)| (of.as_str(), &**id)));
        assert_eq!(phones, [("ana", "+49305550101"), ("hall", "0305550111")]);
        assert_eq!(ids.sites, [("north".into(), "0305550112".into())].into());
        assert_eq!(config(all).emergency_caller_id_advice(None), []);
    }

    #[test]
    fn a_number_that_customers_call_gets_a_warning() {
        for number in ["+49305550100", "0305550102"] {
            let config = config(&format!("emergency_caller_id = '{number}'"));
            let expected = [advice_emergency_caller_id_is_public(number)];
            assert_eq!(config.emergency_caller_id_advice(None), expected);
        }
    }

    #[test]
    fn a_site_without_a_node_or_person_gets_a_warning() {
        let config = config("[centre.emergency_caller_ids]\nsouth = '0305550112'");
        let expected = [advice_emergency_caller_id_site_unknown("south")];
        assert_eq!(config.emergency_caller_id_advice(None), expected);
        assert_eq!(config.emergency_caller_id_advice(Some(&["south".to_owned()])), []);
    }
}
