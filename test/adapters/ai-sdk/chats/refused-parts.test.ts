// A provider refuses a part of the history, or fails for a while, and the user types on.
import { afterAll, expect, test } from "bun:test";
import { APICallError, DownloadError, toUIMessageStream } from "ai";
import { type ChatStore, createChatStore, type Generate } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { withoutIndex } from "../../without-index.ts";
import { createAssistant } from "./assistant.ts";
import { type Reply, scriptedModel } from "./model.ts";

const server = await startServerProcess(withoutIndex);
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const limitMs = 60_000;

const file = (mediaType: string, url = `data:${mediaType};base64,AAAA`): object => ({
  type: "file",
  mediaType,
  url,
});
const [photo, sheet] = [file("image/png"), file("application/vnd.ms-excel")];
const failure = (statusCode: number, message: string): Reply => [
  new APICallError({
    message,
    statusCode,
    isRetryable: false,
    url: "http://127.0.0.1/",
    requestBodyValues: {},
  }),
];

class Chat {
  readonly store: ChatStore = createChatStore({ client: ledger, userId: crypto.randomUUID(), onError() {} });
  /** The provider fails for a prompt that has the text. */
  readonly refuses = new Map<string, Reply>();
  readonly assistant = createAssistant({
    scripted: scriptedModel(
      (prompt) =>
        [...this.refuses].find(([text]) => JSON.stringify(prompt).includes(text))?.[1] ?? ["Noted."],
    ),
  });
  generate: Generate = this.assistant.answer;

  /** The last that the model has got. */
  get prompt(): string {
    return JSON.stringify(this.assistant.calls.at(-1)?.prompt);
  }

  post(parts: readonly (string | object)[], more = {}): Promise<Response> {
    const whole = parts.map((text) => (typeof text === "string" ? { type: "text", text } : text));
    const message = { id: crypto.randomUUID(), role: "user", parts: whole };
    return this.store.respond({ id: "c", message, ...more }, this.generate);
  }

  /** Returns `+` for each question that is answered, and `-` for each other. */
  async ask(...questions: (string | (string | object)[])[]): Promise<string> {
    let outcomes = "";
    for (const question of questions) {
      await (await this.post([question].flat())).text();
      outcomes += (await this.store.state("c")).status === "ready" ? "+" : "-";
    }
    return outcomes;
  }

  maskErrors(): void {
    this.generate = async (history) =>
      toUIMessageStream({ stream: (await this.assistant.answer(history)).stream });
  }
}

test.each([
  [400, "Bad Request"],
  [400, "Expected an image/png or application/pdf, but got 'application/vnd.ms-excel'."],
  [404, "No endpoints found that support file input"],
  [413, "Payload Too Large"],
  [400, "input length and `max_tokens` exceed context limit: 199000 + 8192 > 200000"],
  [400, "Unknown parameter: 'messages[2].content[1].name'."],
])(
  "after %d %s only the refused file is left out, also after a move",
  async (status, message) => {
    const chat = new Chat();
    chat.refuses.set("ms-excel", failure(status, message));
    expect(await chat.ask([photo], ["Sum it.", sheet], ["Again.", sheet], "One?", "Two?")).toBe("+--++");
    expect(chat.prompt).toMatch(/image\/png.*Sum it.*A file is left out.*Again.*A file is left out/);
    const account = createChatStore({ client: ledger, userId: crypto.randomUUID() });
    await chat.store.move("c", account);
    Object.assign(chat, { store: account });
    expect(await chat.ask("Three?")).toBe("+");
    expect((await account.load("c"))[2]?.parts).toContainEqual(sheet);
  },
  limitMs,
);

test(
  "of two files in a question, the one whose type the provider names is left out",
  async () => {
    const chat = new Chat();
    chat.refuses.set("ms-excel", failure(400, "Unsupported MIME type: application/vnd.ms-excel."));
    expect(await chat.ask([photo, sheet], "One?")).toBe("-+");
    expect(chat.prompt).toContain("image/png");
  },
  limitMs,
);

test.each([
  [429, "Too many images a minute"],
  [500, "Internal error"],
  [503, "The file service is down"],
  [401, "Unauthorized"],
  [400, "Your credit balance is too low"],
  [400, "Unsupported parameter: 'temperature' is not supported with this model."],
  [400, "max_tokens: 100000 > 64000, which is the maximum allowed number of output tokens"],
  [400, "Invalid schema for function 'weather': In context=(), 'required' is required."],
  [400, "tools.0.custom.input_schema.type: Field required"],
  [400, "acme/large-2 is not a valid model ID"],
])(
  "%d %s costs the model no file and no words, however long it lasts",
  async (status, message) => {
    const chat = new Chat();
    chat.assistant.willReply(...Array.from({ length: 5 }, () => failure(status, message)));
    expect(await chat.ask([photo], "a", "b", "c", "d", "e")).toBe("-----+");
    expect(chat.prompt).not.toContain("left out");
  },
  limitMs,
);

test(
  "a file that has met an outage stays when a later one is refused",
  async () => {
    const chat = new Chat();
    chat.assistant.willReply(failure(503, "Overloaded"));
    chat.refuses.set("ms-excel", failure(400, "Bad Request"));
    expect(await chat.ask([photo], [sheet], "One?")).toBe("--+");
    expect(chat.prompt).toContain("image/png");
  },
  limitMs,
);

test(
  "a file comes back if the provider also refuses the request without it",
  async () => {
    const chat = new Chat();
    chat.refuses.set("forbidden", failure(400, "The prompt was filtered."));
    expect(await chat.ask(["forbidden", photo], "One?", "Two?")).toBe("--+");
    expect(chat.prompt).toContain("image/png");
  },
  limitMs,
);

test(
  "refused words are left out, also if they are sent again, and earlier files and words stay",
  async () => {
    const chat = new Chat();
    chat.refuses.set("forbidden", failure(400, "The prompt was filtered."));
    expect(await chat.ask(["Hello", photo], "forbidden", "forbidden", "One?", "Two?")).toBe("+--++");
    expect(chat.prompt).toMatch(/Hello.*image\/png.*Noted.*One/);
  },
  limitMs,
);

test(
  "a refused result of a tool is left out, and the tool does not run again",
  async () => {
    const chat = new Chat();
    chat.assistant.willReply([{ tool: "weather", input: {} }]);
    chat.refuses.set("cloudy", failure(400, "string too long"));
    expect(await chat.ask("Weather?", "One?", "Two?")).toBe("-++");
    expect(chat.prompt).toMatch(/Weather.*its result is left out/);
    expect(chat.assistant.toolRuns).toEqual(["weather"]);
  },
  limitMs,
);

test(
  "a file that was accepted is left out once its address has expired",
  async () => {
    const chat = new Chat();
    const [expired, good] = ["https://example.com/a.png?until=1", "https://example.com/a.png?until=12"];
    let [hasExpired, seen] = [false, ""];
    chat.generate = (history) => {
      seen = JSON.stringify(history);
      if (hasExpired && seen.includes(`${expired}"`))
        throw new DownloadError({ url: expired, statusCode: 403, statusText: "Forbidden" });
      return chat.assistant.answer([{ role: "user", parts: [{ type: "text", text: "Hi" }] }]);
    };
    expect(await chat.ask([file("image/png", expired), file("image/png", good)])).toBe("+");
    hasExpired = true;
    expect(await chat.ask("One?", "Two?", "Three?")).toBe("-++");
    expect(seen).toContain(good);
  },
  limitMs,
);

test.each([
  [undefined, "-++"],
  [404, "-++"],
  [503, "--+"],
])(
  "an address that the SDK cannot load, with the status %p, gives %s",
  async (statusCode, outcomes) => {
    const [chat, url] = [new Chat(), "https://example.com/a.png"];
    chat.generate = (history) => {
      if (JSON.stringify(history).includes(url))
        throw new DownloadError({ url, ...(statusCode && { statusCode }), cause: new Error("fetch failed") });
      return chat.assistant.answer(history);
    };
    expect(await chat.ask([file("image/png", url)], "One?", "Two?")).toBe(outcomes);
  },
  limitMs,
);

test(
  "a page may drop the failed answer",
  async () => {
    const chat = new Chat();
    chat.refuses.set("ms-excel", failure(400, "Bad Request"));
    await chat.ask([sheet]);
    await (await chat.post(["One?"], { parentId: (await chat.store.load("c"))[0]?.id })).text();
    expect(await chat.store.state("c")).toMatchObject({ status: "ready", messages: { length: 3 } });
    expect(await chat.ask("Two?")).toBe("+");
  },
  limitMs,
);

test(
  "with masked errors a refused file is found by trial, and an outage takes none permanently",
  async () => {
    const [refused, down] = [new Chat(), new Chat()];
    for (const chat of [refused, down]) chat.maskErrors();
    refused.refuses.set("ms-excel", failure(400, "Bad Request"));
    expect(await refused.ask([sheet], "a", "b", "c", "d", "e")).toBe("--+-++");
    down.assistant.willReply(failure(503, "Overloaded"), failure(503, "Overloaded"));
    expect(await down.ask([photo], "a", "b", "c")).toBe("--++");
    expect(down.prompt).not.toContain("left out");
  },
  limitMs,
);

test(
  "a refusal that 0.7.0 has stored, without its status, counts by its words",
  async () => {
    const chat = new Chat();
    chat.assistant.willReply([new Error("Invalid file: unsupported MIME type.")]);
    expect(await chat.ask([sheet], "One?")).toBe("-+");
    expect(chat.prompt).not.toContain("ms-excel");
  },
  limitMs,
);

test.each([
  "blob:https://example.com/1",
  "file:///home/a.png",
  "about:blank",
  "data:image/png",
  "data:image/png;base64,",
  "data:image/png;base64,<svg>",
  "data:text/plain,Hello",
])(
  "the address %s is refused, and fails no turn if it is stored",
  async (url) => {
    const [chat, part] = [new Chat(), file("image/png", url)];
    expect([(await chat.post([part])).status, await chat.store.load("c")]).toEqual([400, []]);
    await chat.store.save("c", [
      { id: "q", role: "user", parts: [part] },
      { id: "a", role: "assistant", parts: [part, { type: "text", text: "Half of \ud83d" }] },
    ]);
    expect(await chat.ask("One?")).toBe("+");
    expect(chat.prompt).toMatch(/A file is left out.*A file is left out.*Half of \ufffd/);
  },
  limitMs,
);
