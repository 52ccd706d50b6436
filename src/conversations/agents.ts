/**
 * The values of the filter `agent`: the application that has sent a conversation, and the named agents in it.
 *
 * @module
 */

import type { Row } from "../catalog/row.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { percentDecoded } from "./formats/values.ts";

export type AgentHalf = Pick<Row, "id" | "source" | "steps">;

/** Takes all halves of a chat. */
export function hasAgent(halves: readonly AgentHalf[], agent: string): boolean {
  return halves.some(
    (half) => applicationOf(half) === agent || half.steps.some((step) => step.agent === agent),
  );
}

function applicationOf({ id, source }: AgentHalf): string | undefined {
  if (tracePrefixOf(id) !== undefined) return undefined;
  const folders = id.split("/").slice(0, -1);
  return source === "otel" ? percentDecoded(folders.at(-1) ?? "") : folders.join("/");
}
