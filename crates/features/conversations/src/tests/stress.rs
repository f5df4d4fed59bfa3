//! Customers, agents, services that repeat, hang up and lie, and nodes that die between any two steps, against what each
//! side knows itself. `TANDEM_MESSAGES` says how many messages; `make fuzz` asks for many.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use tandem_store::all;
use tandem_store::outbox::{DeliveryStatus, Outbox, OutboxCommand};

use super::shop::{HOUR, Shop};
use crate::Conversations;

const CHANNELS: [&str; 7] = ["chat", "guided", "mail", "form", "sms", "wechat", "hook"];
const PEOPLE: [&str; 4] = ["ana", "ben", "cy", "sue"];

struct StressTest {
    shop: Shop,
    bits: u64,
    /// What customers have written, and in which conversation it was taken.
    written: BTreeMap<String, i64>,
    /// How often the services have got each delivery.
    got: BTreeMap<String, (String, u32)>,
}

impl StressTest {
    fn dice(&mut self, sides: usize) -> usize {
        self.bits = self
            .bits
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.bits >> 33) as usize % sides
    }

    fn customer_writes(&mut self) {
        let count = self.written.len();
        let id = if self.dice(5) == 0 { count.saturating_sub(self.dice(20)) } else { count };
        let (channel, who) = (CHANNELS[id % 7], 13_800_000_000 + id % 5 + id / 100 * 5);
        let budget =
            (channel == "wechat").then(|| json!({ "messages": 5, "until": self.shop.now + HOUR }));
        let text = ["1", "2", "3", "0", "what?"][self.dice(5)];
        let message = json!({ "id": id.to_string(), "from": who.to_string(), "text": text, "budget": budget });
        let entry = serde_json::from_value(
            json!({ "hear": { "channel": channel, "news": [{ "message": message }] } }),
        );
        // Its node may die before the distributor hears of it.
        let number = self.shop.only_enters::<Conversations>("", &entry.unwrap()).unwrap().number;
        assert_eq!(*self.written.entry(id.to_string()).or_insert(number), number);
    }

    fn agent_acts(&mut self) {
        let text = "SELECT number FROM conversation WHERE state <> 'closed' ORDER BY coalesce(due_ms, 9e15) LIMIT 8";
        let open: Vec<i64> = all(&self.shop.from, text, [], |row| row.get(0)).unwrap();
        let (Some(number), into) = (open.get(self.dice(8)), open.get(self.dice(8))) else { return };
        let verbs = [
            "say", "say", "say", "say", "read", "take", "hand", "move", "snooze", "close", "close",
            "merge",
        ];
        let (who, verb) = (PEOPLE[self.dice(4)], verbs[self.dice(verbs.len())]);
        let act = json!({
            "verb": verb, "text": "!", "seen": i64::MAX, "closes": self.dice(2) == 0, "agent": PEOPLE[self.dice(4)], "into": into,
            "queue": (["support", "billing"][self.dice(2)]), "until": self.shop.now + 20_000,
        });
        let entry = serde_json::from_value(
            json!({ "act": { "number": number, "act": act, "reach": self.shop.reach(who) } }),
        );
        let _may_be_refused = self.shop.only_enters::<Conversations>(who, &entry.unwrap());
    }

    fn node_sends(&mut self) {
        for (of, message) in self.shop.takes(Some("1")) {
            let (way, id) = (self.dice(10), message.delivery.clone());
            if way >= 3 {
                if !["mail", "hook"].contains(&&*self.shop.it(message.conversation).channel) {
                    self.shop.only_enters::<Outbox>("", &OutboxCommand::HandOver(of)).unwrap();
                }
                self.got
                    .entry(id.clone())
                    .or_insert((self.shop.it(message.conversation).channel, 0))
                    .1 += 1;
            }
            let fate = match way {
                0 => DeliveryStatus::Later("busy".into()),
                1 => DeliveryStatus::Refused("never".into()),
                2 | 3 => DeliveryStatus::Unknown("it hung up".into()),
                4 => continue,
                _ => DeliveryStatus::Named(vec![id.clone()]),
            };
            self.shop.reports(of, fate);
            let receipt = json!({ "receipt": { "id": id, "delivery": (["delivered", "read"][self.dice(2)]), "detail": "" } });
            self.shop.hears(CHANNELS[2 + way % 5], receipt);
        }
    }

    fn is_true(&self) {
        self.shop.is_sound();
        let count = "SELECT count(*) FROM said WHERE who = 'customer'";
        assert_eq!(
            self.shop.from.query_row(count, [], |row| row.get(0)),
            Ok(self.written.len() as i64),
            "lost or double"
        );
        let text = "SELECT at_ms || '-' || number, state FROM outbox WHERE occasion = 'said'";
        let fates: Vec<(String, String)> =
            all(&self.shop.from, text, [], |row| row.try_into()).unwrap();
        for (delivery, state) in &fates {
            let (channel, times) = self.got.get(delivery).cloned().unwrap_or_default();
            let is_recognised = ["mail", "hook"].contains(&&*channel);
            assert!(times <= 1 || is_recognised, "{delivery} went {times} times by {channel}");
            match &**state {
                "accepted" | "delivered" | "read" => {
                    assert!(times > 0, "{delivery} is {state}, and nobody has it");
                }
                "failed" => assert!(times == 0 || is_recognised, "{delivery} has arrived"),
                state => assert_eq!(state, "unknown"),
            }
        }
        let kinds: BTreeSet<_> = fates.iter().map(|(_, state)| state).collect();
        assert!(kinds.len() >= 4, "too little has happened: {kinds:?}");
    }
}

#[test]
fn every_message_is_taken_once_and_has_one_true_fate() {
    let messages: usize =
        std::env::var("TANDEM_MESSAGES").map_or(600, |many| many.parse().unwrap());
    for seed in 0..messages.div_ceil(600) as u64 {
        let mut stress = StressTest {
            shop: Shop::new(),
            bits: seed,
            written: BTreeMap::new(),
            got: BTreeMap::new(),
        };
        while stress.written.len() < 600 {
            let (who, ms) = (PEOPLE[stress.dice(4)], stress.dice(40_000) as i64);
            match stress.dice(20) {
                0..=5 => stress.customer_writes(),
                6..=13 => stress.agent_acts(),
                14 | 15 => stress.node_sends(),
                16 => stress.shop.after(ms),
                17 => stress.shop.goes(who),
                _ => stress.shop.comes(who),
            }
        }
        while tandem_store::outbox::next(&stress.shop.from).unwrap().is_some() {
            stress.shop.after(HOUR / 6);
            stress.node_sends();
        }
        stress.is_true();
    }
}
