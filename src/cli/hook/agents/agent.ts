import type { ShapeName } from "../../../conversations/formats/import-shape.ts";

/** The parts of the hook that differ between coding agents. */
export interface CodingAgent {
  /** Reads its transcripts, which are JSON Lines. The path and the first lines of a transcript must decide its context. */
  readonly shape: ShapeName;
  /** The file that its user puts the setting into. */
  readonly settingsFile: string;
  /** The variable with the project's folder, if the `cwd` of its events can move. */
  readonly projectVariable?: string;
  /** The events that run the hook. */
  readonly events: readonly string[];
  /** The time after which it may kill the hook, in the unit of its settings. */
  readonly timeout: number;
  /** Of SessionEnd, if the agent warns of a longer one. */
  readonly endTimeout?: number;
  /** Returns the transcripts of a conversation's subagents, apart from those that events name. */
  readonly subagentsOf?: (transcript: string) => string[];
  /** True if the event at its start may name a file that is no transcript. */
  readonly hasDraftAtStart?: boolean;
}
