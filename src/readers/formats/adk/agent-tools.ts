/**
 * Finds the calls of an `AgentTool`, whose agent keeps its events in memory. A session has no mark of such a tool but its
 * signature: unless the agent has an input schema, its only argument is the text `request`.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../../core/json-values.ts";
import type { Caveat } from "../../caveat.ts";
import { objectsIn } from "../words.ts";

const unstoredCalls: Caveat = {
  kind: "missing",
  text: "a tool is called like an AgentTool, whose model calls and tokens ADK does not store in the session: send traces to count them",
  affectsSums: true,
};

export class AgentTools {
  readonly #names = new Set<unknown>();
  /** A subagent may be called in the same way, but has its events in the session. */
  readonly #authors = new Set<unknown>();
  readonly #answered = new Set<unknown>();

  add({ author, content }: JsonObject): void {
    this.#authors.add(author);
    for (const { function_call, function_response } of objectsIn(asObject(content)["parts"])) {
      const { name, args } = asObject(function_call);
      if (isRequest(asObject(args))) this.#names.add(name);
      if (function_response) this.#answered.add(asObject(function_response)["name"]);
    }
  }

  caveats(): Caveat[] {
    const isUnstored = (name: unknown): boolean => this.#answered.has(name) && !this.#authors.has(name);
    return [...this.#names].some(isUnstored) ? [unstoredCalls] : [];
  }
}

function isRequest(args: JsonObject): boolean {
  return typeof args["request"] === "string" && Object.keys(args).length === 1;
}
