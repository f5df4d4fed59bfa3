//! Questions in CSV and XLSX files, a row each, with the headings and answers that trainers type.
//!
//! What could be meant in two ways is refused with its line, and so is the whole file.

use std::collections::{BTreeMap, BTreeSet};

use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_sheets::cells::counted;
use tandem_sheets::{Import, Layout, Meaning, Outcome, Row, Table, headings};
use tandem_store::words::{narrow, squeezed};

use super::bank::QUESTIONS_MAX;
use super::command::Line;
use super::items::Stored;
use super::needs;
use super::question::{ExamQuestion, ExamQuestionKind, OPTIONS_MAX, letter};
use crate::errors;

struct QuestionLayout;

impl Layout for QuestionLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::Question,
        Meaning::QuestionType,
        Meaning::Option,
        Meaning::Options,
        Meaning::Solution,
        Meaning::Points,
        Meaning::Explanation,
        Meaning::Article,
        Meaning::QuestionId,
    ];
    const ROWS_MAX: usize = QUESTIONS_MAX;
    const PREFILLED: &[Meaning] = &[Meaning::QuestionType, Meaning::Points, Meaning::QuestionId];
    const AS_SHOWN: bool = true;
    const NEEDS: &str = "question (题目), answer (答案)";

    fn is_complete(&self, table: &Table) -> bool {
        table.has(Meaning::Question)
            && (table.has(Meaning::Solution) || table.has(Meaning::QuestionType))
    }

    /// Of two columns with answers neither wins, so the file is refused until one is chosen.
    fn refine(&self, table: &mut Table) {
        for (heading, meaning) in table.headings.iter().zip(&mut table.meanings) {
            if Meaning::Solution.is_called(heading) {
                *meaning = Meaning::Solution;
            }
        }
    }
}

/// What people call the kinds.
const KINDS: [(ExamQuestionKind, &str); 4] = [
    (ExamQuestionKind::One, "one single singlechoice singleanswer 单选 单选题 单项选择 单项选择题"),
    (
        ExamQuestionKind::Many,
        "many multi multiple multiselect multipleanswer multipleanswers multipleresponse 多选 多选题 多项选择 多项选择题 不定项 不定项选择题",
    ),
    (ExamQuestionKind::TrueFalse, "truefalse trueorfalse tf yesno 判断 判断题 是非题"),
    (
        ExamQuestionKind::Text,
        "text essay open shortanswer 简答 简答题 问答 问答题 论述题 填空 填空题",
    ),
];

/// Kinds that say only that there are options: the answer says how many are right.
const CHOICE: &str = "multiplechoice choice mc mcq 选择 选择题";

/// The headings and the rows.
#[must_use]
pub fn rows(questions: Vec<Stored<ExamQuestion>>) -> Vec<Vec<String>> {
    let width = questions.iter().map(|of| of.it.options.len()).fold(4, usize::max);
    let head = (["kind", "question"].map(String::from).into_iter())
        .chain((0..width).map(|at| letter(at).to_string()))
        .chain(["answer", "points", "explanation", "article", "tandem_id"].map(String::from));
    let row = |Stored { number, it, .. }: Stored<ExamQuestion>| {
        let ExamQuestion { kind, text, mut options, right, points, explanation, article } = it;
        let answer = match kind == ExamQuestionKind::TrueFalse {
            true => right.contains(&0).to_string(),
            false => right.into_iter().map(letter).collect(),
        };
        options.resize(width, String::new());
        let article = article.map(|of| of.to_string()).unwrap_or_default();
        let last = [answer, points.to_string(), explanation, article, number.to_string()];
        [word(&kind), text].into_iter().chain(options).chain(last).collect()
    };
    [head.collect()].into_iter().chain(questions.into_iter().map(row)).collect()
}

/// The questions of a file.
///
/// # Errors
/// It is no table of questions, or one of them is wrong.
pub fn lines(file: &mut Import<'_>) -> Result<Vec<Line>, ErrorBody> {
    let (mut lines, mut seen) = (Vec::<Line>::new(), BTreeMap::new());
    file.read_all(&QuestionLayout, |table, row| {
        let (number, question) = read(table, row)?;
        let wording = (question.text.clone(), question.options.clone());
        let (first, place) =
            seen.entry(wording).or_insert((table.line_name(row.line), lines.len()));
        match lines.get(*place) {
            Some((_, same)) if *same == question => {
                Ok(Outcome::Skipped(errors::question_repeated(first)))
            }
            Some(_) => Err(errors::question_conflicts(first).into()),
            None => {
                lines.push((number, question));
                Ok(Outcome::Accepted)
            }
        }
    })?;
    needs(!lines.is_empty(), errors::question_file_empty)?;
    Ok(lines)
}

fn read(table: &Table, row: &Row) -> Result<Line, ErrorBody> {
    let options = options(table, row)?;
    let cell = |meaning| table.cell(row, meaning).to_owned();
    let [kind, text, answer] =
        [Meaning::QuestionType, Meaning::Question, Meaning::Solution].map(cell);
    let said = named(&KINDS, &squeezed(&kind));
    let is_known =
        said.is_some() || kind.is_empty() || CHOICE.split(' ').any(|of| of == squeezed(&kind));
    needs(is_known, || errors::question_kind_unknown(format_args!("{kind:.40}")))?;
    needs(!text.is_empty(), errors::question_text_missing)?;
    let mut explanation = cell(Meaning::Explanation);
    let (kind, right) = match said {
        Some(ExamQuestionKind::Text) => (ExamQuestionKind::Text, BTreeSet::new()),
        _ if answer.is_empty() => return Err(errors::question_answer_missing()),
        Some(ExamQuestionKind::TrueFalse) => {
            (ExamQuestionKind::TrueFalse, [judged(&answer, &options)?].into())
        }
        None if options.is_empty() && kind.is_empty() => match truth(&answer) {
            Some(right) => (ExamQuestionKind::TrueFalse, [right].into()),
            None => {
                let is_letters = squeezed(&answer).chars().all(|of| ('a'..='f').contains(&of));
                needs(!is_letters, errors::question_options_missing)?;
                (ExamQuestionKind::Text, BTreeSet::new())
            }
        },
        Some(ExamQuestionKind::One | ExamQuestionKind::Many) | None => {
            let right = chosen(&answer, &options)?;
            let seen = if right.len() > 1 { ExamQuestionKind::Many } else { ExamQuestionKind::One };
            (said.unwrap_or(seen), right)
        }
    };
    if kind == ExamQuestionKind::Text {
        explanation = format!("{answer}\n{explanation}");
    }
    let options = options.into_values().filter(|_| kind != ExamQuestionKind::TrueFalse).collect();
    let points = number("points", &cell(Meaning::Points))?.unwrap_or(1.0);
    let article = number("an article", &cell(Meaning::Article))?;
    let question = ExamQuestion { kind, text, options, right, points, explanation, article };
    Ok((number("tandem_id", &cell(Meaning::QuestionId))?, question.checked()?))
}

/// By their letters, of which some may be left out.
fn options(table: &Table, row: &Row) -> Result<BTreeMap<usize, String>, ErrorBody> {
    let columns = || table.cells(row).filter(|of| of.1 == Meaning::Option);
    let lettered = |(at, _, cell): (usize, _, &str)| {
        Some((headings::option(&table.headings[at])?, cell.to_owned()))
    };
    let mut options: BTreeMap<usize, String> = columns().filter_map(lettered).collect();
    // Columns that were mapped by hand count from the left.
    if options.len() < columns().count() {
        options = columns().map(|(.., cell)| cell.to_owned()).enumerate().collect();
    }
    options.retain(|_, option| !option.is_empty());
    let cell = table.cell(row, Meaning::Options);
    if !cell.is_empty() {
        needs(options.is_empty(), errors::question_options_twice)?;
        let between = ['\n', '|', '；', ';'].into_iter().find(|of| cell.contains(*of));
        let split = Vec::from_iter(cell.split(between.unwrap_or('\n')));
        let all =
            labelled(cell).unwrap_or(split).into_iter().map(str::trim).filter(|of| !of.is_empty());
        options = all.map(str::to_owned).enumerate().take(OPTIONS_MAX + 1).collect();
    }
    let bare = |(at, option): (&usize, &String)| {
        let mut letters = option.chars();
        let is_its = letters.next().map(narrow).and_then(place_of) == Some(*at);
        let is_label = is_its && letters.next().is_some_and(|of| ".、):".contains(narrow(of)));
        is_label.then(|| (*at, letters.as_str().trim().to_owned()))
    };
    Ok(options.iter().map(bare).collect::<Option<_>>().unwrap_or(options))
}

/// Splits `A. one B. two` before each label. Labels that begin a line go first, since an option may mention `B.` too.
fn labelled(cell: &str) -> Option<Vec<&str>> {
    let is_break = |of: char| "\n|;；".contains(of);
    let mut starts = Vec::new();
    while starts.len() <= OPTIONS_MAX {
        let from = starts.last().copied().unwrap_or(0);
        let mut labels = cell[from..].char_indices().map(|(at, _)| from + at).filter(|at| {
            let mut rest = cell[*at..].chars().map(narrow);
            rest.next().and_then(place_of) == Some(starts.len())
                && rest.next().is_some_and(|of| ".、):".contains(of))
                && !cell[..*at].ends_with(|of: char| of.is_ascii_alphabetic())
        });
        let best = labels
            .clone()
            .find(|at| *at == 0 || cell[..*at].trim_end_matches(' ').ends_with(is_break));
        let Some(start) = best.or_else(|| labels.next()) else { break };
        starts.push(start);
    }
    starts.push(cell.len());
    let options =
        starts.windows(2).map(|of| cell[of[0]..of[1]].trim_end().trim_end_matches(is_break));
    (starts.len() > 2 && starts[0] == 0).then(|| options.collect())
}

/// The places of the options that an answer names: by letters, by its words, or by numbers from 1.
fn chosen(answer: &str, options: &BTreeMap<usize, String>) -> Result<BTreeSet<usize>, ErrorBody> {
    needs(!options.is_empty(), errors::question_options_missing)?;
    let place = |at: usize| options.keys().position(|of| *of == at);
    let narrowed: String = counted(answer).chars().map(narrow).collect();
    let parts = || {
        let parts = narrowed.split(|of: char| of.is_whitespace() || ",;、/|&+和".contains(of));
        parts.filter(|part| !part.is_empty() && *part != "and")
    };
    let letters = parts().flat_map(|part| part.trim_matches(['(', ')', '.']).chars());
    let by_letters: Option<BTreeSet<_>> = letters.map(|of| place(place_of(of)?)).collect();
    let by_numbers =
        parts().map(|part| place(part.parse::<usize>().ok()?.checked_sub(1)?)).collect();
    let is_it =
        |option: &String| [answer, &narrowed].iter().any(|of| of.eq_ignore_ascii_case(option));
    let by_words = options.values().position(is_it).map(|at| BTreeSet::from([at]));
    // An export writes capitals in their order, whatever the options say.
    let is_plain = answer.is_ascii()
        && answer.bytes().is_sorted_by(|a, b| a < b)
        && answer == answer.to_uppercase();
    match (by_letters, by_words, by_numbers) {
        (Some(letters), _, _) if is_plain => Ok(letters),
        (Some(one), Some(other), _) | (_, Some(one), Some(other)) if one != other => {
            Err(errors::question_answer_ambiguous(format_args!("{answer:.40}")))
        }
        (Some(right), _, _) | (_, Some(right), _) | (_, _, Some(right)) => Ok(right),
        (None, None, None) => Err(errors::question_answer_unknown(format_args!("{answer:.40}"))),
    }
}

/// Some write true and false as the options A and B.
fn judged(answer: &str, options: &BTreeMap<usize, String>) -> Result<usize, ErrorBody> {
    let by_option = || truth(options.values().nth(chosen(answer, options).ok()?.pop_first()?)?);
    let unclear = || format!("the answer {answer:.40} is neither true nor false (对, 错)");
    truth(answer).or_else(by_option).ok_or_else(|| ErrorBody::new(ErrorCode::BadRequest, unclear()))
}

/// 0 for true, 1 for false.
pub(super) fn truth(said: &str) -> Option<usize> {
    let said: String = said.trim().chars().map(narrow).flat_map(char::to_lowercase).collect();
    let words = [
        "true t yes y right correct 对 正确 是 √ ✓ ✔",
        "false f no n wrong incorrect 错 错误 否 不对 × ✗ ✘ x",
    ];
    words.iter().position(|all| all.split(' ').any(|word| word == said))
}

fn number<T: std::str::FromStr>(what: &str, cell: &str) -> Result<Option<T>, ErrorBody> {
    let narrowed: String = cell.trim_end_matches('分').trim().chars().map(narrow).collect();
    let read = || counted(&narrowed).replace(',', ".").parse();
    let wrong = |_| errors::question_number_invalid(format_args!("{cell:.40}"), what);
    (!cell.is_empty()).then(read).transpose().map_err(wrong)
}

fn place_of(letter: char) -> Option<usize> {
    ('a'..='z').position(|of| of == letter.to_ascii_lowercase())
}

fn named<T: Copy>(all: &[(T, &str)], written: &str) -> Option<T> {
    all.iter().find(|(_, names)| names.split(' ').any(|of| of == written)).map(|(it, _)| *it)
}
