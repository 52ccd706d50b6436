/** An application declares the namespaces of its store, and the erasure of a user takes exactly those. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type ErasureReport, type LedgerClient } from "../../../src/client/index.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { patienceMs } from "../../support/until.ts";
import { cli } from "../erasing.ts";

setDefaultTimeout(8 * patienceMs);
const worker = new URL("../../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(worker);
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

/** An item is written as `label/label/key`. */
async function put(ledger: LedgerClient, prefix: string, items: readonly string[]): Promise<void> {
  const store = new LedgerStore({ client: ledger, prefix });
  for (const labels of items.map((item) => item.split("/")))
    await store.put(labels.slice(0, -1), labels.at(-1) ?? "", { text: "a red bicycle" });
}

async function itemsIn(ledger: LedgerClient, prefix: string): Promise<string[]> {
  const items = await new LedgerStore({ client: ledger, prefix }).search([], { limit: 100 });
  return items.map(({ namespace, key }) => [...namespace, key].join("/")).sort();
}

const chat = (ledger: LedgerClient, id: string, user: string): Promise<unknown> =>
  ledger.append(id, "message", { role: "user", content: "Hello", user_id: user });
const staysOf = ({ stays }: ErasureReport): string[] => stays.map(({ context }) => context);

const namespaces = ["orders/{user}", "teams/*/cart_{user}", "inbox[{user}]"];
const declared = ["orders/42/a", "orders/42/old/a", "teams/7/cart_42/a", "inbox/42"];
const others = [
  "inbox/43",
  "inbox/old/42",
  "invoices/42/a",
  "orders/421/a",
  "orders/43/42",
  "teams/7/cart_43/a",
];

type Erase = (prefix: string) => Promise<string[]>;

async function expectExactErasure(ledger: LedgerClient, tenant: string, erase: Erase): Promise<void> {
  const stores = [`${tenant}/langgraph-store/`, `${tenant}/kv/`];
  const foreign = [`other${tenant}/langgraph-store/`, `other${tenant}/kv/`];
  await chat(ledger, `${tenant}/langgraph/9`, "42");
  await Promise.all([
    ...stores.map((store) => put(ledger, store, [...declared, ...others])),
    ...foreign.map((store) => put(ledger, store, declared)),
  ]);
  expect(await erase(`${tenant}/langgraph/`)).toEqual([]);
  for (const store of stores) expect(await itemsIn(ledger, store)).toEqual(others);
  for (const store of foreign) expect(await itemsIn(ledger, store)).toEqual(declared.toSorted());
}

function byClient(ledger: LedgerClient): Erase {
  return async (prefix) => {
    const report = await ledger.eraseUser("42", { prefix, related: true, namespaces });
    return [...staysOf(report), ...report.notices];
  };
}

const ways: Record<string, Erase> = {
  client: byClient(client),
  async token(prefix) {
    const { token } = await client.access.issue("backend", ["read:token/*", "erase:token/*"]);
    return await byClient(createLedgerClient({ url, token }))(prefix);
  },
  async http(prefix) {
    const query = new URLSearchParams({ user: "42", prefix, related: "true" });
    for (const pattern of namespaces) query.append("namespace", pattern);
    const answer = await fetch(`${url}/v1/conversations?${query.toString()}`, { method: "DELETE" });
    return staysOf((await answer.json()) as ErasureReport);
  },
  async command(prefix) {
    const flags = namespaces.flatMap((pattern) => ["--namespace", pattern]);
    const { out, err } = await cli(url, ["erase", "--user", "42", "--prefix", prefix, "--related", ...flags]);
    return (out + err).match(/^stays: .*|^incomplete.*/gm) ?? [];
  },
};

test.each(Object.entries(ways))("exactly the declared places go, by %s", async (tenant, erase) => {
  await expectExactErasure(client, tenant, erase);
});

releaseTest.skipIf(lacksPostgres)(
  "exactly the declared places go on PostgreSQL (needs postgres)",
  async () => {
    await using postgres = await startPostgres();
    await using onPostgres = await startInProcessServer(worker, { store: await postgres.newDatabase() });
    const ledger = createLedgerClient({ url: onPostgres.url });
    await expectExactErasure(ledger, "acme", byClient(ledger));
  },
);

test("a look-alike points to the option, and with it an undeclared place is named and not erased", async () => {
  const store = "guess/langgraph-store/";
  await put(client, store, ["users/5/a", "orders/5/a", "memories/5/a", "profiles/5"]);
  const options = { prefix: "guess/", related: true };
  expect((await client.eraseUser("5", { ...options, dryRun: true })).stays).toEqual([
    { context: `${store}orders/5/`, why: expect.stringContaining("--namespace") },
  ]);
  const { stays } = await client.eraseUser("5", { ...options, namespaces: ["users/{user}"] });
  const why = expect.stringContaining("not declared");
  expect(stays).toEqual([
    { context: `${store}memories/5/`, why },
    { context: `${store}profiles/`, why },
  ]);
  expect(await itemsIn(client, store)).toEqual(["memories/5/a", "orders/5/a", "profiles/5"]);
});

test("a pattern begins where the store's prefix ends", async () => {
  const kept = ["7/orders/6/a", "invoices/6/a"];
  await put(client, "root/langgraph-store/", ["6/a", "orders/6/a", ...kept]);
  await put(client, "root/deep/kv/", ["6/a", "orders/6/a", ...kept]);
  const erase = async (prefix: string) =>
    staysOf(await client.eraseUser("6", { prefix, related: true, namespaces: ["{user}", "orders/{user}"] }));
  expect(await erase("root/langgraph/")).toContain("root/deep/kv/orders/6/");
  expect(await itemsIn(client, "root/langgraph-store/")).toEqual(kept);
  expect(await itemsIn(client, "root/deep/kv/")).toHaveLength(4);
  await erase("root/deep/kv/");
  expect(await itemsIn(client, "root/deep/kv/")).toEqual(kept);
});

test.each([
  ["in the store's prefix", "71", "orders/{user}", "TENANT/orders/71/a"],
  ["as an open label", "72", "orgs/*/orders/{user}", "orgs/TENANT/orders/72/a"],
  ["as a fixed label", "73", "orgs/acme/orders/{user}", "orgs/TENANT/orders/73/a"],
])("a shared store loses only the items of the tenant %s", async (_, user, pattern, item) => {
  const [own = "", foreign = ""] = ["acme", "globex"].map((tenant) => item.replace("TENANT", tenant));
  await put(client, "langgraph-store/", [own, foreign]);
  const report = await client.eraseUser(user, {
    prefix: "acme/langgraph/",
    related: true,
    namespaces: [pattern],
  });
  const items = await itemsIn(client, "langgraph-store/");
  expect([items.includes(own), items.includes(foreign), report.stays]).toEqual([false, true, []]);
});

test("an application without a name reaches a store beside it, and none of a tenant", async () => {
  const foreign = ["north/", "south-store/", "west/", "east/langgraph-store/"];
  for (const id of ["north/threads/1", "south-langgraph/1", "threads/west/1"]) await chat(client, id, "8");
  for (const store of ["kv/", ...foreign]) await put(client, store, ["orders/8/a"]);
  await client.eraseUser("8", { prefix: "langgraph/", related: true, namespaces: ["orders/{user}"] });
  const counts = await Array.fromAsync(
    ["kv/", ...foreign],
    async (store) => (await itemsIn(client, store)).length,
  );
  expect(counts).toEqual([0, 1, 1, 1, 1]);
});

test("a tenant's declaration does not erase in a store without a tenant", async () => {
  await put(client, "langgraph-store/", ["orders/9/a"]);
  const options = { prefix: "acme/langgraph/", related: true, namespaces: ["orders/{user}"] };
  expect((await client.eraseUser("9", options)).stays).toEqual([
    {
      context: "langgraph-store/orders/9/",
      why: expect.stringContaining("the prefix langgraph-store/ erases"),
    },
  ]);
  expect(await itemsIn(client, "langgraph-store/")).toContain("orders/9/a");
});

test("odd ids stay text", async () => {
  const users = ["a/b", "a%2Fb", "*", "{user}", "$&", "[a]", "é".repeat(100), `${"é".repeat(100)}x`, "a"];
  const store = new LedgerStore({ client, prefix: "odd/langgraph-store/" });
  for (const user of users) {
    await store.put(["orders", user], "a", {});
    await store.put(["inbox"], user, {});
  }
  // LangGraph allows no dot in a label.
  await store.put(["inbox"], "..", {});
  const options = { prefix: "odd/", related: true, namespaces: ["orders/{user}", "inbox[{user}]"] };
  for (const [at, user] of ["x".repeat(2000), "..", ...users].entries()) {
    await client.eraseUser(user, options);
    const expected = at === 0 ? 2 * users.length + 1 : 2 * (users.length + 1 - at);
    expect([user, (await itemsIn(client, "odd/langgraph-store/")).length]).toEqual([user, expected]);
  }
});

test("a wrong pattern is refused with its field, value and remedy", async () => {
  const answer = await fetch(`${url}/v1/conversations?user=1&prefix=a/&related=true&namespace=users/{id}`, {
    method: "DELETE",
  });
  expect([answer.status, await answer.text()]).toEqual([
    400,
    expect.stringMatching(/^(?=.*"namespaces")(?=.*users\/\{id\})(?=.*use \{user\})/s),
  ]);
  const args = ["erase", "--user", "1", "--related", "--namespace", "users"];
  expect(await cli(url, args)).toMatchObject({
    code: 2,
    err: expect.stringContaining('the namespace pattern "users" lacks {user}'),
  });
});
