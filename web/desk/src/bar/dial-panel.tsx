// Calls a number or a colleague, or picks up a parked call.

import { Button, Input } from "antd";
import type { ReactNode } from "react";
import type { Do } from "tandem-client";

import { Whom } from "../agent/whom";
import { useCommand, useDesk, useText } from "../context";
import { useForm } from "../form";

export default function DialPanel({ close }: { close: () => void }): ReactNode {
  const desk = useDesk();
  const { t } = useText();
  const run = useCommand();
  const { value: slot, set: setSlot } = useForm({ name: "slot", saved: "" });

  async function send(command: Do, clear: () => void): Promise<void> {
    // If the headset does not connect either, the server's refusal says that there is no phone.
    if (!(await desk.hasPhone())) await desk.takePhone();
    if (!(await run(command))) return;
    clear();
    close();
  }

  const dial = (to: string, clear: () => void): void => void send({ do: "dial", to }, clear);
  const pickUp = (): void => void send({ do: "pick-up", slot: Number(slot) }, () => setSlot(""));
  return (
    <>
      <Whom name="dial" act={dial}>
        {(submit, isEmpty) => (
          <Button type="primary" disabled={isEmpty} onClick={() => submit(dial)}>
            {t("call")}
          </Button>
        )}
      </Whom>
      <div className="row">
        <label htmlFor="slot" className="soft">
          {t("pickUpHint")}
        </label>
        <Input
          id="slot"
          inputMode="numeric"
          style={{ width: 64 }}
          maxLength={2}
          value={slot}
          onChange={(event) => setSlot(event.target.value.replace(/\D/g, ""))}
          onPressEnter={() => slot && pickUp()}
        />
        <Button disabled={!slot} onClick={pickUp}>
          {t("pickUp")}
        </Button>
      </div>
    </>
  );
}
