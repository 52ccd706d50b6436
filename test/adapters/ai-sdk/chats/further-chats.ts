// Chats whose halves have little to compare: they end early, are short, or repeat themselves.
import { until } from "../../../support/until.ts";
import { Hold } from "./model.ts";
import type { Page } from "./page.ts";
import type { ScriptedChat, Stage } from "./twelve-chats.ts";

async function stoppedGreeting({ assistant, open, stop }: Stage): Promise<Page> {
  const page = await open();
  assistant.willReply(["Hello, how", new Hold(), " can I help?"]);
  const sent = page.sendMessage({ text: "hi" });
  await page.shows("Hello, how");
  await Promise.all([stop(), sent]);
  return page;
}

async function refusedGreeting({ assistant, open }: Stage): Promise<Page> {
  const page = await open();
  assistant.willReply([new Error("The key is not valid.")]);
  await page.sendMessage({ text: "hi" });
  return page;
}

export const earlyEnds: Record<string, ScriptedChat> = {
  "only a stopped answer": { play: stoppedGreeting, lines: ["user: hi", "assistant: Hello, how"], turns: 1 },
  "a stop during a tool": {
    async play({ assistant, open, stop }) {
      const [page, hold] = [await open(), new Hold()];
      assistant.holdNextTool(hold);
      assistant.willReply(["Let me look.", { tool: "weather", input: { city: "Faro" } }]);
      const sent = page.sendMessage({ text: "How is the weather?" });
      await hold.reached;
      await until("the page has the call", () =>
        page.lastMessage?.parts.some((part) => "state" in part && part.state === "input-available"),
      );
      await Promise.all([stop(), sent]);
      return page;
    },
    lines: ["user: How is the weather?", "assistant: Let me look.", "call: weather"],
    turns: 1,
  },
  "only a refused request": { play: refusedGreeting, lines: ["user: hi"], turns: 1, hasFailed: true },
  "a failed tool": {
    async play({ assistant, open }) {
      const page = await open();
      assistant.willReply([{ tool: "broken", input: {} }], ["That did not work."]);
      await page.sendMessage({ text: "Try it." });
      return page;
    },
    lines: ["user: Try it.", "call: broken", "result: broken", "assistant: That did not work."],
    turns: 1,
    hasFailed: true,
  },
};

/** Only stored questions tell these from a user who says the same again. */
export const repetitions: Record<string, ScriptedChat> = {
  "a stopped answer, regenerated": {
    async play(stage) {
      const page = await stoppedGreeting(stage);
      stage.assistant.willReply(["Hello!"]);
      await page.regenerate();
      return page;
    },
    lines: ["user: hi", "assistant: Hello!"],
    abandoned: ["assistant: Hello, how"],
    turns: 1,
  },
  "a refused request, repeated": {
    async play(stage) {
      const page = await refusedGreeting(stage);
      stage.assistant.willReply(["Hello!"]);
      await page.regenerate();
      return page;
    },
    lines: ["user: hi", "assistant: Hello!"],
    turns: 1,
    hasFailed: true,
  },
  "the same words again": {
    async play({ assistant, open }) {
      const page = await open();
      assistant.willReply(["Go on."], ["Go on."], ["Go on."]);
      await page.sendMessage({ text: "Yes." });
      await page.sendMessage({ text: "Yes." });
      await page.regenerate();
      return page;
    },
    lines: ["user: Yes.", "assistant: Go on.", "user: Yes.", "assistant: Go on."],
    abandoned: ["assistant: Go on."],
    turns: 2,
  },
};

export const firstEdit: Record<string, ScriptedChat> = {
  "an edit of the first question": {
    async play({ assistant, open }) {
      const page = await open();
      assistant.willReply(["In the south."], ["In the north."]);
      await page.sendMessage({ text: "Where is Faro?" });
      await page.sendMessage({ text: "Where is Braga?", messageId: page.messages[0]?.id ?? "" });
      return page;
    },
    lines: ["user: Where is Braga?", "assistant: In the north."],
    abandoned: ["user: Where is Faro?", "assistant: In the south."],
    turns: 2,
  },
};
