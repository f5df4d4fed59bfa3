// A recording or voicemail: a Play button that becomes the player.

import { App, Button } from "antd";
import { lazy, type ReactElement, Suspense, useState } from "react";

import { useDesk, useText } from "../context";
import { wrong } from "../desk";

const Wave = lazy(() => import("./wave").then((module) => ({ default: module.Wave })));

/** `label` tells the button from others in a list, for screen readers. */
export function Recording({ id, label }: { id: string; label?: string }): ReactElement {
  const { api } = useDesk();
  const { t } = useText();
  const { message } = App.useApp();
  const [sound, setSound] = useState<Blob>();
  const [isLoading, setLoading] = useState(false);

  function play(): void {
    setLoading(true);
    api
      .file(`/api/v1/recordings/${encodeURIComponent(id)}?format=opus`)
      .then(setSound, (error: unknown) => void message.error(wrong(error)))
      .finally(() => setLoading(false));
  }

  return sound ? (
    <Suspense>
      <Wave recording={sound} />
    </Suspense>
  ) : (
    <div>
      <Button size="small" loading={isLoading} aria-label={label && `${t("play")} ${label}`} onClick={play}>
        {t(label ? "play" : "playRecording")}
      </Button>
    </div>
  );
}
