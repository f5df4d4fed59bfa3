// A mail server for browser tests: Dovecot serves the mailbox and takes submissions, and relays them to a sink here.

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { until } from "../../../client/dist/test/cluster.js";

export const ADDRESS = "help@example.org";
const PASSWORD = "password";
const [IMAP_PORT, SUBMISSION_PORT, SINK_PORT] = [8143, 8587, 8025];

export interface SentMail {
  recipients: string[];
  /** Unfolded, and with quoted-printable line breaks removed. */
  raw: string;
  header: (name: string) => string | undefined;
}

export class MailServer {
  private readonly folder = mkdtempSync(join(tmpdir(), "tandem-mail-"));
  private readonly sink: Server = createServer((socket) => this.serve(socket));
  private readonly unread: SentMail[] = [];
  private dovecot: ChildProcess | undefined;
  private delivered = 0;

  constructor(private readonly host: string) {}

  /** The keys of a channel for this mailbox. */
  channel(): string {
    return `secret = "${PASSWORD}"
[channel.mail]
address = "${ADDRESS}"
imap_host = "${this.host}"
imap_port = ${IMAP_PORT}
imap_security = "plain"
smtp_host = "${this.host}"
smtp_port = ${SUBMISSION_PORT}
smtp_security = "plain"
first_days = 1`;
  }

  async start(): Promise<void> {
    for (const name of ["", "mail", "mail/new", "mail/cur", "mail/tmp"]) {
      mkdirSync(join(this.folder, name), { recursive: true });
      chmodSync(join(this.folder, name), 0o777);
    }
    writeFileSync(join(this.folder, "users"), `${ADDRESS}:{PLAIN}${PASSWORD}\n`);
    writeFileSync(join(this.folder, "conf"), this.configuration());
    this.sink.listen(SINK_PORT, this.host);
    this.dovecot = spawn("/usr/sbin/dovecot", ["-F", "-c", join(this.folder, "conf")], { stdio: "inherit" });
    const log = join(this.folder, "log");
    await until("Dovecot starts", () => existsSync(log) && readFileSync(log, "utf8").includes("starting up"));
  }

  async stop(): Promise<void> {
    this.sink.close();
    if (this.dovecot?.kill()) await once(this.dovecot, "exit");
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  /** A mail arrives in the mailbox. */
  deliver(headers: Record<string, string | undefined>, body: string): void {
    const name = `${1_000_000_000 + ++this.delivered}.test`;
    const all = { To: ADDRESS, "Message-ID": `<${name}@example.com>`, ...headers };
    const lines = Object.entries(all).map(([key, value]) => `${key}: ${value}\n`);
    const draft = join(this.folder, name);
    writeFileSync(draft, `${lines.join("")}\n${body}\n`.replaceAll("\n", "\r\n"));
    chmodSync(draft, 0o666);
    renameSync(draft, join(this.folder, "mail/new", name));
  }

  /** Waits for the next mail to this address. */
  async next(recipient: string): Promise<SentMail> {
    const place = (): number => this.unread.findIndex(({ recipients }) => recipients.includes(recipient));
    await until(`a mail is sent to ${recipient}`, () => place() >= 0);
    return this.unread.splice(place(), 1)[0]!;
  }

  /** Takes every mail, except those to `nobody@`. */
  private serve(socket: Socket): void {
    let recipients: string[] = [];
    let data: string[] | undefined;
    const answer = (line: string): string | undefined => {
      if (data && line !== ".") return void data.push(line);
      if (data) {
        const raw = data.join("\n").replace(/=\n|\n(?=[ \t])/g, "");
        this.unread.push({ recipients, raw, header: (name) => new RegExp(`^${name}: (.*)`, "im").exec(raw)?.[1] });
      }
      data = line === "DATA" ? [] : undefined;
      if (line.startsWith("MAIL FROM")) recipients = [];
      if (line.startsWith("RCPT TO:<nobody@")) return "550 5.1.1 No such user";
      if (line.startsWith("RCPT TO:<")) recipients.push(line.slice("RCPT TO:<".length, line.indexOf(">")));
      return data ? "354 go on" : line === "QUIT" ? "221 bye" : "250 ok";
    };
    socket.write("220 ready\r\n");
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on("error", () => socket.destroy());
    lines.on("line", (line) => {
      const reply = answer(line);
      if (reply) socket.write(`${reply}\r\n`);
    });
  }

  private configuration(): string {
    const { folder, host } = this;
    const own = (flag: string): string => execFileSync("id", [flag], { encoding: "utf8" }).trim();
    const [user, group] = own("-u") === "0" ? ["nobody", "nogroup"] : [own("-un"), own("-gn")];
    return `base_dir = ${folder}/run
      state_dir = ${folder}/state
      log_path = ${folder}/log
      listen = ${host}
      hostname = mail.example.org
      protocols = imap submission
      default_login_user = ${user}
      default_internal_user = ${user}
      default_internal_group = ${group}
      first_valid_uid = 1
      ssl = no
      disable_plaintext_auth = no
      mail_location = maildir:${folder}/mail
      mail_fsync = never
      mailbox_idle_check_interval = 1s
      submission_relay_host = ${host}
      submission_relay_port = ${SINK_PORT}
      passdb {\n driver = passwd-file\n args = ${folder}/users\n }
      userdb {\n driver = static\n args = uid=${user} gid=${group} home=${folder}/mail\n }
      service anvil {\n chroot =\n }
      service imap-login {\n chroot =\n inet_listener imap {\n port = ${IMAP_PORT}\n }\n }
      service submission-login {\n chroot =\n inet_listener submission {\n port = ${SUBMISSION_PORT}\n }\n }\n`;
  }
}
