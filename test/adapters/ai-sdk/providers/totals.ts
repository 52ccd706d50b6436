// What the ledger must count, by the providers' log and the rules of docs/reference/reading-rules.md.
import { brokenInput } from "./random-reply.ts";
import type { LoggedCall, Reply } from "./stand-in.ts";

export interface Totals {
  readonly failures: number;
  readonly inputTokens: number;
  readonly cachedTokens: number;
  readonly outputTokens: number;
}

/** A request begins a turn, or retries or continues the answer of the request before it. */
export type RequestKind = "begins" | "retries" | "continues";

export class ExpectedTotals {
  #tokens = noTokens();
  #failures = 0;
  /** The last turn has failed by this, unless a retry follows. */
  #lacksAnswer = false;
  #hasSpoken = false;

  get totals(): Totals {
    return { ...this.#tokens, failures: this.#failures + Number(this.#lacksAnswer) };
  }

  /** Counts anew, for a copy of the chat that has no tokens and these failures. */
  restart(failures: number): void {
    this.#tokens = noTokens();
    this.#failures = failures;
    this.#lacksAnswer = false;
  }

  addRequest(kind: RequestKind): void {
    if (kind !== "continues") this.#hasSpoken = false;
    if (kind !== "begins") return;
    this.#failures += Number(this.#lacksAnswer);
    this.#lacksAnswer = false;
  }

  /** The SDK reports no tokens of a reply that was cut off, nor of one whose tools were stopped. */
  addCall({ reply }: LoggedCall, isStoppedInTools: boolean): void {
    this.#lacksAnswer = false;
    if (reply === undefined || reply.cut !== undefined) {
      if (reply?.cut?.by !== "hold") this.#failures += 1;
      return;
    }
    const calls = reply.blocks.filter((block) => block.type === "call");
    const mayBeSilent = calls.length > 0 || (reply.finish === "stop" && this.#hasSpoken);
    this.#failures += calls.filter(({ input }) => input === brokenInput).length;
    this.#lacksAnswer = !hasWords(reply) && !mayBeSilent;
    this.#hasSpoken ||= hasWords(reply);
    if (isStoppedInTools) return;
    this.#tokens.inputTokens += reply.tokens.input;
    this.#tokens.cachedTokens += reply.tokens.cached;
    this.#tokens.outputTokens += reply.tokens.output;
  }

  addFailedTool(): void {
    this.#failures += 1;
  }
}

function noTokens(): Record<Exclude<keyof Totals, "failures">, number> {
  return { inputTokens: 0, cachedTokens: 0, outputTokens: 0 };
}

function hasWords({ blocks }: Reply): boolean {
  return blocks.some((block) => block.type === "text" && block.text.trim() !== "");
}
