// The headset button: connects the browser's phone, shows its state, and opens its settings.

import { Button } from "antd";
import { type ReactNode, useState } from "react";

import { useDesk, useText } from "../context";
import { type AudioWarning, lacksAudio } from "../desk";
import { preloaded } from "../frame/guarded";
import { Icon } from "../frame/icons";
import { type Colour, colour } from "../frame/theme";
import type { PhoneState } from "../phone";
import { useShown } from "../shown";
import type { Key } from "../text";
import { BarPopover } from "./controls";

const HeadsetPanel = preloaded(() => import("./headset-panel"));

const STATES: Record<PhoneState["is"], [Colour, Key]> = {
  off: ["ink", "connectHeadset"],
  connecting: ["held", "connecting"],
  ready: ["free", "phoneReady"],
  ringing: ["free", "phoneReady"],
  talking: ["free", "phoneReady"],
  blocked: ["talks", "noMicrophone"],
  insecure: ["talks", "noMicrophone"],
  taken: ["held", "phoneOff"],
  failed: ["talks", "phoneNoAudio"],
};

const WARNINGS: Record<AudioWarning, Key> = {
  lossIn: "audioLossIn",
  lossOut: "audioLossOut",
  jitterMs: "audioJitter",
  rttMs: "audioLatency",
  microphone: "microphoneSubstitute",
  speaker: "speakerSubstitute",
  ringer: "ringerSubstitute",
};

export function Headset(): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const lights = useShown(desk.lights);
  const [isOpen, setOpen] = useState(false);
  const [tone, text] = STATES[lacksAudio(lights) ? "failed" : lights.phone.is];
  const warning = tone === "free" && lights.warning ? t(WARNINGS[lights.warning]) : undefined;

  /** The first click connects. The panel opens only to say why that failed. */
  async function toggle(opens: boolean): Promise<void> {
    setOpen(opens && (lights.phone.is !== "off" || !(await desk.takePhone())));
  }

  return (
    <>
      <BarPopover label={t("headset")} isOpen={isOpen} setOpen={toggle} content={<HeadsetPanel warning={warning} />}>
        <Button
          className="bar-button bar-headset"
          data-testid="phone"
          data-state={lights.phone.is}
          title={warning ?? t(text)}
          style={{ color: colour(warning ? "held" : tone) }}
        >
          <Icon name="desk" size={18} />
          <span className="bar-label">{t(text)}</span>
        </Button>
      </BarPopover>
      <div className="bar-warning" aria-live="polite" data-testid="audio-warning">
        {warning}
      </div>
    </>
  );
}
