/**
 * Moves the request for an approval, the decision and the result to their tool call, so that they read as one block.
 *
 * @module
 */

import type { Message, Notice, Part, ToolCall } from "../../src/readers/message.ts";
import { pairsOf } from "../../src/readers/pairs.ts";
import type { Answer, Turn } from "../../src/readers/turns.ts";
import type { Row } from "./rows.ts";

/** A request to a person, or the answer to it. */
export interface Pause {
  readonly message: Message;
  readonly notice: Notice;
  /** The data that follows the notice, such as a reason. */
  readonly details: Extract<Part, { kind: "data" }>[];
}

/** A row with calls, and what has moved to them. */
interface Block {
  readonly pauses: Map<ToolCall, Pause[]>;
  readonly answers: Map<ToolCall, Answer>;
  readonly givers: Set<Row>;
}

/** The rows must have the `index` by which the server knows them, because some of them disappear. */
export function withApprovalsJoined(rows: readonly Row[], messages: readonly Message[]): readonly Row[] {
  if (!messages.some(({ parts }) => parts.some(isPause))) return rows;
  const join = new Join(messages);
  const rests = new Map(rows.map((row) => [row, row.turn && join.restOf(row, row.turn)]));
  const isEmptied = (row: Row): boolean => rests.get(row)?.length === 0 && row.turn?.parts.length !== 0;
  return rows.flatMap((row) => {
    if (isEmptied(row)) return [];
    const [parts, block] = [rests.get(row), join.blocks.get(row)];
    if (row.turn === undefined || parts === undefined) return row;
    if (block === undefined) return { ...row, turn: { ...row.turn, parts } };
    const givers = [...block.givers];
    return {
      ...row,
      turn: { ...row.turn, parts, answers: block.answers },
      sources: [row, ...givers].flatMap(({ sources }) => sources),
      pauses: block.pauses,
      joined: givers.filter(isEmptied),
    };
  });
}

function isPause(part: Part): part is Notice {
  return part.kind === "notice" && part.pause !== undefined;
}

class Join {
  readonly blocks = new Map<Row, Block>();
  readonly #pairs: ReturnType<typeof pairsOf>;
  readonly #rows = new Map<ToolCall, Row>();
  /** The calls since the last question or answer in words that have no result so far. */
  readonly #open = new Set<ToolCall>();
  readonly #byId = new Map<string, ToolCall>();
  readonly #byQuestion = new Map<string, ToolCall | undefined>();

  constructor(messages: readonly Message[]) {
    this.#pairs = pairsOf(messages);
  }

  /** Takes the rows in their order. Returns the parts that stay in this one. */
  restOf(row: Row, { message, parts, answers }: Turn): Part[] {
    if (["user", "assistant"].includes(message.role) && parts.some(({ kind }) => kind === "text"))
      this.#open.clear();
    let pause: Pause | undefined;
    return parts.filter((part) => {
      if (part.kind === "data" && pause !== undefined) {
        pause.details.push(part);
        return false;
      }
      pause = undefined;
      if (part.kind === "call") {
        this.#rows.set(part, row);
        if (part.id !== "") this.#byId.set(part.id, part);
        if (!answers.has(part)) this.#open.add(part);
        return true;
      }
      const call = part.kind === "result" ? this.#pairs.get(part) : this.#pausedCall(part, message);
      if (call !== undefined && part.kind === "result") this.#open.delete(call);
      const caller = call && this.#rows.get(call);
      // What is dropped must keep its label.
      if (call === undefined || caller === undefined || caller.turn?.message.dropped !== message.dropped)
        return true;
      const block = isPause(part) ? this.#blockOf(caller) : this.blocks.get(caller);
      if (block === undefined) return true;
      if (part.kind === "result") block.answers.set(call, { result: part, message });
      if (isPause(part)) {
        pause = { message, notice: part, details: [] };
        block.pauses.set(call, [...(block.pauses.get(call) ?? []), pause]);
      }
      if (caller !== row) block.givers.add(row);
      return false;
    });
  }

  #pausedCall(part: Part, { agent }: Message): ToolCall | undefined {
    if (part.kind !== "notice" || part.pause === undefined) return undefined;
    const { question, isAnswer, callId } = part.pause;
    if (!isAnswer)
      this.#byQuestion.set(
        question,
        callId === undefined ? this.#onlyOpenCall(agent) : this.#byId.get(callId),
      );
    return this.#byQuestion.get(question);
  }

  /** An interrupt names no call. Among several, a guess could show a decision beside the wrong one. */
  #onlyOpenCall(agent: string | undefined): ToolCall | undefined {
    const calls = [...this.#open].filter((call) => this.#rows.get(call)?.turn?.message.agent === agent);
    return calls.length === 1 ? calls[0] : undefined;
  }

  #blockOf(row: Row): Block {
    const block = this.blocks.get(row) ?? {
      pauses: new Map(),
      answers: new Map(row.turn?.answers),
      givers: new Set(),
    };
    this.blocks.set(row, block);
    return block;
  }
}
