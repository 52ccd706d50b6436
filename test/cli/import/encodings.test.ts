import { afterAll, describe, expect, test } from "bun:test";
import { hash } from "node:crypto";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { clientTools } from "../client-tools.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const url = `http://127.0.0.1:${held.use(await startListeners()).httpPort}`;
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

/** Imports under a prefix of its own. */
class Importer {
  readonly prefix = `${crypto.randomUUID()}/`;

  async files(
    files: Record<string, string | Uint8Array>,
    ...flags: string[]
  ): Promise<[code: number, said: string]> {
    const paths: string[] = [];
    for (const [name, contents] of Object.entries(files)) {
      paths.push(`${folder}/${this.prefix}${name}`);
      await Bun.write(`${folder}/${this.prefix}${name}`, contents);
    }
    return await this.stdin(new Uint8Array(0), false, ...paths, ...flags);
  }

  async stdin(input: Uint8Array, isFile: boolean, ...flags: string[]): Promise<[code: number, said: string]> {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
    async function* bytes(): AsyncGenerator<Uint8Array, void> {
      for (let at = 0; at < input.length; at += 4096) yield input.subarray(at, at + 4096);
    }
    const stdin = { ...io.stdin, isFile, bytes };
    const code = await runCli(["import", "--prefix", this.prefix, ...flags], { ...io, stdin }, clientTools);
    return [code, io.written.err() + io.written.out()];
  }

  async payloads(): Promise<string[]> {
    const payloads: string[] = [];
    for await (const { contextId } of client.list({ prefix: this.prefix }))
      for await (const entry of client.get(contextId)) payloads.push(entry.text());
    return payloads;
  }
}

const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const refusal = (line: number): [number, string] => [
  1,
  expect.stringMatching(`line ${line}: the text (is not UTF-8|has a zero byte).*--encoding`),
];

describe("a byte that is not UTF-8, at the end of a long input,", () => {
  const rows = 3000;
  const long = (row: string): Buffer =>
    latin1(row.replace("#", "x".repeat(100)).repeat(rows) + row.replace("#", "\xe9"));
  const jsonLines = long('{"a":"#"}\n');
  const inputs: [name: string, bytes: Buffer][] = [
    ["records.csv", Buffer.concat([latin1("a,b\n"), long("1,#\n")])],
    ["chats.csv", Buffer.concat([latin1("chat_id,role,content\n"), long("1,user,#\n")])],
    ["array.json", Buffer.concat([latin1("[\n"), long('{"a":"#"},\n'), latin1("{}]")])],
  ];

  test.each(inputs)("stores nothing of %s, from a file or a pipe", async (name, bytes) => {
    const importer = new Importer();
    expect(await importer.files({ [name]: bytes })).toEqual(refusal(rows + 2));
    expect(await importer.files({ [`${name}.gz`]: Bun.gzipSync(new Uint8Array(bytes)) })).toEqual(
      refusal(rows + 2),
    );
    expect(await importer.stdin(bytes, false, "--context", "c")).toEqual(refusal(rows + 2));
    expect(await importer.payloads()).toEqual([]);
  });

  test("stores nothing of the files before it", async () => {
    const importer = new Importer();
    expect(await importer.files({ "a.jsonl": "{}\n", "b.jsonl": jsonLines })).toEqual(refusal(rows + 1));
    expect(await importer.payloads()).toEqual([]);
  });

  test.each([true, false])(
    "stores nothing of JSON Lines from standard input that ends (a file: %p)",
    async (isFile) => {
      const importer = new Importer();
      expect(await importer.stdin(jsonLines, isFile, "--context", "c")).toEqual(refusal(rows + 1));
      expect(await importer.payloads()).toEqual([]);
    },
  );
});

test.each([
  ["windows-1251", latin1("a\n\xe4\xe0\n"), 2, "да"],
  ["shift_jis", latin1("a\n\x96\xbe\x93\xfa\n"), 2, "明日"],
  ["utf-16le", Buffer.from("a\nда\n", "utf16le"), 1, "да"],
  ["utf-16be", Buffer.from("a\nда\n", "utf16le").swap16(), 1, "да"],
])("%s is refused until it is named", async (encoding, bytes, line, text) => {
  const importer = new Importer();
  expect(await importer.files({ "t.csv": bytes })).toEqual(refusal(line));
  await importer.files({ "t.csv": bytes }, "--encoding", encoding);
  expect(await importer.payloads()).toEqual([`{"a":"${text}"}`]);
});

test.each([
  ["has no zero in its first eight characters", Buffer.from("Сообщение\nда\n", "utf16le"), 1],
  ["was added to UTF-8", Buffer.concat([latin1("message\nyes\n"), Buffer.from("no\n", "utf16le")]), 3],
])("UTF-16 without a mark that %s is refused", async (_, bytes, line) => {
  const importer = new Importer();
  expect((await importer.files({ "t.csv": bytes }))[1]).toMatch(new RegExp(`line ${line}: .*--encoding`));
  expect(await importer.payloads()).toEqual([]);
});

test("a zero byte in a cell is stored once UTF-8 is named", async () => {
  const importer = new Importer();
  const files = { "t.csv": "message\nyes\0\n" };
  expect((await importer.files(files))[1]).toContain("line 2: the text has a zero byte");
  await importer.files(files, "--encoding", "utf-8");
  expect(await importer.payloads()).toEqual([JSON.stringify({ message: "yes\0" })]);
});

test("text that is not in the named encoding is refused", async () => {
  const [, said] = await new Importer().files({ "t.csv": latin1("a\nb\n\x96\n") }, "--encoding", "shift_jis");
  expect(said).toContain("line 3: the text is not SHIFT_JIS");
});

test("--encoding does not garble a file that reads well without it", async () => {
  const importer = new Importer();
  const text = "name,city\nZoë,Köln\n";
  const garbles = (encoding: string): [number, string] => [
    1,
    expect.stringMatching(`the text is ${encoding}, .* without --encoding`),
  ];
  const western = ["--encoding", "windows-1252"];
  expect(await importer.files({ "a.csv": latin1(text), "b.csv": text }, ...western)).toEqual(
    garbles("UTF-8"),
  );
  expect(await importer.files({ "b.csv": `\ufeff${text}` }, ...western)).toEqual(garbles("UTF-8"));
  const bigEndian = Buffer.from(`\ufeff${text}`, "utf16le").swap16();
  expect(await importer.files({ "b.csv": bigEndian }, "--encoding", "utf-16")).toEqual(garbles("UTF-16BE"));
  expect(await importer.payloads()).toEqual([]);

  await importer.files({ "a.csv": latin1(text), "b.csv": "name,city\nAda,Rome\n" }, ...western);
  expect(await importer.payloads()).toEqual(['{"name":"Zoë","city":"Köln"}', '{"name":"Ada","city":"Rome"}']);
});

test.each(["", "\xef\xbb\xbf"])(
  "--encoding windows-1252 finds the rows that 0.7.0 read so after %j",
  async (mark) => {
    const importer = new Importer();
    const json = '{"name":"José","cost":"€"}';
    const idempotencyKey = `import:${hash("sha256", `t\0${json}\0`).slice(0, 32)}:1`;
    await client.append(`${importer.prefix}t`, "record", json, { idempotencyKey });
    const table = latin1(`${mark}name,cost\nJos\xe9,\x80\n`);
    const [, said] = await importer.files({ "t.csv": table }, "--source", "t", "--encoding", "windows-1252");
    expect(said).toStartWith("0 entries added, 1 already present");
  },
);

describe("a coding agent's transcript", () => {
  const sessionId = "11111111-2222-4333-8444-555555555555";
  const name = `projects/-work/${sessionId}.jsonl`;
  const turn = (uuid: string, content: string): string =>
    `${JSON.stringify({ type: "user", uuid, parentUuid: null, sessionId, cwd: "/work", message: { role: "user", content } })}\n`;

  test.each([
    ["a code page", latin1(turn("a", "yes") + turn("b", "caf\xe9")), 2],
    ["UTF-16 without a mark", Buffer.from(turn("a", "да"), "utf16le"), 1],
  ])("in %s is refused", async (_, bytes, line) => {
    const importer = new Importer();
    expect(await importer.files({ [name]: bytes })).toEqual(refusal(line));
    expect(await importer.payloads()).toEqual([]);
  });

  test("in a code page does not hold up the others", async () => {
    const importer = new Importer();
    const files = { [name]: latin1(turn("a", "caf\xe9")), [name.replace("-work", "-home")]: turn("b", "да") };
    expect(await importer.files(files)).toEqual(refusal(1));
    expect(await importer.payloads()).toEqual([turn("b", "да").trim()]);
  });

  test("in UTF-8 may have a damaged byte", async () => {
    const importer = new Importer();
    const bytes = Buffer.concat([Buffer.from(turn("a", "да")), latin1(turn("b", "x\xff"))]);
    expect(await importer.files({ [name]: bytes })).toEqual([0, expect.stringContaining("line 2: damaged")]);
    expect(await importer.payloads()).toEqual([turn("a", "да").trim(), turn("b", "x\ufffd").trim()]);
  });

  test("may have lines that were cut within a character", async () => {
    const importer = new Importer();
    const torn = Buffer.from(turn("b", "明日")).subarray(0, -5);
    const bytes = Buffer.concat([
      Buffer.from(turn("a", "да")),
      torn,
      Buffer.from(`\n${turn("c", "نعم")}`),
      torn,
    ]);
    expect(await importer.files({ [name]: bytes })).toEqual([0, expect.stringContaining("3 entries added")]);
  });
});
