import { expect } from "bun:test";
import { startGuarded } from "../access/guarded-server.ts";
import { releaseTest } from "../support/release-tier.ts";
import { until } from "../support/until.ts";
import { expectChat } from "./expected-chat.ts";
import { runChat, runLangfuseCalls, tracerSetups } from "./programs.ts";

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

releaseTest(
  "Langfuse's calls beside the export are answered, and its link names the stored trace",
  async () => {
    await using server = await startGuarded();
    const always = { health: "OK", prompt: "Hello." };
    const { link, ...outcomes } = await runLangfuseCalls(server, await server.issue("append:otel/*"));
    expect(outcomes).toEqual({ ...always, isValid: true, dataset: "NotFoundError" });
    const [trace] = await Array.fromAsync(server.admin.list({ prefix: "otel/traces/" }));
    const page = await fetch(String(link));
    expect(decodeURIComponent(page.url)).toBe(`${server.url}/console/c/${trace?.contextId}?view=trace`);
    await until("the lost image is logged", () => server.stderr().includes("LANGFUSE_MEDIA_UPLOAD_ENABLED"));

    const refused = "UnauthorizedError";
    const wrong = await runLangfuseCalls(server, "wrong");
    expect(wrong).toEqual({ ...always, isValid: refused, link: refused, dataset: refused });
  },
  300_000,
);
