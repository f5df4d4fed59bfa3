//! A language model behind the bot, where one is configured: it says a question in other words, and puts candidates in order.
//!
//! No word of it reaches a customer. Whatever it answers, or if it does not, the bot has what the index finds.

use std::collections::BTreeMap;
use std::sync::PoisonError;

use crate::workers::deliveries::articles;
use serde_json::{Value, json};
use tandem_center::flow::{HttpMethod, HttpRequest};
use tandem_knowledge::bot::Candidate;
use tandem_node::node::Node;

/// For each of its two answers.
const TIMEOUT_MS: u32 = 6_000;

/// Of an answer, which is a title or a number.
const ANSWER_CHARACTERS_MAX: usize = 300;

const NO_ANSWER: &str =
    "its reply has no answer; if it only reasons, switch that off in `parameters`";

const REPHRASE: &str = "Write the customer's message as the short title of a help article, in its language. Answer with the title alone.";
const CHOOSE: &str = "Which of the numbered help articles answers the customer's message best? Answer with its number alone.";

/// At most three articles for a question, the best first.
pub(super) async fn helped(
    node: &Node,
    question: &str,
    language: &str,
) -> anyhow::Result<Vec<Candidate>> {
    let mut found = articles(node, question, language).await?;
    if found.first().is_some_and(|best| best.is_sure) {
        return Ok(found);
    }
    let Some(title) = ask(node, REPHRASE, question).await else { return Ok(found) };
    for more in articles(node, &title, language).await? {
        if found.iter().all(|known| known.article != more.article) {
            found.push(Candidate { is_sure: false, ..more });
        }
    }
    if found.len() > 1 {
        let list =
            (1..).zip(&found).map(|(number, of): (u8, _)| format!("\n{number}. {}", of.title));
        let chosen = ask(node, CHOOSE, &format!("{question}\n{}", list.collect::<String>())).await;
        let chosen =
            chosen.and_then(|answer| answer.chars().find_map(|character| character.to_digit(10)));
        if let Some(chosen) =
            chosen.map(|number| number as usize).filter(|number| (1..=found.len()).contains(number))
        {
            found[..chosen].rotate_right(1);
        }
    }
    found.truncate(3);
    Ok(found)
}

/// Why the model failed when it was last asked.
pub(crate) fn last_error(node: &Node) -> Option<String> {
    super::state(node).model_error.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// The model's answer. A failure is kept for the alarm until the next answer.
async fn ask(node: &Node, task: &str, text: &str) -> Option<String> {
    let model = &node.config.model;
    let messages =
        json!([{ "role": "system", "content": task }, { "role": "user", "content": text }]);
    let mut body = Value::Object(model.parameters.clone());
    (body["model"], body["messages"], body["stream"]) = (json!(model.name), messages, json!(false));
    let request = HttpRequest {
        method: HttpMethod::Post,
        url: model.url.as_ref()?.as_str().to_owned(),
        headers: model
            .secret
            .iter()
            .map(|key| ("Authorization".to_owned(), format!("Bearer {}", key.reveal())))
            .collect(),
        body: Some(body.to_string()),
        timeout_ms: TIMEOUT_MS,
        save: BTreeMap::new(),
    };
    let reply = node.web.json(&request).await.map_err(|error| error.to_string());
    let answer = reply.and_then(|reply| answer_of(&reply).ok_or_else(|| NO_ANSWER.to_owned()));
    let error = answer.as_ref().err();
    error.inspect(|error| {
        tracing::warn!(error, "the language model failed; the bot goes on without it");
    });
    *super::state(node).model_error.lock().unwrap_or_else(PoisonError::into_inner) = error.cloned();
    answer.ok()
}

/// The content without a reasoning model's thoughts. Some chat templates put the opening tag into the prompt, and a
/// reply that was cut off has no closing one.
fn answer_of(reply: &Value) -> Option<String> {
    let content = reply.pointer("/choices/0/message/content")?.as_str()?;
    let after = content.rsplit("</think>").next()?;
    let answer = after.split("<think>").next()?.trim();
    (!answer.is_empty()).then(|| answer.chars().take(ANSWER_CHARACTERS_MAX).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thoughts_are_no_part_of_the_answer() {
        let thoughts = "Article 1 or 3? ".repeat(500);
        for (content, answer) in [
            (json!(format!("<think>{thoughts}</think>\n\n2")), Some("2")),
            (json!(format!("{thoughts}</think>2")), Some("2")),
            (json!(format!("<think>{thoughts}")), None),
            (json!(" 2\n"), Some("2")),
            (json!(null), None),
        ] {
            let message = json!({ "content": content, "reasoning_content": "1" });
            assert_eq!(
                answer_of(&json!({ "choices": [{ "message": message }] })).as_deref(),
                answer
            );
        }
    }
}
