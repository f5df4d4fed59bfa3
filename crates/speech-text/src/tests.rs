//! Texts, and how they are read.

use super::*;

#[test]
fn english_values_are_written_as_words() {
    let table = "
        press 1, 2 or 0. | press one, two or zero.
        115 and 2005 | one hundred fifteen and two thousand five
        1,234,567.05 | one million two hundred thirty-four thousand five hundred sixty-seven point zero five
        12000 points | twelve thousand points
        1st 2nd 12th 20th 103rd | first second twelfth twentieth one hundred third
        on 2026-12-03 | on December third, twenty twenty-six
        2005-01-31T17:05 | January thirty-first, two thousand five five oh five PM
        Dec. 27, 1999 | December twenty-seventh, nineteen ninety-nine
        by the 3rd of May | by the third of May
        27 December 2026 | December twenty-seventh, twenty twenty-six
        March 2027, or in 2030 | March twenty twenty-seven, or in twenty thirty
        03/04/2026 | zero three, zero four, two zero two six
        9:00-17:30 | nine o'clock to five thirty PM
        0:15, 12 pm or 8 a.m. today | twelve fifteen AM, twelve PM or eight AM today
        5 amps | five amps
        up 12.5%, then -0.3 % | up twelve point five percent, then minus zero point three percent
        -5°C to 1℃ | minus five degrees Celsius to one degree Celsius
        18-25°F | eighteen to twenty-five degrees Fahrenheit
        $1, $12.5 and $0.01 | one dollar, twelve dollars and fifty cents and one cent
        -€3.00 or £2.20 | minus three euros or two pounds and twenty pence
        $1.5 million | one point five million dollars
        86000.50 yuan | eighty-six thousand point five zero yuan
        USD 25000 | twenty-five thousand dollars
        1000-2000 km | one thousand to two thousand kilometers
        call 555-0134 | call five five five, zero one three four
        (212) 555-0134 | two one two, five five five, zero one three four
        +1 2125550134 | plus one, two one two, five five five, zero one three four
        code 482913 or 007 | code four eight two nine one three or zero zero seven
        flight CA1234, gate B12 | flight CA one two three four, gate B twelve
        version 1.2.3 | version one point two point three
        4 0 . 5 | four zero point five
        1 2 - 3 | one two , three
        press # or *, order #12 | press pound or star, order number twelve";
    check(table, Language::English);
}

#[test]
fn chinese_values_are_written_as_words() {
    let table = "
        销售请按 1，人工请按 2 人工 | 销售请按一，人工请按二人工
        0，12，20，105，110，１３ | 零，十二，二十，一百零五，一百一十，十三
        2005，1010，2222 | 两千零五，一千零一十，两千二百二十二
        100010人，120000000股 | 十万零一十人，一亿两千万股
        您排在第 2 位，前面有 2 位 | 您排在第二位，前面有两位
        2026-02-02 14:05 | 二零二六年二月二日 十四点零五分
        2026年01月2日 | 二零二六年一月二日
        保修2年 | 保修两年
        9:00～17：30 | 九点到十七点三十分
        2:00:09，2 PM | 两点零分九秒，下午两点
        上涨12.50％，变动-2% | 上涨百分之十二点五，变动负百分之二
        气温-5~2℃ | 气温零下五到二摄氏度
        -12 度到-3度 | 零下十二度到零下三度
        余额是 86000.50 元 | 余额是八万六千元五角
        ￥2，¥12.05，0.35元，0.00元 | 两元，十二元零五分，三角五分，零元
        1.5万元，2万人，$1,200.50 | 一点五万元，两万人，一千二百点五美元
        指数3245.67点 | 指数三千二百四十五点六七点
        3-5 天 | 三到五天
        手机13800138000 | 手机幺三八，零零幺三，八零零零
        010-62345678 | 零幺零，六二三四，五六七八
        +86 138 0013 8000 | 加八六，幺三八，零零幺三，八零零零
        请拨打10086或 007 | 请拨打幺零零八六或零零七
        1 2 0 | 一 二 零
        按#号键或 * 键 | 按井号键或星号键
        ETC 卡限速120km/h | ETC卡限速一百二十公里每小时";
    check(table, Language::Chinese);
}

#[test]
fn service_numbers_are_read_digit_by_digit_and_amounts_are_not() {
    let english = "
        Hang up and call 911. | Hang up and call nine one one.
        110 | one one zero
        Dial 120 for injuries, 119 for fire | Dial one two zero for injuries, one one nine for fire
        112 is the emergency number | one one two is the emergency number
        extension 2005 | extension two zero zero five
        We call within 120 minutes | We call within one hundred twenty minutes
        Call us. You owe 110. | Call us. You owe one hundred ten.
        a call costs $911 | a call costs nine hundred eleven dollars";
    check(english, Language::English);
    let chinese = "
        请拨打 110，或 119、122 | 请拨打幺幺零，或幺幺九、幺二二
        120急救中心 | 幺二零急救中心
        请拨打12328人工服务 | 请拨打幺二三二八人工服务
        紧急事件 120 分钟 | 紧急事件一百二十分钟
        电话费110元 | 电话费一百一十元";
    check(chinese, Language::Chinese);
}

#[test]
fn no_mixture_of_digits_and_signs_is_left_unread() {
    let parts = [
        "0",
        "2",
        "99",
        "2026",
        "18446744073709551616",
        "-",
        ".",
        ",",
        ":",
        " ",
        "¥",
        "%",
        "年",
        "May ",
        "th",
    ];
    for n in 0..parts.len().pow(3) {
        let text: String =
            (0..3).map(|place| parts[n / parts.len().pow(place) % parts.len()]).collect();
        let language = if n % 2 == 0 { Language::English } else { Language::Chinese };
        let read = normalize(&text, language);
        assert!(!read.contains(|c: char| c.is_ascii_digit()), "{text}: {read}");
    }
}

#[test]
fn sentences_end_at_full_stops_but_not_in_abbreviations_or_numbers() {
    for table in [
        "Hello!| Dr. Lee owes $3.50.| Pay by 5 p.m. on Dec. 3, \"please.\"| Thanks",
        "您好。|余额是 3.5 元！|请按 1；|好吗？",
        "4 0 . 5",
        "No.| Order No. 5 is at example.com.",
    ] {
        let expected: Vec<_> = table.split('|').map(str::trim).collect();
        assert_eq!(sentences(&table.replace('|', "")), expected);
    }
    assert_eq!(sentences(" … 。"), [""; 0]);
}

#[test]
fn a_line_ends_with_a_stop() {
    assert_eq!(
        with_line_stops("Hours\r\n\n9 to 5:\n营业时间\nPlan B\n"),
        "Hours.\n9 to 5:\n营业时间。\nPlan B"
    );
}

#[test]
fn numbers_follow_the_language_of_their_sentence() {
    assert_eq!(Language::Chinese.for_sentence("For English, press 2."), Language::English);
    assert_eq!(Language::English.for_sentence("Tandem 请按 2"), Language::Chinese);
    assert_eq!(Language::Chinese.for_sentence("A 1 2 km"), Language::Chinese);
}

#[test]
fn characters_with_several_readings_are_read_as_their_word_says() {
    for (text, pinyin) in [
        ("银行", "yin2 hang2"),
        ("行", "xing2"),
        ("重新", "chong2 xin1"),
        ("重要", "zhong4 yao4"),
        ("长途", "chang2 tu2"),
        ("为您转接", "wei4 nin2 zhuan3 jie1"),
        ("气温为五度", "qi4 wen1 wei2 wu3 du4"),
        ("还没有", "hai2 mei2 you3"),
        ("不是，不好", "bu2 shi4 _ bu4 hao3"),
    ] {
        let read: Vec<_> = syllables(text).into_iter().map(|it| it.unwrap_or("_")).collect();
        assert_eq!(read.join(" "), pinyin);
    }
    for (word, reading) in polyphones::WORDS {
        assert_eq!(word.chars().count(), reading.split(' ').count(), "{word}");
    }
}

fn check(table: &str, language: Language) {
    let rows = table.trim().lines().map(|row| row.trim().split_once(" | ").unwrap());
    let read = rows.map(|(text, expected)| (normalize(text, language), expected));
    assert_eq!(read.filter(|(got, expected)| got != expected).collect::<Vec<_>>(), []);
}
