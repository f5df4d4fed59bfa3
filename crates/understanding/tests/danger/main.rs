//! Measures the danger class on `unseen.tsv`, whose sentences must serve neither for training nor for tuning.
//!
//! A line is `danger` or `ordinary`, a tab, `en` or `zh`, a tab and the sentence. Run with `--no-capture` to see the figures.

use std::time::Instant;

use tandem_understanding::danger::{Danger, Detector};

#[test]
fn nine_of_ten_unseen_emergencies_are_found_and_few_ordinary_openings_are_questioned() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/danger/unseen.tsv");
    let file = std::fs::read_to_string(path).unwrap();
    let began = Instant::now();
    let detector = Detector::general();
    println!("trained in {:?}", began.elapsed());
    let mut verdicts = Vec::new();
    for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let [label @ ("danger" | "ordinary"), language @ ("en" | "zh"), text] =
            line.split('\t').collect::<Vec<_>>()[..]
        else {
            panic!("invalid line: {line}")
        };
        let verdict = detector.judge(text);
        if (verdict == Danger::Absent) == (label == "danger") {
            println!("wrong: {label} taken for {verdict:?}: {text}");
        }
        verdicts.push((label, language, verdict));
    }
    let [(found, emergencies), (questioned, ordinary)] = ["danger", "ordinary"].map(|label| {
        let counts = ["en", "zh"].map(|language| {
            let [sure, possible, absent] =
                [Danger::Sure, Danger::Possible, Danger::Absent].map(|verdict| {
                    verdicts.iter().filter(|of| **of == (label, language, verdict)).count()
                });
            println!("{label} {language}: {sure} sure, {possible} asked about, {absent} neither");
            (sure + possible, sure + possible + absent)
        });
        (counts[0].0 + counts[1].0, counts[0].1 + counts[1].1)
    });
    println!(
        "found {found} of {emergencies}; alarmed by {questioned} of {ordinary} ordinary openings"
    );
    assert!(emergencies >= 100 && ordinary >= 100, "too few sentences to measure");
    assert!(found * 100 >= emergencies * 90 && questioned * 100 <= ordinary * 3);
}
