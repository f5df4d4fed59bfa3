// The one control for where a call goes next.

import { Input, Modal, Select } from "antd";
import { type ReactElement, useState } from "react";

import { useText } from "../context";
import { creating } from "./changes";
import { TabLeaves } from "./controls";
import { destinationName, partsOf, TECHNICAL } from "./destinations";
import { idFrom } from "./entries";
import { useCatalog } from "./objects";
import { useSave } from "./save";
import { word } from "./words";

const [OUTSIDE, NEW_ANNOUNCEMENT] = ["outside:", "announcement:"];

interface Props {
  label: string;
  value: string | undefined;
  change: (destination: string | undefined) => void;
  /** Also offers what only a number can lead to. */
  isOfNumber?: boolean;
}

export function DestinationPicker({ label, value, change, isOfNumber }: Props): ReactElement {
  const { t, language } = useText();
  const catalog = useCatalog();
  const [chosen, setChosen] = useState<string>();
  const isNumber = value ? partsOf(value)[0] === "" : chosen === OUTSIDE;
  const option = (to: string): { value: string; label: string } => ({
    value: to,
    label: destinationName(language, catalog, to),
  });
  const all = (kind: string, type: string): ReturnType<typeof option>[] =>
    catalog
      .all(kind)
      .filter(({ id }) => catalog.formKind(kind, id) === kind)
      .map(({ id }) => option(`${type}:${id}`));
  const technical = isOfNumber ? [...all("service", "service"), ...TECHNICAL.map((type) => option(`${type}:`))] : [];
  const groups = Object.entries({
    "section:queue": all("queue", "queue"),
    "section:menu": all("menu", "flow"),
    "do:record": all("queue", "voicemail"),
    "section:announcement": [
      ...all("announcement", "flow"),
      { value: NEW_ANNOUNCEMENT, label: t("adminNewAnnouncement") },
    ],
    "section:flow": all("flow", "flow"),
    "answer:others": [{ value: OUTSIDE, label: word(language, "answer:outside") }, ...technical],
    "section:agent": all("agent", "person"),
  });
  function choose(to: string | undefined): void {
    setChosen(to);
    if (to !== NEW_ANNOUNCEMENT) change(to === OUTSIDE ? undefined : to);
  }
  return (
    <div className="set-rows admin-destination">
      <TabLeaves>
        <Select<string | undefined>
          allowClear
          showSearch={{ optionFilterProp: "label" }}
          listHeight={420}
          aria-label={label}
          placeholder={t("adminChooseDestination")}
          style={{ width: "100%" }}
          value={isNumber ? OUTSIDE : value}
          onChange={choose}
          options={groups.flatMap(([key, options]) =>
            options.length > 0 ? { label: word(language, key), title: "", options } : [],
          )}
        />
      </TabLeaves>
      {isNumber && (
        <Input
          autoFocus={!value}
          inputMode="tel"
          aria-label={label + t("colon") + word(language, "answer:outside")}
          placeholder={t("adminOutsideHint")}
          value={value ?? ""}
          onChange={({ target }) => {
            setChosen(OUTSIDE);
            change(target.value.replace(/[\s():]/g, "") || undefined);
          }}
        />
      )}
      {chosen === NEW_ANNOUNCEMENT && <NewAnnouncement done={(to) => choose(to ?? value)} />}
    </div>
  );
}

function NewAnnouncement({ done }: { done: (destination?: string) => void }): ReactElement {
  const { t, language } = useText();
  const { save, isSaving } = useSave();
  const taken = useCatalog().taken("flow");
  const [text, setText] = useState("");
  async function create(): Promise<void> {
    const letters = [...text.trim().replace(/\s+/g, " ")];
    const name = letters.slice(0, 30).join("") + (letters.length > 30 ? "…" : "");
    const form = {
      id: idFrom(name, taken, "announcement"),
      name,
      prompts: text,
      language: /\p{Script=Han}/u.test(text) ? "zh" : "en",
    };
    if (await save((catalog) => creating(catalog, "announcement", form))) done(`flow:${form.id}`);
  }
  return (
    <Modal
      open
      title={t("addOne", { what: word(language, "one:announcement") })}
      okText={t("keep")}
      okButtonProps={{ disabled: !text.trim() }}
      confirmLoading={isSaving}
      mask={{ closable: false }}
      onOk={create}
      onCancel={() => done()}
    >
      <p className="soft">{t("adminAnnouncementHint")}</p>
      <Input.TextArea
        autoFocus
        rows={3}
        maxLength={1_000}
        aria-label={word(language, "announcement.prompts")}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
    </Modal>
  );
}
