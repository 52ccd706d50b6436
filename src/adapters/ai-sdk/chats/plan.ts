/**
 * Decides what a page's request means for the stored history.
 *
 * @module
 */

import type { UiMessage } from "../../../core/ui-message/message.ts";
import type { StoredMessage } from "../../../core/ui-message/run.ts";
import { approvalOf } from "../../../core/ui-message/tool-part.ts";
import type { ChatHistory } from "./history.ts";
import { newPlace, type Place, versionOf } from "./layout.ts";
import { ChatRefusal } from "./refusal.ts";
import { type ChatRequest, checkSize } from "./request.ts";
import { isInStep, withPageChanges } from "./tool-calls.ts";
import type { ChatNode, ChatTree } from "./tree.ts";

export interface PlacedMessage {
  readonly place: Place;
  readonly message: StoredMessage;
}

export type Plan =
  /** Store the messages, and produce an answer at the place. */
  | { readonly kind: "answer"; readonly messages: readonly PlacedMessage[]; readonly place: Place }
  /** The open run answers this request already. */
  | { readonly kind: "join" }
  /** The request is a repetition, and this is its answer. */
  | { readonly kind: "replay"; readonly answer: ChatNode };

export function planOf(history: ChatHistory, request: ChatRequest): Plan {
  if (request.message.role === "user") return planQuestion(history, request);
  if (request.trigger !== "regenerate-message") return planContinuation(history, request);
  // The answer that is regenerated follows another answer.
  const [before] = history.tree.withId(request.message.id);
  if (before === undefined) throw outdated();
  return { kind: "answer", messages: [], place: newPlace(before.node) };
}

function planQuestion(history: ChatHistory, request: ChatRequest): Plan {
  const { tree, run } = history;
  const { message, parentId } = request;
  const namesakes = tree.withId(message.id);
  if (namesakes.some((node) => node.message.role !== "user") || run?.fold.message.id === message.id)
    throw new ChatRefusal(400, "the question has the id of an answer: give it an id of its own");
  const parent = parentOf(history, request, namesakes);
  const same = namesakes.find(
    (node) => (parentId === undefined || node.parent === parent) && hasSameContents(node.message, message),
  );
  if (same !== undefined) return planKnownQuestion(history, request, same);
  if (tree.pathTo(parent).some((node) => namesakes.includes(node)))
    throw new ChatRefusal(
      400,
      "parentId comes after a question with the same id: give the message before the question",
    );
  const place = newPlace(parent);
  const messages = [
    ...pageChangesTo(tree, parent, request.previous, request.addedBytesMax),
    { place, message },
  ];
  return { kind: "answer", messages, place: newPlace(place.node) };
}

/** A new question follows the stored branch, of which a stale page may have only the beginning. */
function parentOf(
  { tree, run }: ChatHistory,
  { parentId, messageId, trigger }: ChatRequest,
  namesakes: readonly ChatNode[],
): string | undefined {
  if (parentId === null) return undefined;
  if (parentId !== undefined) {
    const parent = run?.fold.message.id === parentId ? run : tree.withId(parentId)[0];
    if (parent === undefined) throw outdated();
    return parent.node;
  }
  const [edited] =
    namesakes.length > 0 || messageId === undefined || trigger !== "submit-message"
      ? namesakes
      : tree.withId(messageId);
  return edited?.message.role === "user" ? edited.parent : tree.head;
}

function planKnownQuestion(
  { tree, run }: ChatHistory,
  { trigger, messageId, message }: ChatRequest,
  question: ChatNode,
): Plan {
  const again: Plan = { kind: "answer", messages: [], place: newPlace(question.node) };
  if (trigger !== "submit-message") return again;
  // The page has decided on a call of an earlier answer, which this question has superseded.
  if (
    messageId !== undefined &&
    messageId !== message.id &&
    tree.withId(messageId)[0]?.message.role !== "user"
  )
    throw outdated();
  if (run?.parent === question.node) return { kind: "join" };
  const answer = tree.childrenOf(question.node).findLast((child) => child.message.role === "assistant");
  return answer === undefined || messageId !== undefined ? again : { kind: "replay", answer };
}

function planContinuation({ tree, run }: ChatHistory, { message: copy, addedBytesMax }: ChatRequest): Plan {
  const answer = tree.get(tree.head);
  if (answer?.message.id !== copy.id || answer.message.role !== "assistant") throw outdated();
  if (!isInStep(run === undefined ? withPageChanges(answer, copy) : answer.message, copy)) throw outdated();
  if (run === undefined)
    return { kind: "answer", messages: pageChangesTo(tree, answer.node, copy, addedBytesMax), place: answer };
  if (run.node !== answer.node) throw outdated();
  return { kind: "join" };
}

function pageChangesTo(
  tree: ChatTree,
  node: string | undefined,
  copy: UiMessage | undefined,
  bytesMax: number,
): PlacedMessage[] {
  const answer = tree.get(node);
  if (copy === undefined || answer?.message.id !== copy.id || answer.message.role !== "assistant") return [];
  const changed = withPageChanges(answer, copy);
  if (changed === answer.message) return [];
  const added = changed.parts
    .filter((part, at) => part !== answer.message.parts[at])
    .map((part) => part["output"] ?? part["errorText"] ?? approvalOf(part)["reason"]);
  checkSize("the page's addition to the answer", JSON.stringify(added), bytesMax);
  return [{ place: answer, message: versionOf(changed, answer.message) }];
}

export function hasSameContents(one: UiMessage, other: UiMessage): boolean {
  return isSameJson(one.parts, other.parts) && isSameJson(one.metadata, other.metadata);
}

/** A database or a schema may have changed the order of members. */
export function isSameJson(one: unknown, other: unknown): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
    return one === other;
  const members = new Map(Object.entries(other));
  const own = Object.entries(one);
  return own.length === members.size && own.every(([name, value]) => isSameJson(value, members.get(name)));
}

function outdated(): ChatRefusal {
  return new ChatRefusal(409, "The chat has changed since this page read it. Load it again.");
}
