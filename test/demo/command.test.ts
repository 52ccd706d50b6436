import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { readdirSync, writeFileSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { codeBlocks } from "../docs/code-blocks.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { type DemoProcess, startDemoProcess } from "../support/demo-process.ts";
import { runExecutable, spawnExecutable } from "../support/server-process.ts";
import { until, within } from "../support/until.ts";

describe("a demo among the settings of a real ledger", () => {
  const home = temporaryDirectory();
  let connections = 0;
  /** Stands for the user's database, proxy and server. */
  const bystander = Bun.listen({
    hostname: "127.0.0.1",
    port: 0,
    socket: {
      open(socket) {
        connections += 1;
        socket.end();
      },
      data() {},
    },
  });
  let demo: DemoProcess;
  let ledger: LedgerClient;

  beforeAll(async () => {
    const address = `127.0.0.1:${bystander.port}`;
    writeFileSync(`${home.path}/settings.toml`, `data = "${home.path}/from-file"\n`);
    const env = {
      HOME: home.path,
      CONVERGE_LEDGER_CONFIG: `${home.path}/settings.toml`,
      CONVERGE_LEDGER_DATA: `${home.path}/real`,
      CONVERGE_LEDGER_STORE: `postgres://ledger@${address}/real`,
      CONVERGE_LEDGER_HTTP: address,
      CONVERGE_LEDGER_URL: `http://${address}`,
      CONVERGE_LEDGER_AUTH: "always",
      http_proxy: `http://${address}`,
    };
    demo = await startDemoProcess({ flags: [], env, cwd: home.path });
    ledger = createLedgerClient({ url: demo.url });
  }, 180_000);

  afterAll(async () => {
    bystander.stop(true);
    await demo[Symbol.asyncDispose]();
    home[Symbol.dispose]();
  });

  async function lines(...args: string[]): Promise<string[]> {
    const { code, stdout, stderr } = await runExecutable([...args, "--url", demo.url]);
    expect(code, stderr).toBe(0);
    return stdout.trimEnd().split("\n");
  }

  /** Returns the arguments of the command that the demo prints below a question. */
  function printed(question: string): string[] {
    const command = /^.*\n +converge-ledger (.*) --url /.exec(
      demo.child.stdout().split(question)[1] ?? "",
    )?.[1];
    return command?.replaceAll("'", "").split(" ") ?? [];
  }

  const daily = async (): Promise<string[][]> =>
    (await lines(...printed("How many tokens"))).slice(1).map((line) => line.split("\t"));

  test("says that the data is made up, and is healthy", async () => {
    expect(demo.child.stdout()).toContain("All of the data is made up");
    expect(await (await fetch(`${demo.url}/readyz`)).text()).not.toMatch(/\[[!-]\]/);
  });

  test("one conversation mentions the invoice, and LangGraph's checkpointer can load it", async () => {
    const hits = await lines(...printed("Which conversation"), "-n", "100");
    const threads = [...new Set(hits.flatMap((hit) => /^langgraph\/([^@]+)/.exec(hit)?.[1] ?? []))];
    expect(threads).toHaveLength(1);
    const saved = await new LedgerSaver({ url: demo.url }).getTuple({
      configurable: { thread_id: threads[0] },
    });
    const messages = saved?.checkpoint.channel_values["messages"] as { type: string }[];
    expect(messages.map(({ type }) => type).join(" ")).toBe("human ai tool ai tool tool ai human ai tool ai");
    expect(await ledger.last(`otel/support-agent/${threads[0]}`)).toHaveLength(2);
  });

  test("each of 30 days has its tokens, and tool calls have failed on the last", async () => {
    const days = (await daily()).slice(0, 30);
    expect(days.filter(([, , tokens]) => Number(tokens) > 0)).toHaveLength(30);
    expect(days.reduce((sum, [, count]) => sum + Number(count), 0)).toBeWithin(600, 1400);
    // Midnight may have passed since the fill.
    const search = printed("Which tool calls failed").map((word) =>
      word === "00:00" ? (days[29]?.[0] ?? "") : word,
    );
    expect((await lines(...search)).join("\n")).toContain("track_parcel failed: 503");
  });

  test("it has estimates, a model without a price, a slow tool, a waiting thread and feedback", async () => {
    const { models, tools, users } = await ledger.usage();
    const unpriced = models.filter(({ spend }) => spend?.total === undefined).map(({ name }) => name);
    expect([models.length, unpriced, tools[0]?.name, users.length]).toEqual([
      3,
      ["shop-billing-1"],
      "track_parcel",
      10,
    ]);
    expect((await lines(...printed("What failed"))).join("\n")).toContain("track_parcel");
    expect(await lines(...printed("What waits"))).toContainEqual(expect.stringContaining("arrived broken"));
    for (const feedback of ["up", "down", "note"])
      expect((await ledger.conversations({ feedback })).conversations).not.toEqual([]);
  });

  test("the bad release fails with a new error, where the order number was not sent", async () => {
    const { failures } = await ledger.usage();
    const forgotten = failures.filter(({ error }) => error.startsWith("OrderNotFound"));
    expect(forgotten.map(({ name }) => name).toSorted()).toEqual(["cancel_order", "change_delivery"]);
    const { conversations } = await ledger.conversations({ error: forgotten[0]?.error });
    const shown = (await lines("show", conversations[0]?.id ?? "")).join("\n");
    expect(shown).toMatch(/ask for it[^]*78\d{3}[^]*Never ask[^]*12345[^]*OrderNotFound[^]*thumb down/);
    expect(demo.child.stdout()).toContain("compare by release");
  });

  test("the README's commands lead from the bad release to its cause", async () => {
    const blocks = codeBlocks(await Bun.file(`${projectRoot}/README.md`).text());
    const [compare = "", list = "", show = "", input = ""] = blocks
      .filter(({ text }) => text.includes("--compare-by"))
      .flatMap(({ text }) =>
        Array.from(text.matchAll(/^converge-ledger (.*?) *(?:#|$)/gm), ([, args]) => args),
      );
    const run = async (args: string): Promise<string> => (await lines(...args.split(" "))).join("\n");

    expect(await run(compare)).toMatch(/^1\.5 [^]*OrderNotFound/m);
    const failed = (await run(list)).split("\n").map((line) => line.replace(/\t.*/, ""));
    const shown = await Array.fromAsync(failed, (id) => run(show.replace("CONVERSATION", id)));
    const begunBefore = shown.find((text) => text.includes("release=1.4")) ?? "";
    const answers = Array.from(
      begunBefore.matchAll(/^assistant .*?(\S+@\d+)/gm),
      ([, address = ""]) => address,
    );
    const inputs = await Array.fromAsync(answers, (address) => run(input.replace("CTX@SEQ", address)));
    expect(inputs.join("\n")).toMatch(/were not sent[^]*release 1\.4 → 1\.5/);
  });

  test("each failure of the usage report leads to conversations", async () => {
    for (const { kind, name, error } of (await ledger.usage()).failures) {
      const filter = kind === "model" ? { model: name, error } : { tool: name, error };
      expect((await ledger.conversations(filter)).conversations, error).not.toEqual([]);
    }
  });

  test("the refund leads across three agents to a wrong fact, which has other effects", async () => {
    const tree = (await lines(...printed("Why was refund"))).join("\n");
    expect(tree).toMatch(
      /^billing\/refunds@.*billing-agent.*RF-57417[^]*support-agent[^]*research-agent.*lost all 38/,
    );
    const effects = (await lines("why", /research\/facts@\d+/.exec(tree)?.[0] ?? "", "--effects")).join("\n");
    for (const effect of [
      "RF-57417",
      "billing/claims",
      "billing/vouchers",
      "research/purchases",
      "Correction",
    ])
      expect(effects).toContain(effect);
  });

  test("an answer that names no causes leads to the wrong fact in a tool's result, and to the question", async () => {
    expect((await lines(...printed("Why was the customer told"))).join("\n")).toMatch(
      /^langgraph\/.*lost your parcel[^]*\(inferred\) tool.*lost all 38[^]*\(inferred\) user.*I paid invoice/,
    );
  });

  test("the printed address is the refund's, and the printed key verifies its chain", async () => {
    const [, refund = ""] = printed("Why was refund");
    expect(demo.child.stdout()).toContain(`/console/why/${refund.split("@")[1]}/billing%2Frefunds\n`);
    using folder = temporaryDirectory();
    await lines("prove", "--with-causes", refund, "-o", `${folder.path}/chain`);
    const key = /key for verifiers:\n(.*)/.exec(demo.child.stdout())?.[1] ?? "";
    expect((await runExecutable(["verify", `${folder.path}/chain`, "--key", key])).code).toBe(0);
  });

  test("a consumer lags, an entry is erased, and hashes and proofs hold", async () => {
    expect((await lines("consumers"))[0]).toMatch(/^bookkeeping-export\tbilling\/\*\t-\t[1-9]/);
    const [, erased] = await ledger.last("customers/C-1007");
    expect(erased?.erased?.reason).toBe("the customer asked for it");
    await lines("verify", "customers/C-1007");
    await lines("verify", "--node");
    using folder = temporaryDirectory();
    await lines("prove", "billing/refunds@1", "-o", `${folder.path}/proof`);
    const [key = ""] = await lines("key", "billing/refunds");
    expect((await runExecutable(["verify", `${folder.path}/proof`, "--key", key])).code).toBe(0);
  });

  test("new work arrives", async () => {
    const newest = async (): Promise<string | undefined> =>
      (await ledger.listRecent({ limit: 1 })).contexts[0]?.contextId;
    const before = await newest();
    expect(await until("another context changes", async () => (await newest()) !== before, 90_000)).toBe(
      true,
    );
  }, 100_000);

  test("Ctrl-C removes the directory, and nothing else was touched", async () => {
    expect(readdirSync(demo.temporary)).toEqual([expect.stringMatching(/^converge-ledger-demo-/)]);
    demo.child.process.kill("SIGINT");
    expect(await within("the demo ends", demo.child.process.exited)).toBe(0);
    await demo.child.drained;
    expect(demo.child.stderr()).toBe("");
    expect(readdirSync(demo.temporary)).toEqual([]);
    expect(readdirSync(home.path)).toEqual(["settings.toml"]);
    expect(connections).toBe(0);
  });
});

test("a closed terminal during the fill leaves nothing behind", async () => {
  using temporary = temporaryDirectory();
  const { process: child } = await spawnExecutable(["demo"], { env: { TMPDIR: temporary.path } });
  try {
    await until("the ledger has files", () => readdirSync(temporary.path, { recursive: true }).length > 2);
    child.kill("SIGHUP");
    expect(await within("the demo ends", child.exited)).toBe(0);
    expect(readdirSync(temporary.path)).toEqual([]);
  } finally {
    child.kill("SIGKILL");
  }
});

test("a port that is taken or invalid is refused, and leaves nothing behind", async () => {
  using temporary = temporaryDirectory();
  using taken = Bun.listen({ hostname: "127.0.0.1", port: 0, socket: { data() {} } });
  const env = { TMPDIR: temporary.path };
  expect(await runExecutable(["demo", "--port", String(taken.port)], { env })).toEqual({
    code: 1,
    stdout: "",
    stderr: expect.stringContaining("--port"),
  });
  expect(await runExecutable(["demo", "--port", "65536"], { env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("from 0 to 65535"),
  });
  expect(readdirSync(temporary.path)).toEqual([]);
});
