// Twelve chats that cover what a page of `useChat` can do, each with the conversation that it must give.
import type { Assistant } from "./assistant.ts";
import { Hold } from "./model.ts";
import type { Page } from "./page.ts";

/** What a chat is played with. */
export interface Stage {
  readonly assistant: Assistant;
  /** Opens the chat in a new page, with the stored messages. */
  open(): Promise<Page>;
  /** Asks the server to stop the running answer. */
  stop(): Promise<unknown>;
}

export interface ScriptedChat {
  /** Returns the page that holds the chat at its end. */
  play(stage: Stage): Promise<Page>;
  /** The current branch, a line for each text, file, tool call and result. */
  readonly lines: readonly string[];
  /** The same for the other branches. */
  readonly abandoned?: readonly string[];
  /** The questions of all branches. */
  readonly turns: number;
  readonly isWaiting?: true;
  readonly hasFailed?: true;
}

const pixel =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";
const payment = ["I will pay it.", { tool: "pay", input: { invoice: 7 } }];
const askedPayment = ["user: Pay invoice 7.", "assistant: I will pay it."];
const firstTurn = ["user: Which river runs through Lisbon?", "assistant: The Tagus runs through Lisbon."];

async function afterFirstTurn({ assistant, open }: Stage): Promise<Page> {
  const page = await open();
  assistant.willReply(["The Tagus runs through Lisbon."]);
  await page.sendMessage({ text: "Which river runs through Lisbon?" });
  return page;
}

async function awaitingApproval({ assistant, open }: Stage): Promise<Page> {
  const page = await open();
  assistant.willReply(payment);
  await page.sendMessage({ text: "Pay invoice 7." });
  return page;
}

export const twelveChats = {
  plain: {
    async play(stage) {
      const page = await afterFirstTurn(stage);
      stage.assistant.willReply([{ reasoning: "Porto is in the north." }, "That is the Douro."]);
      await page.sendMessage({ text: "And through Porto?" });
      return page;
    },
    lines: [
      ...firstTurn,
      "user: And through Porto?",
      "reasoning: Porto is in the north.",
      "assistant: That is the Douro.",
    ],
    turns: 2,
  },
  tools: {
    async play({ assistant, open }) {
      const page = await open();
      const calls = ["Lisbon", "Porto"].map((city) => ({ tool: "weather", input: { city } }));
      assistant.willReply(["Let me look.", ...calls], ["Both are cloudy."], ["Yes, take a coat."]);
      await page.sendMessage({ text: "How is the weather in Lisbon and Porto?" });
      await page.sendMessage({ text: "Do I need a coat?" });
      return page;
    },
    lines: [
      "user: How is the weather in Lisbon and Porto?",
      "assistant: Let me look.",
      "call: weather",
      "result: weather",
      "call: weather",
      "result: weather",
      "assistant: Both are cloudy.",
      "user: Do I need a coat?",
      "assistant: Yes, take a coat.",
    ],
    turns: 2,
  },
  "page-tool": {
    async play({ assistant, open }) {
      const page = await open();
      assistant.willReply([{ tool: "locate", input: {} }], ["You are in Coimbra."]);
      await page.sendMessage({ text: "Where am I?" });
      await page.locate("Coimbra");
      return page;
    },
    lines: ["user: Where am I?", "call: locate", "result: locate", "assistant: You are in Coimbra."],
    turns: 1,
  },
  approve: {
    async play(stage) {
      const page = await awaitingApproval(stage);
      stage.assistant.willReply(["The invoice is paid."]);
      await page.decide(true);
      return page;
    },
    lines: [...askedPayment, "call: pay", "result: pay", "assistant: The invoice is paid."],
    turns: 1,
  },
  deny: {
    async play(stage) {
      const page = await awaitingApproval(stage);
      stage.assistant.willReply(["I have not paid it."]);
      await page.decide(false, "Too expensive.");
      return page;
    },
    lines: [...askedPayment, "call: pay", "rejected: pay", "assistant: I have not paid it."],
    turns: 1,
  },
  wait: { play: awaitingApproval, lines: [...askedPayment, "call: pay"], turns: 1, isWaiting: true },
  regenerate: {
    async play(stage) {
      const page = await afterFirstTurn(stage);
      stage.assistant.willReply(["Perhaps the Minho."], ["That is the Douro."]);
      await page.sendMessage({ text: "And through Porto?" });
      await page.regenerate();
      return page;
    },
    lines: [...firstTurn, "user: And through Porto?", "assistant: That is the Douro."],
    abandoned: ["assistant: Perhaps the Minho."],
    turns: 2,
  },
  edit: {
    async play(stage) {
      const page = await afterFirstTurn(stage);
      stage.assistant.willReply(["That is the Douro."], ["That is the Mondego."]);
      await page.sendMessage({ text: "And through Porto?" });
      await page.sendMessage({ text: "And through Coimbra?", messageId: page.messages[2]?.id ?? "" });
      return page;
    },
    lines: [...firstTurn, "user: And through Coimbra?", "assistant: That is the Mondego."],
    abandoned: ["user: And through Porto?", "assistant: That is the Douro."],
    turns: 3,
  },
  stop: {
    async play({ assistant, open, stop }) {
      const page = await open();
      assistant.willReply(["Once upon a time", new Hold(), " there was a king."], ["A king lived and died."]);
      const sent = page.sendMessage({ text: "Tell me a long story." });
      await page.shows("Once upon a time");
      await Promise.all([stop(), sent]);
      await page.sendMessage({ text: "A shorter one, please." });
      return page;
    },
    lines: [
      "user: Tell me a long story.",
      "assistant: Once upon a time",
      "user: A shorter one, please.",
      "assistant: A king lived and died.",
    ],
    turns: 2,
  },
  image: {
    async play({ assistant, open }) {
      const page = await open();
      assistant.willReply(["It shows one pixel."], ["The pixel is green."]);
      const url = `data:image/png;base64,${pixel}`;
      const files = [{ type: "file" as const, mediaType: "image/png", filename: "dot.png", url }];
      await page.sendMessage({ text: "What does this picture show?", files });
      await page.sendMessage({ text: "Which colour has it?" });
      return page;
    },
    lines: [
      "user: a file",
      "user: What does this picture show?",
      "assistant: It shows one pixel.",
      "user: Which colour has it?",
      "assistant: The pixel is green.",
    ],
    turns: 2,
  },
  error: {
    async play(stage) {
      const page = await afterFirstTurn(stage);
      stage.assistant.willReply(["That is the", new Error("The model is overloaded.")]);
      await page.sendMessage({ text: "And through Porto?" });
      return page;
    },
    lines: [...firstTurn, "user: And through Porto?", "assistant: That is the"],
    turns: 2,
    hasFailed: true,
  },
  reload: {
    async play(stage) {
      const [closed, hold] = [await afterFirstTurn(stage), new Hold()];
      stage.assistant.willReply(["That is", hold, " the Douro."]);
      const sent = closed.sendMessage({ text: "And through Porto?" });
      await closed.shows("That is");
      await Promise.all([closed.stop(), sent]);
      const page = await stage.open();
      const resumed = page.resumeStream();
      await page.isStreaming();
      hold.release();
      await resumed;
      return page;
    },
    lines: [...firstTurn, "user: And through Porto?", "assistant: That is the Douro."],
    turns: 2,
  },
} satisfies Record<string, ScriptedChat>;
