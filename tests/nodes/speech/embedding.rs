//! A bot with the real sentence embedding, and no other model.

use std::process::Command;

use serde_json::{Value, json};

use super::{add_article, node_with, with_models};
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const FLOW: &str = r#"
start = "bot"
[steps]
bot = { do = "bot", text = "How can I help?", tasks = ["balance", "lost"], next = "end", on_failure = "end" }
told = { do = "reply", text = "Done.", next = "bot" }
end = { do = "hang_up" }
[tasks.balance]
title = "Check the balance"
examples = ["check my balance", "how much money is left", "do I still have credit"]
step = "told"
[tasks.lost]
title = "Block a lost card"
examples = ["I lost my card", "my card was stolen", "I cannot find my card"]
step = "told"
"#;

fn why(admin: &Person, line: &str) -> Value {
    let view = admin.posts("flows/try/chat", &json!({ "text": FLOW, "lines": [line] }));
    view["turns"].as_array().unwrap().last().unwrap()["why"].clone()
}

#[test]
fn meanings_are_understood_across_languages_and_words_serve_while_the_process_is_away() {
    let models = with_models().replace("\"\n", "-embedding\"\n");
    let (node, admin) = node_with("127.0.41.90", &[], &models);
    add_article(&admin);
    wait_until("the article is found by its meaning", A_MINUTE * 2, || {
        why(&admin, "几点开门？")["articles"][0]["title"] == "Opening hours"
    });
    let meant = why(&admin, "我的卡被偷了");
    assert_eq!((&meant["by_embedding"], &meant["task"]), (&json!(true), &json!("lost")), "{meant}");
    assert_eq!(why(&admin, "fetch me a living soul")["commands"], json!(["person"]));

    let killed = Command::new("pkill").args(["-KILL", "-P", &node.pid().to_string()]).status();
    assert!(killed.unwrap().success());
    let by_words = why(&admin, "my card is stolen");
    assert_eq!(by_words["task"], "lost", "{by_words}");
    wait_until("the process is back", A_MINUTE * 2, || {
        why(&admin, "我的卡被偷了")["by_embedding"] == true
    });
}
