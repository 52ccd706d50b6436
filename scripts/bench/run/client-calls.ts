/**
 * Under Node: makes the same calls with the client and with bare `node:http`, in alternation, and prints the microseconds of processor
 * time for one call in each round. Arguments: the address, `append` or `last`, and the calls in flight.
 *
 * @module
 */

import { Agent, request } from "node:http";
import { createLedgerClient } from "../../../src/client/index.ts";

const [url = "", kind, inFlight] = process.argv.slice(2);
/** Appends that come one by one each wait for the disk. */
const callsPerRound = kind === "append" && inFlight === "1" ? 700 : 2000;
const warmRounds = 2;
const rounds = 5;
const contexts = 500;
const message = { role: "assistant", content: "word ".repeat(140) };
const ledger = createLedgerClient({ url });
const agent = new Agent({ keepAlive: true });

/** A protobuf field with a text of less than 16 KiB. */
function field(number: number, text: string): Buffer[] {
  const bytes = Buffer.from(text);
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length % 128) + 128, bytes.length >> 7];
  return [Buffer.from([number * 8 + 2, ...length]), bytes];
}

function post(method: string, fields: readonly Buffer[]): Promise<Buffer> {
  const options = { agent, method: "POST", headers: { "content-type": "application/proto" } };
  return new Promise((resolve, reject) => {
    request(`${url}/converge.context.v1.ContextService/${method}`, options, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => {
        if (response.statusCode === 200) resolve(Buffer.concat(chunks));
        else reject(new Error(`${method} answered ${response.statusCode}`));
      });
    })
      .on("error", reject)
      .end(Buffer.concat(fields));
  });
}

type Call = (context: string) => Promise<unknown>;

const appends: readonly [ours: Call, bare: Call] = [
  (context) => ledger.append(context, "message", message),
  (context) =>
    post("Append", [
      ...field(1, context),
      ...field(2, "message"),
      ...field(3, JSON.stringify(message)),
      ...field(6, crypto.randomUUID()),
    ]),
];
const newestOne = Buffer.from([0x20, 1, 0x48, 1]);
const reads: readonly [ours: Call, bare: Call] = [
  (context) => ledger.last(context, { limit: 1 }),
  (context) => post("Get", [...field(1, context), newestOne]),
];

async function microsOf(call: Call): Promise<number> {
  let begun = 0;
  const before = process.cpuUsage();
  const lane = async (): Promise<void> => {
    while (begun < callsPerRound) await call(`threads/${begun++ % contexts}`);
  };
  await Promise.all(Array.from({ length: Number(inFlight) }, lane));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / callsPerRound;
}

const [ours, bare] = kind === "append" ? appends : reads;
const measured: [ours: number, bare: number][] = [];
for (let round = 0; round < warmRounds + rounds; round++)
  measured.push([await microsOf(ours), await microsOf(bare)]);
console.log(JSON.stringify(measured.slice(warmRounds)));
