//! The subject and text of a voicemail's mail, in Chinese if the centre is in China, otherwise in English.

use tandem_center::{Directory, QueueId};
use tandem_host::speech::VOICEMAIL_SECONDS_MAX;

use super::Voicemail;
use crate::transcript::{TranscriptState, clock};

/// The subject and the text.
pub(super) fn of(
    voicemail: &Voicemail,
    directory: &Directory,
    has_audio: bool,
) -> (String, String) {
    let is_chinese = directory.numbering.as_ref().is_some_and(|rule| &*rule.country == "86");
    let say = |english: &str, chinese: &str| if is_chinese { chinese } else { english }.to_owned();
    let Voicemail { mailbox, number, name, length_ms, transcript, .. } = voicemail;
    let who = name.as_ref().map_or(number.clone(), |name| format!("{name} ({number})"));
    // The caller chooses the name.
    let who = who.replace(char::is_control, " ");
    let (who, who_zh) = match who.as_str() {
        "" | "anonymous" => ("a hidden number", "隐藏号码"),
        who => (who, who),
    };
    let queue = QueueId::parse(mailbox).ok().and_then(|id| directory.queues.get(&id));
    let (english, chinese) = match queue.map(|queue| &queue.label) {
        Some(queue) => {
            (format!("Voicemail for {queue} from {who}"), format!("{who_zh} 给 {queue} 的语音留言"))
        }
        None => (format!("Voicemail from {who}"), format!("{who_zh} 的语音留言")),
    };
    let length = clock(*length_ms);
    let mut parts =
        vec![say(&format!("{english}, {length} long."), &format!("{chinese}，时长 {length}。"))];
    let words = transcript.lines.iter().map(|line| line.text.clone());
    parts.push(Vec::from_iter(words.filter(|words| !words.is_empty())).join("\n"));
    parts.push(match transcript.state {
        TranscriptState::Final if !transcript.lines.is_empty() && !transcript.has_gaps() => {
            say("This transcript is automatic and may have mistakes.", "以上为自动转写，可能有误。")
        }
        _ if transcript.lines.iter().any(|line| !line.text.is_empty()) => {
            say("This transcript is automatic and incomplete.", "以上为自动转写，内容不完整。")
        }
        TranscriptState::None => say(
            "There is no transcript: speech recognition is not available.",
            "没有转写文本：语音识别不可用。",
        ),
        TranscriptState::Live | TranscriptState::Waiting => say(
            "There is no transcript: it was not ready in time.",
            "没有转写文本：转写未能及时完成。",
        ),
        TranscriptState::Final | TranscriptState::Partial | TranscriptState::Failed => {
            say("There is no transcript: no words were recognised.", "没有转写文本：未识别出内容。")
        }
    });
    if !has_audio {
        parts.push(say(
            "The audio could not be read. Try to play it at the desk.",
            "无法读取录音，请在工作台尝试播放。",
        ));
    } else if *length_ms > VOICEMAIL_SECONDS_MAX.cast_signed() * 1_000 {
        parts.push(say(
            "Only the beginning is attached. Play the rest at the desk.",
            "附件只包含开头部分，其余请在工作台播放。",
        ));
    }
    parts.retain(|part| !part.is_empty());
    (say(&english, &chinese), parts.join("\n\n") + "\n")
}
