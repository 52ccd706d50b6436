/**
 * A stand-in for the APIs of OpenAI and Gemini that follows a script, and logs what it was asked, has answered and would bill.
 *
 * @module
 */

import type { ModelLog } from "../../test/conversations/trace-recording.ts";
import { apiOf, embeddingResponse, replyResponse } from "./model-apis.ts";

const script = [
  { call: { name: "find_order", args: { order: 7 } } },
  { text: "Order 7 was lost. Shall I refund it?" },
  { call: { name: "refund_order", args: { order: 7 } } },
  { text: "The refund has failed. Shall I tell support?" },
  { text: "Support knows." },
];

/** With `failsOnce`, the second call gets the status 500. */
export function standInModel(log: ModelLog, failsOnce: boolean): (request: Request) => Promise<Response> {
  let answers = 0;
  return async (request) => {
    const api = apiOf(request);
    const { stream } = (await request.json()) as { stream?: boolean };
    // Some tracers have times in milliseconds.
    await Bun.sleep(5);
    if (api === "embeddings") {
      log.push({ input: 9, output: 0, cached: 0 });
      return embeddingResponse("embed-1", 9);
    }
    if (failsOnce && answers === 1 && log.at(-1)?.error === undefined) {
      log.push({ input: 0, output: 0, cached: 0, error: "the model is overloaded" });
      return Response.json({ error: { message: "the model is overloaded" } }, { status: 500 });
    }
    const { text, call } = script[answers++] ?? {};
    const [id, input, output, cached] = [
      `chatcmpl-${answers}`,
      100 * answers + 1,
      10 + answers,
      32 * (answers - 1),
    ];
    log.push({ id, input, output, cached, text, tool: call?.name });
    const calls = call === undefined ? [] : [{ id: `call_${answers}`, ...call }];
    return replyResponse(
      api,
      { id, model: "small-1", text, calls, usage: { input, output, cached } },
      stream,
    );
  };
}
