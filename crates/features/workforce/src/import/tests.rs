//! Files of shifts and people, as people save them.

use rust_xlsxwriter::{Format, Workbook};
use tandem_protocol::error::ErrorBody;
use tandem_sheets::Import;

use super::{errors, shifts};
use crate::tests::{lines, people, zone};

fn at_line(line: usize, error: ErrorBody) -> String {
    format!("line {line}: {}", error.message)
}

fn shifts_of(file: impl AsRef<[u8]>) -> Result<Vec<String>, String> {
    shifts::read(Import::of(&file), &people(), &zone())
        .map(|(shifts, _)| lines(&shifts))
        .map_err(|error| error.message)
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
        ("ana,05/01/2027,9-17", errors::shift_line_date("05/01/2027")),
        ("ana,2027-01-05,early", errors::shift_line_time("early")),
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
    for heading in ["2027-02-30", "24/02/2027"] {
        let roster = format!("Name,2027-02-23,{heading}\nana,9-17,9-17\n");
        assert_eq!(shifts_of(roster), Err(at_line(2, errors::shift_line_date(heading))));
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
    let (shifts, _) = shifts::read(Import::of(&file), &staff, &zone()).unwrap();
    assert_eq!(
        lines(&shifts),
        ["007 04 18:00 to 05 00:00", "007 05 09:00 to 05 17:00", "007 06 09:00 to 06 17:00"]
    );
    assert_eq!(super::people::read(Import::of(&file)).unwrap().people[0].id, "007");
}
