import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { oldestGo } from "../../../scripts/steps/go-programs.ts";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { sizedLimitMs } from "../../support/sized.ts";
import { type Authority, hasOpenssl, startAuthority } from "../../support/timestamp-authority.ts";
import { until } from "../../support/until.ts";
import { startWitnessedLedger, type WitnessedLedger } from "../../support/witnessed-ledger.ts";
import {
  buildChecker,
  carried,
  type Check,
  cli,
  type Edits,
  filesOf,
  forged,
  hasGo,
  reseal,
  run,
  type Said,
} from "./folders.ts";
import { startOperator, type Story } from "./two-faced-operator.ts";

setDefaultTimeout(sizedLimitMs(120_000));

const stack = new AsyncDisposableStack();
const { path: scratch } = stack.use(temporaryDirectory());
let plain: ServerProcess;
let check: Check;
beforeAll(async () => {
  plain = stack.use(await startServerProcess());
  if (hasGo) check = await buildChecker();
});
afterAll(() => stack.disposeAsync());

const newPath = (): string => `${scratch}/${crypto.randomUUID()}`;
const said = (code: number, part: string): Said => ({ code, text: expect.stringContaining(part) as string });
const textOf = (folder: string, name: string): string => readFileSync(`${folder}/${name}`, "utf8");

async function fill(
  url: string,
  contextId: string,
  payloads: readonly (string | Uint8Array)[],
): Promise<void> {
  const client = createLedgerClient({ url });
  for (const payload of payloads) await client.append(contextId, { key: "facts", payload });
}

async function exported(url: string, contextId: string, ...flags: string[]): Promise<string> {
  const folder = newPath();
  expect(await cli(url, "export", contextId, folder, ...flags)).toEqual(said(0, "root"));
  return folder;
}

describe("export", () => {
  beforeAll(() => fill(plain.url, "demo", ["one", "=1+1", "a;=2\n@b", Uint8Array.of(255)]));

  test("says that the operator alone has signed, and fills an empty directory", async () => {
    const folder = newPath();
    mkdirSync(folder);
    expect(await cli(plain.url, "export", "demo", folder)).toEqual(said(0, "signed by the operator alone"));
    const lines = textOf(folder, "entries.jsonl").trimEnd().split("\n");
    expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
      { sequence: 1, key: "facts", text: "one" },
      { text: "=1+1" },
      { text: "a;=2\n@b" },
      { payload: "/w==" },
    ]);
    expect(textOf(folder, "entries.csv")).toContain(`,text,"'=1+1",`);
    expect(textOf(folder, "entries.csv")).toContain(`,text,"'a;'=2\\n@b",`);
    expect(
      await cli(plain.url, "verify", `${folder}/proof.tlog-proof`, "--policy", `${folder}/policy`),
    ).toEqual(said(0, "demo"));
  });

  test("prints JSON", async () => {
    const directory = newPath();
    const { text } = await cli(plain.url, "export", "demo", directory, "--json", "--with-node-log");
    expect(JSON.parse(text)).toMatchObject({
      directory,
      entries: "4",
      erased: "0",
      cosigners: [],
      supersededHeads: "0",
    });
  });

  test("touches nothing that is there, and leaves nothing when it fails", async () => {
    const folder = await exported(plain.url, "demo");
    const before = filesOf(folder);
    expect(await cli(plain.url, "export", "demo", folder)).toEqual(said(1, "is not empty"));
    expect(await cli(plain.url, "export", "demo", `${folder}/policy`)).toEqual(said(1, "cannot write"));
    expect(await cli(plain.url, "export", "demo", "-")).toEqual(said(2, "is a folder"));
    expect(filesOf(folder)).toEqual(before);
    const empty = newPath();
    expect(await cli(plain.url, "export", "nothing", empty)).toEqual(said(1, "nothing"));
    expect(existsSync(empty)).toBe(false);
    mkdirSync(empty);
    expect((await cli(plain.url, "export", "nothing", empty)).code).toBe(1);
    expect(readdirSync(empty)).toEqual([]);
  });

  const otherRoot = new Uint8Array(32);
  const twice: Story["heads"] = (head) => [head, head];
  const contradicting: Story["heads"] = (head) => [head, { ...head, size: 3, root: otherRoot }];
  test.each<[string, Story, string]>([
    ["a second history", { heads: contradicting }, "has a second history"],
    ["a longer history", { heads: (head) => [head, { ...head, size: 5 }] }, "signed 5 entries, and sent 4"],
    [
      "a later generation",
      { heads: (head) => [head, { ...head, generation: 2, root: otherRoot }] },
      "second history",
    ],
    ["the log of another node", { heads: twice, node: "other" }, "signed by the node two-faced"],
    [
      "other records",
      { heads: twice, bundle: (bytes) => new Response(bytes.slice(0, bytes.length / 2)) },
      "root that was signed",
    ],
    [
      "a refusal",
      { heads: twice, bundle: () => new Response("no", { status: 403 }) },
      "needs the scope read:*",
    ],
  ])("with the log of logs fails at %s", async (_, story, words) => {
    await using operator = startOperator(plain.url, story);
    const folder = newPath();
    expect(await cli(operator.url, "export", "demo", folder, "--with-node-log")).toEqual(said(1, words));
    expect(existsSync(folder)).toBe(false);
  });

  test("fails if an entry is erased after the proof was made", async () => {
    await fill(plain.url, "raced", ["one", "two"]);
    await using operator = startOperator(plain.url, {
      heads: twice,
      meanwhile: () => cli(plain.url, "erase", "raced@1"),
    });
    expect(await cli(operator.url, "export", "raced", newPath())).toEqual(said(1, "export again"));
  });

  describe.skipIf(!hasGo)("and its checker (needs go)", () => {
    test("find a second history", async () => {
      await using operator = startOperator(plain.url, { heads: contradicting });
      const folder = await exported(operator.url, "demo");
      expect(await check(folder)).toEqual(said(0, "ask for an export --with-node-log"));
      writeFileSync(`${folder}/node-log.jsonl`, operator.nodeLog());
      reseal(folder);
      expect(await check(folder)).toEqual(said(1, "line 2 of node-log.jsonl has a second history"));
    });

    test("tell of an earlier generation", async () => {
      await using operator = startOperator(plain.url, {
        heads: (head) => [
          { ...head, generation: 2 },
          { ...head, size: 9, root: otherRoot },
        ],
      });
      const folder = newPath();
      expect(await cli(operator.url, "export", "demo", folder, "--with-node-log")).toEqual(
        said(0, "1 record of an earlier generation"),
      );
      expect(await check(folder)).toEqual(said(1, "no beginning of these entries: 1"));
      expect(await check(folder, "--accept-generation", "2")).toEqual(said(0, "You have accepted that"));
    });

    test("and verify fail at a generation above that of the log, until the auditor accepts that one", async () => {
      const generation = 1_766_289_180_123;
      await using operator = startOperator(plain.url, { heads: (head) => [{ ...head, generation }, head] });
      const folder = newPath();
      const advice = `--accept-generation ${generation}`;
      expect(await cli(operator.url, "export", "demo", folder)).toEqual(said(0, advice));
      const evidence = [`${folder}/proof.tlog-proof`, "--policy", `${folder}/policy`];
      for (const flags of [[], ["--accept-generation", String(generation + 1)]]) {
        expect(await check(folder, ...flags)).toEqual(said(1, advice));
        expect(await cli(plain.url, "verify", ...evidence, ...flags)).toEqual(said(1, advice));
      }
      expect(await check(folder, ...advice.split(" "))).toEqual(said(0, `, generation ${generation}, by`));
      expect(await cli(plain.url, "verify", ...evidence, ...advice.split(" "))).toEqual(
        said(0, "not proven\tthat the context never had other entries"),
      );
    });

    test("and verify name the first generation too", async () => {
      const folder = await exported(plain.url, "demo");
      expect(await check(folder)).toEqual(said(0, ", generation 1"));
      const evidence = [`${folder}/proof.tlog-proof`, "--policy", `${folder}/policy`];
      expect(await cli(plain.url, "verify", ...evidence)).toEqual(said(0, "generation\t1\n"));
    });

    test("go on to the last state that the log of logs has", async () => {
      await fill(plain.url, "grows", ["one", "two", "three"]);
      let later = { size: 0, root: otherRoot as Uint8Array };
      await using operator = startOperator(plain.url, {
        meanwhile: async () => {
          await fill(plain.url, "grows", ["four"]);
          const { root } = JSON.parse((await cli(plain.url, "checkpoint", "grows", "--json")).text) as {
            root: string;
          };
          later = { size: 4, root: Uint8Array.fromBase64(root) };
        },
        heads: (head) => [head, { ...head, ...later }],
      });
      const folder = await exported(operator.url, "grows", "--with-node-log");
      expect(await check(folder)).toEqual(said(0, "OK: entries 1 to 4"));
      rmSync(`${folder}/node-log.jsonl`);
      reseal(folder);
      expect(await check(folder)).toEqual(said(1, "4 entries, and 3 were signed"));
    });

    releaseTest("agree on every character, on long cells, and on the order of metadata", async () => {
      const all = Array.from({ length: 0x110000 }, (_, point) => point)
        .filter(
          (point) =>
            point > 0 && (point < 0xd800 || point > 0xdfff) && (point < 0x20000 || point >> 12 === 0xe0),
        )
        .map((point) => String.fromCodePoint(point));
      const pieces = Array.from({ length: Math.ceil(all.length / 10_000) }, (_, at) =>
        all.slice(at * 10_000, (at + 1) * 10_000).join(""),
      );
      const long = [15_000, 15_001].flatMap((count) => ["😀".repeat(count), '"'.repeat(count)]);
      const contextId = 'ü/"odd" @2';
      await fill(plain.url, contextId, [
        ...pieces,
        ...long,
        "",
        "\0",
        "\u{FEFF}x",
        ';;=; "+;-1',
        "\u{1}".repeat(4 * 1024 * 1024),
      ]);
      const metadata = { 10: "a", 9: '"', "😀": "<&>", "\u{FFFD}": "\\", "a;=b": "" };
      await createLedgerClient({ url: plain.url }).append(contextId, { key: "-k", payload: "x", metadata });
      expect(await check(await exported(plain.url, contextId, "--with-node-log"))).toEqual(said(0, "OK"));
    });

    test("read a log of logs of several bundles, and erasures that overlap", async () => {
      await Promise.all(Array.from({ length: 300 }, (_, at) => fill(plain.url, `many/${at}`, ["x"])));
      for (let round = 0; round < 3; round += 1) {
        await fill(plain.url, "erased", ["a", "b", "c"]);
        await exported(plain.url, "erased");
      }
      for (const [from, to] of [
        [4, 4],
        [2, 6],
        [8, 11],
        [1, 1],
      ])
        expect((await cli(plain.url, "erase", "erased", "--from", `${from}`, "--to", `${to}`)).code).toBe(0);
      expect(await check(await exported(plain.url, "erased", "--with-node-log"))).toEqual(
        said(0, "erased entries said: 8,"),
      );
    });
  });
});

describe.skipIf(!hasGo || !hasOpenssl)("a folder with a witness and a stamp (needs go and openssl)", () => {
  let authority: Authority;
  let ledger: WitnessedLedger;
  let folder: string;
  let own: string[];
  beforeAll(async () => {
    authority = stack.use(
      await startAuthority({
        accuracy: "secs:1, millisecs:500",
        intermediates: ["basicConstraints=critical,CA:true"],
      }),
    );
    ledger = stack.use(
      await startWitnessedLedger(["--timestamp-url", authority.url, "--timestamp-interval-ms", "200"]),
    );
    own = ["--policy", `${ledger.folder}/policy`, "--timestamp-ca", authority.caFile];
    await fill(ledger.server.url, "demo", ["pay 100", "secret", "third"]);
    await ledger.run("erase", "demo@2");
    await until("an export has a stamp", async () => {
      folder = newPath();
      expect(await ledger.run("export", "demo", folder, "--with-node-log")).toMatchObject({
        code: 0,
        stdout: expect.stringContaining("cosigned by outsider") as string,
      });
      return existsSync(`${folder}/stamp.tsr`);
    });
  });

  test.skipIf(!existsSync(oldestGo))(
    "passes its script with the oldest Go that it names (needs Go 1.19)",
    async () => {
      const path = `PATH=${dirname(oldestGo)}:${process.env["PATH"]}`;
      expect(readFileSync(`${folder}/README.txt`, "utf8")).toContain("Go 1.19 or later");
      expect(await run(["env", "-u", "GOROOT", path, "sh", "check.sh", "."], folder)).toEqual(
        said(0, "checker is the folder's own"),
      );
    },
  );

  test("passes its script, which says whose policy and checker were used", async () => {
    const alone = await run(["sh", "check.sh", "."], folder);
    for (const words of [
      "policy is the folder's own",
      "checker is the folder's own",
      "the time of the stamp",
    ])
      expect(alone).toEqual(said(0, words));
    const trusted = await run(["sh", `${carried}/check.sh`, folder, ...own]);
    for (const words of [
      "shown to outsider",
      "entries 1 to 4 existed before",
      "no second history of generation 1",
    ])
      expect(trusted).toEqual(said(0, words));
    expect(trusted.text).not.toContain("WARNING");
    expect(textOf(folder, "entries.jsonl")).not.toContain("secret");
  });

  test("fails with other keys, another authority, or without the witness", async () => {
    await using other = await startAuthority();
    expect(await check(folder, "--timestamp-ca", other.caFile)).toEqual(said(1, "OpenSSL does not accept"));
    expect(await check(folder, "--policy", "")).toEqual(said(1, "--policy is empty"));
    await fill(plain.url, "demo", ["pay 900"]);
    const foreign = await exported(plain.url, "demo");
    expect(await check(foreign, ...own)).toEqual(said(1, "no key"));
    expect(await check(foreign, "--timestamp-ca", other.caFile)).toEqual(said(1, "has no stamp"));
    expect(await check(await exported(ledger.server.url, "demo", "--unwitnessed"), ...own)).toEqual(
      said(1, "quorum outsider"),
    );
  });

  /** Changes one byte at a time, and returns the places at which `passes`. */
  async function unnoticed(
    copy: string,
    name: string,
    places: number,
    passes: () => Promise<Said>,
  ): Promise<string[]> {
    const bytes = readFileSync(`${copy}/${name}`);
    const step = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 1 : Math.ceil(bytes.length / places);
    const found: string[] = [];
    for (let at = bytes.length - 1; at >= 0; at -= step) {
      writeFileSync(
        `${copy}/${name}`,
        bytes.map((byte, index) => (index === at ? byte ^ (at % 2 === 0 ? 1 : 32) : byte)),
      );
      if ((await passes()).code === 0) found.push(`${name}:${at}`);
    }
    writeFileSync(`${copy}/${name}`, bytes);
    return found;
  }

  test("shows one changed byte in any file", async () => {
    const copy = forged(folder, {});
    for (const name of filesOf(copy))
      expect(await unnoticed(copy, name, name === "SHA256SUMS" ? 100 : 5, () => check(copy))).toEqual([]);
    // Only its comment: a script with any other byte changed may do anything when it runs.
    const script = readFileSync(`${copy}/check.sh`, "utf8");
    writeFileSync(`${copy}/check.sh`, script.replace("# Checks", "# checks"));
    expect(await run(["sh", "check.sh", "."], copy)).toEqual(said(1, "not as SHA256SUMS describes it"));
    writeFileSync(`${copy}/check.sh`, script);
    writeFileSync(`${copy}/more.csv`, "");
    expect(await check(copy)).toEqual(said(1, "more.csv does not belong"));
  });

  releaseTest("shows one changed byte of the evidence, also with new sums", async () => {
    const copy = forged(folder, {});
    const resealed = (): Promise<Said> => {
      reseal(copy);
      return check(copy, ...own);
    };
    for (const name of filesOf(copy).filter((each) =>
      /^(?:entries|node-log|proof|stamp|checkpoint)/.test(each),
    ))
      expect(await unnoticed(copy, name, 30, resealed)).toEqual([]);
  });

  const both = (edit: (text: string) => string): Edits => ({ "entries.jsonl": edit, "entries.csv": edit });
  test.each<[string, Edits, string]>([
    ["edits an entry", both((text) => text.replace("pay 100", "pay 900")), "entry 1 does not have its hash"],
    [
      "edits the spreadsheet",
      { "entries.csv": (text) => text.replace("pay 100", "pay 900") },
      "does not show entry 1",
    ],
    ["adds a row", { "entries.csv": (text) => `${text}5\r\n` }, "goes on after"],
    [
      "gives a field twice",
      { "entries.jsonl": (text) => text.replace('"text"', '"text":"pay 900","text"') },
      "not as it was written",
    ],
    ["drops the last entry", both((text) => text.replace(/[^\n]+\n$/, "")), "no entry records that"],
    [
      "changes the hash of an erased entry",
      both((text) => text.replace(/(erased\W+(?:true\W+hash\W+)?)[0-9a-f]{64}/, `$1${"a".repeat(64)}`)),
      "root that was signed",
    ],
    [
      "passes an entry off as erased",
      {
        "entries.jsonl": (text) => text.replace(/(?<="sequence":3,).*(?="hash")/, '"erased":true,'),
        "entries.csv": (text) => text.replace(/^3,.*,/m, "3,,,,,erased,,,"),
      },
      "entry 3 is shown as erased",
    ],
    [
      "drops a head record",
      { "node-log.jsonl": (text) => text.replace(/[^\n]+\n$/, "") },
      "not the log that was signed",
    ],
  ])("shows a forger who %s and writes new sums", async (_, edits, words) => {
    expect(await check(forged(folder, edits), ...own)).toEqual(said(1, words));
  });
});
