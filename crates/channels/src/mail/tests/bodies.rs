//! Character sets, HTML, files, limits and damaged mails.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::*;
use crate::mail::tnef;

fn files(mail: &Incoming) -> Vec<(&str, &[u8])> {
    mail.files.iter().map(|file| (&*file.name, &*file.content)).collect()
}

fn chinese() -> String {
    let cut = |text: &str| {
        let bytes = gb(text);
        let [a, b] = [&bytes[..3], &bytes[3..]].map(|bytes| STANDARD.encode(bytes));
        format!("=?gb2312?B?{a}?=\n =?GB2312?B?{b}?=")
    };
    let text = encoded("text/plain; charset=gb2312", &gb("𠮷祥的灯€"));
    let sheet = encoded(&format!("text/csv; name=\"{}\"", cut("订单.csv")), &gb("单号,灯\r\n"));
    let body = multipart("mixed", &[&text, &sheet]);
    format!("From: {} <a@qq.com>\nSubject: {}\n{body}", cut("朱镕"), cut("退货申请"))
}

#[test]
fn gb18030_is_read_when_it_is_called_gb2312_and_cut_within_a_character() {
    let mail = message(&chinese());
    assert_eq!([&mail.name, &mail.subject, &mail.text], ["朱镕", "退货申请", "𠮷祥的灯€"]);
    assert_eq!(files(&mail), [("订单.csv", &*gb("单号,灯\r\n"))]);
}

#[test]
fn a_missing_or_wrong_character_set_is_guessed() {
    let bare = of_bytes(&gb("From: 张三 <a@163.com>\r\nSubject: 发票\r\n\r\n请开发票"));
    assert_eq!([&bare.name, &bare.subject, &bare.text], ["张三", "发票", "请开发票"]);
    let text = |charset: &str, bytes: &[u8]| {
        message(&format!("{HEAD}{}", encoded(&format!("text/plain; {charset}"), bytes))).text
    };
    assert_eq!(text("charset=utf-8", &gb("请开发票")), "请开发票");
    assert_eq!(text("charset=gb2312", "请开发票".as_bytes()), "请开发票");
    assert_eq!(text("charset=gb2312", &gb("请开发票")[..7]), "请开发\u{fffd}");
    assert_eq!(text("format=fixed", b"Gr\xfc\xdfe f\xfcr M\xfcller"), "Grüße für Müller");
}

#[test]
fn html_is_read_in_the_character_set_of_its_meta_unless_the_header_names_one() {
    use encoding_rs::{KOI8_R, UTF_8, WINDOWS_1250, WINDOWS_1251};
    let long = "<META http-equiv=\"Content-Type\" content=\"text/html; charset=Windows-1251\">";
    for (kind, meta, encoding, text) in [
        ("text/html", long, WINDOWS_1251, "Где мой заказ"),
        ("text/html; charset=us-ascii", long, WINDOWS_1251, "Где мой заказ"),
        ("text/html", "<meta name=a><meta charset='windows-1250'/>", WINDOWS_1250, "Žluťoučký kůň"),
        ("text/html; charset=koi8-r", long, KOI8_R, "Где мой заказ"),
        ("text/html", long, UTF_8, "Да"),
        ("text/html", "<meta charset=utf-16>", UTF_8, "Hello"),
        ("text/html", "<meta charset=", UTF_8, ""),
    ] {
        let html = format!("<html><head>{meta}</head><body><p>{text}</p></body></html>");
        let mail = message(&format!("{HEAD}{}", encoded(kind, &encoding.encode(&html).0)));
        assert_eq!(mail.text, text, "{kind} {meta}");
    }
}

#[test]
fn html_runs_nothing_and_fetches_nothing() {
    let html = "<title>T</title><link rel=stylesheet href=http://x.invalid><style>p{}</style>\
        <script>run()</script><p onclick=run() style='background:url(http://x.invalid)'>Hi</p>\
        <img src=http://x.invalid/p srcset=http://x.invalid alt=logo><iframe src=/a></iframe>\
        <form action=/a><input></form><a href='javascript:run()'>a</a><a href=/api>b</a>\
        <a href=https://example.com>c</a>";
    let link = "target=\"_blank\" rel=\"noopener noreferrer\"";
    let expected = format!(
        "<p>Hi</p><img alt=\"logo\"><a {link}>a</a><a {link}>b</a>\
         <a href=\"https://example.com\" {link}>c</a>"
    );
    assert_eq!(message(&format!("{HEAD}Content-Type: text/html\n\n{html}")).html, Some(expected));
}

#[test]
fn pictures_and_attached_mails_become_files() {
    let html =
        "Content-Type: text/html\n\nSee<img src=cid:a><img src=\"data:image/gif;base64,R0lG\">";
    let related = multipart("related", &[html, &encoded("image/png\nContent-ID: <a>", b"PNG")]);
    let inner = "Content-Type: message/rfc822\n\nSubject: A/B\n\nInner";
    let path = encoded("application/pdf; name=\"../../a\u{202e}.pdf\"", b"PDF");
    let mail = message(&format!("{HEAD}{}", multipart("mixed", &[&related, inner, &path])));
    let expected: [(&str, &[u8]); 4] = [
        ("file-3.png", b"PNG"),
        ("A-B.eml", b"Subject: A/B\r\n\r\nInner"),
        ("a.pdf", b"PDF"),
        ("picture-4.gif", b"GIF"),
    ];
    assert_eq!(
        (&*mail.text, files(&mail)),
        ("See[image: file-3.png][image: picture-4.gif]", expected.to_vec())
    );
}

#[test]
fn a_marker_with_the_unique_name_stands_where_a_picture_stood() {
    let picture = |id: &str| encoded(&format!("image/png; name=a.png\nContent-ID: <{id}>"), b"PNG");
    let html = "Content-Type: text/html\n\n<p>Front</p><IMG alt='a > b' SRC='cid:one%40x'>\
        <p><a href=https://example.com/b>Back</a></p><blockquote><img src=\"cid:two\"></blockquote>";
    let with = |plain: &str| {
        let both = multipart("alternative", &[&format!("\n{plain}"), html]);
        let body = multipart("related", &[&both, &picture("one@x"), &picture("two")]);
        let mail = message(&format!("{HEAD}Subject: Re: Lamp\n{body}"));
        assert_eq!(files(&mail), [("a.png", &b"PNG"[..]), ("a-2.png", b"PNG")]);
        [mail.text, mail.quoted]
    };
    let placed = ["Front\n[image: a.png]\nBack <https://example.com/b>", "> [image: a-2.png]"];
    for plain in ["", "Front\nBack", "Front\n[image: a.png]\nBack\n> [image: a.png]"] {
        assert_eq!(with(plain), placed, "{plain}");
    }
    let outlook = with("Front [cid:one@x] Back [cid:two]");
    assert_eq!(outlook, ["Front [image: a.png] Back [image: a-2.png]", ""]);
    assert_eq!(with("Words that the HTML lacks"), ["Words that the HTML lacks", ""]);
    let apple = multipart("mixed", &["\nAbove", &picture("p"), "\nBelow", &picture("q")]);
    assert_eq!(message(&format!("{HEAD}{apple}")).text, "Above\n[image: a.png]\nBelow");
}

#[test]
fn file_names_are_read_in_every_encoding() {
    let name = |parameters: &[u8]| {
        let head = format!("{HEAD}Content-Type: application/pdf\nContent-Disposition: attachment;");
        of_bytes(&[head.as_bytes(), parameters, b"\n\nPDF"].concat()).files.remove(0).name
    };
    for parameters in [
        "filename*=UTF-8''%E5%8F%91%E7%A5%A8%201.pdf",
        "filename=\"__ 1.pdf\"; filename*=utf-8'zh'%E5%8F%91%E7%A5%A8%201.pdf",
        "\n filename*1*=%91%E7%A5%A8;\n filename*0*=utf-8''%E5%8F;\n filename*2=\" 1.pdf\"",
        "filename*0*=gb2312''%B7%A2%C6; filename*1*=%B1%201.pdf",
        "filename=\"=?utf-8?B?5Y+R56Wo?= 1.pdf\"",
        "filename=\"=?GBK?Q?=B7=A2=C6?=\n =?GBK?Q?=B1_1.pdf?=\"",
        "filename*0=\"=?utf-8?Q?=E5=8F=91\"; filename*1=\"=E7=A5=A8_1.pdf?=\"",
        "FileName=\"C:\\scans\\发票 1.pdf\"; size=3",
    ] {
        assert_eq!(name(parameters.as_bytes()), "发票 1.pdf", "{parameters}");
    }
    assert_eq!(name(&gb("filename=\"发票 1.pdf\"")), "发票 1.pdf");
    assert_eq!(name(br#"filename="a; \"b\" 5%.pdf""#), "a; \"b\" 5%.pdf");
}

fn winmail() -> Vec<u8> {
    let long = |number: usize| u32::try_from(number).unwrap().to_le_bytes().to_vec();
    let name: Vec<u8> = "季度报告.pdf\0".encode_utf16().flat_map(u16::to_le_bytes).collect();
    let properties = [long(1), long(0x3707_001f), long(1), long(name.len()), name, vec![0; 2]];
    let mut bytes = vec![0x78, 0x9f, 0x3e, 0x22, 1, 0];
    for (level, id, value) in [
        (1, 0x6_9007, [long(936), long(0)].concat()),
        (1, 0x2_800c, gb("见附件\0")),
        (2, 0x6_9002, vec![0; 14]),
        (2, 0x1_8010, b"SHORT~1.PDF\0".to_vec()),
        (2, 0x6_800f, b"PDF".to_vec()),
        (2, 0x6_9005, properties.concat()),
        (2, 0x6_9002, vec![0; 14]),
        (2, 0x1_8010, gb("图.png\0")),
        (2, 0x6_800f, b"PNG".to_vec()),
    ] {
        let sum = value.iter().map(|byte| u16::from(*byte)).sum::<u16>().to_le_bytes().to_vec();
        bytes.extend([vec![level], long(id), long(value.len()), value, sum].concat());
    }
    bytes
}

#[test]
fn winmail_is_unpacked_and_a_damaged_one_is_kept() {
    let with = |bytes: &[u8]| {
        let part = encoded("application/ms-tnef; name=winmail.dat", bytes);
        message(&format!("{HEAD}{}", multipart("mixed", &["\n", &part])))
    };
    let mail = with(&winmail());
    assert_eq!(mail.text, "见附件");
    assert_eq!(files(&mail), [("季度报告.pdf", &b"PDF"[..]), ("图.png", b"PNG")]);
    assert_eq!(files(&with(&winmail()[..60])), [("winmail.dat", &winmail()[..60])]);
}

#[test]
fn what_is_beyond_a_limit_is_named() {
    let file = |bytes| format!("Content-Type: video/mp4; name=a.mp4\n\n{}", "x".repeat(bytes));
    let parts = ["\nFilm", &file((25 << 20) + 1), &file(3)];
    let large = message(&format!("{HEAD}{}", multipart("mixed", &parts)));
    assert_eq!(large.text, "Film\n\n[a.mp4 is larger than 25 MiB and is only in the mailbox.]");
    assert_eq!(files(&large), [("a.mp4", &b"xxx"[..])]);

    let many = message(&format!("{HEAD}{}", multipart("mixed", &[&*file(1); 103])));
    assert_eq!((many.files.len(), &*many.text), (100, "[3 more files are only in the mailbox.]"));

    let deep = message(&format!("{HEAD}Content-Type: text/html\n\n{}Hi", "<div>".repeat(50_000)));
    assert_eq!(deep.text, "Hi\n\n[This mail is too large to be shown whole: see mail.html.]");

    let nested = message(&format!("{HEAD}{}Hi", "Content-Type: message/rfc822\n\n".repeat(50_000)));
    assert_eq!(nested.text, "[This mail is too large: the rest is only in the mailbox.]");
}

#[test]
fn the_words_of_a_mail_without_form_are_kept() {
    let lost = format!("{HEAD}Content-Type: multipart/mixed; boundary=gone\n\nMy words");
    for mail in [&lost, "My words", "My words\n\n", "\nMy words"] {
        assert!(message(mail).text.contains("My words"), "{mail:?}: {:?}", message(mail));
    }
}

#[test]
fn mutated_mails_are_all_heard() {
    let mut random = StdRng::seed_from_u64(1);
    let id = account().tokens.sign(7, "1-2").id;
    let answer = format!(
        "{HEAD}In-Reply-To: <{id}>\nSubject: =?utf-8?Q?Re:_=E7=81=AF?=\nContent-Type: text/html\n\n\
         <p>好<img src='cid:a'><a href=http://x>图</a></p>在 2026 10:00 a@b 写道：<blockquote><pre>a\nb</pre></blockquote>"
    );
    let bounce = threads::report("failed", &format!("\nMessage-ID: <{id}>"));
    let seeds = [chinese().into_bytes(), answer.into_bytes(), bounce.into_bytes(), winmail()];
    let account = account();
    for seed in seeds.iter().cycle().take(2000) {
        let mut bytes = seed.clone();
        for _ in 0..random.random_range(1..6) {
            let at = random.random_range(0..bytes.len());
            match random.random_range(0..3) {
                0 => bytes[at] = random.random(),
                1 => bytes.insert(at, bytes[random.random_range(0..bytes.len())]),
                _ => drop(bytes.drain(at..bytes.len().min(at + 9))),
            }
        }
        assert!(tnef::unpack(&bytes).is_none_or(|found| found.files.len() <= 3));
        if let Heard::Message(mail) = read::read(&account, &bytes, false) {
            assert!(mail.id.is_some() && mail.from.contains('@'), "{mail:?}");
        }
    }
}
