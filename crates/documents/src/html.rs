//! Web pages, also those of Word, parsed as a browser does. Drops what runs or is hidden, and fetches
//! nothing: a picture of another site becomes a link.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use htmd::node::{Node, NodeType};

use crate::blocks::{self, Block, Cell, Look, Span, Store};
use crate::{DEPTH_MAX, Document, Error, WarningKind, markdown};

/// Tags of a page.
const TAGS_MAX: usize = 2_000_000;

/// Tags that are not closed, before it is parsed: the parser's time grows with their square.
const UNCLOSED_MAX: usize = 2_000;

const UNSEEN: &str = "head title script style template noscript button nav xml rt rp";
const OBJECTS: &str = "iframe object embed svg canvas audio video select textarea math";
const BLOCKS: &str = "p div section article main header footer aside address figure figcaption \
    dl dt dd center form fieldset details summary hr caption tr td th";
const NEED_NO_END: &str = "p li dt dd tr td th tbody thead col option br hr img input meta link \
    area source wbr param embed";

pub(crate) fn is_among(names: &str, name: &str) -> bool {
    names.split(' ').any(|each| each == name)
}

#[derive(Default)]
struct Page {
    blocks: Vec<Block>,
    spans: Vec<Span>,
    /// What Word has written for the bullet or number of the current paragraph.
    label: Option<String>,
    store: Store,
}

pub(crate) fn read(html: &str) -> Result<Document, Error> {
    check_tags(html)?;
    let tree = htmd::HtmlToMarkdown::new().html_to_tree(html).map_err(Error::damaged)?;
    let (root, mut page) = (tree.root(), Page::default());
    check_depth(&root, 0)?;
    let blocks = page.inside(&root, &Look::default())?;
    if root.find(|node| is_hidden(node) && !words(node).trim().is_empty()).is_some() {
        page.store.warnings.add(WarningKind::HiddenText, "");
    }
    let head = root.find(|node| node.tag_name() == Some("head"));
    let title = head.and_then(|head| head.find(|node| node.tag_name() == Some("title")));
    markdown::write(&title.map(|title| words(&title)).unwrap_or_default(), &blocks, page.store)
}

fn check_tags(html: &str) -> Result<(), Error> {
    let (mut open, mut unclosed) = (BTreeMap::<String, usize>::new(), 0);
    for (count, tag) in html.split('<').skip(1).enumerate() {
        let name = tag.trim_start_matches('/').split(|c: char| !c.is_ascii_alphanumeric()).next();
        let name = name.unwrap_or_default().to_ascii_lowercase();
        let is_empty = tag.split_once('>').is_none_or(|(inner, _)| inner.ends_with('/'));
        let needs_none = is_empty && name != "div" || is_among(NEED_NO_END, &name);
        if count > TAGS_MAX {
            return Err(Error::too_much(format_args!("{TAGS_MAX} tags")));
        } else if needs_none || !name.starts_with(char::is_alphabetic) {
            continue;
        }
        let same = open.entry(name).or_default();
        if !tag.starts_with('/') {
            (*same, unclosed) = (*same + 1, unclosed + 1);
        } else if *same > 0 {
            (*same, unclosed) = (*same - 1, unclosed - 1);
        }
        if unclosed > UNCLOSED_MAX {
            return Err(Error::too_deep());
        }
    }
    Ok(())
}

fn children<'a>(node: &Node<'a>) -> impl Iterator<Item = Node<'a>> + use<'a> {
    std::iter::successors(node.first_child(), Node::next_sibling)
}

fn check_depth(node: &Node<'_>, depth: usize) -> Result<(), Error> {
    if depth > DEPTH_MAX {
        return Err(Error::too_deep());
    }
    children(node).try_for_each(|child| check_depth(&child, depth + 1))
}

fn attribute(node: &Node<'_>, name: &str) -> String {
    node.attr(name).map(|value| value.to_string()).unwrap_or_default()
}

fn style(node: &Node<'_>) -> String {
    attribute(node, "style").to_lowercase().split_whitespace().collect()
}

fn is_hidden(node: &Node<'_>) -> bool {
    node.attr("hidden").is_some() || style(node).contains("display:none")
}

fn words(node: &Node<'_>) -> String {
    match node.tag_name() {
        Some("br") => "\n".to_owned(),
        Some("script" | "style") => String::new(),
        Some(_) => children(node).map(|child| words(&child)).collect(),
        None if node.node_type() == NodeType::Text => {
            node.text().map(|text| text.to_string()).unwrap_or_default()
        }
        None => String::new(),
    }
}

/// A text of the source, whose line ends are spaces, but not between Chinese letters.
fn unwrapped(text: &str) -> String {
    let mut out = String::new();
    for (number, line) in text.split('\n').enumerate() {
        let is_chinese = crate::letters::is_chinese;
        let line = if number > 0 { line.trim_ascii_start() } else { line };
        if number > 0 && !(out.ends_with(is_chinese) && line.starts_with(is_chinese)) {
            out.push(' ');
        }
        out.push_str(line);
    }
    out
}

impl Page {
    fn end_paragraph(&mut self) {
        let spans = std::mem::take(&mut self.spans);
        if !blocks::is_blank(&spans) {
            self.blocks.push(Block::Paragraph(spans));
        }
    }

    /// The blocks within an element, apart from those around it.
    fn inside(&mut self, node: &Node<'_>, look: &Look) -> Result<Vec<Block>, Error> {
        self.end_paragraph();
        let around = std::mem::take(&mut self.blocks);
        children(node).try_for_each(|child| self.node(&child, look))?;
        self.end_paragraph();
        Ok(std::mem::replace(&mut self.blocks, around))
    }

    fn node(&mut self, node: &Node<'_>, look: &Look) -> Result<(), Error> {
        let Some(tag) = node.tag_name() else {
            self.spans.push(Span::Text(unwrapped(&words(node)), look.clone()));
            return Ok(());
        };
        let style = style(node);
        let has = |rules: &[&str]| rules.iter().any(|rule| style.contains(rule));
        // Word's `mso-bidi-font-weight` is not the weight.
        let says = |rule: &str| style.split(';').any(|each| each.starts_with(rule));
        let is_bold =
            is_among("b strong", tag) || says("font-weight:bold") || says("font-weight:7");
        let look = &Look {
            bold: (look.bold || is_bold) && !says("font-weight:normal"),
            italic: look.italic || is_among("i em", tag) || says("font-style:italic"),
            code: look.code || is_among("code kbd", tag),
            struck: look.struck || is_among("s strike del", tag) || has(&["line-through"]),
            raised: look.raised || tag == "sup" || says("vertical-align:super"),
            lowered: look.lowered || tag == "sub" || says("vertical-align:sub"),
            link: blocks::link(&attribute(node, "href")).or(look.link.clone()),
        };
        match tag {
            _ if is_among(UNSEEN, tag) || is_hidden(node) => {}
            _ if is_among(OBJECTS, tag) => self.spans.push(Span::plain(self.store.skip(tag))),
            _ if has(&["mso-list:ignore"]) => self.label = Some(words(node).trim().to_owned()),
            "br" => self.spans.push(Span::plain("\n")),
            "img" => self.picture(node),
            "pre" => {
                self.end_paragraph();
                self.blocks.push(Block::Code(words(node)));
            }
            "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => {
                let mut spans = blocks::flat(self.inside(node, look)?);
                spans.splice(..0, self.label.take().map(|label| Span::plain(label + " ")));
                self.blocks.push(Block::Heading(tag[1..].parse().unwrap_or(1), spans));
            }
            "ul" | "ol" => self.list(node, look)?,
            "li" => self.item(node, look, None)?,
            "table" if is_of_data(node) => self.table(node, look)?,
            _ if is_among(BLOCKS, tag) || tag == "blockquote" => {
                let inner = self.inside(node, look)?;
                if let Some(label) = self.label.take() {
                    let level =
                        style.split_once("level").and_then(|(_, n)| n.get(..1)?.parse().ok());
                    self.blocks.push(Block::labelled(
                        level.unwrap_or(1),
                        &label,
                        blocks::flat(inner),
                    ));
                } else {
                    self.blocks.extend(inner.into_iter().map(|block| quoted(block, tag)));
                }
            }
            _ => children(node).try_for_each(|child| self.node(&child, look))?,
        }
        Ok(())
    }

    fn picture(&mut self, node: &Node<'_>) {
        let (source, text) = (attribute(node, "src"), attribute(node, "alt"));
        let data = source.trim().strip_prefix("data:");
        let bytes = data.and_then(|data| data.split_once(";base64,")).and_then(|(_, data)| {
            let data = data.replace(|c: char| c.is_whitespace() || c == '=', "");
            STANDARD_NO_PAD.decode(data).ok()
        });
        let file = source.split('?').next().and_then(|path| path.rsplit('/').next());
        let file = file.filter(|file| data.is_none() && !file.is_empty()).unwrap_or("picture");
        let name = if text.trim().is_empty() { file } else { &text };
        self.spans.push(match bytes.and_then(|bytes| self.store.keep(bytes)) {
            Some(number) => Span::Picture(text, number),
            None => Span::Text(
                self.store.skip(name),
                Look { link: blocks::link(&source), ..Look::default() },
            ),
        });
    }

    fn list(&mut self, list: &Node<'_>, look: &Look) -> Result<(), Error> {
        let start = attribute(list, "start").parse().unwrap_or(1_u32);
        let mut next = (list.tag_name() == Some("ol")).then_some(start);
        for child in children(list).filter(|child| !is_hidden(child)) {
            if child.tag_name() == Some("li") {
                let number = next.map(|next| attribute(&child, "value").parse().unwrap_or(next));
                self.item(&child, look, number)?;
                next = number.map(|number| number.saturating_add(1));
            } else {
                let before = self.blocks.len();
                self.node(&child, look)?;
                self.blocks[before..].iter_mut().for_each(deepen);
            }
        }
        Ok(())
    }

    fn item(&mut self, item: &Node<'_>, look: &Look, number: Option<u32>) -> Result<(), Error> {
        let mut inner = self.inside(item, look)?;
        let own = inner.iter().take_while(|block| matches!(block, Block::Paragraph(_))).count();
        let mut rest = inner.split_off(own);
        rest.iter_mut().for_each(deepen);
        self.blocks.push(Block::Item { depth: 0, number, spans: blocks::flat(inner) });
        self.blocks.extend(rest);
        Ok(())
    }

    fn table(&mut self, table: &Node<'_>, look: &Look) -> Result<(), Error> {
        self.end_paragraph();
        for caption in children(table).filter(|child| child.tag_name() == Some("caption")) {
            self.node(&caption, look)?;
        }
        // For each column the cell that reaches down, and the first line that is free of it.
        let (mut rows, mut above) = (Vec::new(), BTreeMap::<usize, (Cell, usize)>::new());
        for (line, cells) in lines(table).enumerate() {
            let (mut row, mut column) = (Vec::new(), 0);
            above.retain(|_, (_, until)| *until > line);
            above.iter().try_for_each(|(at, (cell, _))| self.store.put(&mut row, *at, cell))?;
            for cell in cells {
                let content: Cell = blocks::flat(self.inside(&cell, look)?).into();
                let span = |name| attribute(&cell, name).parse().unwrap_or(1_usize).max(1);
                while above.contains_key(&column) {
                    column += 1;
                }
                for _ in 0..span("colspan").min(100) {
                    self.store.put(&mut row, column, &content)?;
                    above.insert(column, (content.clone(), line.saturating_add(span("rowspan"))));
                    column += 1;
                }
            }
            rows.push(row);
        }
        self.blocks.push(Block::Table(rows));
        Ok(())
    }
}

fn deepen(block: &mut Block) {
    if let Block::Item { depth, .. } = block {
        *depth += 1;
    }
}

fn quoted(block: Block, tag: &str) -> Block {
    let Block::Paragraph(spans) = block else { return block };
    if tag == "blockquote" { Block::Quote(spans) } else { Block::Paragraph(spans) }
}

fn lines<'a>(table: &Node<'a>) -> impl Iterator<Item = Vec<Node<'a>>> + use<'a> {
    let is = |node: &Node<'_>, tags| node.tag_name().is_some_and(|tag| is_among(tags, tag));
    let rows = children(table).flat_map(|group| children(&group));
    let rows = rows.filter(move |row| is(row, "tr") && !is_hidden(row));
    rows.map(move |row| children(&row).filter(|cell| is(cell, "td th")).collect())
}

/// Old pages and mails are laid out with tables.
fn is_of_data(table: &Node<'_>) -> bool {
    let is_large = |node: &Node<'_>| matches!(node.tag_name(), Some("table" | "h1" | "h2"));
    lines(table).any(|cells| cells.len() > 1)
        && children(table).all(|child| child.find(is_large).is_none())
}
