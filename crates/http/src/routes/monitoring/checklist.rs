//! What a centre needs before it goes live. Nobody ticks these items: each is read from the running centre.

use std::collections::BTreeSet;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::configuration::Explanation;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::trunk::Registered;
use tandem_node::diagnostics::audio_quality::had_two_way_audio;
use tandem_node::node::Node;
use tandem_protocol::error::Unavailable;
use tandem_settings::config::Config;
use tandem_settings::config::permissions::ADMINISTER;

use crate::server::state::ServerApi as _;

pub(crate) static ROUTES: &[Endpoint] =
    &[get("/api/v1/checklist", "What is done and missing before going live", &list)
        .named("getChecklist")
        .needs(ADMINISTER)];

tandem_center::diagnostics! {
    checklist_nobody_signs_in(): "Nobody who serves a queue can sign in yet. Invite them.", "队列中的坐席都还无法登录，请向他们发送邀请。";
    /// `problem` is the provider's answer, and a hint in English.
    checklist_trunk_unregistered(trunk, problem): "{trunk} is not registered: {problem}", "{trunk} 注册失败：{problem}";
    checklist_trunk_silent(trunk): "{trunk} has not answered yet.", "{trunk} 尚未响应。";
    checklist_trunk_unchecked(trunk): "{trunk} neither registers nor is probed. A test call will show whether it works.", "{trunk} 既不注册也未开启探测，请通过测试通话确认其可用。";
    checklist_number_unstaffed(): "No number leads to a queue that has agents.", "还没有号码接入有坐席的队列。";
    checklist_audio_one_way(): "A call was connected, but audio did not flow both ways. Check the firewall and the public address.", "通话已接通，但未能双向传输语音。请检查防火墙和公网地址。";
    checklist_country_missing(): "Choose the centre's country, which decides the emergency numbers.", "请先选择中心所在的国家或地区，以确定紧急号码。";
    checklist_emergency_unrouted(numbers): "{numbers} cannot be dialled. Add a trunk, and use none of these as an extension.", "{numbers} 无法拨出。请添加中继，且不要将这些号码用作分机号。";
    checklist_emergency_guessed(): "The route is guessed. List the emergency numbers on the trunk whose provider connects them.", "当前路由是推测的。请在能接通紧急号码的中继上填写这些号码。";
    checklist_retention_partial(): "The rules cover only some recordings. Add one for all calls.", "现有规则只涵盖部分录音，请添加一条适用于所有通话的规则。";
}

/// One condition for going live.
#[derive(Serialize, JsonSchema)]
struct ChecklistItem {
    /// Which.
    check: ChecklistCheck,
    /// Whether it holds now.
    done: bool,
    /// What is missing or doubtful.
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<Explanation>,
}

/// What is checked.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum ChecklistCheck {
    /// Somebody who can sign in serves a queue.
    People,
    /// A trunk is registered, or answers probes if it does not register.
    Trunk,
    /// A number leads to a queue with agents.
    Number,
    /// A call between a trunk and an agent had audio both ways.
    TestCall,
    /// The country's emergency numbers have a route.
    Emergency,
    /// A retention rule covers all recordings.
    Retention,
}

/// Whether a check is done, and its detail.
type Verdict = (bool, Option<Diagnostic>);

async fn list(api: web::Data<Api>) -> Answer<Page<ChecklistItem>> {
    let audio = reader(&api, false).await?.ask(had_two_way_audio).await?;
    let node = api.node().ok_or(Unavailable::Store)?;
    let items = web::block(move || items(&node, audio)).await.map_err(|_| Unavailable::Stopping)?;
    Ok(Json(Page { items, next: None }))
}

fn items(node: &Node, audio: Option<bool>) -> Vec<ChecklistItem> {
    let in_force = node.in_force();
    let (config, has_called) = (&in_force.config, audio == Some(true));
    let flows = node.replica.read_local(|machine| machine.center().directory().flows.clone());
    let (is_reached, rules) = (config.reaches_staffed_queue(&flows), &config.retention);
    let covers_all = rules.iter().any(|rule| rule.queue.is_none() && rule.disposition.is_none());
    let verdicts = [
        (ChecklistCheck::People, people(node, config)),
        (ChecklistCheck::Trunk, trunk(node, config, has_called)),
        (
            ChecklistCheck::Number,
            verdict(is_reached, !config.number.is_empty(), checklist_number_unstaffed),
        ),
        (ChecklistCheck::TestCall, verdict(has_called, audio.is_some(), checklist_audio_one_way)),
        (ChecklistCheck::Emergency, emergency(config)),
        (
            ChecklistCheck::Retention,
            verdict(covers_all, !rules.is_empty(), checklist_retention_partial),
        ),
    ];
    Vec::from(verdicts.map(|(check, (done, detail))| ChecklistItem {
        check,
        done,
        detail: detail.map(Into::into),
    }))
}

/// An item that nobody has begun needs no explanation.
fn verdict(is_done: bool, is_begun: bool, missing: fn() -> Diagnostic) -> Verdict {
    (is_done, (is_begun && !is_done).then(missing))
}

fn people(node: &Node, config: &Config) -> Verdict {
    let chosen: BTreeSet<String> = node
        .replica
        .read_local(|of| of.center().own_passwords().map(ToString::to_string).collect());
    let agents =
        Vec::from_iter(config.agent.iter().filter(|of| !of.suspended && !of.queues.is_empty()));
    let can_sign_in = agents.iter().any(|person| {
        person.password.is_some()
            || person.password_hash.is_some()
            || person.identity.is_some()
            || chosen.contains(person.id.as_str())
    });
    verdict(can_sign_in, !agents.is_empty(), checklist_nobody_signs_in)
}

fn trunk(node: &Node, config: &Config, has_called: bool) -> Verdict {
    let (probes, mut first_problem) = (node.prober.verdicts(), None);
    for trunk in &config.trunk {
        let id = trunk.name.as_str();
        let name = trunk.label.as_deref().unwrap_or(id);
        let standing = node.replica.read_local(|of| of.center().trunk_standing(id).cloned());
        let probe = probes.iter().find(|(of, _)| &**of == id).map(|(_, answers)| *answers);
        let problem =
            match (trunk.register_seconds.is_some(), standing.map(|of| of.registered), probe) {
                (true, Some(Registered::Yes), _) | (false, _, Some(Some(true))) => {
                    return (true, None);
                }
                (true, Some(Registered::No { why }), _) => checklist_trunk_unregistered(name, why),
                (false, _, None) if has_called => return (true, None),
                (false, _, None) => checklist_trunk_unchecked(name),
                _ => checklist_trunk_silent(name),
            };
        first_problem.get_or_insert(problem);
    }
    (false, first_problem)
}

fn emergency(config: &Config) -> Verdict {
    let (unrouted, is_listed) =
        (config.unrouted_emergency_numbers(), config.lists_emergency_numbers());
    if config.numbering().country_code.is_none() && !is_listed {
        (false, Some(checklist_country_missing()))
    } else if unrouted.is_empty() {
        (true, (!is_listed).then(checklist_emergency_guessed))
    } else {
        (false, Some(checklist_emergency_unrouted(Vec::from_iter(unrouted).join(", "))))
    }
}
