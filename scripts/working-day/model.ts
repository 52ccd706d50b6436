/**
 * The stand-in model: OpenAI's Chat Completions as a stream, on loopback. It follows the script of the chat that asks, and logs each call.
 *
 * @module
 */

import { appendFileSync } from "node:fs";
import { SeededRandom } from "../../src/server/demo/random.ts";
import { sentence, wordPattern } from "./script.ts";
import { type Chat, firstWord, type ModelCall, type Reply, type Tokens } from "./truth.ts";

interface Message {
  readonly role: string;
  readonly content: string | readonly { readonly text: string }[] | null;
}

/** It blames a setting. After a refusal of its contents, the chat store would give the model a note in their place. */
export const refusalText = "the stand-in refuses the temperature of this request";

const chunkPauseMs = 150;
const wordsPerChunk = 12;

export function startModel(chatsByWord: ReadonlyMap<string, Chat>, logFile: string): Bun.Server<undefined> {
  return Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    async fetch(request) {
      const { model, messages } = (await request.json()) as { model: string; messages: Message[] };
      const question = textOf(messages.findLast(({ role }) => role === "user"));
      const chat = chatsByWord.get(wordPattern.exec(question)?.[0] ?? "");
      const turn = chat?.turns.at(-1);
      const reply = turn?.replies[turn.calls.length];
      if (chat === undefined || turn === undefined || reply === undefined)
        return failure(400, `no script has a reply to ${JSON.stringify(question)}`);
      const random = new SeededRandom(`${chat.word} ${chat.turns.length} ${turn.calls.length}`);
      const call = callOf({ model, reply, messages, output: outputOf(reply, chat, random) });
      turn.calls.push(call);
      const asker = { application: chat.application, user: chat.person.id, chat: chat.id };
      appendFileSync(logFile, `${JSON.stringify({ time: new Date(), ...asker, ...call })}\n`);
      if (reply === "overloaded") return failure(503, "the stand-in is overloaded");
      if (reply === "invalid") return failure(400, refusalText);
      return new Response(eventsOf(call, request.signal), {
        headers: { "content-type": "text/event-stream" },
      });
    },
  });
}

function textOf(message: Message | undefined): string {
  const content = message?.content ?? "";
  return typeof content === "string" ? content : content.map(({ text }) => text).join("");
}

function outputOf(reply: Reply, chat: Chat, random: SeededRandom): string {
  if (reply === "find_order") return JSON.stringify({ order: sentence(chat, random, 0) });
  if (reply === "research") return JSON.stringify({ task: sentence(chat, random, 8) });
  if (reply === "stopped") return sentence(chat, random, 6);
  return reply === "text" ? `${sentence(chat, random, random.integer(20, 90))}.` : "";
}

function callOf(parts: Pick<ModelCall, "model" | "reply" | "output"> & { messages: Message[] }): ModelCall {
  const { messages, ...call } = parts;
  const talk = messages.filter(({ role }) => role === "user" || role === "assistant").map(textOf);
  const history = talk.filter((text) => text !== "").map(firstWord);
  const logged = { ...call, history, lastInput: textOf(messages.at(-1)) };
  if (call.output === "" || call.reply === "stopped") return logged;
  const input = Math.ceil(JSON.stringify(messages).length / 4);
  const cached = 128 * Math.floor(input / 256);
  return { ...logged, tokens: { input, cached, output: Math.ceil(call.output.length / 4) } };
}

function failure(status: number, message: string): Response {
  return Response.json({ error: { message } }, { status, headers: { "retry-after-ms": "200" } });
}

async function* eventsOf(call: ModelCall, signal: AbortSignal): AsyncGenerator<string> {
  const id = randomId("chatcmpl-");
  const head = {
    id,
    object: "chat.completion.chunk",
    created: Math.floor(Date.now() / 1000),
    model: call.model,
  };
  const event = (fields: object): string => `data: ${JSON.stringify({ ...head, ...fields })}\n\n`;
  for (const delta of deltasOf(call)) {
    await Bun.sleep(chunkPauseMs);
    yield event({ choices: [{ index: 0, delta: { role: "assistant", ...delta }, finish_reason: null }] });
  }
  if (call.tokens === undefined) {
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    return;
  }
  yield event({
    choices: [{ index: 0, delta: {}, finish_reason: call.reply === "text" ? "stop" : "tool_calls" }],
  });
  yield `${event({ choices: [], usage: usageOf(call.tokens) })}data: [DONE]\n\n`;
}

function deltasOf({ reply, output }: ModelCall): object[] {
  if (reply === "find_order" || reply === "research") {
    const called = { name: reply, arguments: output };
    return [{ tool_calls: [{ index: 0, id: randomId("call_"), type: "function", function: called }] }];
  }
  const words = output.split(/(?<= )/);
  return Array.from({ length: Math.ceil(words.length / wordsPerChunk) }, (_, index) => ({
    content: words.slice(index * wordsPerChunk, (index + 1) * wordsPerChunk).join(""),
  }));
}

function usageOf({ input, cached, output }: Tokens): object {
  return {
    prompt_tokens: input,
    completion_tokens: output,
    total_tokens: input + output,
    prompt_tokens_details: { cached_tokens: cached },
  };
}

function randomId(prefix: string): string {
  return prefix + crypto.randomUUID().replaceAll("-", "").slice(0, 24);
}
