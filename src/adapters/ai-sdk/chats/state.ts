/**
 * A chat as a page shows it.
 *
 * @module
 */

import type { UiMessage } from "../../../core/ui-message/message.ts";
import type { RunEnding } from "../../../core/ui-message/run.ts";
import type { ChatLog } from "./chat-log.ts";
import { changesOf } from "./follow.ts";
import type { ChatHistory } from "./history.ts";
import type { Place } from "./layout.ts";
import { errorOf } from "./page-events.ts";

export interface ChatState<Message = UiMessage> {
  /** The current branch, with a running answer as far as it is stored. */
  readonly messages: Message[];
  readonly status: "ready" | "streaming" | "error";
  /** Of the last answer, as the page saw it. */
  readonly error?: string;
  /** How the last message ended, if it is an answer that the store has produced. */
  readonly ending?: RunEnding;
  /** By the id of each message that has alternatives: its index among them, the oldest first. */
  readonly branches: Readonly<Record<string, { readonly index: number; readonly count: number }>>;
  /** The sequence of the last entry that changed the messages. */
  readonly version: string;
}

export function stateOf({ tree, run, version }: ChatHistory): ChatState {
  const path: (Place & { message: UiMessage })[] = tree.pathTo(run === undefined ? tree.head : run.parent);
  // The first event may give a new answer another id.
  const isShown = run !== undefined && (run.continued !== undefined || run.events.length > 0);
  if (isShown) path.push({ node: run.node, parent: run.parent, message: run.fold.message });
  const branches = path.flatMap(({ node, parent, message }) => {
    const siblings = tree.childrenOf(parent).map((sibling) => sibling.node);
    if (!siblings.includes(node)) siblings.push(node);
    return siblings.length > 1
      ? [[message.id, { index: siblings.indexOf(node), count: siblings.length }] as const]
      : [];
  });
  const last = run === undefined ? tree.get(tree.head)?.run : undefined;
  const error = errorOf(last);
  return {
    messages: path.map(({ message }) => message),
    status: run !== undefined ? "streaming" : error === undefined ? "ready" : "error",
    ...(error !== undefined && { error }),
    ...(last !== undefined && { ending: last.ending }),
    branches: Object.fromEntries(branches),
    version: String(version),
  };
}

/** Yields the state at once, and after each change. */
export async function* statesOf(
  log: ChatLog,
  signal: AbortSignal | undefined,
): AsyncGenerator<ChatState, void> {
  let { history } = await log.read();
  let { version, run } = history;
  yield stateOf(history);
  for await (const _ of changesOf(log, signal)) {
    if (log.history === history && history.version === version && history.run === run) continue;
    ({ history } = log);
    ({ version, run } = history);
    yield stateOf(history);
  }
}
