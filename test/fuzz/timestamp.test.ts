import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { LedgerError } from "../../src/core/errors.ts";
import { hex } from "../../src/core/hex.ts";
import { verifyTimestamp } from "../../src/record/proofs/timestamp-signature.ts";
import { DerReader, tags } from "../../src/core/tlog/der.ts";
import { readTimestamp, timestampRequest } from "../../src/core/tlog/timestamp.ts";
import { hasOpenssl, startAuthority } from "../support/timestamp-authority.ts";

function reasonOf(action: () => unknown): string | undefined {
  try {
    action();
    return undefined;
  } catch (error) {
    if (error instanceof LedgerError) return error.facts.reason;
    throw error;
  }
}

test("a request has any nonce as the shortest integer without a sign", async () => {
  await fc.assert(
    fc.property(fc.bigInt(0n, 2n ** 64n - 1n), fc.nat(64), (random, shift) => {
      const value = random >> BigInt(shift);
      const nonce = Buffer.from(value.toString(16).padStart(16, "0"), "hex");
      const request = new DerReader(timestampRequest(new Uint8Array(32), nonce)).enterLast();
      request.take(tags.integer);
      request.take(tags.sequence);
      const { content } = request.take(tags.integer);
      expect(BigInt(`0x${hex(content)}`)).toBe(value);
      expect(content).toHaveLength(Math.floor(value.toString(2).length / 8) + 1);
    }),
  );
});

test("random bytes are no timestamp", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
      const response = Uint8Array.of(tags.sequence, bytes.length, ...bytes);
      expect(reasonOf(() => readTimestamp(response))).toBe("TIMESTAMP_MALFORMED");
    }),
  );
});

test.skipIf(!hasOpenssl)("a changed timestamp is refused, or says the same (needs openssl)", async () => {
  await using authority = await startAuthority({
    intermediates: ["basicConstraints=critical,CA:true"],
    accuracy: "secs:1, millisecs:2, microsecs:3",
  });
  const roots = await Bun.file(authority.caFile).text();
  const response = await authority.stamp(timestampRequest(new Uint8Array(32), new Uint8Array(8).fill(1)));
  const { signed } = readTimestamp(response);
  const change = fc.tuple(fc.noBias(fc.nat(response.length - 1)), fc.nat(255));
  await fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 2 }), (changes) => {
      const changed = response.slice();
      for (const [at, byte] of changes) changed[at] = byte;
      const reason = reasonOf(() => verifyTimestamp(changed, roots));
      if (reason === undefined) expect(readTimestamp(changed).signed).toEqual(signed);
      else expect(reason).toMatch(/^TIMESTAMP_(MALFORMED|INVALID)$/);
    }),
    { numRuns: 500 },
  );
});
