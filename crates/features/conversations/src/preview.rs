//! What a change of the configuration means for conversations and the inbox's rules, and the test of an unsaved mailbox.

use rusqlite::Connection;
use tandem_api::configuration::TestResult;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::{ObjectKey, PERSON};
use tandem_channel_settings::AdapterFactory;
use tandem_host::configuration::ProposedChange;
use tandem_settings::config::references::ObjectUse;

use crate::help_desk::HelpDesk;
use crate::rules::condition::Field;
use crate::settings::Channel;
use crate::workers::channels::status::shown;

tandem_center::diagnostics! {
    will_leave_conversations(name, count): "Conversations of {name} that are not closed: {count}.", "{name} 还有 {count} 个会话未关闭。";
    will_expire_conversations(channel, days, count):
        "Conversations of {channel} will be deleted {days} days after they are closed. Those closed already ({count}) keep their period until they change.",
        "{channel} 的会话将在关闭 {days} 天后删除。已关闭的 {count} 个会话在再次变动前仍按原期限保留。";
    mailbox_test_passed(): "the servers for incoming and outgoing mail accept the account", "收件和发件服务器均已接受此账号";
    /// `problem` is in English.
    mailbox_test_failed(problem): "{problem}", "邮箱测试失败：{problem}";
}

pub(crate) fn consequences(
    db: &Connection,
    change: &dyn ProposedChange,
) -> rusqlite::Result<Vec<Diagnostic>> {
    let count = |condition: &str, id: &str| -> rusqlite::Result<i64> {
        db.query_row(&format!("SELECT count(*) FROM conversation {condition}"), [id], |row| {
            row.get(0)
        })
    };
    let mut found = Vec::new();
    for key in change.withdrawn() {
        if let column @ ("agent" | "queue" | "channel") = &*key.kind {
            let open =
                format!("INDEXED BY conversation_open WHERE state <> 'closed' AND {column} = ?1");
            let open = count(&open, &key.id)?;
            found.extend((open > 0).then(|| will_leave_conversations(change.title(&key), open)));
        }
    }
    let days = |channel: &Channel| channel.keep_days.map_or(u32::MAX, |days| days.get());
    for channel in change.after().all::<Channel>() {
        let id = channel.id.as_str();
        if change.before().find::<Channel>(id).is_some_and(|old| days(channel) < days(old)) {
            let closed = count("WHERE channel = ?1 AND state = 'closed'", id)?;
            let name = channel.name.as_deref().unwrap_or(id);
            found.push(will_expire_conversations(name, days(channel), closed));
        }
    }
    Ok(found)
}

/// Rules have no ids, so they are numbered from 1.
pub(crate) fn uses(db: &Connection, target: &ObjectKey) -> rusqlite::Result<Vec<ObjectUse>> {
    const TESTED: [(Field, &str); 3] =
        [(Field::Queue, "queue"), (Field::Channel, "channel"), (Field::Calendar, "calendar")];
    let (kind, id, mut found) = (&*target.kind, target.id.to_string(), Vec::new());
    for (number, rule) in (1_u32..).zip(HelpDesk::read(db)?.rules) {
        let mut tested = rule.conditions.iter().filter(|of| TESTED.contains(&(of.field, kind)));
        let keys = [
            ("conditions", tested.any(|condition| condition.values.contains(&id))),
            ("queue", kind == "queue" && rule.queue.as_ref() == Some(&id)),
            ("agent", kind == PERSON && rule.agent.as_ref() == Some(&id)),
            ("notify", kind == PERSON && rule.notify.contains(&id)),
        ];
        found.extend(keys.into_iter().filter(|(_, refers)| *refers).map(|(key, _)| ObjectUse {
            kind: "inbox_rule".to_owned(),
            id: number.to_string(),
            key: key.to_owned(),
            name: Some(rule.name.clone()),
        }));
    }
    Ok(found)
}

/// Only for mail: a second login at WeChat or an SMS centre could end the live one. The adapter limits the time.
pub(crate) async fn test_mailbox(channel: &Channel, open: AdapterFactory) -> Vec<TestResult> {
    let Some(account) = channel.account() else { return Vec::new() };
    // The key only signs outgoing mail, and none is sent.
    let adapter = open(account, &channel.secrets(), &rand::random::<[u8; 32]>());
    let checked = async { adapter?.check().await }.await.map_err(|error| format!("{error:#}"));
    vec![match checked {
        Ok(_) => Ok(mailbox_test_passed().into()),
        Err(problem) => Err(mailbox_test_failed(shown(channel, &problem)).into()),
    }]
}
