//! The pages of articles: the trees of questions and articles, the search, one article and its files.
//!
//! What is public is decided in [`tandem_knowledge::public`].

use actix_web::http::StatusCode;
use tandem_api::data::attachments::download;
use tandem_api::data::submit::reader;
use tandem_knowledge::public::{Heading, Public};
use tandem_protocol::error::ErrorBody;

use crate::html::escape;
use crate::markdown::{self, Links};
use crate::visit::{Answer, Page, Visit, parameter};

/// Titles in each of the two trees. The rest is found by the search.
const LISTED_MAX: usize = 500;

/// Results of a search.
const FOUND_MAX: usize = 20;

/// Characters of a question, which is as many as the search reads.
const QUESTION_CHARACTERS_MAX: usize = 300;

pub(crate) async fn home(visit: &Visit) -> Answer {
    let question = parameter(visit.request.query_string(), "q");
    let question: String = question.chars().take(QUESTION_CHARACTERS_MAX).collect();
    let content =
        if question.is_empty() { trees(visit).await? } else { results(visit, &question).await? };
    let (title, search) = visit.say(("How can we help?", "Search"), ("需要什么帮助？", "搜索"));
    let body = format!(
        r#"<h1>{title}</h1>
<form class="search" role="search" action="{root}"><input type="hidden" name="lang" value="{language}">
<input type="search" name="q" value="{question}" maxlength="{QUESTION_CHARACTERS_MAX}" aria-label="{search}">
<button>{search}</button></form>{content}{contact}"#,
        root = visit.root(),
        language = visit.language(),
        question = escape(&question),
        contact = contact(visit),
    );
    Ok(visit.show(StatusCode::OK, &Page { title, translation: "", body }))
}

async fn trees(visit: &Visit) -> Result<String, ErrorBody> {
    let (language, mut html) = (visit.language(), String::new());
    let titles = visit.say(["Frequently asked questions", "Articles"], ["常见问题", "帮助文章"]);
    for (is_faq, title) in [true, false].into_iter().zip(titles) {
        let listed =
            ask(visit, move |public| public.list(is_faq, language, LISTED_MAX + 1)).await?;
        let (shown, rest) = listed.split_at(listed.len().min(LISTED_MAX));
        if !shown.is_empty() {
            html += &format!(
                r#"<h2>{title}</h2><div class="tree">{}</div>"#,
                tree(shown, &|of| link(visit, of))
            );
        }
        if !rest.is_empty() {
            html += visit.say(
                "<p>There are more. Use the search to find them.</p>",
                "<p>还有更多内容，请使用搜索。</p>",
            );
        }
    }
    Ok(html)
}

/// Folders that open without a script. The articles of a folder and of those below it must be adjacent.
fn tree(headings: &[Heading], link: &dyn Fn(&Heading) -> String) -> String {
    let (mut html, mut open) = (String::new(), Vec::new());
    for heading in headings {
        let path: Vec<&str> = heading.folder.split('/').filter(|name| !name.is_empty()).collect();
        let shared = open.iter().zip(&path).take_while(|(one, other)| one == other).count();
        html += &"</details>".repeat(open.len() - shared);
        for name in &path[shared..] {
            html += &format!("<details><summary>{}</summary>", escape(*name));
        }
        html += &link(heading);
        open = path;
    }
    html + &"</details>".repeat(open.len())
}

async fn results(visit: &Visit, question: &str) -> Result<String, ErrorBody> {
    let index = visit.api.following.search(&reader(&visit.api, false).await?);
    let (question, language) = (question.to_owned(), visit.language());
    let found =
        ask(visit, move |public| public.search(&index, &question, language, FOUND_MAX)).await?;
    if found.is_empty() {
        let nothing =
            visit.say("Nothing was found. Try other words.", "没有找到相关内容，请换个说法试试。");
        return Ok(format!("<p>{nothing}</p>"));
    }
    let items = found.iter().map(|(heading, excerpt)| {
        format!("<li>{}<p>{}</p></li>", link(visit, heading), escape(excerpt))
    });
    let (title, items) = (visit.say("Results", "搜索结果"), items.collect::<String>());
    Ok(format!(r#"<h2>{title}</h2><ol class="results">{items}</ol>"#))
}

pub(crate) async fn article(visit: &Visit) -> Answer {
    let (number, other) = (number(visit)?, visit.say("zh", "en"));
    let links = Links {
        articles: format!("{}/articles", visit.root()),
        number,
        language: visit.language(),
    };
    let read = move |public: &Public<'_>| {
        let Some((language, content)) = public.article(number)? else { return Ok(None) };
        let mut html = markdown::to_html(&content.body, &links);
        let attached = content.files.iter().filter(|file| !content.body.contains(&file.hash));
        for file in attached {
            let (href, name) = (escape(links.file(&file.hash)), escape(&file.name));
            html += &format!(r#"<p><a href="{href}" download="{name}">{name}</a></p>"#);
        }
        Ok(Some((language, content.title, html, public.translation(number, other)?)))
    };
    let (language, title, html, translation) = ask(visit, read).await?.ok_or_else(missing)?;
    visit.admit(html.len())?;
    let (language, heading) = (escape(&language), escape(&title));
    let body = format!(
        r#"<article lang="{language}"><h1>{heading}</h1>{html}</article>{}"#,
        contact(visit)
    );
    let translation = &format!("/articles/{}", translation.unwrap_or(number));
    Ok(visit.show(StatusCode::OK, &Page { title: &title, translation, body }))
}

pub(crate) async fn file(visit: &Visit) -> Answer {
    let (number, hash) = (number(visit)?, visit.request.match_info().query("hash").to_owned());
    let file = ask(visit, move |public| public.file(number, &hash)).await?.ok_or_else(missing)?;
    // As in a web chat, a download costs a quarter of an upload.
    visit.admit(file.bytes as usize / 4)?;
    Ok(download(&visit.api, Some(file)).await?.0)
}

async fn ask<T: Send + 'static>(
    visit: &Visit,
    question: impl FnOnce(&Public<'_>) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let (records, now) = (reader(&visit.api, false).await?, visit.api.backend.now().0 as i64);
    Ok(records.ask(move |from| question(&Public { from, now })).await?)
}

fn number(visit: &Visit) -> Result<i64, ErrorBody> {
    visit.request.match_info().query("number").parse().map_err(|_| missing())
}

fn missing() -> ErrorBody {
    ErrorBody::not_found("there is no such public article")
}

fn link(visit: &Visit, heading: &Heading) -> String {
    let href = visit.link(&format!("/articles/{}", heading.number));
    format!(
        r#"<a href="{href}" lang="{}">{}</a>"#,
        escape(&heading.language),
        escape(&heading.title)
    )
}

fn contact(visit: &Visit) -> String {
    let (question, write) =
        visit.say(("Still need help? ", "Write to us"), ("仍未解决？", "给我们留言"));
    format!(r#"<p class="more">{question}<a href="{}">{write}</a></p>"#, visit.link("/contact"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_nest() {
        let headings = ["", "a", "a/<b>", "c/d"]
            .map(|folder| Heading { folder: folder.into(), ..Heading::default() });
        let html = tree(&headings, &|_| ".".to_owned());
        let short = html
            .replace("<details><summary>", "(")
            .replace("</summary>", "")
            .replace("</details>", ")");
        assert_eq!(short, ".(a.(&lt;b&gt;.))(c(d.))");
    }
}
