//! Banks in spreadsheets: as trainers type them, out and in again, and damaged.

use tandem_sheets::Import;
use tandem_store::files::{Files, StoredFile};
use tandem_store::sheets::{Format, InMemory, csv};

use super::super::paper::Random;
use super::super::{bank, sheets};
use super::*;

const TYPED: &str = "2026年题库,,,,,,,,\r\n\r\n序号,题型,题干（必填）,选项A,选项B,选项C,选项D,正确答案,分值\r\n\
    1,单选题,哪个？,A. 甲,B. 乙,C. 丙,,ｂ,2分\r\n2,多选,哪些？,甲,乙,,丁,A、D,1.5\r\n3,判断,对吗？,,,,,×,\r\n\
    4,判断题,是吗？,错误,正确,,,B,\r\n5,简答,为什么？,,,,,因为。,5.0\r\n6,单选,,,,,,,\r\n";

fn short(file: &[u8]) -> Result<Value, String> {
    let lines = sheets::lines(&mut Import::of(file)).map_err(|error| error.message)?;
    Ok(lines
        .into_iter()
        .map(|(_, of)| json!([of.kind, of.options.concat(), of.right, of.points]))
        .collect())
}

fn imports(school: &mut School, file: &[u8]) -> (usize, usize) {
    let lines = serde_json::to_vec(&sheets::lines(&mut Import::of(file)).unwrap()).unwrap();
    let stored = StoredFile::of(&lines);
    stored.parts(&lines).for_each(|part| school.enters::<Files>("sue", &part).unwrap());
    let entry = TrainingCommand::Import { bank: BANK, file: stored.hash };
    let done = school.enters::<Learning>("sue", &entry).unwrap();
    (done.added, done.changed)
}

#[test]
fn a_bank_is_read_as_trainers_type_it() {
    let meant = json!([
        ["one", "甲乙丙", [1], 2.0],
        ["many", "甲乙丁", [0, 2], 1.5],
        ["true-false", "", [1], 1.0],
        ["true-false", "", [0], 1.0],
        ["text", "", [], 5.0],
    ]);
    assert_eq!(short(TYPED.as_bytes()), Ok(meant.clone()));
    assert_eq!(short(&encoding_rs::GB18030.encode(TYPED).0), Ok(meant));
    let english = "Question;Options;Correct answer;Points\nWhere?;Rome|Bern;bern;0,5\nWhich?;x|y|z;1, 3;\nSo?;;Yes;\n";
    let meant = json!([
        ["one", "RomeBern", [1], 0.5],
        ["many", "xyz", [0, 2], 1.0],
        ["true-false", "", [0], 1.0]
    ]);
    assert_eq!(short(english.as_bytes()), Ok(meant));
}

#[test]
fn what_is_unclear_is_refused_with_its_line() {
    for (row, why) in [
        ("one,How many?,2,3,4,2", "line 2: the answer 2 can mean two options"),
        ("one,Which?,x,y,,C", "line 2: the answer C is none of the options"),
        ("one,Which?,x,y,z,AB", "line 2: too many answers"),
        ("one,Which?,x,y,z,", "line 2: the answer is missing"),
        ("one,Which, then?,x,y,z,A", "line 2: it has more cells"),
        ("riddle,Which?,x,y,z,A", "line 2: riddle is no kind"),
        (",Which?,,,,A", "line 2: the options are missing"),
        ("true-false,So?,,,,maybe", "line 2: the answer maybe is neither"),
        ("one,Which?,x,y,,A\none,Which?,x,y,,B", "line 3: line 2 has the same question"),
        ("", "there is no question"),
    ] {
        let refusal = short(format!("kind,question,A,B,C,answer\n{row}").as_bytes()).unwrap_err();
        assert!(refusal.starts_with(why), "{refusal}");
    }
}

#[test]
fn what_goes_out_comes_in_unchanged_and_an_edit_changes_its_question() {
    let mut school = School::with(&json!({}));
    let odd = json!({ "kind": "one", "text": "=1+1,\n\"so\"?", "options": ["B", "A", "-1"], "right": [0], "article": 7 });
    school.does("sue", json!({ "do": "save-question", "bank": BANK, "question": odd }));
    assert_eq!([(); 2].map(|()| imports(&mut school, TYPED.as_bytes())), [(5, 0), (0, 0)]);
    let rows = sheets::rows(bank::read(&school.from, BANK).unwrap().unwrap());
    let book = InMemory::new("Questions", rows.clone()).file(Format::Xlsx);
    assert_eq!(imports(&mut school, &book.unwrap()), (0, 0));
    let text = csv(rows.into_iter());
    assert_eq!(imports(&mut school, text.as_bytes()), (0, 0));
    let copied =
        format!("{}true-false,Copy?,,,,,false,1,,,3\r\n", text.replace("One?", "Only one?"));
    assert_eq!(imports(&mut school, copied.as_bytes()), (1, 1));
}

#[test]
fn a_damaged_file_is_read_or_refused() {
    let (mut lot, mut read) = (Random(1), 0);
    let pieces: Vec<char> = TYPED.chars().chain("\"|;0AZ(".chars()).collect();
    for _ in 0..2_000 {
        let mut letters: Vec<char> = TYPED.chars().collect();
        for _ in 0..=lot.below(3) {
            let (at, piece) = (lot.below(letters.len()), pieces[lot.below(pieces.len())]);
            drop(letters.splice(at..at + lot.below(2), (0..lot.below(3)).map(|_| piece)));
        }
        read += usize::from(sheets::lines(&mut Import::of(&String::from_iter(letters))).is_ok());
    }
    assert!((100..1_900).contains(&read), "{read}");
}

#[test]
fn all_sheets_percentages_and_usual_forms_of_options_are_read() {
    let sample = |name: &str| {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/src/tests/samples");
        short(&std::fs::read(format!("{folder}/questions-{name}")).unwrap()).unwrap()
    };
    let first = json!(["one", "周日国庆从不", [1], 1.0]);
    let all =
        json!([first, ["many", "救护车出租车消防车", [0, 2], 1.0], ["true-false", "", [1], 1.0]]);
    assert_eq!(sample("three-sheets.xlsx"), all);
    assert_eq!(sample("percent.xlsx"), json!([["one", "5%10%95%", [0], 1.0]]));
    assert_eq!(sample("option-headings.csv"), json!([first]));
    assert_eq!(sample("options-in-a-line.csv"), json!([first]));
    let mentioned = short(b"question,options,answer\nWhich?,A. Plan B.|B. None,B\n");
    assert_eq!(mentioned, Ok(json!([["one", "Plan B.None", [1], 1.0]])));
}
