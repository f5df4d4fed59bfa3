//! A language model behind the bot, where one is configured: it says a question in other words, and puts candidates in order.
//!
//! No word of it reaches a customer. Whatever it answers, or if it does not, the bot has what the index finds.

use std::sync::PoisonError;

use crate::workers::deliveries::articles;
use tandem_knowledge::bot::Candidate;
use tandem_node::language_model::ModelRequest;
use tandem_node::node::Node;

/// For each of its two answers.
const TIMEOUT_MS: u32 = 6_000;

/// Of an answer, which is a title or a number.
const ANSWER_CHARACTERS_MAX: usize = 300;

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
    let request = ModelRequest { task, text, timeout_ms: TIMEOUT_MS, tokens_min: 0 };
    let answer = node.ask_model(request).await?;
    let error = answer.as_ref().err();
    error.inspect(|error| {
        tracing::warn!(error, "the language model failed; the bot goes on without it");
    });
    *super::state(node).model_error.lock().unwrap_or_else(PoisonError::into_inner) = error.cloned();
    answer.ok().map(|answer| answer.chars().take(ANSWER_CHARACTERS_MAX).collect())
}
