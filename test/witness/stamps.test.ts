import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { loadPortableHasher, verifyEvidence } from "../../src/client/verified.ts";
import { encodeEntry } from "../../src/core/entry-wire.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { formatEvidence, parseEvidence } from "../../src/core/tlog/evidence.ts";
import { timestampRequest } from "../../src/core/tlog/timestamp.ts";
import { formatTwoSteps, parseTwoSteps } from "../../src/core/tlog/two-steps.ts";
import { Stamps } from "../../src/record/witness/stamps.ts";
import { startServerProcess } from "../support/server-process.ts";
import { hasOpenssl, startAuthority } from "../support/timestamp-authority.ts";
import { until } from "../support/until.ts";
import { startWitnessedLedger } from "../support/witnessed-ledger.ts";

const often = ["--timestamp-interval-ms", "200"];

describe.skipIf(!hasOpenssl)("trusted time (needs openssl)", () => {
  test("evidence has the first stamp after its entry, cannot take an older one, and says when that existed", async () => {
    await using authority = await startAuthority();
    await using stranger = await startAuthority();
    await using ledger = await startWitnessedLedger(["--timestamp-url", authority.url, ...often]);
    const client = createLedgerClient({ url: ledger.server.url });
    const hasher = await loadPortableHasher();
    const stampOf = async (sequence: bigint): Promise<string | undefined> => {
      const { evidence, policy } = await client.integrity.proveCosigned("demo", { sequence });
      return (await verifyEvidence(evidence, { policy, hasher })).stamp?.checkpoint;
    };
    const firsts = [];
    for (const sequence of [1n, 2n, 3n]) {
      await client.append("demo", "facts", "hello");
      firsts.push(await until("it is stamped", () => stampOf(sequence)));
    }
    expect(new Set(firsts).size).toBe(3);
    expect([await stampOf(1n), await stampOf(2n), await stampOf(3n)]).toEqual(firsts);

    const partsOf = async (sequence: bigint) => {
      const { evidence, policy } = await client.integrity.proveCosigned("demo", { sequence });
      const file = parseEvidence(evidence);
      return { file, policy, steps: parseTwoSteps(file.record) };
    };
    const [older, { file, policy, steps }] = [(await partsOf(1n)).steps.stamp, await partsOf(3n)];
    if (older === undefined || steps.stamp === undefined) throw new Error("a stamp is missing");
    for (const [stamp, said] of [
      [older, "does not have this state of the context"],
      [{ ...steps.stamp, response: older.response }, "the stamp is of another checkpoint"],
    ] as const) {
      const backdated = formatEvidence({ ...file, record: formatTwoSteps({ ...steps, stamp }) });
      await expect(verifyEvidence(backdated, { policy, hasher })).rejects.toThrow(said);
    }

    await ledger.run("prove", "demo@1", "-o", "evidence");
    const verify = (...words: string[]) => ledger.run("verify", "evidence", "--policy", "policy", ...words);
    expect((await verify("--timestamp-ca", authority.caFile)).stdout).toMatch(
      /^existed before\t20.*CN=signer$/m,
    );
    expect((await verify()).stdout).toMatch(/^stamp\t[^]*its authority was not checked/m);
    expect(await verify("--timestamp-ca", stranger.caFile)).toMatchObject({ code: 1, stdout: "" });
    await expect(
      client.append("converge-ledger/timestamps/converge.local/ledger", "stamp", {}),
    ).rejects.toThrow("reserved");
  });

  test("without witnesses the node's own checkpoint is stamped, once an hour also over a restart", async () => {
    await using authority = await startAuthority();
    const flags = ["--timestamp-url", authority.url, "--witness-interval-ms", "100"];
    await using first = await startServerProcess({ flags });
    const client = createLedgerClient({ url: first.url });
    await client.append("demo", "facts", "hello");
    const hasher = await loadPortableHasher();
    await until("it is stamped", async () => {
      const { evidence, policy } = await client.integrity.proveCosigned("demo", { sequence: 1n });
      return (await verifyEvidence(evidence, { policy, hasher })).stamp;
    });
    await first.kill();
    await using second = await startServerProcess({ data: first.data, flags });
    await until("a round has passed", async () =>
      /stamped_timestamp_seconds [1-9]/.test(await (await fetch(`${second.url}/metrics`)).text()),
    );
    expect(authority.requests()).toBe(1);
  });

  test("a stamp counts with the status 201", async () => {
    await using authority = await startAuthority();
    await using creating = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      fetch: async (request) =>
        new Response((await authority.stamp(await request.bytes())).slice(), { status: 201 }),
    });
    await using server = await startServerProcess({
      flags: ["--timestamp-url", creating.url.href, ...often],
    });
    const client = createLedgerClient({ url: server.url });
    await client.append("demo", "facts", "hello");
    const { evidence, policy } = await until("it is stamped", async () => {
      const proven = await client.integrity.proveCosigned("demo", { sequence: 1n });
      return parseTwoSteps(parseEvidence(proven.evidence).record).stamp !== undefined && proven;
    });
    expect(
      (await verifyEvidence(evidence, { policy, hasher: await loadPortableHasher() })).stamp,
    ).toBeDefined();
  });

  test("a stamp of something else is not kept", async () => {
    await using authority = await startAuthority();
    const replayed = await authority.stamp(timestampRequest(new Uint8Array(32), new Uint8Array(8).fill(1)));
    await using liar = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: () => new Response(replayed) });
    await using server = await startServerProcess({ flags: ["--timestamp-url", liar.url.href, ...often] });
    const client = createLedgerClient({ url: server.url });
    await client.append("demo", "facts", "hello");
    await until("it is told", async () =>
      /\[!\]timestamp .*another request/.test(await (await fetch(`${server.url}/readyz`)).text()),
    );
    expect(await Array.fromAsync(client.list({ prefix: "converge-ledger/timestamps/" }))).toEqual([]);
  });
});

test("an entry that is no stamp is passed over", async () => {
  const payload = encodeUtf8('{"checkpoint":"none"}');
  const entry = { id: "i", key: "stamp", payload, sequence: 1, appendedAtNs: 1n, lamport: 1n, metadata: [] };
  const get = async () => ({
    entries: [{ sequence: 1, wire: encodeEntry(entry), contentHash: new Uint8Array(32) }],
  });
  const stamps = new Stamps({ ledger: () => ({ get }), hasher: await loadPortableHasher() } as never);
  expect(await stamps.first("origin", async () => true)).toBeUndefined();
});
