/**
 * The request of a model's call, as its own record has it.
 *
 * @module
 */

import type { JsonObject } from "../../core/json-values.ts";
import type { Message } from "../../readers/message.ts";
import type { Tool } from "./tools.ts";

export interface Missing {
  readonly kind: "not-stored" | "no-content" | "erased" | "withheld" | "no-call";
  readonly cause: string;
  readonly remedy: string;
}

export interface Request {
  readonly missing?: Missing | undefined;
  readonly record?: { readonly contextId: string; readonly sequence: bigint } | undefined;
  /** The one that was asked for. */
  readonly model?: string | undefined;
  /** The JSON of each value, by name. */
  readonly parameters: ReadonlyMap<string, string>;
  /** True if the record may lack a parameter that the request had. */
  readonly lacksParameters?: boolean;
  readonly instructions: string;
  /** Without the instructions. */
  readonly messages: readonly Message[];
  readonly tools: readonly Tool[];
  readonly areToolsKnown: boolean;
  /** True if the record has only a part of the instructions and messages. */
  readonly isCut?: boolean;
  /** Why the messages do not tell how much of the chat the model has seen. */
  readonly unknownHistory?: string | undefined;
  readonly caveats: readonly string[];
  /** Missing if the messages are. */
  readonly recorded?: Recorded | undefined;
}

export interface Recorded {
  /** With the instructions. */
  readonly messages: readonly Message[];
  /** The lists that the messages may have been read from, the likeliest first. */
  readonly lists: readonly unknown[];
  /** The body of the request to the provider, or else an object with its parameters. */
  readonly body: JsonObject;
}

export const heldByProvider = "the provider holds the earlier messages";

export function missingRequest(missing: Missing): Request {
  const nothing = { parameters: new Map(), instructions: "", messages: [], tools: [], caveats: [] };
  return { ...nothing, missing, areToolsKnown: false };
}

/** The instructions are the texts of the system messages with which a request begins. */
export function splitInstructions(all: readonly Message[]): Pick<Request, "instructions" | "messages"> {
  const isInstruction = ({ role, parts }: Message): boolean =>
    role === "system" && parts.every(({ kind }) => kind === "text");
  const found = all.findIndex((message) => !isInstruction(message));
  const end = found < 0 ? all.length : found;
  const texts = all
    .slice(0, end)
    .flatMap(({ parts }) => parts.map((part) => ("text" in part ? part.text : "")));
  return { instructions: texts.join("\n\n"), messages: all.slice(end) };
}
