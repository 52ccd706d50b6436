/**
 * The stand-in model of the scenario `endings`. The newest question in a request decides how the answer ends.
 *
 * @module
 */

import { apiOf, replyResponse, responseIdOf } from "../model-apis.ts";
import turns from "./turns.json" with { type: "json" };

/** By API and ending. Anthropic has one reason for its filter and for a refusal. */
const reasons: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  completions: { cut: "length", "cut early": "length", filtered: "content_filter" },
  responses: { cut: "max_output_tokens", "cut early": "max_output_tokens", filtered: "content_filter" },
  anthropic: { cut: "max_tokens", "cut early": "max_tokens", filtered: "refusal", refused: "refusal" },
  gemini: { cut: "MAX_TOKENS", "cut early": "MAX_TOKENS", filtered: "SAFETY" },
};

let calls = 0;

export async function standIn(request: Request): Promise<Response> {
  const [api, body] = [apiOf(request), await request.text()];
  const turn = turns.findLast(({ question }) => body.includes(question));
  if (turn === undefined || api === "embeddings") throw new Error(`unexpected request: ${body}`);
  const { ending, text } = turn;
  // The application gives up first.
  await Bun.sleep(ending === "stopped" ? 8000 : 5);
  const { model = "gemini-2.5-flash", stream } = JSON.parse(body) as { model?: string; stream?: boolean };
  calls += 1;
  const reply = {
    id: responseIdOf(api),
    model,
    text,
    calls: [],
    usage: { input: 100 + calls, output: text !== undefined || ending === "cut early" ? 20 : 0 },
    reason: reasons[api]?.[ending],
    isRefusal: ending === "refused",
  };
  return replyResponse(api, reply, stream);
}
