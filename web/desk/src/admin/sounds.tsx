// Recorded prompts for all nodes: uploaded, spoken into the microphone, and heard again. They are there at once, and
// are no part of a draft.

import { App, Button, Popconfirm, Select, Table, Upload } from "antd";
import { useEffect, useRef, useState } from "react";
import type { Http } from "tandem-client";

import { codeOf } from "../api";
import { useDesk, useText } from "../context";
import { useNames } from "../names";
import { Head, Sheet, Vacant, When } from "../parts";
import { useRead } from "../read";
import { useWrite } from "../write";
import { idFrom } from "./entries";
import { toWav } from "./wav";

type Prompt = Http.PromptView;

/** What is there, and how something comes there. */
function useSounds() {
  const { api } = useDesk();
  const { t } = useText();
  const { run } = useWrite();
  const { modal } = App.useApp();
  const { answer, error } = useRead("GET /prompts", {});
  const prompts = answer?.items ?? [];
  const player = useRef(new Audio()).current;
  useEffect(() => () => player.pause(), [player]);

  /** Answers its name; nothing if it is not wanted in place of another one. */
  async function upload(sound: Blob, called: string): Promise<string | undefined> {
    const name = called.replace(/\.\w+$/, "").replace(/[/\\\p{Cc}]+/gu, "_").trim() + ".wav";
    const path = { id: name };
    const body = await toWav(sound);
    const replaces = () => modal.confirm({ title: t("replaceAsk", { name }), okText: t("replace"), cancelText: t("cancel") });
    const isKnown = prompts.some((prompt) => prompt.name === name);
    if (isKnown && !(await replaces())) return undefined;
    try {
      await api.call("PUT /prompts/{id}", { path, query: { replace: isKnown }, body });
    } catch (error) {
      // Somebody else has uploaded one of that name meanwhile.
      if (isKnown || codeOf(error) !== "conflict") throw error;
      if (!(await replaces())) return undefined;
      await api.call("PUT /prompts/{id}", { path, body });
    }
    return name;
  }
  async function play(name: string) {
    player.src = URL.createObjectURL(await api.download("GET /prompts/{id}", { path: { id: name } }));
    await player.play();
  }
  return { prompts, error, upload, play: (name: string) => void run(() => play(name)), remove: (id: string) => void run((call) => call("DELETE /prompts/{id}", { path: { id } })) };
}

/** Brings a sound from a file or the microphone. */
function Bring({ upload, prompts, done }: { upload: (sound: Blob, called: string) => Promise<string | undefined>; prompts: Prompt[]; done: (name: string) => void }) {
  const { t } = useText();
  const { run, isBusy } = useWrite();
  const [recorder, setRecorder] = useState<MediaRecorder>();
  useEffect(() => () => recorder?.stream.getTracks().forEach((track) => track.stop()), [recorder]);
  const bring = (sound: Blob, called: string) => void run(() => upload(sound, called).then((name) => name && done(name)));

  async function record() {
    const stream = await navigator.mediaDevices.getUserMedia({ audio: true });
    const next = new MediaRecorder(stream);
    // It replaces none: whoever has spoken does not want to speak again.
    const taken = prompts.map(({ name }) => name.replace(/\.wav$/, ""));
    next.ondataavailable = ({ data }) => bring(data, idFrom("recording", taken, "recording"));
    next.start();
    setRecorder(next);
  }
  function stop() {
    recorder?.stop();
    setRecorder(undefined);
  }
  return (
    <span className="row">
      <Upload accept="audio/*" showUploadList={false} beforeUpload={(file) => {
        bring(file, file.name);
        return false;
      }}>
        <Button loading={isBusy}>{t("upload")}</Button>
      </Upload>
      {/* Browsers give pages a microphone over HTTPS only. */}
      {navigator.mediaDevices && <Button danger={recorder !== undefined} onClick={() => (recorder ? stop() : void run(record))}>{t(recorder ? "stopRecording" : "record")}</Button>}
    </span>
  );
}

/** Chooses one where it is used, or brings it there. */
export function Sound({ label, value, change, isOptional = false }: { label: string; value: string; change: (name: string) => void; isOptional?: boolean }) {
  const { t } = useText();
  const { prompts, upload, play } = useSounds();
  const names = [...new Set([...(value ? [value] : []), ...prompts.map((prompt) => prompt.name)])];
  return (
    <div className="set-rows">
      <div className="set-line">
        <Select aria-label={label} style={{ flex: 1 }} allowClear={isOptional} value={value || null} onChange={(name) => change(name ?? "")} options={names.map((value) => ({ value, label: value }))} />
        {value && prompts.some((prompt) => prompt.name === value) && <Button aria-label={`${t("play")} ${value}`} onClick={() => play(value)}>▶</Button>}
      </div>
      <Bring upload={upload} prompts={prompts} done={change} />
    </div>
  );
}

export function Sounds() {
  const { t } = useText();
  const { prompts, error, upload, play, remove } = useSounds();
  const name = useNames();
  const bring = <Bring upload={upload} prompts={prompts} done={play} />;
  return (<>
    <Head title={t("sounds")}>{prompts.length > 0 && bring}</Head>
    <Sheet data-testid="sounds">
      {prompts.length === 0 ? (
        <Vacant title={t("vacant")} hint={error ?? t("soundsHint")}>{bring}</Vacant>
      ) : (
        <Table<Prompt>
          size="small" rowKey="name" dataSource={prompts} pagination={{ pageSize: 50, hideOnSinglePage: true }} scroll={{ x: "max-content" }}
          columns={[
            { title: t("name"), dataIndex: "name" },
            { title: t("time"), render: (_, { at }) => <When at={at} /> },
            { title: t("user"), render: (_, { by }) => name("person", by) },
            { title: "", key: "actions", render: (_, { name }) => (
              <span className="row">
                <Button size="small" aria-label={`${t("play")} ${name}`} onClick={() => play(name)}>{t("play")}</Button>
                <Popconfirm title={`${t("remove")}: ${name}?`} okText={t("remove")} cancelText={t("cancel")} onConfirm={() => remove(name)}>
                  <Button size="small" type="text" danger aria-label={`${t("remove")} ${name}`}>{t("remove")}</Button>
                </Popconfirm>
              </span>
            ) },
          ]}
        />
      )}
    </Sheet>
  </>);
}
