//! The nearest valid name to one that was mistyped.

/// Names that are listed when none is near; more would bury the error.
const LISTED_MAX: usize = 24;

/// The rest of a longer name is ignored, because the comparison takes quadratic time.
const COMPARED_CHARACTERS_MAX: usize = 64;

/// What to add to an error about `wrong`: the nearest of `valid`, or all of them if they are
/// few.
pub(super) fn hint<'a>(wrong: &str, valid: impl IntoIterator<Item = &'a str>) -> String {
    let valid: Vec<&str> = valid.into_iter().collect();
    let lower = wrong.to_lowercase();
    let length = wrong.chars().count();
    let near = (valid.iter())
        .filter_map(|name| {
            let of_name = name.chars().count();
            let most = 1 + of_name.min(length) / 3;
            // As many letters must be added or dropped at least.
            (of_name.abs_diff(length) <= most)
                .then(|| (distance(&lower, &name.to_lowercase()), *name))
                .filter(|(distance, _)| *distance <= most)
        })
        .min();
    match near {
        Some((_, name)) => format!("; did you mean `{name}`?"),
        None if valid.is_empty() || valid.len() > LISTED_MAX => String::new(),
        None => {
            let names: Vec<_> = valid.iter().map(|name| format!("`{name}`")).collect();
            format!("; there is {}", names.join(", "))
        }
    }
}

/// The edit distance, in which a swap of two neighbouring letters counts as one edit.
fn distance(a: &str, b: &str) -> usize {
    let beginning = |name: &str| String::from_iter(name.chars().take(COMPARED_CHARACTERS_MAX));
    strsim::osa_distance(&beginning(a), &beginning(b))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name_is_offered_and_few_names_are_listed() {
        assert_eq!(hint("slaes", ["support", "sales"]), "; did you mean `sales`?");
        assert_eq!(hint("Menu", ["menu", "play"]), "; did you mean `menu`?");
        assert_eq!(hint("xyz", ["support", "sales"]), "; there is `support`, `sales`");
        assert_eq!(hint("xyz", []), "");
    }

    #[test]
    fn a_swap_of_neighbours_is_one_mistake() {
        for (a, b, d) in [("", "abc", 3), ("abc", "acb", 1), ("menu", "menus", 1), ("ab", "ba", 1)]
        {
            assert_eq!(distance(a, b), d, "{a} {b}");
        }
    }
}
