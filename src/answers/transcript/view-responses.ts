/**
 * Answers a ReadConversation that asks for a view: with the items that the caller lacks.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { quote } from "../../core/errors.ts";
import { areSameLabels, type Labels } from "../../core/labels.ts";
import { refused } from "../../core/reasons.ts";
import {
  type ReadConversationResponse,
  ReadConversationResponseSchema,
  type ViewPieceSchema,
  type ViewRequest,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { frameworks } from "../../readers/formats/formats.ts";
import { conversationIdOf, unlessDenied } from "../../readers/members.ts";
import { responseLength } from "../../readers/transcript.ts";
import { beginsTurn } from "../../readers/turns.ts";
import { checkToken, digestBytes, digestOf, type Piece, piecesOf, tokenOf } from "./list-changes.ts";
import { latestOf, rangesOf, readView, type View, type ViewCall } from "./read-view.ts";
import { sourceOf } from "./source-of.ts";
import { causesIn } from "./view-causes.ts";
import { encodeItem, lastEntriesMax, type ViewItem, type ViewMessage, viewVersion } from "./view-items.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";

type Responses = Generator<ReadConversationResponse, void>;

const sources = ["otel", "plain", ...Object.keys(frameworks)];

/** Throws INVALID_ARGUMENT. */
export function checkViewRequest({
  version,
  source,
  token,
  lastEntries,
  idOnly,
  sourceOnly,
}: ViewRequest): void {
  const refuse = (field: string, problem: string): never => {
    throw refused("PARAMETER_INVALID", `view.${field} ${problem}`, { field: `view.${field}` });
  };
  if (version !== viewVersion)
    refuse("version", `is ${version}, and this server has ${viewVersion}: load the page again`);
  if (!idOnly && !sourceOnly && !sources.includes(source))
    refuse("source", `is ${quote(source)}: use one of ${sources.join(", ")}`);
  if (lastEntries.length > lastEntriesMax)
    refuse("last_entries", `has ${lastEntries.length} contexts: name at most ${lastEntriesMax} in one call`);
  checkToken(token);
}

/** Looks only at heads. An erasure moves the head too, because it is recorded as an entry. */
export async function isUnchanged(
  ledger: Pick<LedgerApi, "describe">,
  { lastEntries }: ViewRequest,
): Promise<boolean> {
  for (const { contextId, sequence } of lastEntries)
    if ((await unlessDenied(latestOf(ledger, contextId))) !== sequence) return false;
  return lastEntries.length > 0;
}

export function unchangedResponse(): ReadConversationResponse {
  return create(ReadConversationResponseSchema, { view: { unchanged: true } });
}

/** `keptBytes` are held until the responses end. Rejects with LedgerError. */
export async function viewResponses(
  call: ViewCall,
  contextId: string,
  request: ViewRequest,
): Promise<{ readonly responses: Responses; readonly keptBytes: number }> {
  const { reader } = call;
  if (request.idOnly) {
    const id = (await conversationIdOf(reader.outlines(), contextId)) ?? "";
    return { responses: only({ summary: { id }, view: {} }), keptBytes: 0 };
  }
  if (request.sourceOnly) {
    const source = (await sourceOf(reader, contextId, request.key)) ?? "";
    return { responses: only({ summary: { source }, view: {} }), keptBytes: 0 };
  }
  const view = await readView(call, contextId, request);
  if (request.causesOf !== undefined)
    return { responses: only({ view: { causes: causesIn(view, request.causesOf) } }), keptBytes: 0 };
  const ownId = view.own && contextId;
  const sections: ViewItem[][] = [
    [{ head: view.head }],
    view.members.map((member) => ({ member })),
    (await rangesOf(reader, contextId, view, request.key)).map((range) => ({ range })),
    withoutRepeatedLabels(view.messages).map((message) => ({ message: shownMessage(message, ownId) })),
  ];
  const items = sections.flat();
  // Only the digests are kept, so that a large conversation is not in memory twice.
  const digests = Buffer.alloc(items.length * digestBytes);
  for (const [at, item] of items.entries()) {
    digests.set(digestOf(encodeItem(item)), at * digestBytes);
    const paused = reader.options.pause();
    if (paused !== undefined) await paused;
  }
  const token = tokenOf(
    digests,
    sections.map(({ length }) => length),
  );
  const responses = responsesWith(view.summary, items, piecesOf(digests, request.token), token);
  return { responses, keptBytes: view.keptBytes };
}

/** The page joins the labels of a turn, so those of its question are sent once. */
function withoutRepeatedLabels(messages: readonly ViewMessage[]): ViewMessage[] {
  let ofQuestion: Labels | undefined;
  return messages.map((message) => {
    if (beginsTurn(message)) ofQuestion = message.labels;
    const isRepeated = !beginsTurn(message) && ofQuestion && areSameLabels(message.labels, ofQuestion);
    return isRepeated ? { ...message, labels: undefined } : message;
  });
}

function shownMessage(message: ViewMessage, ownId: string | undefined): ViewMessage {
  const { tracedCopies: [copy] = [], originId: _origin, contextId, ...shown } = message;
  const tracedAt = copy && { contextId: copy.contextId, sequence: copy.sequence };
  return { ...shown, contextId: contextId === ownId ? "" : contextId, ...(tracedAt && { tracedAt }) };
}

function* only(response: MessageInitShape<typeof ReadConversationResponseSchema>): Responses {
  yield create(ReadConversationResponseSchema, response);
}

function* responsesWith(
  summary: View["summary"],
  items: readonly ViewItem[],
  all: readonly Piece[],
  token: Uint8Array,
): Responses {
  let first = summary && { summary };
  let pieces: MessageInitShape<typeof ViewPieceSchema>[] = [];
  let length = 0;
  for (const piece of all) {
    if (length > responseLength) {
      yield* only({ ...first, view: { pieces } });
      [first, pieces, length] = [undefined, [], 0];
    }
    const item = typeof piece === "number" ? encodeItem(items[piece] ?? {}) : "";
    pieces.push(typeof piece === "number" ? { item } : piece);
    length += item.length;
  }
  yield* only({ ...first, view: { pieces, token } });
}
