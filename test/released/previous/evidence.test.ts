/** Version 0.5.0 proves each recording, also those that were made after it, and today's `verify` checks its files. */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { verify } from "../../conversations/evidence-data.ts";
import { citedReadingIn, withMessages, withReading } from "../../conversations/evidence-forgery.ts";
import { recordingFiles } from "../../recordings/recordings.ts";
import { handlerSamples, sampleOf, storeSample } from "../../recordings/samples.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import type { ServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";
import { beforeLabels } from "./before-labels.ts";

// The recordings of `layouts` have many contexts to store.
setDefaultTimeout(12 * patienceMs);
const { release, isLacking, needs } = beforeLabels;

describe.skipIf(isLacking)(`the evidence of 0.5.0 ${needs}`, () => {
  const data = temporaryDirectory();
  let server: ServerProcess;
  let key: string;

  beforeAll(async () => {
    server = await release.serve(data.path, []);
    key = (await release.run(["key"], server)).trim();
    for (const { sample } of handlerSamples()) await storeSample(server.url, sample);
  });

  afterAll(async () => {
    await server[Symbol.asyncDispose]();
    data[Symbol.dispose]();
  });

  const prove = (id: string, ...flags: string[]): Promise<string> =>
    release.run(["prove", "--conversation", id, ...flags], server);
  const codeOf = async (file: string): Promise<number> => {
    const flags = citedReadingIn(file).missing.length > 0 ? ["--accept-incomplete"] : [];
    return (await verify(file, "--key", key, ...flags)).code;
  };
  const expectAccepted = async (id: string): Promise<void> => {
    // It reads no conversation in the telemetry of some coding agents.
    const whole = await prove(id).catch((error: unknown) => {
      if (/(?:claude|codex)-otel|claude-agent/.test(id) && String(error).includes("no conversation has"))
        return undefined;
      throw error;
    });
    if (whole === undefined) return;
    for (const file of [whole, await prove(id, "--extract")]) expect([0, 3]).toContain(await codeOf(file));
  };

  test.each([...recordingFiles(), ...recordingFiles("twins"), ...recordingFiles("layouts")])(
    "of $scenario $name is not refused",
    async (file) => {
      const [id, sample] = sampleOf(file);
      await storeSample(server.url, sample);
      await expectAccepted(id);
    },
  );

  test.each(handlerSamples().flatMap(({ ids }) => ids.filter((id) => id.endsWith("-3"))))(
    "of %s is not refused",
    expectAccepted,
  );

  test("of a saved answer of the AI SDK, which is now read as several steps, is verified", async () => {
    const [id, sample] = sampleOf({ scenario: "history", name: "plain-ui-messages" });
    if ((await prove(id).catch(() => "")) === "") await storeSample(server.url, sample);
    expect(await codeOf(await prove(id))).toBe(0);
  });

  describe("of a prompt that it has taken for the user's words", () => {
    const id = "traced/handlers.langfuse/shop/positional-1";

    test("is read differently", async () => {
      const { code, out } = await verify(await prove(id), "--key", key);
      expect({ code, out }).toEqual({
        code: 3,
        out: expect.stringMatching(/author “user” on the page, “prompt” in/),
      });
    });

    test("is refused with a text that no record has", async () => {
      const forged = await withMessages(await prove(id), key, (messages) =>
        messages.map((each) => ({
          ...each,
          parts: each.parts.map((part) => ({ ...part, text: { words: "We refund 940 EUR." } })),
        })),
      );
      expect(await codeOf(forged)).toBe(1);
    });
  });

  describe("to which today's readers only add a notice", () => {
    let file: string;

    beforeAll(async () => {
      const [, sample] = sampleOf({ scenario: "orders", name: "openai+genai-no-content" });
      const isStored = await prove("traced/openai.genai-no-content/shop/chat-7").catch(() => "");
      if (isStored === "") await storeSample(server.url, sample);
      file = await prove("traced/openai.genai-no-content/shop/chat-7");
    });

    test("is verified", async () => {
      expect(await codeOf(file)).toBe(0);
    });

    test("is not verified without its last message or its user, which today's readers would add too", async () => {
      expect(await codeOf(await withMessages(file, key, (messages) => messages.slice(0, -1)))).toBe(3);
      expect(await codeOf(await withReading(file, key, (reading) => ({ ...reading, user: "" })))).toBe(3);
    });
  });
});
