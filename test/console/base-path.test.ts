import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { basePathOf } from "../../console/shell/base-path.ts";

test.each([
  ["/console/", ""],
  ["//console/", ""],
  ["/ledger/console/search", "/ledger"],
  ["/console/ledger/console/why/1/a/console/b", "/console/ledger"],
])("the base path of %s is %j", (pathname, base) => expect(basePathOf(pathname)).toBe(base));

// A proxy that merges slashes and resolves ..%2F answers //other.example/..%2Fconsole/console/ with the page.
test("no address leads to the modules or links of another host", async () => {
  const origin = "https://ledger.example";
  const piece = fc.constantFrom("/", "\\", "other.example", "/..%2Fconsole", "/console/", "c/");
  await fc.assert(
    fc.property(fc.string({ unit: piece }), (middle) => {
      const base = basePathOf(new URL(`${origin}/${middle}/console/`).pathname);
      expect(new URL(`${base}/console/modules/main.js`, origin).origin).toBe(origin);
    }),
    { seed: 36 },
  );
});
