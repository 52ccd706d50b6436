import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { eraseContexts } from "../../src/adapters/erase.ts";
import { encodeName, idOf, nameOf } from "../../src/adapters/names.ts";
import { EraseResponseSchema } from "../../src/gen/converge/ledger/v1/erasure_pb.ts";

test("every id has a plain name that leads back to it", async () => {
  const unit = fc.constantFrom(..."a.%u2F/:@*~ \né\uFEFF😀".split(""));
  await fc.assert(
    fc.property(fc.string({ unit }), (id) => {
      expect(encodeName(id)).toMatch(/^(?!\.\.?$)[\w.%-]*$/);
      expect(idOf(encodeName(id))).toBe(id);
    }),
  );
  expect(encodeName("user-1/chat.2")).toBe("user-1%2Fchat.2");
  for (const foreign of ["%", "%FF", "%61", "a/b"]) expect(idOf(foreign)).toBeUndefined();
});

test("long ids have different names of bounded length", async () => {
  const name = await nameOf(`${"x".repeat(5000)}a`);
  expect(name).toHaveLength(256);
  expect(await nameOf(`${"x".repeat(5000)}b`)).not.toBe(name);
  expect(await nameOf(name)).not.toBe(name);
  expect(idOf(name)).toBeUndefined();
});

test("a pending node is reported after all contexts are erased", async () => {
  const answer = create(EraseResponseSchema, { pending: [{ node: "n-1", why: "no answer" }] });
  await expect(eraseContexts({ erase: () => Promise.resolve(answer) }, ["a", "b"], "")).rejects.toThrow(
    '"a" on n-1 (no answer), "b" on n-1',
  );
});
