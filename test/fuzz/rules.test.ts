/** Whatever stands in a rule or a claim, it is read or refused. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { scopeText } from "../../src/record/access/scopes.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { parseQuota, parseQuotaRule, quotaText } from "../../src/core/quota.ts";
import { matchesClaims, parseClaimRule } from "../../src/record/identity/claim-rules.ts";
import { parseSubjectRule } from "../../src/record/identity/client-certificates.ts";
import { scopesIn } from "../../src/record/identity/oidc.ts";

const words = (...units: string[]) =>
  fc.string({ unit: fc.constantFrom(...units, " ", '"', ",", "*", "=", "\0", "é"), maxLength: 6 });

function attempt<Value>(parse: () => Value): Value | Error {
  try {
    return parse();
  } catch (error) {
    return error as Error;
  }
}

test("limits are read with their units", () => {
  expect(parseQuotaRule('"a b/*"\tentries/s=0.5, bytes/s=1.5kB entries=2M bytes=1gib')).toEqual({
    target: "a b/*",
    quota: { "entries/s": 0.5, "bytes/s": 1500, entries: 2e6, bytes: 2 ** 30 },
  });
  for (const bad of [
    "a",
    "entries=1 bytes=1",
    "a*b bytes=1",
    "a bytes=-1",
    "a bytes=1G",
    "a entries/s=0",
    "a bytes=1 bytes=2",
    "token: bytes=1",
    "a bytes=99999TiB",
  ])
    expect(() => parseQuotaRule(bad)).toThrow(LedgerError);
});

test("limits that were read are written so that they read the same", async () => {
  const pair = fc.tuple(
    fc.constantFrom("entries", "bytes/s", "x"),
    fc.oneof(
      words("1", ".", "k", "B"),
      fc.nat().map((n) => `${n / 1000}`),
    ),
  );
  await fc.assert(
    fc.property(words("a", "token:"), fc.array(pair, { maxLength: 2 }), (target, pairs) => {
      const rule = attempt(() => parseQuotaRule(`t${target} ${pairs.map((one) => one.join("=")).join(" ")}`));
      if (rule instanceof Error) expect(rule).toBeInstanceOf(LedgerError);
      else expect(parseQuota(quotaText(rule.quota))).toEqual(rule.quota);
    }),
  );
});

test("no rule for subjects matches every certificate", async () => {
  expect(parseSubjectRule('"O=Example, Inc.,cn=a b" read:*').attributes).toEqual([
    "O=Example, Inc.",
    "CN=a b",
  ]);
  await fc.assert(
    fc.property(words("CN=", "CN=a", ",O=b"), (subject) => {
      const rule = attempt(() => parseSubjectRule(`${subject} read:*`));
      if (rule instanceof Error) expect(rule).not.toBeInstanceOf(TypeError);
      else expect(rule.attributes.join()).toMatch(/^(?:CN|O)=./);
    }),
  );
});

test("no rule on sub matches a subject that continues a name", async () => {
  for (const bad of ["sub=* read:*", "sub=repo:a* read:*", "sub=repo:*/a read:*", "repo:a read:*", "sub=a"])
    expect(() => parseClaimRule(bad)).toThrow(/^"/);
  await fc.assert(
    fc.property(words("a", ":", "/", ":*"), (pattern) => {
      const rule = attempt(() => parseClaimRule(`sub=${pattern} read:*`));
      if (rule instanceof Error) expect(rule).not.toBeInstanceOf(TypeError);
      else expect(matchesClaims(rule, { sub: `${rule.value.replace(/[:/]$/, "")}x:y` })).toBe(false);
    }),
  );
});

test("a claim gives its scopes, whatever stands beside them", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (other) => {
      expect(scopesIn({ a: other }, "a.constructor.name")).toEqual([]);
      for (const payload of [{ a: { b: [other, "read:x"] } }, { "a.b": "openid read:x", a: other }])
        expect(scopesIn(payload, "a.b").map(scopeText)).toEqual(["read:x"]);
    }),
  );
});
