/**
 * Chooses the shape of an input by its first records.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { isFromLedger } from "../../../core/json-lines/entry-line.ts";
import { peek } from "../read/peek.ts";
import type { SourceRecord } from "../read/record.ts";
import type { Source } from "../source.ts";
import {
  conversationIdentity,
  conversationsShape,
  hasOnlyLongId,
  isConversation,
  isMessage,
  messagesShape,
} from "../../../readers/formats/plain/import.ts";
import {
  claudeShape,
  isBookkeeping,
  isTranscriptPath,
  isTurn,
} from "../../../readers/formats/claude/import.ts";
import { agentShape, beginsAgentTranscript, type HasContext } from "./coding-agents.ts";
import { entriesShape } from "./entries.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import { jsonContents, type Shape, type ShapeName } from "../../../readers/formats/import-shape.ts";

export interface Recognized {
  readonly name: ShapeName;
  readonly shape: Shape;
  /** Set if version 0.3.0 read the input as plain records. */
  readonly formerShape?: Shape;
  /** Follows from the name of the source and its beginning, so it stays the same while the source grows. */
  readonly sourceId: string;
  readonly records: AsyncIterable<SourceRecord>;
  /** True if the first record comes only once the input has ended. */
  readonly isReadToEnd?: boolean;
  /** True for the transcript of a coding agent, whichever shape the flags give it. */
  readonly isTranscript?: boolean;
  /** True for the entries of a ledger, which are copied with their places. */
  readonly isDump?: boolean;
}

/** The places where earlier versions may have stored an input. */
export interface EarlierImports {
  readonly findFolders: () => Promise<ReadonlyMap<string, string>>;
  readonly hasContext: HasContext;
}

const headRecordsMax = 1000;
const headLengthMax = 16 * 1024 * 1024;

/** Returns undefined for an input without records. */
export async function recognize(
  input: AsyncIterable<SourceRecord>,
  source: Source,
  forced: ShapeName | undefined,
  { findFolders, hasContext }: EarlierImports,
): Promise<Recognized | undefined> {
  let [count, length] = [0, 0];
  const { head, all } = await peek(input, ({ json }) => {
    count += 1;
    length += json.length;
    return count >= headRecordsMax || length >= headLengthMax || !isBookkeeping(new Fields(json));
  });
  const first = head[0]?.json;
  if (first === undefined) return undefined;
  const firstTurn = head.map(({ json }) => new Fields(json)).find(isTurn);
  const isClaude = firstTurn !== undefined || isTranscriptPath(source.realPath);
  const isTranscript = isClaude || beginsAgentTranscript(first);
  const name = forced ?? (isClaude ? "claude" : shapeNameOf(first));
  const sourceId = sourceIdOf(source, head[0]?.formerJson ?? first, name);
  const shape =
    (forced ?? "agent") === "agent" ? await agentShape(source.realPath, first, hasContext) : undefined;
  if (shape !== undefined)
    return {
      name: "agent",
      shape,
      formerShape: recordsShape(source.stem),
      sourceId,
      records: all,
      isTranscript,
    };
  if (name === "agent") throw new Error("it does not begin like a transcript of Codex or Gemini CLI");
  const folders =
    name === "conversations" && hasOnlyLongId(first) ? await findFolders() : new Map<string, string>();
  const shapes: Record<typeof name, () => Shape> = {
    records: () => recordsShape(source.stem),
    messages: () => messagesShape(source.stem),
    conversations: () => conversationsShape(`${source.stem ?? "input"}-${sourceId.slice(0, 8)}`, folders),
    claude: () => claudeShape(source.realPath, firstTurn),
    entries: () => entriesShape(source.stem),
  };
  const isDump = name === "entries" && isFromLedger(new Fields(first).members);
  return { name, shape: shapes[name](), sourceId, records: all, isTranscript, isDump };
}

function shapeNameOf(json: string): ShapeName {
  const fields = new Fields(json);
  if (["key", "erased"].some((name) => fields.members.has(name)) && isFromLedger(fields.members))
    return "entries";
  if (isConversation(json)) return "conversations";
  return isMessage(fields) ? "messages" : "records";
}

function recordsShape(context: string | undefined): Shape {
  return (json) => [
    { ...jsonContents(json), context, prefix: "", key: "record", fields: new Fields(json), kind: "record" },
  ];
}

/** Stored idempotency keys are made of this id, so the way to compute it must stay. */
function sourceIdOf({ name }: Source, first: string, shape: ShapeName): string {
  const beginning = shape === "conversations" ? conversationIdentity(first) : `${first}\0`;
  return createHash("sha256").update(`${name}\0${beginning}`).digest("hex").slice(0, 32);
}
