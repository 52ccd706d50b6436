import { listedPrefix } from "../../client/context-pattern.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import { formatPageToken, parsePageToken } from "../../core/recent-position.ts";
import type { ContextInfo } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { Page } from "./answer-size.ts";
import type { Call } from "./tool.ts";

interface Listed<Item> {
  readonly items: Item[];
  /** The argument `after` of the next page, if there is one. */
  readonly cursor?: string;
  /** True if nodes of a cluster did not answer. */
  readonly isPartial: boolean;
}

interface Range {
  readonly prefix?: string | undefined;
  /** A context id; with `recent`, a page token. */
  readonly after: string | undefined;
  readonly limit: number;
  readonly recent?: boolean;
}

/** Returns one page of the contexts that the caller may read. The ledger's own are listed only if the prefix asks for them. */
export async function listContexts<Item>(
  { client, signal }: Call,
  { prefix: given = "", after = "", limit, recent = false }: Range,
  show: (context: ContextInfo) => Item,
): Promise<Listed<Item>> {
  if (recent) parsePageToken(after, "after");
  const prefix = await listedPrefix({ client, signal }, given);
  const page = new Page<Item>(limit, { prefix: given });
  let [cursor, count, isPartial] = [after, 0, false];
  const onUnanswered = (nodes: readonly string[]): void => {
    isPartial ||= nodes.length > 0;
  };
  const readMax = limit + 100;
  const listed = recent
    ? await client.listRecent({ prefix, pageToken: after, limit: readMax, signal })
    : undefined;
  onUnanswered(listed?.unanswered ?? []);
  const contexts =
    listed?.contexts ?? client.list({ prefix, startAfter: after, limit: readMax, signal, onUnanswered });
  for await (const context of contexts) {
    const { contextId, lastAppendedAtNs: appendedAtNs } = context;
    const isHidden = contextId.startsWith(reservedPrefix) && !prefix.startsWith(reservedPrefix);
    count += 1;
    if (count === readMax || !(isHidden || page.add(show(context))))
      return { items: page.items, cursor, isPartial };
    cursor = recent ? formatPageToken({ appendedAtNs, contextId }) : contextId;
  }
  return { items: page.items, isPartial };
}
