// The far ends of the webhook pair: a bridge at /bridge, which checks signatures with Node's crypto, and Telegram's
// Bot API with its offsets and limits. Tests steer it by POST /do/…, and can make it hang up and lie.

import { createHmac } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const BOT = "123:bot-token";
const sign = (body) => `sha256=${createHmac("sha256", "0123456789abcdef").update(body).digest("hex")}`;
const no = (error_code, description) => ({ ok: false, error_code, description });
const ok = (result) => ({ ok: true, result });
const [seen, lies] = [[], new Map()];
let [updates, count] = [[], 0];

const steering = {
  sign: ({ body }) => sign(body),
  lie: ({ path, how }) => void lies.set(path, how),
  seen: () => seen,
  write(messages) {
    const chat = { id: 5_000_000_001, type: "private", first_name: "Ана", last_name: "李" };
    for (const message of messages) updates.push({ update_id: ++count, message: { message_id: count, chat, ...message } });
  },
};

async function sendFile(form, field) {
  const file = form.get(field);
  seen.push([form.get("chat_id"), field, `${file.name} ${await file.text()}`]);
  return ok({});
}

const methods = {
  async getUpdates({ offset = 0 }, request) {
    updates = updates.filter((update) => update.update_id >= offset);
    while (!updates.length && !request.socket.destroyed) await sleep(10);
    return ok(updates.slice(0, 100));
  },
  getMe: () => ok({ id: 123, is_bot: true }),
  getFile: ({ file_id }) => (file_id === "huge" ? no(400, "Bad Request: file is too big") : ok({ file_path: `files/${file_id}.jpg` })),
  sendMessage({ chat_id, text }) {
    if (chat_id === "13") return no(403, "Forbidden: bot was blocked by the user");
    if (!text.trim() || text.length > 4096 || !text.isWellFormed()) return no(400, "Bad Request: wrong text");
    seen.push([chat_id, "text", text]);
    return ok({});
  },
  sendPhoto: (form) => sendFile(form, "photo"),
  sendDocument: (form) => sendFile(form, "document"),
};

const server = createServer(async (request, response) => {
  const bytes = Buffer.concat(await request.toArray());
  const [type, path] = [request.headers["content-type"], request.url.split("/").at(-1)];
  if (request.url.startsWith(`/file/bot${BOT}/`)) return response.end(`bytes of ${path}`);
  const read = new Response(bytes, { headers: { "content-type": type } });
  const body = await (type === "application/json" ? read.json() : read.formData());
  if (request.url.startsWith("/do/")) return response.end(JSON.stringify(steering[path](body) ?? null));
  const lie = lies.get(path)?.shift();
  if (lie?.status) return response.writeHead(lie.status, { Location: "/bridge" }).end(JSON.stringify(lie.says));
  let said = {};
  if (path !== "bridge") said = request.url.startsWith(`/bot${BOT}/`) ? await methods[path](body, request) : no(401, "Unauthorized");
  else if (request.headers["tandem-signature"] === sign(bytes)) seen.push([request.headers["tandem-delivery"], body]);
  else said = no(401);
  if (lie === "hang up") request.socket.destroy();
  else response.writeHead(said.error_code ?? 200).end(JSON.stringify(said));
});
server.listen(0, "127.0.0.1", () => console.log(`listening on http://127.0.0.1:${server.address().port}`));
