import { listedPrefix } from "../client/context-pattern.ts";
import { reservedPrefix } from "../core/own-contexts.ts";
import type { ContextInfo } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { Page } from "./answer-size.ts";
import type { Call } from "./tool.ts";

interface Listed<Item> {
  readonly items: Item[];
  /** The id after which the next page begins, if there is one. */
  readonly cursor?: string;
  /** True if nodes of a cluster did not answer. */
  readonly isPartial: boolean;
}

/** Returns one page of the contexts that the caller may read. The ledger's own are listed only if the prefix asks for them. */
export async function listContexts<Item>(
  { client, signal }: Call,
  {
    prefix: given = "",
    after = "",
    limit,
  }: { prefix?: string | undefined; after: string | undefined; limit: number },
  show: (context: ContextInfo) => Item,
): Promise<Listed<Item>> {
  const prefix = await listedPrefix({ client, signal }, given);
  const page = new Page<Item>(limit, { prefix: given });
  let [cursor, count, isPartial] = [after, 0, false];
  const onUnanswered = (): void => {
    isPartial = true;
  };
  const readMax = limit + 100;
  for await (const context of client.list({
    prefix,
    startAfter: after,
    limit: readMax,
    signal,
    onUnanswered,
  })) {
    const isHidden = context.contextId.startsWith(reservedPrefix) && !prefix.startsWith(reservedPrefix);
    count += 1;
    if (count === readMax || !(isHidden || page.add(show(context))))
      return { items: page.items, cursor, isPartial };
    cursor = context.contextId;
  }
  return { items: page.items, isPartial };
}
