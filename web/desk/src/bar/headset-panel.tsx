// The headset's devices, level and connection quality, or why it does not work.

import { Alert, Button, Select } from "antd";
import { type ReactNode, useEffect, useRef, useState } from "react";

import { useCommand, useDesk, useText } from "../context";
import { isPhoneOn } from "../desk";
import { whyBlocked } from "../embed/place";
import type { Quality } from "../phone";
import { useShown } from "../shown";

export default function HeadsetPanel(): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const run = useCommand();
  const { phone, isElsewhere } = useShown(desk.lights);
  const isOn = isPhoneOn(phone);
  const isInCall = phone.is === "ringing" || phone.is === "talking";
  const certificate = (
    <>
      {t("needsHttpsAdmin")} <code>tandem certificate</code>
    </>
  );
  return (
    <>
      {phone.is === "blocked" && <Alert type="error" title={whyBlocked(t)} />}
      {phone.is === "insecure" && <Alert type="error" title={t("needsHttps")} description={certificate} />}
      {phone.is === "failed" && <Alert type="error" title={t("phoneFailed", { why: phone.why })} />}
      {phone.is === "taken" && <Alert type="warning" title={t("phoneTaken")} />}
      {isOn && (isElsewhere ? <span>{t("audioInOtherTab")}</span> : <Devices />)}
      <div className="row">
        {(!isOn || isElsewhere) && (
          <Button type="primary" disabled={isInCall} onClick={() => void desk.takePhone()}>
            {t(isOn ? "useThisTab" : "connectHeadset")}
          </Button>
        )}
        {isOn && (
          <Button disabled={isInCall} onClick={() => void run({ do: "dial", to: "echo" })}>
            {t("echo")}
          </Button>
        )}
        {phone.is !== "off" && (
          <Button disabled={isInCall} onClick={() => desk.operate("turnOff")}>
            {t("disconnectHeadset")}
          </Button>
        )}
      </div>
    </>
  );
}

function Devices(): ReactNode {
  const { phone, speaker } = useDesk();
  const { t } = useText();
  const [devices, setDevices] = useState<MediaDeviceInfo[]>([]);
  const [quality, setQuality] = useState<Quality>();
  const [hasFailed, setFailed] = useState(false);
  const { stream, track, isSubstitute } = phone.microphone;

  useEffect(() => {
    function refresh(): void {
      void navigator.mediaDevices.enumerateDevices().then(setDevices);
      void phone.quality().then(setQuality);
    }
    refresh();
    const timer = setInterval(refresh, 2_000);
    return () => clearInterval(timer);
  }, [phone]);

  async function choose(change: Promise<void>): Promise<void> {
    setFailed(false);
    await change.catch(() => setFailed(true));
    setDevices(await navigator.mediaDevices.enumerateDevices());
  }

  function optionsOf(kind: MediaDeviceKind): { value: string; label: string }[] {
    const usable = devices.filter((device) => device.kind === kind && device.deviceId);
    return usable.map(({ deviceId, label }) => ({ value: deviceId, label }));
  }

  // Not every browser lets a page choose the speaker (Audio Output Devices API).
  const speakers = "setSinkId" in speaker ? optionsOf("audiooutput") : [];
  return (
    <>
      {hasFailed && <Alert type="error" title={t("deviceFailed")} />}
      {isSubstitute && <Alert type="warning" title={t("microphoneSubstitute")} />}
      <Select
        aria-label={t("microphone")}
        placeholder={t("microphone")}
        options={optionsOf("audioinput")}
        value={(devices.length > 0 && track?.getSettings().deviceId) || null}
        onSelect={(device: string) => void choose(phone.use(device))}
      />
      {speakers.length > 0 && (
        <Select
          aria-label={t("loudspeaker")}
          placeholder={t("loudspeaker")}
          options={speakers}
          value={speaker.sinkId || null}
          onChange={(device: string) => void choose(phone.chooseSpeaker(device))}
        />
      )}
      <Level stream={stream} label={t("microphone")} />
      {quality && <span>{t("quality", { rtt: quality.rttMs, loss: quality.lostPercent })}</span>}
    </>
  );
}

function Level({ stream, label }: { stream: MediaStream | undefined; label: string }): ReactNode {
  const meter = useRef<HTMLMeterElement>(null);
  useEffect(() => {
    if (!stream) return;
    const context = new AudioContext();
    const analyser = context.createAnalyser();
    context.createMediaStreamSource(stream).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    const timer = setInterval(() => {
      analyser.getFloatTimeDomainData(samples);
      if (meter.current) meter.current.value = samples.reduce((peak, sample) => Math.max(peak, Math.abs(sample)), 0);
    }, 100);
    return () => {
      clearInterval(timer);
      void context.close();
    };
  }, [stream]);
  return <meter ref={meter} aria-label={label} min={0} max={1} style={{ width: "100%" }} />;
}
