import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { proveChain, type ProvenChain, verifyChain } from "../../src/client/verified.ts";
import { referenceText } from "../../src/core/causes.ts";
import { startGuarded } from "../access/guarded-server.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

async function keysOf(clients: readonly LedgerClient[]): Promise<string[]> {
  const answers = await Promise.all(
    clients.map(({ integrity }) => integrity.verifierKeys({ nodeLog: true })),
  );
  return answers.flatMap(({ verifierKeys }) => verifierKeys);
}

/** A line of 12 entries through 8 contexts, with a second cause that is erased. The first client proves it. */
async function provenLine(clients: readonly [LedgerClient, ...LedgerClient[]]): Promise<ProvenChain> {
  const [client] = clients;
  const secret = await client.append("c0", "facts", "secret");
  let last = secret;
  for (let n = 0; n < 12; n += 1)
    last = await (clients[n % clients.length] ?? client).append(`c${n % 8}`, "step", `${n}`, {
      causes: [last, secret],
    });
  await client.erase("c0", 1);
  const { text } = await proveChain(client, last, { hasher });
  const chain = await verifyChain(text, { keys: await keysOf(clients), hasher });
  expect(chain.entries.map(({ payload }) => Number(Buffer.from(payload).toString()))).toEqual(
    Array.from({ length: 12 }, (_, n) => 11 - n),
  );
  expect(chain.erased).toMatchObject([{ contextId: "c0", sequence: 1, recordSequence: 4 }]);
  return chain;
}

test("1,000 entries among others take a few calls, and one checkpoint for each context", async () => {
  await using server = await startInProcessServer(workerUrl);
  const writer = createLedgerClient({ url: server.url });
  const batch = async (contextId: string, causes: readonly string[][]): Promise<void> =>
    void (await writer.appendBatch(
      contextId,
      causes.map((each) => ({ key: "k", payload: contextId, causes: each })),
    ));
  const sequences = (count: number, first: number, step: number): number[] =>
    Array.from({ length: count }, (_, n) => first + n * step);
  await batch(
    "facts",
    sequences(1000, 1, 1).map(() => []),
  );
  await batch(
    "facts",
    sequences(1000, 1, 1).map(() => []),
  );
  await batch(
    "plans",
    sequences(40, 3, 49).map((first) => sequences(24, first, 2).map((n) => `facts@${n}`)),
  );
  await batch("acts", [sequences(40, 1, 1).map((n) => `plans@${n}`)]);
  let calls = 0;
  const client = createLedgerClient({
    url: server.url,
    interceptors: [(next) => (request) => ((calls += 1), next(request))],
  });
  const { text } = await proveChain(client, "acts@1", { hasher });
  expect(calls).toBeLessThan(20);
  const chain = await verifyChain(text, { keys: await keysOf([client]), hasher });
  expect([chain.entries.length, chain.contexts.length]).toEqual([1001, 3]);

  const cut = await proveChain(client, "acts@1", { hasher, limit: 42 });
  expect(cut.chain.entries).toHaveLength(42);
  expect(cut.chain.unproven.map(({ claim }) => claim)).toEqual(Array(959).fill("beyond-bound"));
  await expect(verifyChain(cut.text, { keys: await keysOf([client]), hasher })).rejects.toThrow(
    "and 949 more",
  );
});

test("causes that the prover may not read, or that a restore has lost, are unproven", async () => {
  await using first = await startInProcessServer(workerUrl);
  await using second = await startGuarded();
  const [before, admin] = [createLedgerClient({ url: first.url }), second.admin];
  for (const contextId of ["open/replaced", "open/lost", "closed"])
    await before.append(contextId, "facts", "earlier");
  await before.append("open/acts", "act", "done", { causes: ["open/replaced@1", "open/lost@1", "closed@1"] });
  for (const contextId of ["open/acts", "closed"])
    await admin.load(contextId, (await before.snapshot(contextId)).snapshot);
  await admin.append("open/replaced", "facts", "later");
  const { token } = await admin.access.issue("prover", ["read:open/*"]);

  const { text, chain } = await proveChain(createLedgerClient({ url: second.url, token }), "open/acts@1", {
    hasher,
  });
  expect(chain.unproven.map((cause) => `${referenceText(cause)} ${cause.claim}`)).toEqual([
    "open/replaced@1 differs",
    "open/lost@1 missing",
    "closed@1 forbidden",
  ]);
  await expect(verifyChain(text, { keys: await keysOf([admin]), hasher })).rejects.toThrow(
    'it does not prove "open/replaced@1", "open/lost@1", "closed@1"',
  );
});

if (isReleaseTier)
  describePostgres("on two servers with one database", (database) => {
    test("a chain is proven", async () => {
      using folder = temporaryDirectory();
      const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
      await using first = await startInProcessServer(workerUrl, store);
      await using second = await startInProcessServer(workerUrl, store);
      await provenLine([createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })]);
    });
  });

test("in a cluster, each context is signed by a node that stores it", async () => {
  const settings = { gossip: "127.0.0.1:0", gossipTiming: "local", replicas: "1" };
  await using a = await startInProcessServer(workerUrl, { ...settings, nodeName: "a" });
  const join = [a.server.places[0]?.[1].split(" ")[0] ?? ""];
  await using b = await startInProcessServer(workerUrl, { ...settings, nodeName: "b", join });
  for (const { url } of [a, b])
    await until("the nodes are balanced", async () =>
      (await (await fetch(`${url}/metrics`)).text()).includes("\nconverge_ledger_members_placed 2\n"),
    );
  const client = createLedgerClient({ url: a.url });
  const clients = [client, createLedgerClient({ url: b.url })] as const;
  let { subject } = await provenLine(clients);
  // Placement depends on the random ids of the nodes.
  await until("both nodes sign", async () => {
    const next = await client.append(`after/${subject.lamport}`, "step", "", { causes: [subject] });
    const { text } = await proveChain(client, next, { hasher });
    const chain = await verifyChain(text, { keys: await keysOf(clients), hasher });
    ({ subject } = chain);
    return new Set(chain.contexts.map(({ checkpoint }) => checkpoint.origin)).size === 2;
  });
});
