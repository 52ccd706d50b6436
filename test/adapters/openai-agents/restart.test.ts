import { expect, test } from "bun:test";
import * as sdk from "@openai/agents";
import { assistantMessage, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startCliServer } from "../../support/cli-server.ts";
import { newSession } from "./sessions.ts";

sdk.setTracingDisabled(true);

test("after kill -9 of the server, a new session continues as the SDK's own session does", async () => {
  await using server = await startCliServer();
  const open = (): sdk.Session => newSession(createLedgerClient({ url: server.url }), "garden");
  const reference = new sdk.MemorySession();
  async function turn(question: string, answer: string): Promise<void> {
    for (const session of [open(), reference]) {
      const model = new ScriptedModel([modelResponse([assistantMessage(answer)])]);
      await sdk.run(new sdk.Agent({ name: "Gardener", model }), question, { session });
    }
  }

  await turn("Is the fern dry?", "Yes");
  await server.kill();
  await server.start();
  await turn("Shall I water it?", "At once");
  expect(await open().getItems()).toHaveLength(4);
  expect(await open().popItem()).toEqual(await reference.popItem());
  expect(await open().getItems()).toEqual(await reference.getItems());
  await open().clearSession();
  expect(await open().getItems()).toEqual([]);
});
