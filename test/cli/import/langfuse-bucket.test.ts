import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../../src/cli/cli.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { clientTools } from "../client-tools.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(await startServerProcess({ data: `${folder}/data` }));
afterAll(() => held.disposeAsync());

/** Returns all output, and then the exit code. */
async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  const code = await runCli(args, io, clientTools);
  return `${io.written.err()}${io.written.out()}exit ${code}`;
}

const run = "2026-02-01T00-00-00";
const time = "2026-01-01 10:00:00.000000";
const manifest = { version: 1, exportSource: "EVENTS", window: {}, tables: ["scores"], files: [] };

function observation(user: string, own: object = { tags: ["web"], trace_name: "answer" }): object {
  return {
    id: `call-${user}`,
    trace_id: `trace-${user}`,
    type: "GENERATION",
    start_time: time,
    input: JSON.stringify([{ role: "user", content: "Где мой заказ?" }]),
    output: JSON.stringify({ role: "assistant", content: "明日届きます。" }),
    user_id: user,
    session_id: `chat-${user}`,
    ...own,
  };
}

function score(id: string, own: object): object {
  return {
    id,
    timestamp: time,
    trace_id: null,
    observation_id: null,
    session_id: null,
    name: id,
    value: 0,
    source: "API",
    comment: null,
    data_type: "NUMERIC",
    string_value: null,
    updated_at: time,
    ...own,
  };
}

function scoresOf(user: string): object[] {
  const onTrace = { trace_id: `trace-${user}` };
  return [
    score("helpful", { ...onTrace, value: 0.4, comment: `remark on ${user}` }),
    score("tone", {
      ...onTrace,
      observation_id: `call-${user}`,
      data_type: "CATEGORICAL",
      string_value: "rude",
    }),
    score("solved", {
      session_id: `chat-${user}`,
      data_type: "BOOLEAN",
      value: 1,
      comment: `remark on ${user}`,
    }),
  ];
}

async function write(path: string, rows: readonly object[]): Promise<string> {
  const cell = (value: unknown): string =>
    value === null
      ? ""
      : `"${(typeof value === "string" ? value : JSON.stringify(value)).replaceAll('"', '""')}"`;
  const lines = path.includes(".csv")
    ? [Object.keys(rows[0] ?? {}).join(), ...rows.map((row) => Object.values(row).map(cell).join())]
    : rows.map((row) => JSON.stringify(row));
  const text = /\.json(?:\.gz)?$/.test(path) && rows.length > 1 ? JSON.stringify(rows) : lines.join("\n");
  await Bun.write(`${folder}/${path}`, path.endsWith(".gz") ? Bun.gzipSync(text) : text);
  return `${folder}/${path}`;
}

/** The bucket has the chats of the users `NAME-1` and `NAME-2`. */
async function writeBucket(name: string, ending = "jsonl"): Promise<string> {
  const users = [`${name}-1`, `${name}-2`];
  await write(
    `${name}/observations_v2/${run}.${ending}`,
    users.map((user) => observation(user)),
  );
  await write(`${name}/scores/${run}.${ending}`, users.flatMap(scoresOf));
  await write(`${name}/manifests/${run}.json`, [manifest]);
  return `${folder}/${name}`;
}

test.each(["jsonl", "jsonl.gz", "json.gz", "csv.gz"])(
  "a bucket of %s gives chats with tags and feedback, once, and an erasure takes the scores for good",
  async (ending) => {
    const name = ending.replace(".", "-");
    const args = ["import", await writeBucket(name, ending), "--prefix", `${name}/`];
    expect(await cli(...args, "--dry-run")).toContain("nothing stored: 8 entries");
    expect(await cli(...args)).toMatch(
      /1 file is skipped \(1 manifest of Langfuse\)[^]*8 entries added, 0 already/,
    );
    const stored = await cli("dump", `${name}/*`);
    expect(stored).toContain('"langfuse.trace.name":"answer"');
    expect(await cli(...args)).toContain("0 entries added, 8 already present");
    expect(await cli("dump", `${name}/*`)).toBe(stored);
    expect(await cli("ls")).not.toContain(`${name}/${run}`);
    const chat = `${name}/langfuse/chat-${name}-1`;
    expect(await cli("conversations", `${name}/`, "--label", "tag=web")).toContain(chat);
    expect(await cli("show", chat)).toMatch(/solved[^]*明日届きます。[^]*helpful.*0\.4[^]*tone.*rude/);

    expect(await cli("erase", "--user", `${name}-1`, "--yes")).toEndWith("exit 0");
    expect(await cli(...args)).toContain("0 entries added");
    const left = await cli("dump", `${name}/*`);
    expect(left).not.toContain(`remark on ${name}-1`);
    expect(left).toContain(`remark on ${name}-2`);
  },
);

test("scores may come before their spans, and an earlier export does not undo a changed score", async () => {
  const bucket = await writeBucket("order");
  const changed = { trace_id: "trace-order-1", value: 0.9, updated_at: "2026-01-02 10:00:00.000000" };
  const later = await write("later.jsonl", [score("helpful", changed), observation("order-3")]);
  await cli("import", `${bucket}/scores`, later, "--prefix", "order/");
  expect(await cli("import", bucket, "--prefix", "order/")).toContain("2 entries added, 6 already present");
  const shown = await cli("show", "order/langfuse/chat-order-1");
  expect(shown).toMatch(/helpful.*0\.9/);
  expect(shown).not.toContain("0.4");
  expect(await cli("show", "order/langfuse/chat-order-3")).toContain("明日届きます。");
});

test("more scores than a request takes are stored, and those of dataset runs are counted", async () => {
  const many = Array.from({ length: 1001 }, (_, at) => score(`s${at}`, { session_id: `chat-${at % 50}` }));
  const ofRuns = ["a", "b"].map((id) => score(id, { dataset_run_id: "run" }));
  const path = await write("many.jsonl", [...ofRuns, ...many]);
  expect(await cli("import", path, "--prefix", "many/")).toMatch(
    /line 1: 2 scores are left out.*dataset runs[^]*1001 entries added.*\nexit 0/,
  );
});

test("scores that are stored as plain records are skipped until --shape asks for feedback", async () => {
  const bucket = await writeBucket("old");
  await cli("import", `${bucket}/manifests`, `${bucket}/scores`, "--shape", "records", "--prefix", "old/");
  const args = ["import", bucket, "--prefix", "old/"];
  expect(await cli(...args)).toMatch(
    /plain records in "old\/2026.*--shape langfuse[^]*2 entries added, 0 already/,
  );
  expect(await cli(...args, "--shape", "langfuse")).toContain("6 entries added, 2 already present");
  expect(await cli("erase", `old/${run}`, "--yes")).toEndWith("exit 0");
  expect(await cli(...args)).toContain("0 entries added, 2 already present");
  const copy = await write(`copy/scores/${run}.jsonl`, [score("new", { session_id: "chat-old-1" })]);
  expect(await cli("import", copy, "--prefix", "old/")).toMatch(/is skipped[^]*0 entries added/);
});

test("a flag for the context keeps all rows as plain records", async () => {
  expect(await cli("import", await writeBucket("flag"), "--context", "rows")).toMatch(
    /erase --user does not find[^]*9 entries added, 0 already present, in rows/,
  );
});

test("traceTags become labels, and a span that is stored without them stays", async () => {
  const tagged = (user: string): object => observation(user, { traceName: "answer", traceTags: ["web"] });
  await cli("import", await write("untagged.csv", [observation("ui-1", {})]), "--prefix", "ui/");
  expect(await cli("import", await write("ui.csv", ["ui-1", "ui-2"].map(tagged)), "--prefix", "ui/")).toMatch(
    /1 entry added, 1 already present.*\nexit 0/,
  );
  expect(await cli("conversations", "ui/", "--label", "tag=web")).toContain("chat-ui-2");
});

test("skipped files are counted by kind, and Parquet has a remedy", async () => {
  const parquet = `${folder}/kinds/scores/${run}.parquet`;
  await Bun.write(parquet, "PAR1\x15\x04\x15\x10");
  const named = await write(`kinds/manifests/${run}.json`, [manifest]);
  for (const path of [parquet, `${folder}/kinds`])
    expect(await cli("import", path)).toMatch(/export the data as JSONL or CSV[^]*exit 1/);
  expect(await cli("import", named)).toMatch(/it is a manifest[^]*exit 1/);
  for (const name of ["a.txt", "b.txt", ".hidden", "rows.jsonl"]) await write(`kinds/${name}`, [{ n: 1 }]);
  expect(await cli("import", `${folder}/kinds`)).toMatch(
    /4 files are skipped \(1 manifest of Langfuse, 2 \.txt, 1 \.parquet\); Parquet[^]*1 entry added/,
  );
});

test("the other files beside a coding agent's transcripts are not reported", async () => {
  const sessionId = crypto.randomUUID();
  const turn = { type: "user", uuid: "1", sessionId, cwd: "/shop", message: { role: "user", content: "Hi" } };
  await write(`agent/projects/shop/${sessionId}.jsonl`, [turn]);
  await Bun.write(`${folder}/agent/projects/shop/memory/notes.md`, "Notes");
  const told = await cli("import", `${folder}/agent`);
  expect(told).toContain("1 entry added");
  expect(told).not.toContain("skipped");
});

test("a folder's other gzip files are skipped, and a compressed transcript is refused", async () => {
  await write("logs/today.jsonl", [{ n: 1 }]);
  await write("logs/yesterday.jsonl.gz", [{ n: 2 }]);
  expect(await cli("import", `${folder}/logs`)).toMatch(
    /\(1 \.gz\); to import a gzip file, name it[^]*1 entry added/,
  );
  const sessionId = crypto.randomUUID();
  const turn = { type: "user", uuid: "1", sessionId, cwd: "/shop", message: { role: "user", content: "Hi" } };
  expect(await cli("import", await write("fork.jsonl.gz", [{ ...turn, parentUuid: null }]))).toMatch(
    /must be unpacked first[^]*exit 1/,
  );
  expect(await cli("ls")).not.toContain(sessionId);
});

test("a gzip file is the same input as its contents, and a bomb or a damaged one stores nothing", async () => {
  const rows = [{ n: 1 }, { n: 2 }];
  expect(await cli("import", await write("log.jsonl.gz", rows))).toContain(
    "2 entries added, 0 already present, in log\n",
  );
  expect(await cli("import", await write("log.jsonl", rows))).toContain("0 entries added, 2 already");
  await Bun.write(`${folder}/bomb.jsonl.gz`, Bun.gzipSync(`{"n":1}${"\n".repeat(4_000_000)}`));
  expect(await cli("import", `${folder}/bomb.jsonl.gz`)).toMatch(/over 500 times its size[^]*exit 1/);
  await Bun.write(`${folder}/cut.jsonl.gz`, Bun.gzipSync('{"n":1}\n{"n":2}\n').slice(0, -6));
  expect(await cli("import", `${folder}/cut.jsonl.gz`)).toMatch(/the gzip file is refused[^]*exit 1/);
  expect(await cli("ls")).not.toMatch(/bomb|cut/);
});
