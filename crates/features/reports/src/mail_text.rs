//! The names of a report's keys, and a report as the text and the spreadsheet of a mail, in English or Chinese.

use std::collections::BTreeMap;
use std::path::Path;

use jiff::tz::TimeZone;
use rusqlite::Connection;
use tandem_api::auth::staff::Staff;
use tandem_conversations::settings::Channel;
use tandem_host::configuration::InForce;
use tandem_records::grain::Grain;
use tandem_store::sheets::workbook::with_numbers;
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

/// What people call the known values of each dimension.
#[derive(Debug, Default)]
pub(crate) struct Names {
    pub(crate) by_dimension: BTreeMap<&'static str, BTreeMap<String, String>>,
    is_chinese: bool,
}

impl Names {
    pub(crate) fn read(
        db: &Connection,
        staff: &Staff,
        in_force: Option<&InForce>,
        is_chinese: bool,
    ) -> rusqlite::Result<Self> {
        let [people, teams] = crate::teams::names(db, staff)?;
        let archived = in_force.iter().flat_map(|of| &of.config.archive.queue);
        let archived = archived.filter_map(|of| Some((of.id.to_string(), of.name.clone()?)));
        let queues = archived.chain(staff.queues.clone()).collect();
        let mut by_dimension =
            BTreeMap::from([("agent", people), ("team", teams), ("queue", queues)]);
        let mut add = |dimension, key: String, name: String| {
            by_dimension.entry(dimension).or_default().insert(key, name);
        };
        FIXED.into_iter().for_each(|(dimension, key, en, zh)| {
            add(dimension, key.to_owned(), if is_chinese { zh } else { en }.to_owned());
        });
        for (number, name) in tandem_campaigns::shared::names(db)? {
            add("channel", format!("campaign:{number}"), name);
        }
        let pick = |id: &dyn ToString, en: &Option<String>, zh: &Option<String>| {
            zh.clone().filter(|_| is_chinese).or(en.clone()).unwrap_or_else(|| id.to_string())
        };
        if let Some(InForce { config, .. }) = in_force {
            config.all::<Channel>().iter().for_each(|of| {
                add("channel", format!("conversation:{}", of.id), pick(&of.id, &of.name, &None));
            });
            config.all::<OrderType>().iter().for_each(|of| {
                add("channel", format!("order:{}", of.id), pick(&of.id, &of.name, &of.name_zh));
            });
            config
                .all::<tandem_work_orders::settings::Unit>()
                .iter()
                .for_each(|of| add("unit", of.id.to_string(), pick(&of.id, &of.name, &of.name_zh)));
            let fields = config.all::<OrderType>().iter().flat_map(|of| &of.field);
            fields.for_each(|of| {
                add("field", of.id.to_string(), pick(&of.id, &of.name, &of.name_zh));
            });
            let results = config.queue.iter().flat_map(|queue| &queue.dispositions);
            results.for_each(|(code, name)| add("result", code.to_string(), name.clone()));
        }
        Ok(Self { by_dimension, is_chinese })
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

/// The name and the content of a workbook with all rows and the total. `folder` takes temporary files.
pub(crate) fn workbook(
    report: &ReportDefinition,
    result: &ReportResult,
    names: &Names,
    zone: &TimeZone,
    folder: &Path,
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
    let numbers = Vec::from_iter(first as u16..head.len() as u16);
    let rows = result.rows.iter().map(|row| line(time(row.from, "%Y-%m-%d %H:%M:%S"), row));
    let rows = [head]
        .into_iter()
        .chain(rows)
        .chain([line(names.pick(("Total", "合计")).to_owned(), &result.total)]);
    let content = with_numbers(names.pick(("Report", "报表")), rows, (&[0], &numbers), folder)?;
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
