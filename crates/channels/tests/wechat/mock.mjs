// WeChat and WeCom by their published rules: tokens, budgets, media, pages, signatures and ciphers. It shares no code
// with the adapter. Tests steer it by POST /do/…, and can make it repeat, hang up and lie.

import { createCipheriv, createHash, randomBytes } from "node:crypto";
import { createServer } from "node:http";

const now = () => Math.floor(Date.now() / 1000);
const no = (errcode, errmsg = "refused") => ({ errcode, errmsg });
const ok = (more) => ({ errcode: 0, errmsg: "ok", ...more });
const seen = { calls: {}, sent: [], forced: 0 };
const [budgets, media, lies, bells, log] = [new Map(), new Map(), new Map(), new Set(), []];
let [generation, pageSize] = [1, 1000];

const sign = (...words) => createHash("sha1").update(words.sort().join("")).digest("hex");
const element = ([name, value]) =>
  `<${name}>${typeof value === "object" ? elements(value) : typeof value === "number" ? value : cdata(value)}</${name}>`;
const elements = (fields) => Object.entries(fields).map(element).join("\n");
const cdata = (text) => `<![CDATA[${text.replaceAll("]]>", "]]]]><![CDATA[>")}]]>`;

function encrypt(text, encodingKey, receiver) {
  const key = Buffer.from(`${encodingKey}=`, "base64");
  const length = Buffer.alloc(4);
  length.writeUInt32BE(Buffer.byteLength(text));
  const plain = Buffer.concat([randomBytes(16), length, Buffer.from(text + receiver)]);
  const padding = 32 - (plain.length % 32);
  const cipher = createCipheriv("aes-256-cbc", key, key.subarray(0, 16)).setAutoPadding(false);
  return Buffer.concat([cipher.update(plain), cipher.update(Buffer.alloc(padding, padding)), cipher.final()]).toString("base64");
}

const steering = {
  // A request as the service would make it. With `echo`, its check of an address.
  push({ fields, echo, mode = "safe", key, receiver, token = "token", age = 0 }) {
    const [timestamp, nonce] = [String(now() - age), String(randomBytes(4).readUInt32BE())];
    const query = { timestamp, nonce, signature: sign(token, timestamp, nonce) };
    const Encrypt = mode === "plain" ? undefined : encrypt(echo ?? `<xml>${elements(fields)}</xml>`, key, receiver);
    if (Encrypt) query.msg_signature = sign(token, timestamp, nonce, Encrypt);
    if (echo) return { query: { ...query, echostr: Encrypt ?? echo } };
    if (fields.MsgId) budgets.set(fields.FromUserName, 5);
    if (fields.Token?.startsWith("good")) bells.add(fields.Token);
    const outer = { plain: fields, compatible: { ...fields, Encrypt }, safe: { ToUserName: "gh_1", Encrypt } }[mode];
    return { query, body: `<xml>${elements(outer)}</xml>` };
  },
  write(messages) {
    for (const message of messages) {
      log.push({ msgid: `m${log.length}`, open_kfid: "wk1", external_userid: "wm1", send_time: now(), origin: 3, ...message });
      budgets.set(log.at(-1).external_userid, 5);
    }
  },
  store: ({ id, ...file }) => void media.set(id, { ...file, content: Buffer.from(file.content) }),
  lie: ({ path, how }) => void lies.set(path, how),
  expire: () => void generation++,
  pages: (size) => void (pageSize = size),
  seen: () => seen,
};

const token = (isRight, errcode) => (isRight ? { access_token: `access-${generation}`, expires_in: 7200 } : no(errcode));

function send(message, closed, usedUp) {
  const { touser, msgtype, msgid } = message;
  if (!budgets.has(touser)) return no(closed);
  if (!budgets.get(touser)) return no(usedUp);
  const { content, media_id: id } = message[msgtype];
  if (msgtype === "text" ? Buffer.byteLength(content) > 2048 : media.get(id)?.type !== msgtype) return no(content ? 45002 : 40007);
  budgets.set(touser, budgets.get(touser) - 1);
  seen.sent.push([touser, msgtype, content ?? `${media.get(id).name} ${media.get(id).content.toString("hex")}`]);
  return ok({ msgid });
}

const interfaces = {
  stable_token({ grant_type, appid, secret, force_refresh }) {
    if (force_refresh) seen.forced++, generation++;
    return token(grant_type === "client_credential" && appid === "wx1" && secret === "s3cret&", 40125);
  },
  gettoken: (_, query) => token(query.get("corpid") === "ww1" && query.get("corpsecret") === "s3cret&", 40001),
  "message/custom/send": (message) => (message.msgtype === "file" ? no(40008) : send(message, 45015, 45047)),
  "message/template/send"(message) {
    if (message.template_id !== "T1") return no(40037);
    seen.sent.push(message);
    return Buffer.from('{"errcode":0,"errmsg":"ok","msgid":3487542469355618313}'); // More than a double holds.
  },
  "kf/send_msg"(message) {
    if (message.open_kfid !== "wk1") return no(95000);
    return /^[\w-]{1,32}$/.test(message.msgid) ? send(message, 95002, 95001) : no(40058);
  },
  "kf/sync_msg"({ cursor = "c0", token, limit, open_kfid }) {
    if (token !== undefined && !bells.has(token)) return no(95007);
    if (!token) seen.unrung = (seen.unrung ?? 0) + 1;
    if (!open_kfid || limit > 1000 || !/^c\d+$/.test(cursor)) return no(40058);
    const from = Number(cursor.slice(1));
    const to = Math.min(from + Math.min(limit, pageSize), log.length);
    const msg_list = log.slice(from, to).filter((message) => !message.hidden);
    return ok({ msg_list, next_cursor: `c${to}`, has_more: Number(to < log.length) });
  },
  "kf/account/list": () =>
    ok({ account_list: ["wk1", "wk2"].map((id) => ({ open_kfid: id, name: "售后", manage_privilege: id === "wk1" })) }),
  "kf/customer/batchget": ({ external_userid_list: ids }) =>
    ids.length > 100 ? no(40058) : ok({ customer_list: ids.map((id) => ({ external_userid: id, nickname: `客户${id}` })) }),
  async "media/upload"(body, query, request) {
    // Node's reader of forms need not know `filelength`, which WeChat asks for.
    const [whole, length] = /; filelength=(\d+)/.exec(body.toString("latin1"));
    const plain = Buffer.from(body.toString("latin1").replace(whole, ""), "latin1");
    const file = (await new Response(plain, { headers: { "content-type": request.headers["content-type"] } }).formData()).get("media");
    if (file.size !== Number(length) || file.size <= 5) return no(40006);
    if (query.get("type") === "image" && !/\.(png|jpg|gif)$/.test(file.name)) return no(40005);
    const id = `u${media.size}`;
    media.set(id, { type: query.get("type"), name: file.name, content: Buffer.from(await file.arrayBuffer()) });
    return { type: query.get("type"), media_id: id, created_at: now() };
  },
  "media/get"(_, query, request, response) {
    const id = query.get("media_id");
    const file = media.get(id);
    if (!file) return no(40007);
    if (file.isElsewhere) return { video_url: `http://${request.headers.host}/video/${id}` };
    response.setHeader("Content-Disposition", `attachment; filename*=utf-8''${encodeURIComponent(file.name ?? id)}`);
    return file.content;
  },
};

const server = createServer(async (request, response) => {
  const { pathname, searchParams: query } = new URL(request.url, "http://mock");
  const bytes = Buffer.concat(await request.toArray());
  const body = request.headers["content-type"] === "application/json" ? JSON.parse(bytes) : bytes;
  const end = (said) => response.end(Buffer.isBuffer(said) ? said : JSON.stringify(said ?? null));
  const [, room, path] = /^\/([^/]+)\/(.*)/.exec(pathname);
  if (room === "do") return end(steering[path](body));
  if (room === "video") return end(media.get(path).content);
  seen.calls[path] = (seen.calls[path] ?? 0) + 1;
  const lie = lies.get(path)?.shift();
  if (lie === "silence") return;
  if (typeof lie === "number") return end(no(lie, `bad ${query.get("access_token")}`));
  if (lie?.says !== undefined) return response.writeHead(lie.status ?? 200).end(lie.says);
  if (!path.endsWith("token") && query.get("access_token") !== `access-${generation}`) return end(no(42001));
  const said = await interfaces[path](body, query, request, response);
  if (lie === "hang up") request.socket.destroy();
  else end(said);
});
server.listen(0, "127.0.0.1", () => console.log(`listening on http://127.0.0.1:${server.address().port}`));
