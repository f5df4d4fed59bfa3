//! The names of a report's keys, and a report as the text and the spreadsheet of a mail, in English or Chinese.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use rusqlite::Connection;
use tandem_api::auth::staff::Staff;
use tandem_center::objects::Objects;
use tandem_conversations::settings::Channel;
use tandem_records::grain::Grain;
use tandem_settings::config::Config;
use tandem_settings::config::objects::of_kind;
use tandem_settings::config::published::entries;
use tandem_store::sheets::{Format, InMemory, Kind};
use tandem_work_orders::settings::OrderType;

use crate::definition::{CONFIDENTIAL, ReportDefinition};
use crate::measure::Measure;
use crate::period::local;
use crate::run::{ReportResult, ReportRow};
use crate::saved::SavedReport;

/// A mail has room for 20,000 characters. Later rows are left out, and it says so.
const CHARACTERS_MAX: usize = 18_000;

/// The values that mean the same everywhere: the dimension, the key, and both names.
const FIXED: [(&str, &str, &str, &str); 26] = [
    ("kind", "call", "Calls", "通话"),
    ("kind", "campaign", "Campaign calls", "外呼任务"),
    ("kind", "conversation", "Conversations", "会话"),
    ("kind", "order", "Work orders", "工单"),
    ("channel", "call:inbound", "Inbound calls", "呼入"),
    ("channel", "call:outbound", "Outbound calls", "呼出"),
    ("channel", "call:internal", "Internal calls", "内部通话"),
    ("channel", "order:sales_order", "Sales order", "销售订单"),
    ("outcome", "left-in-flow", "Hung up in a flow", "在语音流程中挂断"),
    ("outcome", "answered", "Answered", "已答复"),
    ("outcome", "abandoned", "Abandoned", "客户放弃"),
    ("outcome", "rejected", "Rejected", "拒绝"),
    ("outcome", "busy", "Busy", "忙"),
    ("outcome", "no-answer", "No answer", "无人接听"),
    ("outcome", "ivr-completed", "Self-service", "自助完成"),
    ("outcome", "waited-too-long", "Waited too long", "等待超时"),
    ("outcome", "queue-full", "Queue full", "队列已满"),
    ("outcome", "failed", "Failed", "失败"),
    ("outcome", "closed", "Closed", "已关闭"),
    ("outcome", "not-reached", "Not reached", "未能回拨"),
    ("outcome", "left-message", "Left a message", "已留言"),
    ("outcome", "open", "Open", "处理中"),
    ("outcome", "refused", "Refused", "不予受理"),
    ("outcome", "merged", "Merged", "已合并"),
    ("outcome", "finished", "Finished", "已办结"),
    ("outcome", "cancelled", "Cancelled", "已取消"),
];

/// Where reports have the ids of a kind of object: the dimension, and the prefix of its keys.
type Place<'a> = (&'a str, &'a str);

const QUEUE: Place<'_> = ("queue", "");
const CHANNEL: Place<'_> = ("channel", "conversation:");
const ORDER_TYPE: Place<'_> = ("channel", "order:");
const UNIT: Place<'_> = ("unit", "");

/// What people call the known values of each dimension.
#[derive(Debug, Default)]
pub(crate) struct Names {
    pub(crate) by_dimension: BTreeMap<String, BTreeMap<String, String>>,
    is_chinese: bool,
}

impl Names {
    /// `objects` has what was removed from the configuration.
    pub(crate) fn read(
        db: &Connection,
        staff: &Staff,
        (config, objects): (Option<&Config>, &Objects),
        is_chinese: bool,
    ) -> rusqlite::Result<Self> {
        let mut names = Self { is_chinese, ..Self::default() };
        for (dimension, key, en, zh) in FIXED {
            names.add(dimension, key, names.pick((en, zh)));
        }
        names.add_removed(objects);
        let [people, teams] = crate::teams::names(db, staff)?;
        for (dimension, known) in
            [("agent", people), ("team", teams), ("queue", staff.queues.clone())]
        {
            names.by_dimension.entry(dimension.to_owned()).or_default().extend(known);
        }
        for (number, name) in tandem_campaigns::shared::names(db)? {
            names.add("channel", &format!("campaign:{number}"), &name);
        }
        for (code, label) in tandem_campaigns::shared::result_labels(db)? {
            names.add("result", &code, &label);
        }
        if let Some(config) = config {
            names.add_configured(config);
        }
        Ok(names)
    }

    fn add(&mut self, dimension: &str, key: &str, name: &str) {
        let names = self.by_dimension.entry(dimension.to_owned()).or_default();
        names.insert(key.to_owned(), name.to_owned());
    }

    /// Adds an object with its English and Chinese names. Its key is its id after a prefix.
    fn add_object(
        &mut self,
        (dimension, prefix): Place<'_>,
        id: &str,
        [en, zh]: [Option<&str>; 2],
    ) {
        let name = zh.filter(|_| self.is_chinese).or(en).unwrap_or(id);
        self.add(dimension, &format!("{prefix}{id}"), name);
    }

    fn add_removed(&mut self, objects: &Objects) {
        let kinds =
            [("queue", QUEUE), ("channel", CHANNEL), ("order_type", ORDER_TYPE), ("unit", UNIT)];
        for (kind, place) in kinds {
            for (key, object) in of_kind(objects, kind).filter(|(_, of)| of.is_archived) {
                let entry = &entries(&object.body.0)[kind][0];
                self.add_object(place, &key.id, ["name", "name_zh"].map(|key| entry[key].as_str()));
            }
        }
    }

    fn add_configured(&mut self, config: &Config) {
        for of in config.all::<Channel>() {
            self.add_object(CHANNEL, of.id.as_str(), [of.name.as_deref(), None]);
        }
        for of in config.all::<tandem_work_orders::settings::Unit>() {
            self.add_object(UNIT, of.id.as_str(), [of.name.as_deref(), of.name_zh.as_deref()]);
        }
        for of in config.all::<OrderType>() {
            let names = [of.name.as_deref(), of.name_zh.as_deref()];
            self.add_object(ORDER_TYPE, of.id.as_str(), names);
        }
        for field in config.all::<OrderType>().iter().flat_map(|of| &of.field) {
            let id = field.id.as_str();
            self.add_object(("field", ""), id, [field.name.as_deref(), field.name_zh.as_deref()]);
            for (at, value) in field.values.iter().enumerate() {
                let names = [None, field.values_zh.get(at).map(String::as_str)];
                self.add_object((&format!("field:{id}"), ""), value, names);
                if id == "area" {
                    self.add_object((id, ""), value, names);
                }
            }
        }
        for queue in config.archive.queue.iter().chain(&config.queue) {
            for (code, label) in &queue.dispositions {
                self.add("result", code.as_str(), label);
            }
        }
    }

    fn pick(&self, (en, zh): (&'static str, &'static str)) -> &'static str {
        if self.is_chinese { zh } else { en }
    }

    fn heading<'a>(&'a self, dimension: &'a str) -> &'a str {
        self.pick(match dimension {
            "kind" => ("Kind", "类别"),
            "channel" => ("Channel", "渠道"),
            "queue" => ("Queue", "队列"),
            "agent" => ("Agent", "坐席"),
            "team" => ("Team", "班组"),
            "outcome" => ("Outcome", "结果"),
            "result" => ("Result", "小结"),
            "label" => ("Label", "标签"),
            "unit" => ("Unit", "承办单位"),
            "area" => ("Area", "区域"),
            field => return self.of("field", field.trim_start_matches("field:")),
        })
    }

    fn of<'a>(&'a self, dimension: &str, key: &'a str) -> &'a str {
        let known = self.by_dimension.get(dimension).and_then(|names| names.get(key));
        if key.is_empty() {
            self.pick(("(none)", "（无）"))
        } else if key == CONFIDENTIAL {
            self.pick(("(confidential)", "（保密）"))
        } else {
            known.map_or(key, String::as_str)
        }
    }
}

fn title(measure: Measure) -> (&'static str, &'static str) {
    match measure {
        Measure::Contacts => ("Contacts", "服务量"),
        Measure::Handled => ("Handled", "人工处理量"),
        Measure::HandledShare => ("Handled share", "人工处理率"),
        Measure::Lost => ("Lost", "流失量"),
        Measure::LostShare => ("Lost share", "流失率"),
        Measure::Wait => ("Average time to answer", "平均响应时长"),
        Measure::TalkTotal => ("Total talk time", "通话总时长"),
        Measure::Talk => ("Average talk time", "平均通话时长"),
        Measure::InTime => ("In time", "及时率"),
        Measure::Rated => ("Rated", "评价量"),
        Measure::Satisfaction => ("Satisfaction", "满意度"),
        Measure::Reviewed => ("Reviewed", "已质检"),
        Measure::Quality => ("Quality score", "质检得分"),
        Measure::Flagged => ("With findings", "有质检问题"),
        Measure::HandleTime => ("Average handle time", "平均处理时长"),
        Measure::TransferShare => ("Transfer rate", "转接率"),
        Measure::MissedOffers => ("Missed offers", "未接分配"),
        Measure::Resolution => ("Average resolution time", "平均解决时长"),
        Measure::SelfService => ("Self-service", "自助服务量"),
        Measure::FirstContact => ("First contact resolution", "一次解决率"),
        Measure::ServiceLevel => ("Service level", "服务水平"),
        Measure::BusinessWait => ("Time to answer in business hours", "工作时间内响应时长"),
        Measure::BusinessResolution => ("Resolution time in business hours", "工作时间内解决时长"),
        Measure::Offered => ("Queue entries", "进入队列次数"),
        Measure::Answered => ("Answered waits", "等待后应答量"),
        Measure::Abandoned => ("Abandoned", "客户放弃"),
        Measure::AbandonedShare => ("Abandonment rate", "放弃率"),
        Measure::Overflowed => ("Overflowed", "溢出"),
        Measure::Rejected => ("Rejected", "系统挂断"),
        Measure::HoldTotal => ("Total hold time", "保持总时长"),
        Measure::WrapUpTotal => ("Total wrap-up time", "话后处理总时长"),
        Measure::OtherTalkTotal => ("Other talk time", "其他通话时长"),
        Measure::TargetMet => ("Target met", "达标量"),
        Measure::TargetMissed => ("Target missed", "未达标量"),
        Measure::Satisfied => ("Satisfied", "满意量"),
    }
}

/// What a measure's values are.
enum Unit {
    Count,
    Share,
    Seconds,
    Score,
}

fn unit(measure: Measure) -> Unit {
    match measure {
        Measure::Contacts
        | Measure::Handled
        | Measure::Lost
        | Measure::Rated
        | Measure::Reviewed
        | Measure::Flagged
        | Measure::MissedOffers
        | Measure::SelfService
        | Measure::Offered
        | Measure::Answered
        | Measure::Abandoned
        | Measure::Overflowed
        | Measure::Rejected
        | Measure::TargetMet
        | Measure::TargetMissed
        | Measure::Satisfied => Unit::Count,
        Measure::HandledShare
        | Measure::LostShare
        | Measure::InTime
        | Measure::TransferShare
        | Measure::FirstContact
        | Measure::ServiceLevel
        | Measure::AbandonedShare => Unit::Share,
        Measure::Wait
        | Measure::TalkTotal
        | Measure::Talk
        | Measure::HandleTime
        | Measure::Resolution
        | Measure::BusinessWait
        | Measure::BusinessResolution
        | Measure::HoldTotal
        | Measure::WrapUpTotal
        | Measure::OtherTalkTotal => Unit::Seconds,
        Measure::Satisfaction | Measure::Quality => Unit::Score,
    }
}

fn written(measure: Measure, value: Option<f64>) -> String {
    let Some(value) = value else { return "–".to_owned() };
    let seconds = value.round() as i64;
    match unit(measure) {
        Unit::Count => format!("{value}"),
        Unit::Share => format!("{:.1} %", 100.0 * value),
        Unit::Seconds => {
            format!("{}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
        }
        Unit::Score => format!("{value:.1}"),
    }
}

/// The name and the content of a workbook with all rows and the total.
pub(crate) fn workbook(
    report: &ReportDefinition,
    result: &ReportResult,
    names: &Names,
    zone: &TimeZone,
) -> anyhow::Result<(String, Vec<u8>)> {
    let time = |ms, form: &str| {
        local(ms, zone).map(|at| at.strftime(form).to_string()).unwrap_or_default()
    };
    let dimensions = report.dimensions.iter().map(|dimension| names.heading(dimension));
    let mut head = Vec::from_iter(
        [names.pick(("From", "开始时间"))].into_iter().chain(dimensions).map(str::to_owned),
    );
    let (first, mut factors) = (head.len(), Vec::new());
    for period in
        [""].into_iter().chain(result.compared.map(|_| names.pick((", earlier", "，对比期"))))
    {
        for measure in &report.measures {
            let (factor, unit) = match unit(*measure) {
                Unit::Count | Unit::Score => (1.0, ""),
                Unit::Share => (100.0, " (%)"),
                Unit::Seconds => (1.0, names.pick((" (s)", " (秒)"))),
            };
            head.push(format!("{}{unit}{period}", names.pick(title(*measure))));
            factors.push(factor);
        }
    }
    let line = |label: String, row: &ReportRow| {
        let keys = report.dimensions.iter().zip(&row.keys);
        let mut cells = vec![label];
        cells.extend(keys.map(|(dimension, key)| names.of(dimension, key).to_owned()));
        cells.resize(first, String::new());
        let values = row.values.iter().chain(row.before.iter().flatten()).zip(&factors);
        cells.extend(values.map(|(value, factor)| {
            value.map(|value| format!("{:.2}", value * factor)).unwrap_or_default()
        }));
        cells
    };
    let numbers = first..head.len();
    let rows = result.rows.iter().map(|row| line(time(row.from, "%Y-%m-%d %H:%M:%S"), row));
    let rows = [head]
        .into_iter()
        .chain(rows)
        .chain([line(names.pick(("Total", "合计")).to_owned(), &result.total)]);
    let table = InMemory::new(names.pick(("Report", "报表")), rows);
    let content = table.with(Kind::Minute, [0]).with(Kind::Number, numbers).file(Format::Xlsx)?;
    Ok((time(result.total.from, "report-%Y-%m-%d.xlsx"), content))
}

pub(crate) fn of(
    saved: &SavedReport,
    result: &ReportResult,
    names: &Names,
    zone: &TimeZone,
) -> String {
    let report = &saved.report;
    let time = |ms: i64, form: &str| {
        local(ms, zone).map(|at| at.strftime(form).to_string()).unwrap_or_default()
    };
    let days = |(from, to): (i64, i64)| match [from, to - 1].map(|ms| time(ms, "%Y-%m-%d")) {
        [first, last] if first >= last => first,
        [first, last] => format!("{first} – {last}"),
    };
    let block = |heading: &str, row: &ReportRow| {
        let lines = report.measures.iter().enumerate().map(|(at, measure)| {
            let before =
                row.before.as_ref().map(|before| format!(" ({})", written(*measure, before[at])));
            format!(
                "  {}: {}{}\n",
                names.pick(title(*measure)),
                written(*measure, row.values[at]),
                before.unwrap_or_default()
            )
        });
        format!("\n{heading}\n{}", String::from_iter(lines))
    };
    let mut text = format!("{}, {}\n", saved.name, days((result.total.from, result.total.to)));
    text.extend(result.compared.map(|period| {
        format!("{} {}\n", names.pick(("In brackets:", "括号内为：")), days(period))
    }));
    if result.is_incomplete {
        text +=
            names.pick(("Older contacts are still being counted.\n", "较早的记录仍在统计中。\n"));
    }
    text += &block(names.pick(("Total", "合计")), &result.total);
    let mut length = text.chars().count();
    for (at, row) in result
        .rows
        .iter()
        .enumerate()
        .filter(|_| report.grain.is_some() || !report.dimensions.is_empty())
    {
        let when = report.grain.map(|grain| {
            if grain == Grain::Hour {
                time(row.from, "%Y-%m-%d %H:%M")
            } else {
                days((row.from, row.to))
            }
        });
        let keys = report
            .dimensions
            .iter()
            .zip(&row.keys)
            .map(|(dimension, key)| names.of(dimension, key));
        let block =
            block(&Vec::from_iter(when.as_deref().into_iter().chain(keys)).join(" / "), row);
        length += block.chars().count();
        if length > CHARACTERS_MAX {
            let rest = names
                .pick(("more rows are in the attached spreadsheet.", "行未列出，完整报表见附件。"));
            return format!("{text}\n{} {rest}\n", result.rows.len() - at);
        }
        text += &block;
    }
    text
}
