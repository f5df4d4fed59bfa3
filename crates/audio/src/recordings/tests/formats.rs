//! Recordings in every format, decoded again by other programs: opus-tools and SoX.

use std::f64::consts::TAU;
use std::process::Command;

use super::*;

/// The two sides say these, in hertz.
const SAID: [f64; 2] = [500.0, 1_500.0];

/// Seconds of it.
const SECONDS: f64 = 5.0;

fn tones(rate_hz: u32) -> Vec<i16> {
    let frames = (SECONDS * f64::from(rate_hz)) as usize;
    let sample = |frame: usize, hz: f64| {
        (8_000.0 * (TAU * hz * frame as f64 / f64::from(rate_hz)).sin()) as i16
    };
    (0..frames).flat_map(|frame| SAID.map(|hz| sample(frame, hz))).collect()
}

fn run(program: &str, arguments: &[&str]) -> String {
    let output = Command::new(program).args(arguments).output();
    let output =
        output.unwrap_or_else(|error| panic!("{program}: {error}; `make test` installs it"));
    let said = [output.stdout, output.stderr].concat();
    let said = String::from_utf8_lossy(&said).into_owned();
    assert!(output.status.success(), "{program} {arguments:?}: {said}");
    said
}

/// How loud a channel is around a frequency, where 1 is as loud as can be.
fn loudness(file: &str, channel: usize, hz: f64) -> f64 {
    let (channel, band) = (channel.to_string(), format!("{}-{}", hz - 100.0, hz + 100.0));
    let said = run("sox", &[file, "-n", "remix", &channel, "sinc", &band, "stat"]);
    let line = said.lines().find_map(|line| line.strip_prefix("RMS     amplitude:"));
    line.unwrap_or_else(|| panic!("{said}")).trim().parse().unwrap()
}

#[tokio::test]
async fn every_format_is_decoded_by_other_programs_to_the_same_length_and_voices() {
    for rate_hz in [8_000, 16_000] {
        let folder = tempfile::tempdir().unwrap();
        part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), rate_hz, &tones(rate_hz));
        let recordings = alone(folder.path()).await;
        let linear = recordings.get(&r()).await.unwrap().bytes();
        for (format, share) in [
            (Format::Wav, 1.0),
            (Format::Alaw, 0.51),
            (Format::Opus, 0.2),
            (Format::Mp3, 0.25),
            (Format::Gsm, 0.06),
            (Format::Adpcm, 0.27),
        ] {
            let download = recordings.get(&r()).await.unwrap().in_format(format).await.unwrap();
            let bytes = whole(&download).await;
            assert_eq!(bytes.len() as u64, download.bytes());
            assert!(bytes.len() as f64 <= share * linear as f64, "{format:?}: {}", bytes.len());
            assert_eq!(download.read(1_000, 77).await.unwrap(), bytes[1_000..1_077]);
            let path = folder.path().join(format!("taken.{}", format.kind().1));
            fs::write(&path, bytes).unwrap();
            let mut file = path.to_str().unwrap().to_owned();
            if format == Format::Opus {
                let decoded = format!("{file}.wav");
                run("opusdec", &["--quiet", &file, &decoded]);
                file = decoded;
            }
            let length: f64 = run("sox", &["--info", "-D", &file]).trim().parse().unwrap();
            // MP3 begins with its encoder's delay (1,105 samples of LAME) and ends with a whole frame.
            let more = if format == Format::Mp3 { 0.25 } else { 0.15 };
            assert!((length - SECONDS).abs() < more, "{format:?} lasts {length} s");
            let sides: &[usize] = if format == Format::Gsm { &[1, 1] } else { &[1, 2] };
            for (side, hz) in sides.iter().zip(SAID) {
                let own = loudness(&file, *side, hz);
                assert!(own > 0.06, "{format:?}, side {side}: {own}");
            }
            if format != Format::Gsm {
                let other = loudness(&file, 1, SAID[1]);
                assert!(other < 0.01, "{format:?}: one side is heard on the other: {other}");
            }
        }
    }
}

#[tokio::test]
async fn what_was_converted_is_kept_for_the_next_range_and_the_folder_has_a_bound() {
    let folder = tempfile::tempdir().unwrap();
    let names = ["a", "b", "c"].map(|name| RecordingId(name.into()));
    for id in &names {
        let pcm = tones(8_000);
        part(&folder.path().join("r"), &format!("{id}.0.wav"), (1, BEGAN), 8_000, &pcm);
    }
    // Room for two of the three: an ADPCM file of five seconds has 40 kB.
    let one =
        converting(folder.path(), Converting { bytes_max: 100_000, ..Default::default() }).await;
    let kept = || {
        let files = fs::read_dir(folder.path().join("converted")).unwrap();
        let mut names: Vec<_> =
            files.map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        names
    };
    let mut etags = Vec::new();
    for id in &names {
        let download = one.get(id).await.unwrap().in_format(Format::Adpcm).await.unwrap();
        etags.push(download.etag().to_owned());
        let again = one.get(id).await.unwrap().in_format(Format::Adpcm).await.unwrap();
        assert_eq!(again.etag(), download.etag());
    }
    let kept = kept();
    assert_eq!(kept.len(), 2, "{kept:?}");
    assert!(kept[0].starts_with("b.") && kept[1].starts_with("c."), "{kept:?}");
}

#[tokio::test]
async fn without_its_program_a_format_is_refused_with_what_to_install() {
    let folder = tempfile::tempdir().unwrap();
    part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), 8_000, &tones(8_000));
    let open = |settings| converting(folder.path(), settings);
    let one = open(Converting { sox: "/nowhere/sox".into(), ..Default::default() }).await;
    let taken = async |from: &Arc<Recordings>, format| {
        from.get(&r()).await.unwrap().in_format(format).await.map(|download| download.bytes())
    };
    let error = taken(&one, Format::Mp3).await.unwrap_err();
    assert!(matches!(error, ConvertError::NoProgram { .. }), "{error}");
    assert!(error.to_string().contains("install the packages sox and libsox-fmt-mp3"), "{error}");
    assert!(taken(&one, Format::Opus).await.is_ok());

    // One that hangs is ended, and leaves nothing.
    let hangs = folder.path().join("hangs");
    fs::write(&hangs, "#!/bin/sh\nexec sleep 600\n").unwrap();
    fs::set_permissions(&hangs, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    let within = Duration::from_millis(300);
    let two = open(Converting { sox: hangs, within, ..Default::default() }).await;
    let error = taken(&two, Format::Gsm).await.unwrap_err();
    assert!(matches!(error, ConvertError::Slow(_)), "{error}");
}

#[tokio::test]
async fn a_recording_that_grows_is_not_converted() {
    let folder = tempfile::tempdir().unwrap();
    let recordings = alone(folder.path()).await;
    part(&folder.path().join("r"), "r.0.wav", (1, BEGAN), 8_000, &tones(8_000));
    let path = recordings.path(&PartId::parse("r.0.wav").unwrap());
    let key = tandem_media::port::PortKey { call: 1, leg: 0 };
    recordings.hear(&PortEvent::RecordingBegan { key, path });
    until(|| recordings.known("r").unwrap().len() == 1).await;
    let growing = recordings.get(&r()).await.unwrap();
    assert!(growing.clone().in_format(Format::Alaw).await.is_ok());
    let error = growing.in_format(Format::Opus).await.unwrap_err();
    assert!(matches!(error, ConvertError::Growing), "{error}");
}
