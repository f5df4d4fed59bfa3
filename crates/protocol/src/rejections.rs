//! The codes and translations of the errors that the centre and the cluster report.
//!
//! The English texts here are what a desk shows. The `message` for programs is the error's own.

use tandem_center::fraud::{Limited, Reason};
use tandem_center::numbering::is_number;
use tandem_center::service::InstructionError;
use tandem_center::{AgentId, Rejected};

use crate::error::{ErrorBody, SubmitError, Unavailable};

crate::errors! {
    agent_not_found(agent): NotFound, "there is no agent {agent}", "没有坐席 {agent}";
    call_not_found(call): NotFound, "there is no call {call}", "通话 {call} 不存在或已结束";
    node_not_found(node): NotFound, "there is no node {node}", "没有节点 {node}";
    phone_not_found(phone): NotFound, "there is no phone {phone}", "没有话机 {phone}";
    queue_not_found(queue): NotFound, "there is no queue {queue}", "没有队列 {queue}";
    voicemail_not_found(id): NotFound, "no message {id} waits to be handled", "没有待处理的留言 {id}";
    park_slot_empty(slot): NotFound, "nothing is parked in slot {slot}", "驻留位 {slot} 没有通话";
    park_slot_taken(slot): Conflict, "Another call is parked in slot {slot}. Choose a free slot.", "驻留位 {slot} 已有通话，请选择空闲的驻留位。";
    park_slots_full(max): Conflict, "all {max} slots are taken", "{max} 个驻留位都已占用";
    phone_taken(phone, agent): Conflict, "agent {agent} is using phone {phone}", "坐席 {agent} 正在使用话机 {phone}";
    password_just_changed(agent): Conflict, "the password of {agent} has just been changed", "{agent} 的密码刚刚被修改";
    call_exists(call): Conflict, "call {call} already exists", "通话 {call} 已存在";
    call_not_over(call): Conflict, "call {call} is not over, or has only just ended", "通话 {call} 尚未结束或刚刚结束";
    recording_protected(id): Conflict, "recording {id} is protected from deletion", "录音 {id} 受保护，不能删除";
    command_too_late(): Conflict, "the command is too old to be repeated safely", "该命令已过时，无法安全地重试";
    config_published_meanwhile(revision): Conflict,
        "somebody else has published revision {revision} since you began. Your changes are now based on it: review them again, then publish",
        "其他人刚刚发布了第 {revision} 版。您的修改已合并到其上，请再次查看后发布";
    node_is_only_one(node): Conflict,
        "node {node} is the only one: its calls have nowhere to go", "节点 {node} 是唯一的节点，其通话无处转移";
    other_nodes_lost(node): Conflict,
        "no other node can take over from node {node}: all others are lost or removed", "其他节点均已失联或已移除，无法接管节点 {node}";
    other_nodes_draining(node): Conflict,
        "no other node can take over from node {node}: the others that are up are draining",
        "其他在线节点都在排空，无法接管节点 {node}";

    administrator_needed(agent): WrongRole, "{agent} is not an administrator", "{agent} 不是管理员";
    agent_not_supervised(agent): WrongRole, "you may not supervise {agent}", "您无权管理坐席 {agent}";
    queue_not_supervised(queue): WrongRole, "you may not supervise queue {queue}", "您无权管理队列 {queue}";
    voicemail_of_other_queue(queue): WrongRole,
        "this message is for queue {queue}, which you neither serve nor supervise", "该留言属于队列 {queue}，您无权处理";
    transfer_forbidden(call): WrongRole, "this party may not transfer call {call}", "该方无权转接通话 {call}";
    instruction_forbidden(): WrongRole, "the service may not do this", "该外部服务无权执行此操作";
    instruction_invalid(): BadRequest, "the instruction is invalid", "指令无效";
    keys_invalid(max): BadRequest, "keys are 1 to {max} of 0-9, *, # and A-D", "按键应为 1 到 {max} 个 0-9、*、# 或 A-D";
    session_ended(): NotSignedIn, "you are not signed in", "您尚未签入";
    call_not_yours(call): NotYourCall, "call {call} is not with you", "通话 {call} 不在您这里";

    agent_in_wrong_state(agent, state, needed): WrongState,
        "agent {agent} is {state}, the command needs {needed}", "坐席 {agent} 当前的状态不允许此操作";
    colleague_away(agent): WrongState,
        "{agent} is signed out or has no phone connected. Choose somebody else, or transfer the call to their voicemail.",
        "{agent} 未签入或话机未连接。请选择其他同事，或将通话转到其语音信箱。";
    colleague_busy(agent): WrongState,
        "{agent} is busy with another call. Choose somebody else, or transfer the call to their voicemail.",
        "{agent} 正忙于其他通话。请选择其他同事，或将通话转到其语音信箱。";
    call_in_wrong_phase(call, state, needed): WrongPhase,
        "call {call} is {state}, the command needs {needed}", "通话当前的状态不允许此操作";
    call_held_at_phone(call): WrongState, "call {call} is on hold at the phone", "通话已在话机上保持，请在话机上恢复";
    disposition_missing(call): WrongState, "first give a disposition for call {call}", "请先选择通话结果";
    disposition_unknown(name, queue): NotAllowed,
        "{name} is not a disposition of queue {queue}", "{name} 不是队列 {queue} 的通话结果";
    not_ready_reason_unknown(name): NotAllowed, "{name} is not a reason for not being ready", "没有示忙原因 {name}";
    wrap_up_at_limit(max): NotAllowed, "wrap-up can be extended by at most {max} s", "话后处理最多延长 {max} 秒";

    dial_no_trunk(number): CannotDial,
        "No trunk takes the number {number}. An administrator has to add a trunk whose prefix is empty or matches it.",
        "没有可呼叫 {number} 的中继。请管理员添加一条前缀为空或与该号码匹配的中继。";
    dial_not_a_number(number): CannotDial,
        "cannot dial {number}: it is not a phone number, and no agent or number here has this name",
        "无法呼叫 {number}：它不是电话号码，也不是坐席或号码的名称";
    dial_calls_used_up(name): CannotDial,
        "{name} has reached today's limit of outgoing calls. An administrator can raise it.", "{name} 已达到今日呼出次数上限，管理员可以提高限额。";
    dial_minutes_used_up(name): CannotDial,
        "{name} has reached today's limit of minutes. An administrator can raise it.", "{name} 已达到今日呼出时长上限，管理员可以提高限额。";
    dial_international_closed(name): CannotDial,
        "International numbers are closed for {name}. An administrator can open them under Call limits.",
        "{name} 未开通国际号码，管理员可在“呼出限额”中开通。";
    dial_country_unknown(name): CannotDial,
        "International numbers are closed for {name}. That includes all numbers with a country code until an administrator sets [numbering] country_code.",
        "{name} 未开通国际号码。管理员设置 [numbering] country_code 之前，带国家代码的号码都视为国际号码。";
    dial_premium_closed(name): CannotDial,
        "Premium-rate numbers are closed for {name}. An administrator can open them under Call limits.",
        "{name} 未开通高资费号码，管理员可在“呼出限额”中开通。";
    dial_number_closed(name): CannotDial,
        "This number is closed for {name}. An administrator can open it under Call limits.", "{name} 不能呼叫此号码，管理员可在“呼出限额”中开通。";
    dial_no_phone(agent): CannotDial, "agent {agent} has no phone", "坐席 {agent} 没有话机";
    dial_phone_not_connected(agent): CannotDial,
        "No phone or headset of {agent} is connected. Connect the headset, or check that the phone is switched on and registered.",
        "{agent} 的话机或耳机未连接。请连接耳机，或确认话机已开机并已注册。";
    forwarding_impossible(number): CannotDial,
        "Calls cannot be forwarded to {number}. Choose a colleague, a queue or a full outside number, but not your own or an emergency number.",
        "无法将来电转移到 {number}。请选择同事、队列或完整的外线号码，不能是您本人的号码或紧急号码。";
    consult_impossible(number): CannotDial, "{number} cannot be consulted", "无法咨询 {number}";
    trunks_busy(number): Unavailable, "no trunk to {number} takes a call now", "呼叫 {number} 的中继当前都不可用";
    nobody_ready(queue): Unavailable, "no agent of queue {queue} is ready", "队列 {queue} 没有空闲坐席";
    calls_at_limit(max): Unavailable, "the limit of {max} calls is reached", "已达到 {max} 路通话的上限";
    node_lost(node): Unavailable, "node {node} was lost and is not up again", "节点 {node} 已失联，尚未恢复";
    call_moved(): Unavailable, "the call has moved to another node; try again", "通话已转移到其他节点，请重试";
    command_too_large(what, size, max): TooLarge, "the {what} has size {size}; the limit is {max}", "内容过大：{size}，上限为 {max}";
    /// `problem` is in English.
    config_rejected(problem): BadConfiguration, "{problem}", "配置有误：{problem}";

    no_leader(): Unavailable, "the cluster has no leader at the moment; try again", "集群暂时没有主节点，请重试";
    node_busy(): Unavailable, "too many commands are waiting; try again", "等待的命令过多，请重试";
    node_catching_up(): Unavailable, "this node is catching up with the cluster; try again, or use another node", "该节点正在同步集群数据，请重试或使用其他节点";
    disk_hangs(): Unavailable, "the disk of this node does not answer; use another node", "该节点的磁盘没有响应，请使用其他节点";
    cluster_upgrading(): Unavailable,
        "the cluster is being upgraded: not every node supports this yet", "集群正在升级，部分节点尚不支持此功能";
    node_stopping(): Unavailable, "the node is shutting down", "节点正在关闭";
    node_is_witness(): Unavailable, "this node is a witness and serves no desks; go to another one", "该节点是见证节点，请使用其他节点";
    node_removed(): Unavailable, "this node was removed from its cluster; go to another one", "该节点已从集群中移除，请使用其他节点";
    query_too_slow(): Unavailable, "the query took too long; ask for less at a time", "查询时间过长，请缩小范围";
    search_index_building(): Unavailable, "the search index is being built; try again shortly", "正在建立搜索索引，请稍后重试";
    records_unreadable(): Unavailable, "the records cannot be read", "暂时无法读取记录";
    /// The node's records are damaged, or differ from those of the other nodes. Other nodes can answer.
    records_quarantined(): Unavailable, "the records of this node are out of service until they are repaired; use another node", "此节点的记录在修复前暂停使用，请使用其他节点";
    /// The answer needs archived calls, and PostgreSQL is down or lacks them.
    archive_unavailable(): Unavailable, "older calls are archived in PostgreSQL, and cannot be read now", "较早的通话已归档到 PostgreSQL，暂时无法读取";
    /// A report with its own thresholds, or for single minutes, is computed from rows that have left the nodes.
    period_archived(): BadRequest, "calls of this period are archived; use the usual thresholds and whole quarters of an hour, or a later period", "该时段的通话已归档，请使用默认阈值并按整刻钟选择时段，或选择较近的时段";
    /// Repeat the command with the same id: it is done once.
    result_unknown(): Unknown, "it is not known whether the command was applied", "无法确定命令是否已执行";
}

impl From<SubmitError> for ErrorBody {
    fn from(error: SubmitError) -> Self {
        match error {
            SubmitError::Rejected(rejected) => rejected.into(),
            SubmitError::Unavailable(unavailable) => unavailable.into(),
            SubmitError::Unknown => Self { message: error.to_string(), ..result_unknown() },
        }
    }
}

impl From<Unavailable> for ErrorBody {
    fn from(error: Unavailable) -> Self {
        let coded = match error {
            Unavailable::NoLeader => no_leader(),
            Unavailable::Busy => node_busy(),
            Unavailable::CatchingUp => node_catching_up(),
            Unavailable::DiskHangs => disk_hangs(),
            Unavailable::Upgrading => cluster_upgrading(),
            Unavailable::Stopping => node_stopping(),
            Unavailable::Witness => node_is_witness(),
            Unavailable::Removed => node_removed(),
            Unavailable::Slow => query_too_slow(),
            Unavailable::Indexing => search_index_building(),
            Unavailable::Store => records_unreadable(),
            Unavailable::Quarantined => records_quarantined(),
            Unavailable::Archive => archive_unavailable(),
            Unavailable::ArchivedPeriod => period_archived(),
        };
        Self { message: error.to_string(), ..coded }
    }
}

impl From<Rejected> for ErrorBody {
    fn from(rejected: Rejected) -> Self {
        Self { message: rejected.to_string(), ..coded(&rejected) }
    }
}

fn of_limit(Limited { account, reason, .. }: &Limited) -> ErrorBody {
    match reason {
        Reason::Calls => dial_calls_used_up(&account.name),
        Reason::Minutes => dial_minutes_used_up(&account.name),
        Reason::International => dial_international_closed(&account.name),
        Reason::CountryUnknown => dial_country_unknown(&account.name),
        Reason::Premium => dial_premium_closed(&account.name),
        Reason::Listed => dial_number_closed(&account.name),
    }
}

/// The refusal of a transfer or consultation is about the colleague, so it says what to do instead.
fn of_state(agent: &AgentId, is: &str, needs: &str) -> ErrorBody {
    match (needs, is) {
        ("to be there and in no call", "logged out" | "not connected") => colleague_away(agent),
        ("to be there and in no call", _) => colleague_busy(agent),
        _ => agent_in_wrong_state(agent, is, needs),
    }
}

fn coded(rejected: &Rejected) -> ErrorBody {
    use InstructionError::{MayNot, MayNotTransfer};
    use Rejected as R;
    match rejected {
        R::NoSuchAgent { agent } => agent_not_found(agent),
        R::NoSuchCall { call } => call_not_found(call),
        R::NoSuchNode { node } => node_not_found(node),
        R::NoSuchPhone { phone } => phone_not_found(phone),
        R::NoSuchQueue { queue } => queue_not_found(queue),
        R::NoSuchMessage { message } => voicemail_not_found(message),
        R::EmptySlot { slot } => park_slot_empty(slot),
        R::NoSlot { max } => park_slots_full(max),
        R::CannotForward { number } => forwarding_impossible(number),
        R::SlotTaken { slot } => park_slot_taken(slot),
        R::PhoneNotConnected { agent } => dial_phone_not_connected(agent),
        R::PhoneTaken { phone, by } => phone_taken(phone, by),
        R::PasswordChanged { agent } => password_just_changed(agent),
        R::CallExists { call } => call_exists(call),
        R::NotOver { call } => call_not_over(call),
        R::Held { recording } => recording_protected(recording),
        R::Late { .. } | R::LateInstruction { .. } => command_too_late(),
        R::PublishedMeanwhile { revision } => config_published_meanwhile(revision),
        R::OnlyNode { node } => node_is_only_one(node),
        R::LastNode { node } => other_nodes_lost(node),
        R::NobodyTakesOver { node } => other_nodes_draining(node),
        R::NoAdministrator { agent } => administrator_needed(agent),
        R::NotYourAgent { agent, .. } => agent_not_supervised(agent),
        R::NotYourQueue { queue, .. } => queue_not_supervised(queue),
        R::NotYourMessage { queue, .. } => voicemail_of_other_queue(queue),
        R::MayNotRefer { call, .. } => transfer_forbidden(call),
        R::Instruction(MayNot { .. } | MayNotTransfer { .. }) => instruction_forbidden(),
        R::Instruction(_) => instruction_invalid(),
        R::NotKeys { max } => keys_invalid(max),
        R::NoSuchSession { .. } | R::NotYourSession { .. } => {
            session_ended().between("signed out", "signed in")
        }
        R::NotYourCall { call, .. } | R::NotWithService { call, .. } => call_not_yours(call),
        R::WrongState { agent, is, needs } => of_state(agent, is, needs).between(*is, *needs),
        R::WrongPhase { call, is, needs } => {
            call_in_wrong_phase(call, is, needs).between(*is, *needs)
        }
        R::HeldAtPhone { call, .. } => {
            call_held_at_phone(call).between("held at the phone", "held at the desk")
        }
        R::DispositionMissing { call, .. } => {
            disposition_missing(call).between("in wrap-up", "a disposition")
        }
        R::NoSuchDisposition { disposition, queue } => disposition_unknown(disposition, queue),
        R::NoSuchReason { reason } => not_ready_reason_unknown(reason),
        R::NoLongerWrapUp { max, .. } => wrap_up_at_limit(max),
        R::NoWayTo { number } if is_number(number) => {
            dial_no_trunk(number).between("no trunk", "a trunk")
        }
        R::NoWayTo { number } => dial_not_a_number(number),
        R::NoDevice { agent } => dial_no_phone(agent),
        R::NotAPerson { number } => consult_impossible(number),
        R::NoTrunkFree { number } => trunks_busy(number),
        R::Limited(limited) => of_limit(limited),
        R::NobodyReady { queue } => nobody_ready(queue),
        R::TooManyCalls { max } => calls_at_limit(max),
        R::NodeIsLost { node } => node_lost(node),
        R::CallMoved { .. } | R::AddressMoved { .. } => call_moved(),
        R::TooLarge { what, size, max } => command_too_large(what, size, max),
        R::Directory(_) | R::Flow { .. } => config_rejected(rejected),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_error_keeps_its_code_and_message_and_gains_a_reason() {
        let error = ErrorBody::from(Rejected::NotAPerson { number: "80".into() });
        let expected = json!({
            "code": "cannot-dial",
            "message": "\"80\" cannot be consulted",
            "reason": { "code": "consult-impossible", "params": { "number": "80" } },
        });
        assert_eq!(json!(error), expected);
        assert_eq!(serde_json::from_value::<ErrorBody>(expected).unwrap(), error);
    }

    #[test]
    fn without_its_reason_an_error_has_the_bytes_of_version_4() {
        let error = park_slot_empty(7).between("a", "b").without_reason();
        assert_eq!(
            serde_json::to_string(&error).unwrap(),
            r#"{"code":"not-found","message":"nothing is parked in slot 7","state":"a","needed":"b"}"#
        );
    }
}
