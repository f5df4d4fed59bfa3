//! What a change of the configuration means for the stored orders.

use rusqlite::Connection;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::PERSON;
use tandem_host::configuration::ProposedChange;
use tandem_settings::config::Config;

use crate::settings::{OrderType, Unit};

tandem_center::diagnostics! {
    will_leave_orders(name, count): "Open work orders of {name}: {count}.", "{name} 还有 {count} 个工单未办结。";
    will_empty_unit(name, count):
        "Nobody will be left in the unit {name}. Its open orders: {count}.",
        "承办单位 {name} 将没有人员。其未办结工单：{count} 个。";
    will_expire_orders(name, days, count):
        "New orders of the type {name} will be deleted {days} days after they are closed. Existing ones ({count}) keep their period.",
        "{name} 类型的新工单将在办结 {days} 天后删除。现有的 {count} 个工单仍按原期限保留。";
}

pub(crate) fn consequences(
    db: &Connection,
    change: &dyn ProposedChange,
) -> rusqlite::Result<Vec<Diagnostic>> {
    let count = |condition: &str, id: &str| -> rusqlite::Result<i64> {
        db.query_row(&format!("SELECT count(*) FROM work_order {condition}"), [id], |row| {
            row.get(0)
        })
    };
    let mut found = Vec::new();
    for key in change.withdrawn() {
        let column = match &*key.kind {
            PERSON => "handler",
            "unit" => "unit",
            "order_type" => "type",
            _ => continue,
        };
        let open = format!("INDEXED BY order_open WHERE holder IS NOT NULL AND {column} = ?1");
        let open = count(&open, &key.id)?;
        found.extend((open > 0).then(|| will_leave_orders(change.title(&key), open)));
    }
    for unit in change.after().all::<Unit>().iter().filter(|unit| !is_staffed(change.after(), unit))
    {
        let before = change.before();
        if before.all::<Unit>().iter().any(|old| old.id == unit.id && is_staffed(before, old)) {
            let id = unit.id.as_str();
            let open = count("INDEXED BY order_open WHERE holder IS NOT NULL AND unit = ?1", id)?;
            found.push(will_empty_unit(unit.name.as_deref().unwrap_or(id), open));
        }
    }
    let days = |kind: &OrderType| kind.keep_days.map_or(u32::MAX, |days| days.get());
    for kind in change.after().all::<OrderType>() {
        if change
            .before()
            .all::<OrderType>()
            .iter()
            .any(|old| old.id == kind.id && days(kind) < days(old))
        {
            let id = kind.id.as_str();
            let name = kind.name.as_deref().unwrap_or(id);
            found.push(will_expire_orders(name, days(kind), count("WHERE type = ?1", id)?));
        }
    }
    Ok(found)
}

fn is_staffed(config: &Config, unit: &Unit) -> bool {
    let is_member = |id| unit.people.contains(id) || unit.leaders.contains(id);
    unit.partner.is_some()
        || config.agent.iter().any(|person| !person.suspended && is_member(&person.id))
}
