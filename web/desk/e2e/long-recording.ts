// A node that has a long recording in two parts, as a takeover leaves it, encrypted at rest.

import type { ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { until } from "../../client/dist/test/cluster.js";
import { singleNode } from "./world";

export const RECORDING = "00000000000000c1";

const RATE_HZ = 8_000;
const FRAME_BYTES = 4;
const GAP_MS = 2_000;

export interface Archive {
  node: ChildProcess;
  /** Asks as the administrator `admin`. */
  ask: <T>(path: string, body?: object) => Promise<T>;
}

/** The sides take turns every five seconds, with a buzz that swells like syllables, and some noise. */
function minuteOfTalk(): Buffer {
  const audio = Buffer.alloc(60 * RATE_HZ * FRAME_BYTES);
  for (let frame = 0; frame < 60 * RATE_HZ; frame++) {
    const seconds = frame / RATE_HZ;
    const side = Math.floor(seconds / 5) % 2;
    const buzz = (((110 + 80 * side) * seconds + Math.sin(5 * seconds) + 1) % 1) - 0.5;
    const sample = 20_000 * buzz * Math.sin(9 * seconds) + 400 * (Math.random() - 0.5);
    audio.writeInt16LE(Math.round(sample), frame * FRAME_BYTES + 2 * side);
  }
  return audio;
}

function chunk(name: string, body: Buffer, bytes = body.length): Buffer {
  const head = Buffer.from(name.padEnd(8));
  head.writeUInt32LE(bytes, 4);
  return Buffer.concat([head, body]);
}

function partHeader(epoch: number, beganMs: number, audioBytes: number): Buffer {
  const format = Buffer.from([1, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, FRAME_BYTES, 0, 16, 0]);
  format.writeUInt32LE(RATE_HZ, 4);
  format.writeUInt32LE(RATE_HZ * FRAME_BYTES, 8);
  const stamp = Buffer.from(`tandem node=1 epoch=${epoch} began_ms=${beganMs}`.padEnd(80, "\0"));
  const comment = chunk("LIST", Buffer.concat([Buffer.from("INFO"), chunk("ICMT", stamp)]));
  const data = chunk("data", Buffer.alloc(0), audioBytes);
  const chunks = Buffer.concat([Buffer.from("WAVE"), chunk("fmt ", format), comment, data]);
  return chunk("RIFF", chunks, chunks.length + audioBytes);
}

/** Starts the node. The recording has so many minutes and a gap of two seconds, and its files go into `folder`. */
export async function withLongRecording(server: string, folder: string, minutes: number): Promise<Archive> {
  const [parts, key, talk] = [join(folder, "recordings"), join(folder, "files.key"), minuteOfTalk()];
  mkdirSync(parts);
  writeFileSync(key, randomBytes(32).toString("hex"), { mode: 0o600 });
  for (const epoch of [0, 1]) {
    const file = join(parts, `${RECORDING}.${epoch}.wav`);
    const beganMs = Date.UTC(2026, 0) + epoch * (minutes * 30_000 + GAP_MS);
    writeFileSync(file, partHeader(epoch, beganMs, (talk.length * minutes) / 2));
    for (let minute = 0; minute < minutes / 2; minute++) appendFileSync(file, talk);
  }
  const admin = '[[agent]]\nid = "admin"\npassword = "admin"\nrole = "administrator"\n';
  const node = await singleNode(
    server,
    `[recording]\ndirectory = "${parts}"\n[encryption]\nkey_file = "${key}"\n${admin}`,
  );
  let token = "";
  async function ask<T>(path: string, body?: object): Promise<T> {
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const sent = body ? { method: "POST", body: JSON.stringify(body) } : {};
    const answer = await fetch(`http://${server}/api/v1/${path}`, { headers, ...sent });
    if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
    return (await answer.json()) as T;
  }
  ({ token } = await ask<{ token: string }>("login", { user: "admin", password: "admin" }));
  await until("both parts are sealed", async () => {
    const found = await ask<{ parts: { sha256: string | null }[] }>(`recordings/${RECORDING}/parts`).catch(
      () => undefined,
    );
    return found?.parts.filter(({ sha256 }) => sha256).length === 2;
  });
  return { node, ask };
}
