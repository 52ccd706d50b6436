/**
 * A conversation as it is written down, without times and ids.
 *
 * @module
 */

import type { FeedbackOptions } from "../../../client/index.ts";
import type { AgentName } from "../agents.ts";

export interface ToolUse {
  readonly name: string;
  readonly args: object;
  /** Text is the message of a failure. */
  readonly result: object | string;
  /** In place of the tool's usual time. */
  readonly durationMs?: number;
}

export interface Turn {
  readonly question: string;
  /** The calls of one round run in parallel. */
  readonly rounds: readonly (readonly ToolUse[])[];
  /** Markdown. */
  readonly answer: string;
}

/** An entry that an agent appends itself. */
export interface Note {
  readonly agent: AgentName;
  readonly context: string;
  readonly key: string;
  readonly payload: object | string;
  /** Lets later notes name this note as a cause. */
  readonly label?: string;
  /** Labels of earlier notes. */
  readonly causes?: readonly string[];
}

export interface Script {
  readonly agent: AgentName;
  /** The customer or employee that the agent talks to. */
  readonly user?: string;
  readonly turns: readonly Turn[];
  /** Appended after the last turn. */
  readonly notes?: readonly Note[];
  /** On the last answer. */
  readonly feedback?: readonly FeedbackOptions[];
}

export function tool(name: string, args: object, result: object | string): ToolUse {
  return { name, args, result };
}

/** Returns a table in Markdown. The first row is its head. */
export function table(head: readonly string[], ...rows: readonly (readonly (string | number)[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
