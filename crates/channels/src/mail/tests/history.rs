//! An answer and the history that it quotes.

use super::*;

fn split(subject: &str, body: &str) -> [String; 2] {
    let mail = message(&format!("{HEAD}In-Reply-To: <a@x>\nSubject: {subject}\n{body}"));
    [mail.text, mail.quoted]
}

#[test]
fn the_history_at_the_end_is_set_apart_with_its_header() {
    for quote in [
        "On Mon, 2 Mar 2026 at 10:00, Help <help@example.org> wrote:\n\n> OLD\n>",
        "On Mon, Mar 2, 2026 at 10:00 AM The Help Desk <\nhelp@example.org> wrote:\n\n> OLD",
        "Help <help@example.org> 于2026年3月2日周一 10:00写道：\n\n> OLD",
        "ma 2.3.2026 klo 10.00 Help <help@example.org> kirjoitti:\n> OLD\n\n>> OLDER",
        "> On 2 Mar 2026, at 10:00, Help <help@example.org> wrote:\n> \n> OLD",
        "________________________________\nFrom: Help\nSent: Monday\nTo: Ana\nSubject: Lamp\n\nOLD",
        "De : Help\nEnvoyé : lundi\nObjet : Lampe\n\nOLD\n> OLDER\n-- \nHelp",
        "-----Original Message-----\nFrom: Help\n\nOLD",
        "------------------&nbsp;原始邮件&nbsp;------------------\n发件人: Help\n\nOLD",
        "发件人： Help\n发送时间： 2026-03-02 10:00\n收件人： Ana\n主题： 灯\nOLD",
        "在 2026-03-02 10:00:00，\"Help\" <help@example.org> 写道：\nOLD",
        "在 2026-03-02 10:00:00，\"Help\" <help@example.org> 写道：\n>OLD",
        "---- 回复的原邮件 ----\n| 发件人 | Help |\nOLD",
    ] {
        assert_eq!(
            split("Re: A", &format!("\n好的\nThanks\n\n{quote}\n")),
            ["好的\nThanks", quote]
        );
    }
}

#[test]
fn the_history_of_a_mail_that_has_only_html_is_set_apart() {
    for (html, quoted) in [
        (
            "<div class=gmail_quote><div>On 2 Mar Help wrote:<br></div><blockquote>OLD<blockquote>OLDER",
            "On 2 Mar Help wrote:\n> OLD\n>> OLDER",
        ),
        (
            "<blockquote type=cite><div>On 2 Mar, Help wrote:</div><div>OLD</div></blockquote>",
            "> On 2 Mar, Help wrote:\n> OLD",
        ),
        (
            "<hr><div><b>From:</b> Help<br><b>Sent:</b> Monday<br><b>Subject:</b> Lamp</div><p>OLD",
            "From: Help\nSent: Monday\nSubject: Lamp\nOLD",
        ),
        ("<div>----&nbsp;原始邮件&nbsp;----</div><div>OLD</div>", "---- 原始邮件 ----\nOLD"),
    ] {
        let body = format!("Content-Type: text/html\n\n<div>A &amp;\n B</div><div>C</div>{html}");
        assert_eq!(split("回复：灯", &body), ["A & B\nC", quoted]);
    }
}

#[test]
fn answers_between_quotes_keep_their_questions() {
    let answers = "Help wrote:\n> Colour?\nRed\n\n> Size?\nSmall";
    assert_eq!(split("Re: A", &format!("\n{answers}\n\n> Regards")), [answers, "> Regards"]);
    let html = "Content-Type: text/html\n\n<blockquote>Colour?</blockquote>Red<blockquote>Regards";
    assert_eq!(split("Re: A", html), ["> Colour?\nRed", "> Regards"]);
}

#[test]
fn a_signature_below_the_history_stays_with_the_answer() {
    let body = "\nYes\n\nHelp wrote:\n> Well?\n\n-- \nAna";
    assert_eq!(split("Re: A", body), ["Yes\n\n-- \nAna", "Help wrote:\n> Well?"]);
}

#[test]
fn what_is_no_history_stays_in_the_text() {
    for (subject, whole) in [
        ("FW: A", "See\nFrom: Bo\nSent: Monday\nSubject: A\nOLD"),
        ("Re: A", "See\n---- Forwarded message ----\nFrom: Bo\nDate: Monday\nSubject: A\nOLD"),
        ("Re: A", "My ticket:\nFrom: Beijing\nTo: Xi'an\nDate: Monday"),
        ("Re: A", "The shop wrote:\nit is broken"),
        ("Re: A", "> only a quote"),
        ("Re: A", "Help wrote:\n> Well?\n\nYes\n----"),
        ("Re: A", "-----Original Message-----\nFrom: Help\n\nOLD"),
        ("Re: A", "> How many?\nMany.\n\n>50 lamps are dark."),
    ] {
        assert_eq!(split(subject, &format!("\n{whole}")), [whole, ""]);
    }
}

#[test]
fn no_order_of_lines_loses_a_word() {
    let lines =
        ["own", "", "> old", ">5", "-- ", "On 2026 1:00 a@b wrote:", "--Original--", "x wrote:"];
    for number in 0..lines.len().pow(5) {
        let chosen = (0..5).map(|place| lines[number / lines.len().pow(place) % lines.len()]);
        let whole = chosen.collect::<Vec<_>>().join("\n");
        let (text, quoted) = crate::mail::quotes::split(&whole);
        let parts = format!("{text} {quoted}");
        let [mut before, mut after] =
            [&whole, &parts].map(|it| Vec::from_iter(it.split_whitespace()));
        before.sort_unstable();
        after.sort_unstable();
        assert_eq!(before, after);
        assert!(!text.is_empty() || quoted.is_empty(), "{whole}");
    }
}
