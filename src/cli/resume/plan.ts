import { quote } from "../../core/errors.ts";
import type { AgentFile } from "./agent-folder.ts";

/** The files and commands that bring a conversation back to its agent. */
export interface Plan {
  /** The main transcript comes last, so the agent never finds it without the others. */
  readonly files: readonly AgentFile[];
  /** The relative path of the main transcript, which may exist already. */
  readonly transcript: string;
  /** The folder that the agent has worked in. */
  readonly project: string | undefined;
  readonly commands: readonly string[];
}

export function isSessionId(value: unknown): value is string {
  return typeof value === "string" && /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value);
}

/** Returns the first candidate that is a UUID. No other text is safe in a path, a glob and a command. */
export function sessionIdOf(contextId: string, candidates: readonly unknown[]): string {
  const id = candidates.find(isSessionId);
  if (id !== undefined) return id;
  throw new Error(`${quote(contextId)} cannot be resumed: the id of its session is no UUID`);
}
