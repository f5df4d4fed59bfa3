// An SMS centre made of the package `smpp`, which a test plays: it prints its port and then each PDU as a line of JSON,
// and sends each line that it reads. It decides nothing, and ends with its input.
const smpp = require("smpp");
const readline = require("node:readline");

const [key, cert] = process.argv.slice(2);
const say = (value) => console.log(JSON.stringify(value));
// A list of numbers stands for bytes.
const bytes = (_, value) => (Array.isArray(value) ? Buffer.from(value) : value);

let session;
const server = smpp.createServer(key ? { key, cert } : {}, (next) => {
  session = next;
  next.on("error", () => {});
  next.on("pdu", (pdu) => {
    const udh = pdu.short_message?.udh?.flatMap((element) => [...element]);
    say({ ...pdu, text: pdu.short_message?.message, udh });
  });
});
server.listen(0, "127.0.0.1", () => say(server.address().port));

readline
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const { command, raw, ...fields } = JSON.parse(line, bytes);
    if (command === "hang_up") session.socket.destroy();
    else session.socket.write(raw ?? new smpp.PDU(command, fields).toBuffer());
  })
  .on("close", () => process.exit());
