//! An article's Markdown as HTML, by the same rules as on the desk: HTML in it stays text, pictures come only from its own
//! files, and links lead only to the web, mail, telephones, its files and other articles.

use pulldown_cmark::{
    Alignment, Event, HeadingLevel, Options, Parser, Tag, TagEnd, TextMergeStream,
};

/// Where an article's links lead.
pub(crate) struct Links {
    /// The path below which all articles are.
    pub(crate) articles: String,
    pub(crate) number: i64,
    pub(crate) language: &'static str,
}

impl Links {
    pub(crate) fn file(&self, hash: &str) -> String {
        format!("{}/{}/files/{hash}", self.articles, self.number)
    }

    fn own_file(&self, address: &str) -> Option<String> {
        let hash = address.strip_prefix("file:")?;
        hash.bytes().all(|byte| byte.is_ascii_hexdigit()).then(|| self.file(hash))
    }

    fn target(&self, address: &str) -> Option<String> {
        if let Some(number) = address.strip_prefix("#/knowledge/") {
            return Some(format!(
                "{}/{}?lang={}",
                self.articles,
                number.parse::<u64>().ok()?,
                self.language
            ));
        }
        let lower = address.to_ascii_lowercase();
        let is_safe =
            ["http://", "https://", "mailto:", "tel:"].iter().any(|of| lower.starts_with(of));
        if is_safe { Some(address.to_owned()) } else { self.own_file(address) }
    }

    /// What a link or a picture becomes. None: only its text is shown.
    fn tag<'a>(&self, tag: Tag<'a>) -> Option<Tag<'a>> {
        let is_picture = matches!(tag, Tag::Image { .. });
        let (Tag::Link { link_type, dest_url, title, id }
        | Tag::Image { link_type, dest_url, title, id }) = tag
        else {
            return None;
        };
        if let Some(file) = self.own_file(&dest_url).filter(|_| is_picture) {
            return Some(Tag::Image { link_type, dest_url: file.into(), title, id });
        }
        // The writer of HTML puts `mailto:` before these.
        let is_mail = link_type == pulldown_cmark::LinkType::Email;
        let dest_url = if is_mail { dest_url } else { self.target(&dest_url)?.into() };
        Some(Tag::Link { link_type, dest_url, title, id })
    }
}

#[expect(clippy::wildcard_enum_match_arm, reason = "the other events are safe as they are")]
pub(crate) fn to_html(markdown: &str, links: &Links) -> String {
    let options =
        Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH | Options::ENABLE_TASKLISTS;
    let (mut events, mut link_ends, mut is_code) = (Vec::new(), Vec::new(), false);
    for event in TextMergeStream::new(Parser::new_ext(markdown, options)) {
        is_code = matches!(event, Event::Start(Tag::CodeBlock(_)))
            || is_code && matches!(event, Event::Text(_));
        match event {
            Event::Html(html) | Event::InlineHtml(html) => {
                let is_break = ["<br>", "<br/>", "<br />"]
                    .iter()
                    .any(|of| html.trim().eq_ignore_ascii_case(of));
                events.push(if is_break { Event::HardBreak } else { Event::Text(html) });
            }
            Event::Start(Tag::HtmlBlock) => events.push(Event::Start(Tag::Paragraph)),
            Event::End(TagEnd::HtmlBlock) => events.push(Event::End(TagEnd::Paragraph)),
            Event::Start(tag @ (Tag::Link { .. } | Tag::Image { .. })) => {
                let tag = links.tag(tag);
                link_ends.push(tag.as_ref().map(Tag::to_end));
                events.extend(tag.map(Event::Start));
            }
            Event::End(TagEnd::Link | TagEnd::Image) => {
                events.extend(link_ends.pop().flatten().map(Event::End));
            }
            Event::Start(Tag::Heading { level, id, classes, attrs }) => {
                events.push(Event::Start(Tag::Heading {
                    level: below_title(level),
                    id,
                    classes,
                    attrs,
                }));
            }
            Event::End(TagEnd::Heading(level)) => {
                events.push(Event::End(TagEnd::Heading(below_title(level))));
            }
            // Alignments are written as inline styles, which the page's policy forbids.
            Event::Start(Tag::Table(columns)) => events.extend([
                Event::Html(r#"<div class="wide" tabindex="0">"#.into()),
                Event::Start(Tag::Table(vec![Alignment::None; columns.len()])),
            ]),
            Event::End(TagEnd::Table) => events.extend([event, Event::Html("</div>".into())]),
            Event::TaskListMarker(is_done) => {
                events.push(Event::Text(if is_done { "☑ " } else { "☐ " }.into()));
            }
            Event::SoftBreak => events.push(Event::HardBreak),
            Event::Text(text) if !is_code => bold(&text, &mut events),
            event => events.push(event),
        }
    }
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events.into_iter());
    html
}

fn below_title(level: HeadingLevel) -> HeadingLevel {
    HeadingLevel::try_from(level as usize + 1).unwrap_or(HeadingLevel::H6)
}

/// Markdown does not close `**注意：**` before a letter, and Chinese has no space to put there.
fn bold(mut rest: &str, events: &mut Vec<Event<'_>>) {
    let text = |text: &str| Event::Text(text.to_owned().into());
    while let Some((before, after)) = rest.split_once("**")
        && let Some((strong, after)) = after.split_once("**")
        && !strong.is_empty()
    {
        events.extend([
            text(before),
            Event::Start(Tag::Strong),
            text(strong),
            Event::End(TagEnd::Strong),
        ]);
        rest = after;
    }
    events.push(text(rest));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_safe_markup_reaches_the_page() {
        let links = Links { articles: "/a".into(), number: 7, language: "zh" };
        for (markdown, html) in [
            ("<script>x()</script>", "<p>&lt;script&gt;x()&lt;/script&gt;</p>"),
            ("a<br>b <i onclick=x>", "<p>a<br />b &lt;i onclick=x&gt;</p>"),
            ("[a](javascript:x()) [b](/api) [c](file:../..)", "<p>a b c</p>"),
            ("[a](#/knowledge/3)", r#"<p><a href="/a/3?lang=zh">a</a></p>"#),
            ("<a@example.com>", r#"<p><a href="mailto:a@example.com">a@example.com</a></p>"#),
            ("![\"map\"](file:0f)", r#"<p><img src="/a/7/files/0f" alt="&quot;map&quot;" /></p>"#),
            (
                "![map](https://example.com/a.png)",
                r#"<p><a href="https://example.com/a.png">map</a></p>"#,
            ),
            ("# **注意：**请勿", "<h2><strong>注意：</strong>请勿</h2>"),
            ("    **a**", "<pre><code>**a**</code></pre>"),
        ] {
            assert_eq!(to_html(markdown, &links).replace('\n', ""), html);
        }
    }
}
