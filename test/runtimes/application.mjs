// An application that uses the package as the manual says. Every runtime runs this file.

import {
  convertToModelMessages,
  createUIMessageStreamResponse,
  generateId,
  streamText,
  toUIMessageStream,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { createLedgerClient } from "converge-ledger";
import { createChatStore, createResumableStreamContext } from "converge-ledger/ai-sdk";
import {
  createVerifiedClient,
  loadPortableHasher,
  proveEntry,
  verifyEvidence,
} from "converge-ledger/verified";
import { ledgerUrl, modelUrl } from "./settings.mjs";

/** Returns a handler of requests. Its clients are made once and serve all requests, which is the harder case for workerd. */
export function createApplication(waitUntil) {
  const ledger = createLedgerClient({ url: ledgerUrl });
  const streams = createResumableStreamContext({ url: ledgerUrl, waitUntil });
  const chats = createChatStore({ url: ledgerUrl, userId: "user", waitUntil });
  const routes = {
    chat: (request) =>
      chats.handle(request, answer, { api: /^\/\w+\/chat/.exec(new URL(request.url).pathname)[0] }),
    async record(request, id) {
      const { messages } = await request.json();
      const generation = new AbortController();
      const { stream } = await answer(messages, generation.signal);
      return createUIMessageStreamResponse({
        stream: toUIMessageStream({ stream, generateMessageId: generateId }),
        consumeSseStream: streams.record(id, generation, { messages }),
      });
    },
    replay: (_, id) => streams.resumeResponse(id, { lastMessageId: "" }),
    end: async (_, id) => Response.json(await streams.stopStream(id)),
    prove: (_, id) => prove(ledger, id),
    verify: async (request) => Response.json(await Promise.all((await request.json()).map(verdictOf))),
    compiles: async () => Response.json(await compilesWasm()),
  };
  return async (request) => {
    const [, , route, id] = new URL(request.url).pathname.split("/");
    return await routes[route](request, id);
  };
}

/** The model says what the test's server streams for the last question. */
export async function answer(history, abortSignal) {
  const question = history.at(-1).parts[0].text;
  const doStream = async ({ abortSignal: signal }) => {
    const { body } = await fetch(`${modelUrl}/${question}`, { method: "POST", signal });
    return { stream: body.pipeThrough(new TextDecoderStream()).pipeThrough(modelEvents()) };
  };
  const model = new MockLanguageModelV4({ doStream });
  return streamText({ model, messages: await convertToModelMessages(history), abortSignal });
}

function modelEvents() {
  const usage = { inputTokens: { total: 3 }, outputTokens: { total: 5 } };
  return new TransformStream({
    start: (events) => events.enqueue({ type: "text-start", id: "text" }),
    transform: (delta, events) => events.enqueue({ type: "text-delta", id: "text", delta }),
    flush(events) {
      events.enqueue({ type: "text-end", id: "text" });
      events.enqueue({ type: "finish", finishReason: { unified: "stop" }, usage });
    },
  });
}

/** Appends a small and a large entry with the verifying client, and returns the evidence of the second. */
async function prove(ledger, contextId) {
  await ledger.append(contextId, "facts", "first");
  const { verifierKeys: keys } = await ledger.integrity.verifierKeys({ contextId });
  const verified = createVerifiedClient(ledger, { keys, hasher: await loadPortableHasher() });
  const entry = await verified.append(contextId, { key: "facts", payload: "large ".repeat(50_000) });
  const sequences = [];
  for await (const { sequence } of verified.read(contextId)) sequences.push(Number(sequence));
  const { text: evidence } = await proveEntry(ledger, { contextId, sequence: entry.sequence });
  return Response.json({ sequences, evidence, keys });
}

/** Takes a case of test/vectors/evidence.json. */
async function verdictOf({ evidence, keys, policy, payload, ...rest }) {
  try {
    const { leaf } = await verifyEvidence(evidence, {
      keys,
      policy,
      acceptGeneration: rest.accept_generation,
      requireCosignedContext: rest.require_cosigned_context,
      payload:
        payload === undefined ? undefined : Uint8Array.from(atob(payload), (each) => each.charCodeAt(0)),
    });
    return Array.from(leaf, (byte) => byte.toString(16).padStart(2, "0")).join("");
  } catch (error) {
    if (error.facts === undefined) throw error;
    const { reason, field } = error.facts;
    return reason === "EVIDENCE_MISMATCH" ? `${reason} ${field}` : reason;
  }
}

async function compilesWasm() {
  try {
    await WebAssembly.instantiate(new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]));
    return true;
  } catch {
    return false;
  }
}
