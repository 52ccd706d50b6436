/**
 * The tokens, the model and the ending of an answer of the AI SDK.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Notice } from "../../message.ts";
import { finishNamed } from "../response/finish.ts";
import { callFactsOf } from "../response/response.ts";
import type { Facts } from "./run.ts";

export const stopped: Notice = { kind: "notice", text: "The answer was stopped.", isError: false };

const endings: ReadonlyMap<unknown, Notice> = new Map([
  ["stopped", stopped],
  ["interrupted", failure("The answer broke off: its producer has died.")],
  ["failed", failure("The answer broke off: its stream has failed.")],
]);

/** Returns undefined for a run that goes on or has finished. */
export function endingNamed(state: unknown): Notice | undefined {
  return endings.get(state);
}

export function failure(text: string): Notice {
  return { kind: "notice", text, isError: true };
}

/** The SDK sends tokens and the model only if the application puts them into the metadata of the message. */
export function factsOfMetadata(metadata: JsonObject, { withoutTotal = false } = {}): Facts {
  const { totalUsage, usage, model, modelId, responseId } = metadata;
  const counts = (withoutTotal ? undefined : totalUsage) ?? usage ?? metadata;
  return defined({
    ...callFactsOf({ ...metadata, usage: counts }),
    responseId: firstText(responseId),
    model: firstText(model, modelId),
  });
}

/** Takes a call as the chat store records it. */
export function factsOfCall(call: JsonObject): Facts {
  const { usage, providerMetadata, provider, responseId, finishReason, rawFinishReason } = call;
  const model = firstText(call["model"]);
  // The provider's own count has details that the SDK's lacks.
  const response = { usage, providerMetadata, raw: { usage: asObject(usage)["raw"] } };
  const { tokens, cost } = callFactsOf(response, { name: provider, model });
  const finish = finishNamed(rawFinishReason) === "refused" ? "refused" : finishNamed(finishReason);
  const told = call["durationMs"];
  const durationMs = typeof told === "number" && told >= 0 ? told : undefined;
  return defined({ tokens, cost, finish, model, durationMs, responseId: firstText(responseId) });
}
