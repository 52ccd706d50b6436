import { expect, setDefaultTimeout, test } from "bun:test";
import { rmSync, statSync } from "node:fs";
import { liveAddress } from "../../../src/api/mcp/memory-address.ts";
import { bearer } from "../../access/guarded-server.ts";
import { startMockEndpoint } from "../../search/meaning/mock-endpoint.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { callTool, toolMessage } from "../../support/mcp-call.ts";
import { withRepeats } from "../../support/release-tier.ts";
import { runExecutable, spawnExecutable } from "../../support/server-process.ts";
import { patienceMs, until, within } from "../../support/until.ts";
import { connect, untilWatchers } from "./hosts.ts";

setDefaultTimeout(4 * patienceMs);

function newUser() {
  const stack = new AsyncDisposableStack();
  const env = { HOME: stack.use(temporaryDirectory()).path };
  const data = `${env.HOME}/.converge-ledger`;
  return {
    ...{ env, data },
    url: () => liveAddress(data) ?? "",
    token: async () => (await Bun.file(`${data}/admin.token`).text()).trim(),
    host: async (more = {}) => stack.use(await connect(2025, { ...env, ...more })),
    spawn: async (...args: string[]) =>
      stack.adopt(await spawnExecutable(args, { env }), ({ process }) => process.kill("SIGKILL")),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

test("hosts that start together share a private memory, and leave no server", async () => {
  await using user = newUser();
  const hosts = await Promise.all([user.host(), user.host()]);
  await Promise.all(hosts.map((host) => host.call("remember", { text: "here" })));
  const url = user.url();
  expect(new URL(url).port).not.toBe("8080");
  expect((await fetch(`${url}/v1/contexts`)).status).toBe(401);
  expect(statSync(user.data).mode & 0o077).toBe(0);
  for (const host of hosts) {
    expect((await host.call("recall")).entries).toHaveLength(2);
    expect(host.errors).toEqual([]);
    await host.client.close();
  }
  await until("no server is left", () => user.url() === "");
});

test.each(withRepeats(["is killed"], ["exits"]))(
  "writes and a follow continue when the serving host %s",
  async (how) => {
    await using user = newUser();
    const [first, second] = [await user.host(), await user.host()];
    const waiting = second.call("follow", { key: "done", wait_seconds: 50 });
    await untilWatchers(user.url(), 1, bearer(await user.token()));
    const writes = Array.from({ length: 100 }, (_, at) => second.call("remember", { text: `${at}` }));
    await writes[0];
    if (how === "exits") await first.client.close();
    else first.kill();
    await Promise.all(writes);
    await second.call("remember", { key: "done", text: "all" });
    expect((await waiting).entries).toMatchObject([{ sequence: 101 }]);
  },
);

test("nothing is sent to a program on the port of a killed server, or to a proxy", async () => {
  await using user = newUser();
  const [first, second] = [await user.host(), await user.host()];
  await second.call("remember", { text: "mine" });
  const url = user.url();
  first.kill();
  let requests = 0;
  const place = { hostname: "127.0.0.1", port: new URL(url).port };
  await using _ = await until("the port is free", () =>
    Bun.serve({ ...place, fetch: () => Response.json((requests += 1)) }),
  );
  await until("the process is gone", () => user.url() === "");
  expect((await second.call("recall")).entries).toHaveLength(1);
  const third = await user.host({ http_proxy: url, CONVERGE_LEDGER_HTTP: new URL(url).host });
  expect((await third.call("recall")).entries).toHaveLength(1);
  expect(requests).toBe(0);
});

test("a server that the user runs on the directory is used", async () => {
  await using user = newUser();
  const server = await user.spawn(
    "serve",
    "--data",
    user.data,
    "--http",
    "127.0.0.1:0",
    "--grpc",
    "127.0.0.1:0",
  );
  await server.ready;
  await (await user.host()).call("remember", { text: "shared" });
  expect(server.stdout()).toContain(user.url());
  expect(await callTool({ url: user.url() }, "recall")).toContain("shared");
});

test("bad lines are refused, all is answered before the end, and commands and the console show it", async () => {
  await using user = newUser();
  const mcp = await user.spawn("mcp");
  const lines = [
    `\uFEFF${toolMessage("follow", { context: "quiet", wait_seconds: 50 }, 1)}`,
    "",
    "hello",
    toolMessage("remember", { text: "a".repeat(10_000_000) }, 2),
    toolMessage("remember", { text: "piped" }, 3),
  ];
  await mcp.process.stdin.write(lines.join("\r\n"));
  await mcp.process.stdin.end();
  expect(await within("it ends", mcp.process.exited)).toBe(0);
  await mcp.drained;
  const answers = mcp
    .stdout()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as { id?: number; error?: { code: number } });
  expect(answers.map(({ id = 0, error }) => `${id} ${error?.code ?? "ok"}`).toSorted()).toEqual([
    "0 -32700",
    "1 ok",
    "2 -32600",
    "3 ok",
  ]);
  expect(mcp.stderr()).toBe("");

  rmSync(`${user.data}/admin.token`);
  expect((await runExecutable(["memory", "get", "memory", "-n", "1"], user)).stdout).toContain("piped");
  const open = await user.spawn("memory");
  await until("the address", () => open.stdout() !== "");
  expect((await fetch(open.stdout().trim())).status).toBe(200);
  expect(await callTool({ url: user.url(), token: await user.token() }, "recall")).toContain("piped");
});

test("hints name commands that run on the memory too", async () => {
  await using user = newUser();
  const said = async (...args: string[]): Promise<string> =>
    (await runExecutable(["memory", ...args], user)).stderr;
  expect(await said("conversations")).toContain(
    'there is no conversation yet; "converge-ledger memory ls" lists',
  );
  expect(await said("conversations", "--failed", "--json")).toContain(
    'no conversation matches; \\"converge-ledger memory ls',
  );
  expect(await said("usage")).toContain('"converge-ledger memory senders"');
  expect(await said("append", "notes")).toContain("converge-ledger memory append CTX KEY");
  expect(await said("show", "t1")).toContain('"converge-ledger memory conversations"');
});

test("memory.toml gives the memory an embedding endpoint, also for a host that takes over", async () => {
  await using user = newUser();
  using mock = startMockEndpoint();
  const [first, second] = [await user.host(), await user.host()];
  await first.call("remember", { text: "We adopted a puppy" });
  await Bun.write(`${user.data}/embed.key`, "sk-secret");
  const settings = `embed = ["*"]\nembed-url = "${mock.url}"\nembed-model = "topics"\nembed-key-file = "embed.key"`;
  await Bun.write(`${user.data}/memory.toml`, settings);
  await first.client.close();
  await until("recall finds by meaning", async () =>
    JSON.stringify(await second.call("recall", { query: "dog" })).includes("puppy"),
  );
  expect([...mock.authorizations]).toEqual(["Bearer sk-secret"]);
});

test.each([
  ['auth = "off"', "memory.toml: auth: the local memory does not take this setting; use only retain,"],
  ['embed = ["*"]', "memory.toml: embed: --embed needs --embed-url"],
  ["embed", "memory.toml: not TOML"],
])("memory.toml with %s is refused", async (text, message) => {
  await using user = newUser();
  await Bun.write(`${user.data}/memory.toml`, text);
  expect(await runExecutable(["memory", "ls"], { env: user.env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
