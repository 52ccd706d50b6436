// A stand-in for a language model, so that the example needs no key. It reacts to a few words of the last question.
import { ReadableStream } from "node:stream/web";
import { setTimeout } from "node:timers/promises";

const wordMs = 50;
const openings = ["You wrote", "Your message was", "I received"];
let echoes = 0;

/** Returns a text, a tool call or both, or a text with the error that ends it. */
function replyTo(prompt) {
  const { role, content } = prompt.at(-1);
  if (role === "tool") return { text: summaryOf(content.findLast((part) => part.type === "tool-result")) };
  if (content.some((part) => part.type === "file")) return { text: "That is a fine picture." };
  const question = content.map((part) => part.text).join("");
  const count = Number(/count to (\d{1,4})/i.exec(question)?.[1] ?? 0);
  const call = callFor(question);
  if (count || call) return { text: Array.from({ length: count }, (_, at) => at + 1).join(" "), call };
  if (/fail/i.test(question))
    return { text: "This will not", error: new Error("The scripted model failed.") };
  return { text: `${openings[echoes++ % openings.length]}: ${question}` };
}

function callFor(question) {
  const call = (toolName, input) => ({
    toolCallId: crypto.randomUUID(),
    toolName,
    input: JSON.stringify(input),
  });
  if (/weather/i.test(question))
    return call("weather", { city: /\bin (\p{L}+)/u.exec(question)?.[1] ?? "Oslo" });
  if (/refund/i.test(question)) return call("refund", { order: /\d+/.exec(question)?.[0] ?? "1" });
  return /time zone/i.test(question) ? call("timeZone", {}) : undefined;
}

function summaryOf({ toolName, output: { type, value } }) {
  if (type === "execution-denied") return "Understood. I have refunded nothing.";
  if (type.startsWith("error")) return "The tool gave no result.";
  if (toolName === "weather") return `It is ${value.sky} in ${value.city}, at ${value.celsius} °C.`;
  return toolName === "refund" ? `Order ${value.order} is refunded.` : `Your time zone is ${value}.`;
}

async function* eventsOf({ prompt, abortSignal }) {
  const { text, call, error } = replyTo(prompt);
  const words = text ? text.split(/(?= )/) : [];
  if (text) yield { type: "text-start", id: "text" };
  for (const delta of words) {
    await setTimeout(wordMs, undefined, { signal: abortSignal });
    yield { type: "text-delta", id: "text", delta };
  }
  if (text) yield { type: "text-end", id: "text" };
  if (call) yield { type: "tool-call", ...call };
  if (error) yield { type: "error", error };
  yield {
    type: "finish",
    finishReason: { unified: error ? "error" : call ? "tool-calls" : "stop" },
    usage: { inputTokens: { total: 10 * prompt.length }, outputTokens: { total: words.length || 5 } },
  };
}

/** @type {any} */
export const scriptedModel = {
  specificationVersion: "v4",
  provider: "example",
  modelId: "scripted",
  supportedUrls: {},
  doStream: (call) => Promise.resolve({ stream: ReadableStream.from(eventsOf(call)) }),
};
