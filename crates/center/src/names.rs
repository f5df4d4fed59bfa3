//! Names as people read them beside others: how long they are, and that nothing in them takes hold of what stands
//! around them.
//!
//! Nodes ask this where a name comes in: one that is configured is refused if it is too long, one that comes with a call
//! is cut, since nobody is turned away for a name. Pages have to keep a name's direction of writing within it themselves.

use std::borrow::Cow;

/// Letters of a name.
pub const NAME_CHARACTERS_MAX: usize = 200;

/// The name without what nobody sees and what turns the text behind it around, and no longer than names are.
#[must_use]
pub fn tidied(name: &str) -> Cow<'_, str> {
    let is_long = name.chars().nth(NAME_CHARACTERS_MAX).is_some();
    if !is_long && !name.contains(is_unseen) {
        return name.into();
    }
    let mut seen: String = name.chars().filter(|letter| !is_unseen(*letter)).collect();
    if let Some((end, _)) = seen.char_indices().nth(NAME_CHARACTERS_MAX) {
        seen.truncate(end);
        seen.pop();
        seen.push('…');
    }
    seen.into()
}

/// Control characters, ends of lines, blanks without width, and what begins or ends another direction. Marks of a
/// direction and joiners belong to the writing of names.
fn is_unseen(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{200b}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_what_people_read_of_it() {
        for name in ["王小明", "שרה\u{200f} לוי", "می\u{200c}خواهم", "👩\u{200d}🚀 Ana", ""]
        {
            assert_eq!(tidied(name), name);
        }
        assert_eq!(tidied("\u{202e}nafetS\u{202c}\r\n\0\u{feff}!"), "nafetS!");
        let (long, longest) = ("名".repeat(500), "名".repeat(NAME_CHARACTERS_MAX));
        assert_eq!(tidied(&longest), longest);
        assert_eq!(tidied(&long), "名".repeat(NAME_CHARACTERS_MAX - 1) + "…");
    }
}
