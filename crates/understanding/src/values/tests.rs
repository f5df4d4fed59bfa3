//! Tables of sentences and their values. Today is Saturday, 2 January 2027.

use super::*;
use crate::tests::{TODAY, fields};

/// Each line is `sentence => values`. The values are in the fields' order, and `?1` stands for a field that is only named.
#[track_caller]
fn check(fields: &[Field], asked: Option<usize>, table: &str) {
    let mut wrong = Vec::new();
    for line in table.lines() {
        let (text, expected) = line.trim().split_once(" =>").unwrap();
        let got = extract(text, fields, Context { asked, today: TODAY, is_spoken: true });
        let show = |of: Found| {
            format!("{}:{}", of.field, of.value.unwrap_or_else(|misfit| format!("{misfit:?}")))
        };
        let shown: Vec<_> = got
            .found
            .into_iter()
            .map(show)
            .chain(got.named.iter().map(|of| format!("?{of}")))
            .collect();
        if shown.join(" ") != expected.trim() {
            wrong.push(format!("{}, but got {shown:?}", line.trim()));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn numbers_go_by_unit_name_and_length() {
    check(
        &fields("card date amount"),
        None,
        "35 yuan on card 4701 last Tuesday => 0:4701 1:2026-12-29 2:35
         card 4701 35.50 yuan => 0:4701 2:35.5
         I was charged 1,200 on Dec. 28th at 8:30 => 1:2026-12-28 2:1200
         ¥35, ４７０１ => 0:4701 2:35
         4701, yesterday, 35 => 0:4701 1:2027-01-01 2:35
         one hundred and five dollars and five cents => 2:105.05
         卡號四七零幺昨天下午三點二十多扣了三十五塊五 => 0:4701 1:2027-01-01 2:35.5
         4701这张卡12月28号扣了两次一百二十元 => 0:4701 1:2026-12-28 2:120
         卡号四七零一十二月二十八号扣了八十 => 0:4701 1:2026-12-28 2:80
         扣了三百五 => 2:350
         一千零五块零五分 => 2:1005.05
         十二点五元 => 2:12.5
         1.2万元 => 2:12000
         五毛 => 2:0.5
         please block 4701 => 0:4701
         card 47 => 0:Length(2)
         the amount is -5 => 2:NotPositive
         card 47.01 => 0:4701
         card 1234.5 => 0:Ambiguous
         多扣了二三十块 =>
         about 5-6 yuan =>
         thirty-five yuan => 2:35
         how much is my 2026 bill =>
         card 2026 => 0:2026
         我打12345投诉了 =>
         my PIN's 1234 =>
         302路公交车 =>
         bus 3021 at 1200 Park Road in 2026 =>
         my password is 1234 =>
         帮我查一下 =>",
    );
}

#[test]
fn an_answer_goes_to_the_asked_field() {
    let fields = fields("card amount phone code");
    check(
        &fields,
        Some(0),
        "it is 4701 => 0:4701
         Oh, 4701. => 0:4701
         4, 7, 0, 1. => 0:4701
         forty-seven oh one => 0:4701
         four double seven oh => 0:4770
         one to three for five => 0:12345
         四千七百零一 => 0:4701
         0047 01 => 0:004701
         4701, 4701 => 0:4701
         4701 13800138000 => 0:4701 2:13800138000
         4701, code 1234 => 0:4701 ?3
         470 => 0:Length(3)
         4701 or 4702 => 0:Ambiguous
         one moment =>
         the other one =>",
    );
    check(
        &fields,
        Some(1),
        "1200 => 1:1200\n三十五 => 1:35\nfive => 1:5\n0 => 1:NotPositive\n1.200 => 1:Ambiguous\n两三百块 => 1:Ambiguous",
    );
    check(
        &fields,
        Some(2),
        "+86 138-0013-8000 => 2:13800138000
         要三八零零幺三八三个零 => 2:13800138000
         (010) 6234 5678 => 2:01062345678
         1380013800 => 2:NotAPhone
         12345 => 2:NotAPhone",
    );
    check(&fields, Some(3), "1234 =>");
}

#[test]
fn a_correction_takes_the_new_value() {
    check(
        &fields("card date amount place"),
        None,
        "not 4701, 4702 => 0:4702
         4702 not 4701 => 0:4702
         card 4701 sorry I mean 4702 => 0:4702
         change the card from 4701 to 4702 => 0:4702
         not 35, 45 => 2:45
         不是三十五是四十五 => 2:45
         不是昨天是前天 => 1:2026-12-31
         把昨天改成前天 => 1:2026-12-31
         地点不对，是人民路 => 3:人民路
         不是中山路是人民路 => 3:人民路
         not Park Road, Mill Lane => 3:Mill Lane
         the date is wrong => ?1
         not yesterday => ?1
         the address is wrong => ?3
         地点错了 => ?3",
    );
}

#[test]
fn dates_are_relative_or_absolute() {
    let mut date = fields("date");
    check(
        &date,
        Some(0),
        "the day before yesturday => 0:2026-12-31
         three days ago => 0:2026-12-30
         last Saturday => 0:2026-12-26
         Tuesday last week => 0:2026-12-22
         Tuesday, 15 December => 0:2026-12-15
         the twenty-first of March, 2025 => 0:2025-03-21
         28 December 20:15 => 0:2026-12-28
         on the 28th => 0:2026-12-28
         2026/12/5 => 0:2026-12-05
         28.12.2026 => 0:2026-12-28
         20261228 => 0:2026-12-28
         12/5 => 0:2026-12-05
         3/4 => 0:Ambiguous
         February 30 => 0:NoSuchDate
         上周二 => 0:2026-12-22
         礼拜天 => 0:2026-12-27
         大前天 => 0:2026-12-30
         上个月十五号 => 0:2026-12-15
         二〇二五年十二月二十八日 => 0:2025-12-28
         13月1日 => 0:NoSuchDate
         2号线 =>
         on the 3rd floor =>",
    );
    date[0].future = true;
    check(
        &date,
        None,
        "Monday => 0:2027-01-04\n下周三 => 0:2027-01-06\nin two days => 0:2027-01-04\n1月1日 => 0:2028-01-01\nFebruary 30 =>",
    );
}

#[test]
fn addresses_are_found_by_their_form() {
    let fields = fields("place date phone");
    check(
        &fields,
        None,
        "我要投诉昨天晚上人民路有人施工电话13800138000 => 0:人民路 1:2027-01-01 2:13800138000
         阳光小区3号楼2单元501漏水了 => 0:阳光小区3号楼2单元501
         朝阳区和平路12号的路灯坏了 => 0:朝阳区和平路12号
         人民路路灯不亮 => 0:人民路
         12月28日中山路和解放路交叉口堵车 => 0:中山路和解放路交叉口 1:2026-12-28
         在万达门口 => 0:万达门口
         我住在翠湖天地五栋三零二家里停水了 => 0:翠湖天地五栋三零二
         a leak at Flat 3B, 12 Park Road since Monday => 0:Flat 3B, 12 Park Road 1:2026-12-28
         noise on renmin road last night => 0:renmin road 1:2027-01-01
         Sunshine Gardens, building 3, flat 502 => 0:Sunshine Gardens, building 3, flat 502
         it happened in Leeds on Monday => 0:Leeds 1:2026-12-28
         the street light is broken and cars park on the road =>
         地铁2号线人民广场站电梯坏了 => 0:人民广场站
         噪音太大影响学校上课 =>
         公交司机甩站 =>
         我们小区的路灯坏了 =>
         我要投诉302路公交车 =>
         家里线路短路了 =>",
    );
    check(
        &fields,
        Some(0),
        "it's at the corner of Park Road by the bakery => 0:the corner of Park Road by the bakery
         就在人民路的银行后面，昨天 => 0:人民路的银行后面 1:2027-01-01",
    );
}

#[test]
fn a_place_that_is_not_served_is_reported() {
    check(
        &fields("city"),
        None,
        r#"上海的天气怎么样 => 0:shanghai
         伤害天气 => 0:shanghai
         Shanghai's weather => 0:shanghai
         not Beijing, Shanghai => 0:shanghai
         北京朝阳区的天气 => 0:beijing
         Beijing or Shanghai => 0:Ambiguous
         那拉萨呢 => 0:NotServed("拉萨")
         查一下漠河明天的天气 => 0:NotServed("漠河")
         weather in timbuktu today => 0:NotServed("timbuktu")
         what about Leeds? => 0:NotServed("Leeds")
         what's the weather for tomorrow in the morning =>
         今天外面天气怎么样 =>
         我想知道明天会不会下雨 =>"#,
    );
}

#[test]
fn text_is_found_only_when_introduced() {
    let fields = fields("kind keyword");
    check(
        &fields,
        None,
        "keyword: Electric cars => 1:Electric cars
         sports news about the World Cup please => 0:sports 1:the World Cup
         news about sports => 0:sports
         有没有关于新能源的新闻 => 1:新能源
         内容改成路灯坏了，很危险 => 1:路灯坏了，很危险
         the keyword is wrong => ?1
         some news =>",
    );
    check(&fields, Some(1), "a film about cars =>");
}

#[test]
fn the_rest_has_no_values() {
    let context = Context { asked: None, today: TODAY, is_spoken: false };
    let got = extract("Refund 35 yuan to card 4701", &fields("card amount"), context);
    assert_eq!(
        (&*got.rest, got.found[0].is_named, got.found[1].is_named),
        ("Refund to card", true, false)
    );
}

#[test]
fn named_secrets_are_masked() {
    for (text, masked) in [
        ("card 4701, code 12 34", "card 4701, code ••••"),
        ("my PIN is one two three four, no, 1235", "my PIN is ••••, no, ••••"),
        ("the code for card 4701 is 1234", "the code for card 4701 is ••••"),
        ("my PIN was 1234, now it is 5678", "my PIN was ••••, now it is ••••"),
        ("密码是1234，后来改成了5678", "密码是••••，后来改成了••••"),
        ("密码是1234，卡号改成4702", "密码是••••，卡号改成4702"),
        ("my PIN is 1234 and I paid 2000", "my PIN is •••• and I paid 2000"),
        ("my PIN's 1234", "my PIN's ••••"),
        ("my PIN might be 1234", "my PIN might be ••••"),
        ("1234 is my code", "•••• is my code"),
        ("密碼是幺二三四卡号4701", "密碼是••••卡号4701"),
        ("4701的密码是1234", "4701的密码是••••"),
        ("I forgot the code, my card is 4701", "I forgot the code, my card is 4701"),
    ] {
        assert_eq!(mask_secrets(text, &fields("card code")), masked);
    }
    assert!(mask_secrets(&format!("{} pin 1234", "a".repeat(5_000)), &[]).ends_with("pin ••••"));
}
