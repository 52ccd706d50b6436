import { expect, test } from "bun:test";
import { anonymous, type Caller } from "../../src/record/access/caller.ts";
import { limitFields, limitsText, readLimitFields } from "../../src/record/access/makers.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { parseQuota, parseQuotaRule } from "../../src/core/quota.ts";
import { limitedWrites } from "../../src/record/quotas/limited-writes.ts";
import { Quotas } from "../../src/record/quotas/quotas.ts";
import { createZstd, inflate } from "../../src/system/decoders.ts";
import { hasher, input, ledgerWorld } from "../support/ledger-world.ts";
import { silentLog } from "../support/silent-log.ts";

const terms = { minCopies: 0, salt: true };

/** Servers on one ledger know nothing of each other, and so does one that was killed and started again. */
function server(rules: readonly string[], world = ledgerWorld()) {
  const { ledger, clock } = world;
  const quotas = new Quotas({ ledger, clock, hasher, zstd: createZstd(), inflate, log: silentLog });
  quotas.accounts.setRules(rules.map(parseQuotaRule));
  const as = (caller = anonymous) => limitedWrites(quotas, caller, ledger);
  const batch = (id: string, keys: readonly string[], caller?: Caller) =>
    outcome(
      as(caller).appendBatch(
        id,
        keys.map((idempotencyKey) => input({ idempotencyKey })),
        terms,
      ),
    );
  const passing = async (count: number, id: string, caller?: Caller): Promise<number> =>
    (await Promise.all(many(count).map(() => batch(id, [""], caller)))).filter((one) => one === "ok").length;
  return { ...world, world, quotas, as, batch, passing };
}

function many(count: number): string[] {
  return Array.from({ length: count }, () => "");
}

function outcome(write: Promise<unknown>): Promise<unknown> {
  return write.then(
    () => "ok",
    (error: unknown) => (error instanceof LedgerError ? error.facts : error),
  );
}

function token(id: string, limits = "", maker?: Caller): Caller {
  return {
    id,
    name: id,
    author: "",
    scopes: [],
    quota: limits === "" ? undefined : parseQuota(limits),
    maker,
  };
}

test("a rate allows a second's worth, and names the exact wait", async () => {
  const { passing, batch, clock } = server(["a/* entries/s=10"]);
  expect([await passing(15, "a/1"), await passing(15, "b")]).toEqual([10, 15]);
  expect(await batch("a/2", [""])).toMatchObject({
    reason: "RATE_LIMITED",
    field: "entries/s",
    limit: 10,
    retryAfterMs: 100,
  });
  await clock.advance(100);
  expect(await batch("a/2", many(50))).toBe("ok");
  expect(await batch("a/2", [""])).toMatchObject({ retryAfterMs: 5000 });
  await clock.advance(3_600_000);
  expect(await passing(15, "a/1")).toBe(10);
});

test("retries and failed writes use up no rate", async () => {
  const { batch, as, passing } = server(["a bytes/s=100"]);
  for (let i = 0; i < 20; i += 1) {
    expect(await batch("a", ["same"])).toBe("ok");
    expect(await outcome(as().append("a", input({ key: "" }), terms))).toMatchObject({
      reason: "KEY_MISSING",
    });
  }
  expect(await passing(20, "a")).toBe(4);
});

test.each(["a/*", "a/1", "token:t", "token:*"])(
  "the total of %s holds against concurrent calls and a crash, and retries pass",
  async (target) => {
    const rules = [`${target} entries=20`];
    const [first, caller] = [server(rules), token("t")];
    expect(await Promise.all(many(30).map(() => first.batch("a/1", ["x"], caller)))).toEqual(
      many(30).fill("ok"),
    );
    expect(await first.passing(18, "a/1", caller)).toBe(18);
    expect(await first.batch("a/1", ["y", "z"], caller)).toMatchObject({
      reason: "QUOTA_EXCEEDED",
      field: "entries",
      value: 21,
      limit: 20,
    });
    expect(await first.batch("a/1", ["x", "y", "y"], caller)).toBe("ok");
    const second = server(rules, first.world);
    expect(await second.passing(5, "a/1", caller)).toBe(0);
    expect(await second.batch("a/1", ["x", "y"], caller)).toBe("ok");
    second.quotas.accounts.setRules([parseQuotaRule(`${target} entries=30`)]);
    expect(await second.passing(50, "a/1", caller)).toBe(10);
  },
);

test("writes keep their order through several totals", async () => {
  const writes = server(["* entries=300", "a* bytes=1MB"]).as(token("t", "entries=5000"));
  const sent = [];
  for (let i = 0; i < 300; i += 1) {
    sent.push(writes.append("a", input({ idempotencyKey: i % 3 === 0 ? `${i}` : "" }), terms));
    for (let turns = i % 40; turns > 0; turns -= 1) await Promise.resolve();
  }
  expect((await Promise.all(sent)).map(({ sequence }) => sequence)).toEqual(sent.map((_, i) => i + 1));
});

test("bytes are counted as they are stored", async () => {
  const { as, quotas, ledger } = server(["a bytes=1MB"]);
  await as().appendBatch("a", [input({ metadata: [["ä", "ö"]] }), input({ idempotencyKey: "k" })], {
    ...terms,
    author: "pläner",
  });
  expect(quotas.accounts.prefixes.get("a")?.total.used.bytes).toBe((await ledger.describe("a")).head.bytes);
});

test("servers share the total of a token, and so do the tokens that it made", async () => {
  const world = ledgerWorld();
  const maker = token("maker", "entries=40");
  const callers = [
    maker,
    token("child", "entries=1000", maker),
    token("grandchild", "", token("other", "", maker)),
  ];
  const counts = await Promise.all(callers.map((caller) => server([], world).passing(30, "a", caller)));
  expect(counts.reduce((a, b) => a + b)).toBe(40);
});

test("a server claims ahead, and gives back what it has not used", async () => {
  const [first, caller] = [server([]), token("t", "entries=1M")];
  await first.passing(500, "a", caller);
  await first.quotas.accounts.close();
  expect((await first.ledger.describe("converge-ledger/usage/t")).head.latest).toBe(2);
  expect(await server(["token:t entries=503"], first.world).passing(9, "a", caller)).toBe(3);
});

test("a load counts what it adds, and is refused as a whole", async () => {
  const { batch, ledger, as } = server([
    "a/* entries=25",
    "b entries=9",
    "c/* entries/s=1",
    "d/* entries/s=1",
  ]);
  await batch("source", many(10));
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const part of ledger.snapshot("source")) if (part.kind === "chunk") yield part.bytes;
  }
  const load = (contextId: string) =>
    outcome(
      as().load({ contextId, failIfExists: false, expectedRoot: "", allowUnverified: false }, chunks()),
    );
  expect(await Array.fromAsync(["a/1", "a/2", "a/3", "b"], load)).toMatchObject([
    "ok",
    "ok",
    { value: 30 },
    { limit: 9 },
  ]);
  expect(await outcome(ledger.describe("a/3"))).toMatchObject({ reason: "CONTEXT_NOT_FOUND" });
  await batch("source", many(5));
  expect([await load("a/1"), await load("a/1"), await load("a/2")]).toMatchObject([
    "ok",
    "ok",
    { value: 30 },
  ]);
  expect([await load("c/1"), await load("c/2")]).toMatchObject(["ok", { retryAfterMs: 15_000 }]);
  const together = await Promise.all(["d/1", "d/2", "d/3"].map(load));
  expect(together.filter((one) => one === "ok")).toHaveLength(1);
});

test("a token can be replaced any number of times, and keeps its limits", () => {
  const descend = (name: (i: number) => string): Caller =>
    many(100).reduce(
      (maker, _, i) => ({ ...token(`${i}`), name: name(i), ...readLimitFields(limitFields("", maker)) }),
      token("first", "entries=5"),
    );
  expect(limitsText(descend(() => "same"))).toBe("entries=5");
  expect(() => descend(String)).toThrow("at most 32");
});
