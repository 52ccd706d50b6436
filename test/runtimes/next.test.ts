import { describe } from "bun:test";
import { hostOfBlock } from "./host-of-block.ts";
import { installed, startNext } from "./hosts.ts";
import { testApplication } from "./scenarios.ts";

describe.skipIf(installed.next === null).each(["turbopack", "webpack"] as const)(
  "Next.js built with %s (needs next)",
  (bundler) => {
    const host = hostOfBlock((folder) => startNext(folder, bundler));
    describe.each(["nodejs", "edge"])("runtime %s", (runtime) => {
      testApplication(() => ({ api: `${host().url}/${runtime}`, model: host().model }));
    });
  },
);
