//! The labels that Word counts for paragraphs of lists, and does not store (ECMA-376 part 1 §17.9).

use std::collections::{BTreeMap, BTreeSet};

use crate::package::Element;

const LEVELS: usize = 9;

pub(crate) struct Numbering<'a> {
    lists: BTreeMap<&'a str, &'a Element>,
    kinds: BTreeMap<&'a str, &'a Element>,
    /// Lists of one kind count on together, unless one says where it starts.
    counts: BTreeMap<&'a str, [Option<usize>; LEVELS]>,
    started: BTreeSet<(&'a str, usize)>,
}

impl<'a> Numbering<'a> {
    pub(crate) fn new(part: &'a Element) -> Self {
        let by = |name, id| part.all(name).filter_map(|e| Some((e.get(id)?, e))).collect();
        let (lists, kinds) = (by("num", "numId"), by("abstractNum", "abstractNumId"));
        Self { lists, kinds, counts: BTreeMap::new(), started: BTreeSet::new() }
    }

    /// Counts a paragraph, and gives its label.
    pub(crate) fn next(&mut self, list: &str, level: usize) -> Option<String> {
        let (id, list) = self.lists.get_key_value(list).map(|(id, list)| (*id, *list))?;
        let kind_id = list.value(&["abstractNumId"])?;
        let kind = *self.kinds.get(kind_id)?;
        let at = |parent: &'a Element, name, level: usize| {
            let mut all = parent.all(name).take(LEVELS);
            all.find(|child| child.get("ilvl").and_then(|n| n.parse().ok()) == Some(level))
        };
        let changed = |level| at(list, "lvlOverride", level);
        let form = |level| changed(level).and_then(|c| c.child("lvl")).or(at(kind, "lvl", level));
        let start = |level| form(level).and_then(|form| form.number(&["start"])).unwrap_or(1);
        let format = |level| form(level).and_then(|form| form.value(&["numFmt"]));
        let counts = self.counts.entry(kind_id).or_default();
        let again = changed(level).and_then(|changed| changed.number(&["startOverride"]));
        let again = again.filter(|_| self.started.insert((id, level)));
        let next = counts.get(level)?.map(|count| count.saturating_add(1));
        counts[level] = again.or(next).or(Some(start(level)));
        counts[level + 1..].fill(None);
        if form(level).is_none() || format(level) == Some("bullet") {
            return Some("•".to_owned());
        }
        let mut label: String = form(level)?.value(&["lvlText"])?.chars().take(64).collect();
        let is_legal = form(level)?.child("isLgl").is_some();
        for (level, count) in counts.iter().enumerate() {
            let format = format(level).filter(|_| !is_legal).unwrap_or_default();
            let number = spelled(count.unwrap_or_else(|| start(level)), format);
            label = label.replace(&format!("%{}", level + 1), &number);
        }
        Some(label).filter(|label| !label.trim().is_empty())
    }
}

fn spelled(number: usize, format: &str) -> String {
    let nth = |of: &str| of.chars().nth(number.wrapping_sub(1)).map(String::from);
    let text = match format {
        "none" => Some(String::new()),
        "decimalZero" => Some(format!("{number:02}")),
        "lowerLetter" => nth("abcdefghijklmnopqrstuvwxyz"),
        "upperLetter" => nth("ABCDEFGHIJKLMNOPQRSTUVWXYZ"),
        "lowerRoman" => roman(number).map(|text| text.to_lowercase()),
        "upperRoman" => roman(number),
        "ideographTraditional" => nth("甲乙丙丁戊己庚辛壬癸"),
        _ if format.starts_with("decimalEnclosedCircle") => nth("①②③④⑤⑥⑦⑧⑨⑩⑪⑫⑬⑭⑮⑯⑰⑱⑲⑳"),
        _ if format.contains("Counting") => chinese(number),
        _ => None,
    };
    text.unwrap_or_else(|| number.to_string())
}

fn roman(number: usize) -> Option<String> {
    let ones = ["", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX"];
    (1..40).contains(&number).then(|| "X".repeat(number / 10) + ones[number % 10])
}

fn chinese(number: usize) -> Option<String> {
    let digits = ["", "一", "二", "三", "四", "五", "六", "七", "八", "九"];
    let [hundreds, tens, ones] = [100, 10, 1].map(|unit| digits[number / unit % 10]);
    Some(match number {
        1..10 => ones.to_owned(),
        10..20 => format!("十{ones}"),
        20..100 => format!("{tens}十{ones}"),
        100..1_000 if !tens.is_empty() => format!("{hundreds}百{tens}十{ones}"),
        100..1_000 if ones.is_empty() => format!("{hundreds}百"),
        100..1_000 => format!("{hundreds}百零{ones}"),
        _ => return None,
    })
}
