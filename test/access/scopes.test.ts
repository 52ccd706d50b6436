import { expect, test } from "bun:test";
import { covers, parseScope, parseScopes } from "../../src/record/access/scopes.ts";
import { factsOf } from "../support/ledger-world.ts";

test.each([
  ["names contexts, and grant takes none", "grant:c"],
  ["begins with an unknown operation", "write:c"],
  ["names no context", "read:"],
  ["has a * before its end", "read:a*b"],
  ["has a character that no context id has", "read:a\n"],
  ["names an id of more than 1024 bytes", `read:${"ä".repeat(513)}`],
])("a scope that %s is refused", (message, text) => {
  expect(() => parseScope(text)).toThrow(message);
});

test("a token has at most 64 scopes", async () => {
  const texts = Array.from({ length: 65 }, (_, i) => `read:${i}`);
  expect(parseScopes(texts.slice(1))).toHaveLength(64);
  expect(await factsOf(() => parseScopes(texts))).toMatchObject({ reason: "SCOPE_INVALID", limit: 64 });
});

test.each([
  ["read:a", "read:a", true],
  ["read:a*", "read:ab*", true],
  ["read:a", "append:a", false],
  ["read:a", "read:ab", false],
  ["read:a", "read:a*", false],
  ["read:ab*", "read:a*", false],
])("%s covers %s: %p", (held, wanted, isCovered) => {
  expect(covers([parseScope(held)], parseScope(wanted))).toBe(isCovered);
});
