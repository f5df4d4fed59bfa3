//! Word's formulas (ECMA-376 part 1 §22.1) as one line of text that keeps their meaning.

use crate::letters::{lowered, raised};
use crate::package::Element;
use crate::symbols;

pub(crate) fn text(element: &Element) -> String {
    let part = |name| element.child(name).map(text).unwrap_or_default();
    let operand = |name| bracketed(part(name));
    let joined = |name, between| element.all(name).map(text).collect::<Vec<_>>().join(between);
    let properties = element.children.iter().find(|child| child.name.ends_with("Pr"));
    let property = |name, default| properties.and_then(|all| all.value(&[name])).unwrap_or(default);
    let scripts = || lowered(&part("sub")) + &raised(&part("sup"));
    match &*element.name {
        "t" => element.words(),
        "sym" => symbols::of(element).into(),
        "del" | "moveFrom" => String::new(),
        "f" if property("type", "") == "noBar" => format!("{}; {}", part("num"), part("den")),
        "f" => format!("{}/{}", operand("num"), operand("den")),
        "sSup" | "sSub" | "sSubSup" => operand("e") + &scripts(),
        "sPre" => format!(" {}{}", scripts(), operand("e")),
        "d" => [
            property("begChr", "("),
            &joined("e", property("sepChr", "|")),
            property("endChr", ")"),
        ]
        .concat(),
        "rad" if part("deg").is_empty() => format!("√({})", part("e")),
        "rad" => format!("({}√({}))", raised(&part("deg")), part("e")),
        "nary" => format!("{}{} {}", property("chr", "∫"), scripts(), operand("e")),
        "func" => format!("{} {}", part("fName"), operand("e")),
        "limLow" => part("e") + &lowered(&part("lim")),
        "limUpp" => part("e") + &raised(&part("lim")),
        "acc" => operand("e") + property("chr", "\u{302}"),
        "bar" => operand("e") + "\u{305}",
        "m" => joined("mr", "; "),
        "mr" => joined("e", ", "),
        "eqArr" => joined("e", "; "),
        "oMathPara" => joined("oMath", "\n"),
        _ => sequence(element),
    }
}

/// Keeps a fraction apart from its neighbours: 1½ must not become 11/2.
fn sequence(element: &Element) -> String {
    let parts = element.children.iter().map(|child| (&*child.name == "f", text(child)));
    let (mut parts, mut out) =
        (parts.filter(|(_, text)| !text.is_empty()).peekable(), String::new());
    while let Some((is_fraction, text)) = parts.next() {
        let begins_factor = |c: char| c.is_alphanumeric() || "(√".contains(c);
        let is_factor = parts.peek().is_some_and(|(_, next)| next.starts_with(begins_factor));
        if is_fraction && (is_factor || out.trim_end().ends_with(['/', '÷'])) {
            out += &format!("({text})");
        } else if is_fraction && out.ends_with(char::is_alphanumeric) {
            out += &format!(" {text}");
        } else {
            out += &text;
        }
    }
    out
}

fn bracketed(text: String) -> String {
    let inner = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    let is_one = text.chars().count() == 1
        || text.chars().all(|c| c.is_ascii_digit() || c == '.')
        || inner.is_some_and(|inner| !inner.contains(')'));
    if is_one { text } else { format!("({text})") }
}
