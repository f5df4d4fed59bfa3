//! The step `bot` in a call up to version 5: the best published article for a spoken question, short enough to listen to.

use serde_json::json;
use tandem_center::flow::VALUE_BYTES_MAX;
use tandem_host::Host;
use tandem_host::steps::{Step, StepResult};
use tandem_settings::clock::unix_ms;

/// The title comes first, so that the caller hears at once if the bot has misunderstood.
pub(crate) async fn answer(node: &dyn Host, step: &Step) -> StepResult {
    let question = step.request.argument("question");
    if question.is_empty() {
        return Err("the bot cannot listen: recognition is not installed, or has failed".into());
    }
    let language = if step.request.argument("language").starts_with("zh") { "zh" } else { "en" };
    let found = super::deliveries::articles(node, question, language).await?;
    let best = found.first().ok_or("no article is near the question")?;
    let article = best.article;
    let now = i64::try_from(unix_ms()).unwrap_or(i64::MAX);
    let answer = node.ask(move |db| tandem_knowledge::bot::answer(db, article, now)).await?;
    let answer = answer.ok_or("the article is no longer published")?;
    Ok(json!({ "answer": speakable(&answer.title, &answer.text, language) }))
}

/// A long article is cut after a sentence, and the caller is told so.
fn speakable(title: &str, text: &str, language: &str) -> String {
    let (stop, more) = match language {
        "zh" => ("。", "更多内容请说“转人工”。"),
        _ => (". ", " For the rest, ask for a person."),
    };
    let whole = format!("{}{stop}{}", title.trim_end_matches(['?', '？', '.', '。']), text.trim());
    if whole.len() <= VALUE_BYTES_MAX {
        return whole;
    }
    let fits = &whole[..whole.floor_char_boundary(VALUE_BYTES_MAX - more.len())];
    let ends =
        [". ", "\n", "。", "！", "？"].iter().filter_map(|end| Some(fits.rfind(end)? + end.len()));
    let end = ends.max().filter(|end| *end > fits.len() / 2).unwrap_or(fits.len());
    format!("{}{more}", fits[..end].trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_article_ends_after_a_sentence_and_says_that_there_is_more() {
        assert_eq!(
            speakable("When are you open?", " From 9.\n", "en"),
            "When are you open. From 9."
        );
        let long = speakable("办理", &"请携带身份证。".repeat(100), "zh");
        assert!(
            long.ends_with("身份证。更多内容请说“转人工”。") && long.len() <= VALUE_BYTES_MAX,
            "{long}"
        );
    }
}
