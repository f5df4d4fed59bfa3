//! Closed conversations are kept for as long as their channel says now.

use tandem_settings::config::Config;

use super::shop::{CENTRE, HOUR, Shop};
use crate::Conversations;
use crate::command::ConversationCommand;
use crate::setup::Setup;

fn keeps_for(shop: &mut Shop, days: u32) {
    let text = CENTRE.replace("id = \"guided\"", &format!("id = 'guided'\nkeep_days = {days}"));
    let config = Config::parse(&text, "test.toml".as_ref()).unwrap();
    let setup = Box::new(Setup::of(&config, shop.center.directory()));
    let command = ConversationCommand::SetUp { setup, seen: i64::MAX, key: "key".into() };
    shop.enters::<Conversations>("", &command).unwrap();
}

#[test]
fn a_longer_period_protects_conversations_that_are_already_closed() {
    for (version, expected) in [(5, [false, false]), (6, [true, false])] {
        let mut shop = Shop::at_version(version);
        keeps_for(&mut shop, 1);
        let chat = shop.writes(("guided", "li"), "bye");
        assert_eq!(shop.is(chat), "closed");
        keeps_for(&mut shop, 3);
        let is_kept = [71, 1].map(|hours| {
            shop.after(hours * HOUR);
            crate::update::read(&shop.from, chat).unwrap().is_some()
        });
        assert_eq!(is_kept, expected);
    }
}
