import type { JsonObject } from "../../src/core/json-values.ts";
import { spanIdOf } from "./recorded-traces.ts";

export const traceIdOf = (turn: number): string => turn.toString(16).padStart(32, "0");

/** Returns words that do not compress, of about 1,000 characters. */
function textOf(start: string): string {
  const words = Array.from({ length: 70 }, (_, at) => Bun.hash(`${start} ${at}`).toString(36));
  return `${start} ${words.join(" ")}`;
}

const said = (role: string, start: string) => ({ role, parts: [{ type: "text", content: textOf(start) }] });

/** Returns the span of a turn of `otel/shop/CONVERSATION`, which repeats all earlier turns. They count from 1. */
export function turnSpan(conversation: string, turn: number): JsonObject {
  const history = Array.from({ length: turn }, (_, at) => [
    said("user", `Question ${at + 1}.`),
    said("assistant", `Answer ${at + 1}.`),
  ]).flat();
  const at = (ms: number): string => `${1_798_000_000_000_000_000n + BigInt(turn * 1000 + ms) * 1_000_000n}`;
  return {
    traceId: traceIdOf(turn),
    spanId: spanIdOf(turn),
    name: "chat gpt-4o",
    startTimeUnixNano: at(0),
    endTimeUnixNano: at(500),
    resource: { attributes: { "service.name": "shop" } },
    attributes: {
      "gen_ai.operation.name": "chat",
      "gen_ai.conversation.id": conversation,
      "gen_ai.request.model": "gpt-4o",
      "gen_ai.usage.input_tokens": 100 * turn,
      "gen_ai.usage.output_tokens": 50,
      "gen_ai.input.messages": JSON.stringify(history.slice(0, -1)),
      "gen_ai.output.messages": JSON.stringify(history.slice(-1)),
    },
  };
}
