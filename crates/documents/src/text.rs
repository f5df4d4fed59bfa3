//! Plain text, and Markdown. Markdown stays as its author wrote it, unless it has HTML, pictures or
//! links that an article may not have: then it is read as the page that it stands for.

use std::collections::BTreeSet;

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag};
use quick_xml::escape::escape;

use crate::blocks::{self, Block, Span, Store};
use crate::{DEPTH_MAX, Document, Error, html, markdown};

/// Other names in angle brackets are words, as in "Dear \<name\>".
const TAGS: &str = "a b i u s p br hr em strong code kbd pre img span font sub sup div center table \
    thead tbody tr td th ul ol li h1 h2 h3 h4 h5 h6 details summary script style iframe blockquote";

pub(crate) fn events(markdown: &str) -> Parser<'_> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES)
}

/// Plain text, with its lines.
pub(crate) fn lines(text: &str) -> Result<Document, Error> {
    let lines: Vec<_> = text.lines().collect();
    let paragraphs = lines.split(|line| line.trim().is_empty()).filter(|lines| !lines.is_empty());
    let blocks: Vec<_> =
        paragraphs.map(|l| Block::Paragraph(vec![Span::plain(l.join("\n"))])).collect();
    markdown::write("", &blocks, Store::default())
}

/// How many kinds of marks it has that nobody types in plain text.
pub(crate) fn signs(text: &str) -> usize {
    let sign = |(event, range): (Event<'_>, std::ops::Range<usize>)| {
        let first = text[range].chars().next()?;
        let Event::Start(tag) = event else { return None };
        let is_sign = matches!(
            (&tag, first),
            (Tag::Heading { .. }, '#')
                | (Tag::CodeBlock(_), '`')
                | (Tag::Link { .. }, '[')
                | (Tag::Strong, '*')
        );
        if matches!(tag, Tag::Table(_)) { Some('|') } else { is_sign.then_some(first) }
    };
    events(text).into_offset_iter().filter_map(sign).collect::<BTreeSet<_>>().len()
}

pub(crate) fn markdown(text: &str) -> Result<Document, Error> {
    let (own_title, text) = front_matter(text).unwrap_or(("", text));
    let (mut depth, mut is_clean, mut heading) = (0, true, None);
    for (event, range) in events(text).into_offset_iter() {
        if let Event::Start(tag) = &event {
            depth += 1;
            if let Tag::Link { link_type, dest_url, .. } = tag {
                is_clean &= *link_type == LinkType::Email || blocks::link(dest_url).is_some();
            } else if matches!(tag, Tag::Heading { .. }) {
                heading = heading.or(Some(range));
            }
        }
        depth -= usize::from(matches!(event, Event::End(_)));
        is_clean &= !matches!(
            event,
            Event::Html(_) | Event::InlineHtml(_) | Event::Start(Tag::Image { .. })
        );
        if depth > DEPTH_MAX {
            return Err(Error::too_deep());
        }
    }
    let mut document = Document::default();
    if is_clean {
        markdown::push(&mut document.markdown, text.trim_start_matches('\n').trim_end())?;
        document.markdown.push('\n');
        document.title = heading.map(|range| crate::plain(&text[range])).unwrap_or_default();
    } else {
        document = html::read(&page(text))?;
    }
    if !own_title.is_empty() {
        own_title.clone_into(&mut document.title);
    }
    Ok(document)
}

/// The title that wikis write above a text, and that text.
fn front_matter(text: &str) -> Option<(&str, &str)> {
    let (head, rest) = text.strip_prefix("---\n")?.split_once("\n---\n")?;
    let title = head.lines().find_map(|line| line.strip_prefix("title:"))?;
    Some((title.trim().trim_matches(['"', '\'']), rest))
}

#[expect(clippy::wildcard_enum_match_arm, reason = "the others are of extensions that are off")]
fn page(text: &str) -> String {
    let (mut html, mut ends, mut events) = (String::new(), Vec::new(), events(text));
    while let Some(event) = events.next() {
        match event {
            Event::Start(Tag::Image { dest_url, .. }) => {
                let inner = events
                    .by_ref()
                    .take_while(|event| *event != Event::End(pulldown_cmark::TagEnd::Image));
                let words = inner.filter_map(|e| {
                    if let Event::Text(text) = e { Some(text.into_string()) } else { None }
                });
                let words = escape(words.collect::<String>());
                html += &format!("<img src=\"{}\" alt=\"{words}\">", escape(&*dest_url));
            }
            Event::Start(tag) => {
                let (name, attribute) = element(&tag);
                html +=
                    &if name.is_empty() { "\n".into() } else { format!("<{name} {attribute}>") };
                ends.push(name);
            }
            Event::End(_) => {
                html.extend(ends.pop().filter(|n| !n.is_empty()).map(|n| format!("</{n}>")));
            }
            Event::InlineHtml(tag) | Event::Html(tag) => {
                let name =
                    tag.trim_start().strip_prefix('<').unwrap_or("p").trim_start_matches('/');
                let name = name.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or("");
                let is_tag = name.is_empty() || html::is_among(TAGS, &name.to_lowercase());
                html += &if is_tag { (*tag).into() } else { escape(&*tag) };
            }
            Event::Text(text) => html += &escape(&*text),
            Event::Code(text) => html += &format!("<code>{}</code>", escape(&*text)),
            Event::HardBreak => html += "<br>",
            _ => html.push('\n'),
        }
    }
    html
}

#[expect(clippy::wildcard_enum_match_arm, reason = "the others are of extensions that are off")]
fn element(tag: &Tag<'_>) -> (&'static str, String) {
    let name = match tag {
        Tag::Link { link_type, dest_url, .. } => {
            let scheme = if *link_type == LinkType::Email { "mailto:" } else { "" };
            return ("a", format!("href=\"{scheme}{}\"", escape(&**dest_url)));
        }
        Tag::List(Some(start)) => return ("ol", format!("start={start}")),
        Tag::Heading { level, .. } => ["h1", "h2", "h3", "h4", "h5", "h6"][*level as usize - 1],
        Tag::List(None) => "ul",
        Tag::Item => "li",
        Tag::Paragraph => "p",
        Tag::BlockQuote(_) => "blockquote",
        Tag::CodeBlock(_) => "pre",
        Tag::Table(_) => "table",
        Tag::TableHead | Tag::TableRow => "tr",
        Tag::TableCell => "td",
        Tag::Emphasis => "em",
        Tag::Strong => "strong",
        _ => "",
    };
    (name, String::new())
}
