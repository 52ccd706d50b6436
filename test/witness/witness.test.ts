/** The executable as a witness of logs that the tests sign. */

import { afterAll, expect, test } from "bun:test";
import { createHash } from "node:crypto";
import { mkdir, rm, stat } from "node:fs/promises";
import { checkQuorum } from "../../src/client/cosigners.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { rawPublicKey } from "../../src/record/proofs/keys/ed25519.ts";
import { formatAddCheckpoint } from "../../src/core/tlog/add-checkpoint.ts";
import { parsePolicy } from "../../src/core/tlog/policy.ts";
import { formatVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import {
  growthOf,
  rootOf,
  sampleCheckpoint,
  sampleKey,
  sampleRecord,
  signNote,
} from "../proofs/tlog/sample-log.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { witnessLine } from "../support/witnessed-ledger.ts";

const hasher = await loadHasher();
const key = sampleKey(1);
const keyOf = (name: string): string => formatVerifierKey(name, rawPublicKey(key), hasher);
const records = Array.from({ length: 20 }, (_, at) => sampleRecord(at + 1));
const forked = records.with(1, sampleRecord(99));
const hashOf = (origin: string): string => createHash("sha256").update(origin).digest("hex");

const folder = temporaryDirectory();
const logs = `${folder.path}/logs`;
const known = ["statuses", "race", "kept", "unwritable"].map(keyOf);
await Bun.write(
  logs,
  `\u{FEFF}# saved on Windows\r\n${known.join("\r\n")}\r\n${keyOf("other.example")} a log with spaces\r\n`,
);
const flags = ["--witness-logs", logs, "--auth", "always"];
const server = await startServerProcess({ flags });
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

function request(origin: string, oldSize: number, size: number, history = records): string {
  const tree = history.slice(0, size);
  const hashes = oldSize === 0 || oldSize > size ? [] : growthOf(tree, oldSize);
  return formatAddCheckpoint({ oldSize, hashes, note: sampleCheckpoint(tree, [key], origin) });
}

function send(body: string | Uint8Array, url = server.url): Promise<Response> {
  return fetch(`${url}/add-checkpoint`, { method: "POST", body });
}

test("each request gets the status of the specification, without a token", async () => {
  const origin = "statuses";
  const hash = `${"A".repeat(43)}=\n`;
  const byStranger = sampleCheckpoint(records.slice(0, 3), [sampleKey(2)], origin);
  const cases: [what: string, body: string | Uint8Array, status: number][] = [
    ["an empty tree with a root", `old 0\n\n${signNote(`${origin}\n0\n${hash}`, origin, [key])}`, 422],
    ["an empty tree", request(origin, 0, 0), 200],
    ["a proof from nothing", request(origin, 0, 3).replace("\n", `\n${hash}`), 422],
    ["the first", request(origin, 0, 3), 200],
    ["the same again", request(origin, 3, 3), 200],
    ["an unknown log", request("unknown", 0, 3), 404],
    ["another key", `old 3\n\n${byStranger}`, 403],
    ["a changed text", request(origin, 3, 5).replace("\n5\n", "\n6\n"), 403],
    ["a signature that is no base64", request(origin, 3, 5).replace(/=\n$/, "!\n"), 403],
    ["a smaller tree", request(origin, 3, 2), 400],
    ["a wrong old size", request(origin, 2, 5), 409],
    ["a fork of the same size", request(origin, 3, 3, forked), 422],
    ["a larger fork", request(origin, 3, 5, forked), 422],
    ["no proof", request(origin, 0, 5).replace("old 0", "old 3"), 422],
    ["64 hashes", request(origin, 0, 5).replace("old 0\n", `old 3\n${hash.repeat(64)}`), 400],
    ["other line ends", request(origin, 3, 5).replaceAll("\n", "\r\n"), 400],
    ["nothing", "", 400],
    ["no text", new Uint8Array([0xff, 0xfe]), 400],
    ["too much", "x".repeat(1_000_000), 413],
    ["growth", request(origin, 3, 5), 200],
  ];
  for (const [what, body, status] of cases) expect([what, (await send(body)).status]).toEqual([what, status]);
  const conflict = await send(request(origin, 0, 9));
  expect([conflict.headers.get("content-type"), await conflict.text()]).toEqual(["text/x.tlog.size", "5\n"]);
  await until("the fork is logged", () =>
    server.stderr().includes("not shown to extend what this witness cosigned"),
  );
});

test("a log of others may have spaces in its origin, further lines, and further signatures", async () => {
  const text = `a log with spaces\n2\n${rootOf(records.slice(0, 2)).toBase64()}\nfurther\n`;
  const note = signNote(text, "other.example", [sampleKey(2), key]);
  const line = await (await send(`old 0\n\n${note}`)).text();
  const policy = parsePolicy(`${await witnessLine("w", server.url)}quorum w\n`, hasher);
  const [cosigner] = await checkQuorum(note + line, policy);
  expect(Math.abs(Date.now() - Number(cosigner?.time))).toBeLessThan(120_000);
  const served = await fetch(`${server.url}/witness/${hashOf("a log with spaces")}/checkpoint`);
  expect(await served.text()).toBe(signNote(text, "other.example", [key]) + line);
});

test("of requests from one size that race, one is cosigned", async () => {
  const answers = await Promise.all(records.map((_, at) => send(request("race", 0, at + 1))));
  expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([
    200,
    ...Array<number>(19).fill(409),
  ]);
});

test("what was answered outlives kill -9, and so does the key, which is not that of the node", async () => {
  const data = `${folder.path}/killed`;
  await using first = await startServerProcess({ data, flags });
  const vkey = await (await fetch(`${first.url}/witness/vkey`)).text();
  expect((await send(request("kept", 0, 7), first.url)).status).toBe(200);
  await first.kill();
  await using second = await startServerProcess({ data, flags });
  expect(await (await send(request("kept", 0, 9, forked), second.url)).text()).toBe("7\n");
  expect(second.stdout()).toContain(vkey);
  expect((await runExecutable(["key", "--data", data])).stdout).not.toContain(vkey.slice(-30));
});

test("a request that is sent again writes nothing, and a state that is deleted does not begin anew", async () => {
  await using witness = await startServerProcess({ flags });
  const written = async (): Promise<number> =>
    (await stat(`${witness.data}/witness/log-${hashOf("kept")}`)).ino;
  await send(request("kept", 0, 7), witness.url);
  const before = await written();
  expect([(await send(request("kept", 7, 7), witness.url)).status, await written()]).toEqual([200, before]);
  await rm(`${witness.data}/witness`, { recursive: true });
  for (const [origin, status] of [
    ["kept", 409],
    ["race", 503],
  ] as const)
    expect((await send(request(origin, 0, 3, forked), witness.url)).status).toBe(status);
});

test("nothing is cosigned that cannot be stored", async () => {
  await mkdir(`${server.data}/witness/log-${hashOf("unwritable")}.new`);
  const answer = await send(request("unwritable", 0, 3));
  expect([answer.status, await answer.text()]).toEqual([503, expect.not.stringContaining("—")]);
  await until("the log tells it", () => server.stderr().includes("unwritable is not cosigned"));
});

test("a log that is added to the file is cosigned without a restart", async () => {
  await Bun.write(logs, `${await Bun.file(logs).text()}${keyOf("later")}\n`);
  await until("it is known", async () => (await send(request("later", 0, 1))).status === 200);
});

const publicFile = process.env["CONVERGE_LEDGER_TEST_LITEWITNESS"];

test.skipIf(publicFile === undefined)(
  "the requests of litewitness (needs CONVERGE_LEDGER_TEST_LITEWITNESS, the path of its testdata/litewitness.txt)",
  async () => {
    const script = await Bun.file(publicFile ?? "").text();
    const publicKey = Uint8Array.fromHex(/add-sigsum-log -key=(\w+)/.exec(script)?.[1] ?? "");
    const origin = `sigsum.org/v1/tree/${hasher.sha256(publicKey).toHex()}`;
    await Bun.write(`${logs}-public`, `${formatVerifierKey(origin, publicKey, hasher)}\n`);
    await using witness = await startServerProcess({ flags: ["--witness-logs", `${logs}-public`] });
    const requests = [...script.matchAll(/```\n([^`]+)```\nHTTP (\d+)\n\[Asserts\]\nbody \S+ "(.*)"/g)];
    expect(requests).toHaveLength(9);
    for (const [, body = "", status, said = ""] of requests) {
      const answer = await send(body, witness.url);
      // The specification has since changed this status from 403.
      expect(answer.status).toBe(said === "unknown log" ? 404 : Number(status));
      expect(await answer.text()).toContain(said.replace("example.com/witness", "").replace("\\n", "\n"));
    }
  },
);
