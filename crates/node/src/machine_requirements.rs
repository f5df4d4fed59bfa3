//! What this machine lacks for the configuration: programs, a high enough limit on open files, and a ringback tone.
//!
//! The node's start, `/readyz` and `tandem check` show this list. Nothing here is fatal: a node serves what it can without
//! them. Time zone data is built into the program.

use std::env;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use rustix::process::{Resource, getrlimit};
use tandem_audio::media_engine::DESCRIPTORS_LEFT;
use tandem_audio::sounds;
use tandem_center::diagnostic::Diagnostic;
use tandem_settings::config::Config;

/// RTP and RTCP, for the caller and for whom they talk to.
const DESCRIPTORS_OF_A_CALL: u64 = 4;

/// In words: what is missing, what does not work without it, and what to do.
#[must_use]
pub fn of(config: &Config) -> Vec<String> {
    let ignored = tandem_outgoing::Network::current().ignored().to_vec();
    diagnostics(config).into_iter().map(|lack| lack.message).chain(ignored).collect()
}

pub(crate) fn diagnostics(config: &Config) -> Vec<Diagnostic> {
    if config.is_witness() {
        return Vec::new();
    }
    let speech = &config.speech.command;
    let sox = &config.recording.sox;
    [
        (!is_there(speech)).then(|| advice_no_voice(speech.display())),
        (!is_there(sox)).then(|| advice_no_sox(sox.display())),
        few_files(getrlimit(Resource::Nofile).maximum, config.limits.calls_max.get().into()),
        sounds::missing_ringback(config),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// The soft limit is raised to the hard one when the program begins.
fn few_files(hard: Option<u64>, calls_max: u64) -> Option<Diagnostic> {
    let hard = hard?;
    let needed = DESCRIPTORS_LEFT + DESCRIPTORS_OF_A_CALL * calls_max;
    (hard < needed).then(|| {
        let calls = (hard - DESCRIPTORS_LEFT.min(hard / 2)) / DESCRIPTORS_OF_A_CALL;
        advice_few_files(hard, calls, calls_max, needed)
    })
}

/// Whether a program exists. As in the system, it is searched in PATH unless its path has a folder.
fn is_there(program: &Path) -> bool {
    let is_one = |path: &Path| {
        path.metadata()
            .is_ok_and(|found| found.is_file() && found.permissions().mode() & 0o111 != 0)
    };
    if program.components().count() > 1 {
        return is_one(program);
    }
    let folders = env::var_os("PATH").unwrap_or_default();
    env::split_paths(&folders).any(|folder| is_one(&folder.join(program)))
}

tandem_center::diagnostics! {
    advice_no_voice(program):
        "{program} is not installed: text prompts are not spoken; install espeak-ng",
        "缺少语音合成程序，文字提示音无法播放。请运维人员安装 `espeak-ng`";
    advice_no_sox(program):
        "{program} is not installed: recordings are not available as MP3, GSM or ADPCM; install sox and libsox-fmt-mp3",
        "缺少音频转换程序，录音无法导出为 MP3、GSM 或 ADPCM。请运维人员安装 `sox` 和 `libsox-fmt-mp3`";
    advice_few_files(allowed, calls, calls_max, needed):
        "{allowed} open files are allowed, which is enough for about {calls} calls at a time and not for [limits] calls_max = {calls_max}: allow {needed} (LimitNOFILE= in a systemd unit, ulimit -Hn)",
        "系统只允许打开 {allowed} 个文件，约可支持 {calls} 路并发通话，达不到设定的 {calls_max} 路。请运维人员将上限提高到 {needed}";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_missing_is_named_with_what_it_costs() {
        let mut config = Config::built_in();
        config.speech.command = "no-such-voice".into();
        config.recording.sox = "/no/such/sox".into();
        let lacks = of(&config);
        assert!(
            lacks[0].starts_with("no-such-voice is not installed: text prompts are not spoken"),
            "{lacks:?}"
        );
        assert!(
            lacks[1].starts_with("/no/such/sox is not installed: recordings are not available"),
            "{lacks:?}"
        );
        config.speech.command = "sh".into();
        assert!(!of(&config).iter().any(|lack| lack.starts_with("sh ")));
        config.node_numbering.country_code = Some("999".parse().unwrap());
        assert!(of(&config).iter().any(|lack| lack.starts_with("no ringback tone is known")));
    }

    #[test]
    fn too_few_files_are_counted_in_calls() {
        assert_eq!(few_files(None, 5_000), None);
        assert_eq!(few_files(Some(22_048), 5_000), None);
        let few = few_files(Some(1_024), 5_000).unwrap().message;
        assert!(few.contains("about 128 calls") && few.contains("allow 22048"), "{few}");
    }
}
