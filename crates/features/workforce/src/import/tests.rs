//! Files of shifts and people, as people save them.

use rust_xlsxwriter::{Format, Workbook};
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{FileOptions, Import};

use super::errors;
use super::shifts::{self, Context, Roster};
use crate::codes::{Codes, ShiftCode, ShiftCodeKind, key};
use crate::tests::{code, lines, people, written, zone};

fn at_line(line: usize, error: ErrorBody) -> String {
    format!("line {line}: {}", error.message)
}

fn preview(file: impl AsRef<[u8]>, codes: &[ShiftCode], answers: Option<&str>) -> Roster {
    let codes = codes.iter().map(|code| (key(&code.name), code.clone())).collect();
    let context = Context { people: &people(), zone: &zone(), codes: &codes };
    let options = FileOptions {
        preview: true,
        answers: answers.map(str::to_owned),
        ..FileOptions::default()
    };
    shifts::read(Import::new(file.as_ref(), options), context).unwrap()
}

fn shifts_of(file: impl AsRef<[u8]>) -> Result<Vec<String>, String> {
    let Roster { shifts, file, .. } = preview(file, &[], None);
    file.error.map_or_else(|| Ok(lines(&shifts)), |error| Err(error.message))
}

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("src/import/samples/roster-{name}")).unwrap()
}

#[test]
fn the_sample_rosters_keep_their_meaning() {
    for (name, expected) in [
        ("pm-once.csv", "18 17:00 to 18 21:00, 19 18:00 to 19 22:00, 20 14:00 to 20 22:00"),
        ("us-dates.csv", "18 09:00 to 18 17:00"),
        ("in-out-columns.xlsx", "18 09:00 to 18 17:00, 19 09:00 to 19 17:00"),
        ("pto.csv", "18 09:00 to 18 17:00"),
        ("month-grid.xlsx", "01 08:00 to 01 16:00, 03 16:00 to 04 00:00"),
        (
            "two-weeks-stacked.csv",
            "18 06:00 to 18 14:00, 19 06:00 to 19 14:00, 25 14:00 to 25 22:00, 26 14:00 to 26 22:00",
        ),
    ] {
        let Roster { shifts, file, unknown_words, .. } = preview(sample(name), &[], None);
        assert_eq!((file.error, unknown_words), (None, Vec::new()), "{name}");
        assert_eq!(lines(&shifts).join(", ").replace("ana ", ""), expected, "{name}");
        assert_eq!(month_of(shifts[0].from), (2027, 1), "{name}");
    }
    let [leave] = &preview(sample("pto.csv"), &[], None).absences[..] else { panic!("one day") };
    assert_eq!(
        [&*written(leave.from), &written(leave.to), &leave.note],
        ["19 00:00", "20 00:00", "PTO"]
    );
    assert_eq!(
        shifts_of(sample("sick-with-hours.csv")),
        Err(at_line(2, errors::shift_line_leave("09:00-17:00 sick")))
    );
}

fn month_of(ms: i64) -> (i16, i8) {
    let local = zone().to_datetime(jiff::Timestamp::from_millisecond(ms).unwrap());
    (local.year(), local.month())
}

#[test]
fn an_unknown_word_is_asked_about_once_and_never_guessed() {
    let asked = preview(sample("shift-names.csv"), &[], None);
    assert_eq!(
        (asked.unknown_words, asked.shifts),
        (vec!["夜班".to_owned(), "早班".to_owned()], Vec::new())
    );
    let codes = [
        code("早班", ShiftCodeKind::Shift, "06:00-14:00"),
        code("夜班", ShiftCodeKind::Shift, "22:00-06:00"),
        code("Urlaub", ShiftCodeKind::Leave, ""),
    ];
    let known = preview(sample("shift-names.csv"), &codes, None);
    assert_eq!(lines(&known.shifts), ["ana 18 06:00 to 18 14:00", "ana 19 22:00 to 20 06:00"]);
    assert_eq!(
        (&*known.shifts[1].note, known.unknown_words.len(), known.absences.len()),
        ("夜班", 0, 0)
    );

    let file =
        "Name,2027-01-04,2027-01-05,2027-01-06\nana,Kickoff,√,A/L\nben,KICKOFF,S2,Urlaub 9am-5pm\n";
    assert_eq!(preview(file, &[], None).unknown_words, ["A/L", "Kickoff", "S2", "Urlaub", "√"]);
    for file in [
        "Name,2027-01-04\nana,Urlaub 9-17",
        "Name,Date,Start,End,Shift\nana,2027-01-04,9,17,Urlaub",
    ] {
        let error = preview(file, &codes, None).file.error.unwrap();
        assert_eq!(error.message, at_line(2, errors::shift_line_leave("Urlaub 9-17")));
    }
}

#[test]
fn the_order_of_day_and_month_is_asked_about() {
    for file in ["Name,Date,Shift\nana,1/5/2027,9-17\n", "Name,1/5/2027\nana,9-17\n"] {
        let asked = preview(file, &[], None);
        assert_eq!((asked.file.questions.len(), asked.shifts.len()), (1, 0));
        let answered = preview(file, &[], Some(r#"{"date-order":"day-first"}"#));
        assert_eq!(month_of(answered.shifts[0].from), (2027, 5));
    }
}

#[test]
fn each_block_has_its_own_dates_and_numbered_days_need_one_month() {
    let block =
        |day: u8, person: &str| format!("Name,2027-01-{day},\n,In,Out\n{person},9:00,17:00\n");
    assert_eq!(
        shifts_of([block(18, "ana"), block(25, "ana"), block(18, "ben")].concat()).unwrap(),
        ["ana 18 09:00 to 18 17:00", "ana 25 09:00 to 25 17:00", "ben 18 09:00 to 18 17:00"]
    );
    let grid = |title: &str, days: &str| shifts_of(format!("{title},,\nName,{days}\nana,9-17,\n"));
    assert_eq!(grid("Rota February 2027", "28,29").unwrap(), ["ana 28 09:00 to 28 17:00"]);
    for (title, days) in [("Rota", "1,2"), ("2027 week 3", "1,2"), ("2027-01", "31,1")] {
        assert_eq!(grid(title, days), Err(at_line(3, errors::shift_line_month())));
    }
}

#[test]
fn shift_files_are_read_as_people_save_them() {
    let expected = ["ana 04 09:00 to 04 17:30", "ben 04 22:00 to 05 06:00"];
    let chinese = "一月排班表\r\n姓名,日期,上班时间,下班时间\r\nana,2027年1月4日,9点,下午5点半\r\n张伟,2027/1/4,晚上10点,次日6：00\r\n";
    let files = [
        b"\xef\xbb\xbfName;Date;Start;End\r\nAna Lee;2027-01-04;09:00:00;17:30:00\r\n\r\nben;2027-01-04;22.00;6.00\r\nben;2027-01-05;;\r\n".to_vec(),
        encoding_rs::GBK.encode(chinese).0.into_owned(),
        b"Login\tDay\tShift\nANA\t2027-01-04\t9am - 5:30 p.m.\nben\t2027-01-04\tNight team 22:00-06:00\n".to_vec(),
        "姓名,2027-01-04 周一,2027-01-05 周二\nana,09:00～17:30,休\n张伟,晚班 22:00-06:00,OFF\n".into(),
    ];
    for file in files {
        assert_eq!(
            shifts_of(&file),
            Ok(expected.map(String::from).to_vec()),
            "{}",
            String::from_utf8_lossy(&file)
        );
    }
    let duty =
        "姓名,2027-01-04,2027-01-05\n,周一,周二\nana,8:00-8:00,年假\nben,调休,Annual leave\n";
    assert_eq!(shifts_of(duty).unwrap(), ["ana 04 08:00 to 05 08:00"]);
    let split = shifts_of("Name,2027-01-04\nana,09:00-12:00 / 13:00-24:00\n").unwrap();
    assert_eq!(split, ["ana 04 09:00 to 04 12:00", "ana 04 13:00 to 05 00:00"]);
}

#[test]
fn am_or_pm_at_one_end_also_decides_the_other() {
    for (written, meant) in [
        ("5-9pm", "17:00 to 04 21:00"),
        ("9-5pm", "09:00 to 04 17:00"),
        ("7-7pm", "07:00 to 04 19:00"),
        ("2p-10p", "14:00 to 04 22:00"),
        ("2pm-10", "14:00 to 04 22:00"),
        ("11-2am", "23:00 to 05 02:00"),
        ("12-8am", "00:00 to 04 08:00"),
        ("06:00-10pm", "06:00 to 04 22:00"),
        ("下午2点-6点", "14:00 to 04 18:00"),
        ("晚上10点-6点", "22:00 to 05 06:00"),
        ("Office 9-17", "09:00 to 04 17:00"),
    ] {
        let read = shifts_of(format!("Name,2027-01-04,2027-01-05\nana,{written},PTO\n"));
        assert_eq!(read, Ok(vec![format!("ana 04 {meant}")]), "{written}");
    }
}

#[test]
fn a_bad_line_refuses_a_shift_file_and_is_named() {
    let refusals = [
        ("eve,2027-01-05,9-17", errors::shift_line_person("eve")),
        ("王芳,2027-01-05,9-17", errors::shift_line_ambiguous("王芳")),
        ("ana,1927-01-05,9-17", errors::shift_line_date("1927-01-05")),
        ("ana,2027-01-05,early", errors::shift_line_word("early")),
        ("ana,2027-01-05,9:00-25:00", errors::shift_line_time("9:00-25:00")),
        (
            "ana,2027-01-05,9:00-12:00 13:00-17:00",
            errors::shift_line_time("9:00-12:00 13:00-17:00"),
        ),
        ("ana,2027-01-05,Line 2 9:00-17:00", errors::shift_line_time("Line 2 9:00-17:00")),
        ("ana,2027-01-05,9-5", errors::shift_line_time("9-5")),
        ("ana,2027-01-05,9.3-17.3", errors::shift_line_time("9.3-17.3")),
        ("ana,2027-01-05,0:00-0:00", errors::shift_line_time("0:00-0:00")),
        ("ana,2027-01-05,Vacation 09:00-17:00", errors::shift_line_leave("Vacation 09:00-17:00")),
        ("ana,2027-01-05,9am-5pm (sick)", errors::shift_line_leave("9am-5pm (sick)")),
        ("ana,2027-01-05,病假9:00-17:00", errors::shift_line_leave("病假9:00-17:00")),
        ("ana,2027-01-05,5-9", errors::shift_line_overlaps(2)),
    ];
    for (line, refusal) in refusals {
        assert_eq!(
            shifts_of(format!("Name,Date,Shift\nana,2027-01-04,22-6\n{line}\n")),
            Err(at_line(3, refusal))
        );
    }
    for heading in ["2027-02-30", "24/02/27"] {
        let roster = format!("Name,2027-02-23,{heading}\nana,9-17,9-17\n");
        let refusal = shifts_of(roster).unwrap_err();
        assert!(refusal.starts_with("line 2: ") && refusal.contains(heading), "{refusal}");
    }
    assert!(shifts_of("Name,Monday\nana,9-17\n").unwrap_err().contains("needs the headings name"));
}

#[test]
fn people_files_are_read_as_people_save_them() {
    let chinese = "工号,姓名,角色,班组,技能组,电话\r\n1001,张伟,坐席,一组,support、billing,123\r\n";
    let english = "\u{feff}Queues;Team;Role;Full name;Login (required);电话\n\"support, billing\";一组;坐席; 张伟 ;1001;\n";
    for file in [&*encoding_rs::GBK.encode(chinese).0, english.as_bytes()] {
        let read = super::people::read(Import::of(file)).unwrap();
        let people = read.people.iter().map(|of| {
            format!("{} {} {} {} {} {:?}", of.line, of.id, of.name, of.role, of.team, of.queues)
        });
        assert_eq!(Vec::from_iter(people), [r#"2 1001 张伟 坐席 一组 ["support", "billing"]"#]);
        assert_eq!(read.file.sheets[0].columns[5].meaning, tandem_sheets::Meaning::Nothing);
    }
    let refusal = |file: &str| super::people::read(Import::of(file)).unwrap_err().message;
    let long = "a".repeat(500);
    assert_eq!(
        refusal(&format!("Login\n王芳\n{long}\n")),
        at_line(3, errors::people_line_id(&long[..40]))
    );
    assert_eq!(refusal("Login\nana\nana\n"), at_line(3, errors::people_line_repeated("ana")));
    assert!(refusal("Name\nAna\n").contains("needs the headings login"));
}

#[test]
fn a_workbook_keeps_midnight_merged_days_and_leading_zeros() {
    let (mut book, format) = (Workbook::new(), |code| Format::new().set_num_format(code));
    let list = book.add_worksheet();
    list.write_row(0, 0, ["Login", "Date", "Start", "End"]).unwrap();
    for (column, (value, code)) in
        (0..).zip([(7.0, "000"), (46_391.0, "m/d/yy"), (0.75, "h:mm"), (1.0, "[h]:mm")])
    {
        list.write_with_format(1, column, value, &format(code)).unwrap();
    }
    let roster = book.add_worksheet();
    roster.merge_range(0, 0, 1, 0, "姓名", &Format::new()).unwrap();
    roster.write_row_matrix(0, 1, [["2027-01-05", "2027-01-06"], ["周二", "周三"]]).unwrap();
    roster.write(2, 0, 7).unwrap().merge_range(2, 1, 2, 2, "9:00-17:00", &Format::new()).unwrap();
    let (file, mut staff) = (book.save_to_buffer().unwrap(), people());
    staff[0].id = "007".to_owned();
    let context = Context { people: &staff, zone: &zone(), codes: &Codes::new() };
    let shifts = shifts::read(Import::of(&file), context).unwrap().shifts;
    assert_eq!(
        lines(&shifts),
        ["007 04 18:00 to 05 00:00", "007 05 09:00 to 05 17:00", "007 06 09:00 to 06 17:00"]
    );
    assert_eq!(super::people::read(Import::of(&file)).unwrap().people[0].id, "007");
}
