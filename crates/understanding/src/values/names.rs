//! Where a sentence names a field: by its label, by a cue, or by a usual word for its kind.

use std::ops::Range;

use super::{Field, Kind};
use crate::sentence::Sentence;

/// Words between a name and its value: "the card number is wrong, it should be 4702".
pub(super) const LINKS: &str = "number|no|num|id|is|was|its|it|should|be|to|at|on|of|as|me|ends|ending|in|with|wrong|incorrect|not right|not|actually|\
    sorry|um|uh|like|号|号码|尾号|后四位|是|为|在|就|应该|改|换|成|到|不对|不是|错了|说错了|写错了|有误|嗯|呃|啊|那个";

/// What people call a field of this kind, whatever its label.
pub(super) fn usual_names(kind: Kind) -> &'static str {
    match kind {
        Kind::Amount => "amount|sum|金额|钱数|数额",
        Kind::Date => "date|the day|the time|wrong day|日期|时间",
        Kind::Phone => {
            "phone|telephone|mobile|cell|tel|contact number|call me|call me back|reach me|电话|手机|联系方式|联系电话"
        }
        Kind::Place => "place|address|location|city|地点|地址|位置|住址|城市",
        Kind::Secret => {
            "password|passwords|passcode|pin|pins|query code|security code|verification code|my code|cvv|otp|otp code|one time code|\
            sms code|code you sent|code you texted|密码|口令|查询码|验证码|动态码"
        }
        Kind::Text => "description|details|content|内容|描述",
        Kind::Plate => {
            "plate|number plate|licence plate|license plate|registration|reg|车牌|车牌号|车号|牌照|牌号"
        }
        Kind::Number | Kind::Choice | Kind::Subject => "",
    }
}

/// For each position, the longest name that starts there and the longest that ends there, as a field and its words.
pub(super) struct Names {
    starts: Vec<Option<(usize, Range<usize>)>>,
    ends: Vec<Option<(usize, Range<usize>)>>,
}

impl Names {
    pub(super) fn find(said: &Sentence<'_>, fields: &[Field]) -> Self {
        let mut starts = vec![None::<(usize, Range<usize>)>; said.len() + 1];
        let mut ends = starts.clone();
        let mut note = |field, words: Range<usize>| {
            if starts[words.start].as_ref().is_none_or(|of| of.1.end < words.end) {
                starts[words.start] = Some((field, words.clone()));
            }
        };
        for (index, field) in fields.iter().enumerate() {
            for name in &field.names {
                let short =
                    [" number", "号码", "编号", "号"].iter().find_map(|of| name.strip_suffix(of));
                let last =
                    name.rsplit_once(' ').map(|of| of.1).filter(|_| field.kind == Kind::Secret);
                let forms = [name.as_str()].into_iter().chain(short.or(last));
                forms.flat_map(|form| said.find(form)).for_each(|words| note(index, words));
            }
        }
        for (index, field) in fields.iter().enumerate() {
            let usual = (0..said.len())
                .filter_map(|at| Some(at..said.phrase(at, usual_names(field.kind))?));
            usual.for_each(|words| note(index, words));
        }
        let mut covered = 0;
        for name in &mut starts {
            name.take_if(|of| of.1.end <= covered);
            if let Some((_, words)) = name {
                covered = words.end;
                ends[covered].clone_from(name);
            }
        }
        Self { starts, ends }
    }

    pub(super) fn of(&self, field: usize) -> impl Iterator<Item = Range<usize>> {
        self.starts.iter().flatten().filter(move |of| of.0 == field).map(|of| of.1.clone())
    }

    pub(super) fn starting_at(&self, at: usize) -> Option<(usize, Range<usize>)> {
        self.starts.get(at)?.clone()
    }

    pub(super) fn ending_at(&self, at: usize) -> Option<Range<usize>> {
        Some(self.ends.get(at)?.clone()?.1)
    }

    /// The field whose name leads up to these words, or follows them: "4701 is my card".
    pub(super) fn beside(&self, said: &Sentence<'_>, words: &Range<usize>) -> Option<usize> {
        let before = leading_up(said, words.start).find_map(|at| self.ends.get(at)?.clone());
        let after =
            || self.starting_at(said.then(words.end, "is my|is the|的|这张|那张|这个|是我的|是")?);
        let after = || after().or_else(|| self.starting_at(said.then(words.end, "is")?));
        before.or_else(after).map(|of| of.0)
    }
}

/// The positions at which the name of a value that starts here may end, nearest first.
pub(super) fn leading_up(said: &Sentence<'_>, start: usize) -> impl Iterator<Item = usize> {
    std::iter::successors(Some(start), |at| said.phrase_before(*at, LINKS)).take(8)
}

/// Where the words begin that a name introduces: "address: X", 内容不对，改成X. None if the name is only mentioned.
pub(super) fn introduced(said: &Sentence<'_>, name: &Range<usize>) -> Option<usize> {
    const WRONG: &str = "is wrong|are wrong|was wrong|is incorrect|is not right|isnt right|不对|错了|写错了|说错了|是错的|有误";
    const MARKERS: &str = "is|are|was|its|it is|it was|should be|it should be|should say|it should say|should read|change it to|make it|\
        是|为|就是|应该是|改成|改为|改到|换成|写成";
    let at = said.skip(name.end, WRONG);
    let changes = said.has(name.start.saturating_sub(3)..name.start, "change|set|update|correct");
    let marked = said.phrase(at, MARKERS).filter(|_| at > name.end || !said.is_break(at));
    let start = marked
        .or_else(|| said.then(at, "to").filter(|_| changes))
        .or(said.gap(at).contains([':', '=']).then_some(at))?;
    let is_remark = said.is(start, "not|不是|什么|啥|哪|多少")
        || said
            .phrase(start, "right|correct|fine|ok|the same|对的")
            .is_some_and(|end| said.is_break(end) || said.is(end, "but"));
    (start < said.len() && !is_remark).then_some(start)
}
