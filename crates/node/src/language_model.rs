//! Asks the language model of `[model]`, through chat completions in OpenAI's form.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tandem_center::flow::{HttpMethod, HttpRequest};

use crate::node::Node;

const NO_ANSWER: &str =
    "its reply has no answer; if it only reasons, switch that off in `parameters`";

/// One question to the model.
#[derive(Clone, Copy, Debug)]
pub struct ModelRequest<'a> {
    /// What it has to do.
    pub task: &'a str,
    /// With what.
    pub text: &'a str,
    /// How long it may take.
    pub timeout_ms: u32,
    /// A limit of tokens in `parameters` is raised to this.
    pub tokens_min: u64,
}

impl Node {
    /// The model's answer, or why there is none. `None` if no model is configured.
    pub async fn ask_model(&self, asked: ModelRequest<'_>) -> Option<Result<String, String>> {
        let model = &self.config.model;
        let url = model.url.as_ref()?.as_str().to_owned();
        let mut body = Value::Object(model.parameters.clone());
        for key in ["max_tokens", "max_completion_tokens"] {
            if let Some(limit) = body[key].as_u64() {
                body[key] = json!(limit.max(asked.tokens_min));
            }
        }
        body["messages"] = json!([
            { "role": "system", "content": asked.task },
            { "role": "user", "content": asked.text },
        ]);
        (body["model"], body["stream"]) = (json!(model.name), json!(false));
        let request = HttpRequest {
            method: HttpMethod::Post,
            url,
            headers: model
                .secret
                .iter()
                .map(|key| ("Authorization".to_owned(), format!("Bearer {}", key.reveal())))
                .collect(),
            body: Some(body.to_string()),
            timeout_ms: asked.timeout_ms,
            save: BTreeMap::new(),
        };
        let reply = self.web.json(&request).await.map_err(|error| error.to_string());
        Some(reply.and_then(|reply| answer_of(&reply).ok_or_else(|| NO_ANSWER.to_owned())))
    }
}

/// The content without a reasoning model's thoughts. Some chat templates put the opening tag into the prompt, and a
/// reply that was cut off has no closing one.
fn answer_of(reply: &Value) -> Option<String> {
    let content = reply.pointer("/choices/0/message/content")?.as_str()?;
    let after = content.rsplit("</think>").next()?;
    let answer = after.split("<think>").next()?.trim();
    (!answer.is_empty()).then(|| answer.to_owned())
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
