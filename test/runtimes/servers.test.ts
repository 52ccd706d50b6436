import { describe, expect, test } from "bun:test";
import { withRepeats } from "../support/release-tier.ts";
import { hostOfBlock } from "./host-of-block.ts";
import { installed, startDeno, startNode, startWorkerd } from "./hosts.ts";
import { json, testApplication } from "./scenarios.ts";
import type { World } from "./world.ts";

for (const [name, program, start] of withRepeats(
  [["Node (needs node)", installed.node, startNode]],
  [
    [
      "Deno (needs deno)",
      installed.deno,
      (world: World) => startDeno(world, { permissions: ["--allow-sys=hostname"] }),
    ],
  ],
))
  describe.skipIf(program === null)(name, () => {
    const host = hostOfBlock(start);
    testApplication(() => ({ ...host(), api: `${host().url}/api` }));
  });

for (const [name, options] of withRepeats(
  [["without Node's modules", { compatibilityDate: "2025-01-01" }]],
  [["with Node's modules", { compatibilityDate: "2026-12-01" }]],
))
  describe.skipIf(installed.workerd === null)(`workerd ${name} (needs workerd)`, () => {
    const host = hostOfBlock((world) => startWorkerd(world, options));
    testApplication(() => ({ ...host(), api: `${host().url}/api` }));

    test("forbids compiling WebAssembly", async () => {
      expect(await json<boolean>(`${host().url}/api/compiles`)).toBe(false);
    });
  });
