//! A call costs what the rates were when it began.

use serde_json::json;
use tandem_campaigns::campaign::CampaignStage;
use tandem_campaigns::command::CampaignCommand;
use tandem_campaigns::reports::reported;
use tandem_campaigns::reports::results::{CampaignGrouping, results};

use super::agentless;
use super::office::{MINUTE, Office, START, lead, settings};

#[test]
fn a_new_rate_leaves_past_attempts_alone_from_version_7_and_the_first_rate_covers_them() {
    for (version, expected) in [(6, [900, 300]), (7, [500, 300])] {
        let mut office = Office::of_version(version);
        let create = CampaignCommand::Create { settings: Box::new(settings(&agentless())) };
        office.tries("sue", &create).unwrap();
        for (number, rate) in [(1, 0), (2, 1), (3, 3)] {
            let mut more = agentless();
            more["costs"] = json!({ "per_attempt": rate });
            let (revision, settings) = (office.campaign().revision, Box::new(settings(&more)));
            office
                .tries("sue", &CampaignCommand::Change { campaign: 1, revision, settings })
                .unwrap();
            office.loads(1, vec![lead(number)]);
            office.becomes(CampaignStage::Approved).unwrap();
            office.becomes(CampaignStage::Running).unwrap();
            let [call] = office.dials()[..] else { panic!("the new lead is dialled") };
            office.fails(call, 486);
            office.now += MINUTE;
        }
        let campaigns = reported(&office.db, |_| true).unwrap();
        let costs = [START, START + 2 * MINUTE].map(|from| {
            let period = (from, i64::MAX);
            results(&office.db, &campaigns, period, CampaignGrouping::Campaign).unwrap().total.cost
        });
        assert_eq!(costs, expected);
    }
}
