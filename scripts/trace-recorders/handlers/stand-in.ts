/**
 * The stand-in model of the scenario `handlers`.
 *
 * @module
 */

import { replyResponse } from "../model-apis.ts";
import turns from "./turns.json" with { type: "json" };

let calls = 0;

export async function standIn(request: Request): Promise<Response> {
  const body = await request.text();
  const text = turns.find(({ document }) => body.includes(document))?.answer;
  const usage = { input: 60, output: 8, cached: 0 };
  const id = `chatcmpl-${(calls += 1)}`;
  return replyResponse("completions", { id, model: "small-1", text, calls: [], usage });
}
