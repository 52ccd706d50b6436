/**
 * The tokens, costs and durations of the calls in Claude's transcripts, which are spread over several lines.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../../core/json-values.ts";
import type { Caveat } from "../../caveat.ts";
import type { Message, StoredMessage } from "../../message.ts";
import { millisecondsBetween } from "../coding-agents.ts";
import { amountOf } from "../response/cost.ts";
import { timeNsOf } from "../values.ts";
import { isCopy } from "./messages.ts";

/** The messages of a line. An answer is the only one of its line. */
export interface LineMessages {
  messages: readonly StoredMessage[];
}

const inheritedCost: Caveat = {
  kind: "missing",
  text: "Claude reports the cost of a fork's first run only together with the original's: compare tokens instead",
  affectsSums: false,
};

export class Calls {
  readonly caveats = new Set<Caveat>();
  /** By the id of a request to the model, or of a tool's call. */
  readonly #starts = new Map<unknown, bigint | undefined>();
  /** The line that has the tokens of a response. Each block of a response is a line, and each repeats the usage. */
  readonly #counted = new Map<string, LineMessages>();
  #lastAnswer: LineMessages | undefined;
  /** The latest total that a line has reported. */
  #cost = 0;
  /** The time after the last answer that this total includes. */
  #afterCostNs: bigint | undefined;
  /** The time of the last answer that a fork has copied, until a total is reported. */
  #copiedAtNs: bigint | undefined;

  durationOf(
    { role, parts: [part] }: Message,
    json: JsonObject,
    endNs: bigint | undefined,
  ): number | undefined {
    if (role === "assistant") return millisecondsBetween(this.#starts.get(json["requestRef"]), endNs);
    if (part?.kind !== "result" || part.isRejected === true) return undefined;
    const { totalDurationMs, durationMs = totalDurationMs } = asObject(json["toolUseResult"]);
    if (typeof durationMs === "number" && durationMs >= 0) return durationMs;
    return millisecondsBetween(this.#starts.get(part.callId), endNs);
  }

  add(json: JsonObject, line: LineMessages, timeNs: bigint | undefined): void {
    const { type, id } = json;
    if (type === "api-request" && id !== undefined) this.#starts.set(id, timeNsOf(json["timestamp"]));
    if (type === "cost-state") this.#addCost(json);
    const [answer] = line.messages;
    if (answer?.role !== "assistant") return;
    for (const part of answer.parts) if (part.kind === "call") this.#starts.set(part.id, timeNs);
    if (isCopy(json)) this.#copiedAtNs = timeNs;
    if (answer.responseId === undefined || answer.tokens === undefined) return;
    const earlier = this.#counted.get(answer.responseId);
    if (earlier !== undefined) amend(earlier, { tokens: undefined, cost: undefined, durationMs: undefined });
    this.#counted.set(answer.responseId, line);
    this.#lastAnswer = line;
  }

  /** Claude reports the cost since `startTime`, with that of subagents. The latest answer gets the increase. */
  #addCost({ totalCostUSD, startTime }: JsonObject): void {
    const total = amountOf(totalCostUSD) ?? 0;
    const answer = this.#lastAnswer;
    if (total <= this.#cost || answer === undefined) return;
    const includesOriginal = this.#copiedAtNs !== undefined && (timeNsOf(startTime) ?? 0n) < this.#copiedAtNs;
    const {
      cost = 0,
      tokens,
      timeNs = 0n,
      costSinceNs = this.#afterCostNs ?? timeNsOf(startTime) ?? 0n,
    } = answer.messages[0] ?? {};
    if (includesOriginal) this.caveats.add(inheritedCost);
    // Claude's total is its own estimate.
    else if (tokens?.isBilled !== true) amend(answer, { cost: cost + total - this.#cost, costSinceNs });
    this.#afterCostNs = timeNs + 1n;
    this.#cost = total;
    this.#copiedAtNs = undefined;
  }
}

function amend(
  line: LineMessages,
  facts: Pick<Message, "tokens" | "cost" | "costSinceNs" | "durationMs">,
): void {
  line.messages = line.messages.map((message) => ({ ...message, ...facts }));
}
