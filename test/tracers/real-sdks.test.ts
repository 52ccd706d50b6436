import { expect } from "bun:test";
import { startGuarded } from "../access/guarded-server.ts";
import { releaseTest } from "../support/release-tier.ts";
import { expectChat } from "./expected-chat.ts";
import { runChat, tracerSetups } from "./programs.ts";

releaseTest.each(tracerSetups)(
  "%s: the chat is counted, explained and erased",
  async (setup) => {
    await using server = await startGuarded();
    const { log } = await runChat(setup, server, await server.issue("append:otel/*"));
    await expectChat(server, server.adminToken, setup, log);
  },
  300_000,
);

releaseTest.each(["openai+langsmith", "openai+langsmith+grpc", "openai+langfuse"])(
  "%s: a wrong token is refused",
  async (setup) => {
    await using server = await startGuarded();
    expect((await runChat(setup, server, "wrong")).printed).toMatch(/401|UNAUTHENTICATED/);
    expect(await Array.fromAsync(server.admin.list({ prefix: "otel/" }))).toEqual([]);
  },
  300_000,
);
