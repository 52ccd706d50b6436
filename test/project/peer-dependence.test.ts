import { expect, test } from "bun:test";
import { peerDependent, usesPeer } from "../../scripts/steps/peer-dependence.ts";

test.each([
  ['Bun.which("go")', true],
  ["await findPython()", true],
  ["await Bun.$`curl`", true],
  ['import { exec } from "node:child_process";', true],
  ['import { $ } from "bun";', true],
  ['Bun.spawn(["openssl", "req"])', true],
  ["Bun.spawnSync(command)", true],
  ['await capture(["curl", "--version"])', true],
  ['await run(["go", "build"])', true],
  ['Bun.spawn([\n  process.execPath, "-e"])', false],
  ['await capture([bun, "scripts/build.ts"])', false],
  ['Bun.spawn([executable, "serve"])', false],
  ['import { SQL } from "bun";', false],
])("usesPeer(%j) is %p", (source, expected) => {
  expect(usesPeer(source)).toBe(expected);
});

test("peerDependent() follows imports, and leaves out tests that start only the executable", () => {
  const [direct, indirect] = ["test/store/fsync-order.test.ts", "test/identity/client-certificates.test.ts"];
  const others = ["test/core/utf8.test.ts", "test/identity/oidc.test.ts"];
  expect(peerDependent([direct, indirect, ...others])).toEqual([direct, indirect]);
});
