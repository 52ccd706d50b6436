import { afterAll, beforeAll, test } from "bun:test";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { isReleaseTier } from "../../../support/release-tier.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../../support/sized.ts";
import { testSeed } from "../../../support/test-seed.ts";
import { withoutIndex } from "../../without-index.ts";
import { RandomUser } from "./random-user.ts";

const server = await startServerProcess(withoutIndex);
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const firstSeed = testSeed(1);
const seeds = Array.from({ length: sized(isReleaseTier ? 30 : 8, 300) }, (_, at) => firstSeed + at);
const actions = 12;

// The SDK warns of each part that it leaves out after a change of the provider.
beforeAll(() => void (globalThis.AI_SDK_LOG_WARNINGS = false));
afterAll(() => void (globalThis.AI_SDK_LOG_WARNINGS = undefined));

test.each(seeds)(
  "after random clicks every provider answers, and the ledger has the failures and tokens of their log, seed %d",
  async (seed) => {
    await using user = new RandomUser(ledger, seed);
    try {
      await user.begin();
      for (let count = 0; count < actions; count++) await user.act();
      await user.end();
    } catch (error) {
      console.error(`The story of seed ${seed}:\n${user.story.join("\n")}`);
      throw error;
    }
  },
  sizedLimitMs(120_000),
);
