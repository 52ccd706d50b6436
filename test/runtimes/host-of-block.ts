import { afterAll, afterEach, beforeAll, expect } from "bun:test";
import type { Host } from "./hosts.ts";
import { startWorld, type World } from "./world.ts";

/** Runs a host for the tests of a block. A test fails if the runtime writes text to stderr that is not `expected`, a global pattern. */
export function hostOfBlock(
  start: (world: World) => Promise<Host>,
  expected?: RegExp,
): () => World & Pick<Host, "url"> {
  let world: World;
  let host: Host | undefined;
  let seen = 0;
  beforeAll(async () => {
    world = await startWorld();
    host = await start(world);
  }, 900_000);
  afterEach(() => {
    const complaints = host?.complaints.slice(seen) ?? [];
    seen += complaints.length;
    const text = complaints.join("\n");
    expect(expected === undefined ? text : text.replaceAll(expected, "").trim()).toBe("");
  });
  afterAll(async () => {
    await host?.[Symbol.asyncDispose]();
    await world[Symbol.asyncDispose]();
  });
  return () => ({ ...world, url: host?.url ?? "" });
}
