import { createLedgerClient } from "../../../src/client/index.ts";
import { scrape } from "../../support/scrape.ts";
import { until } from "../../support/until.ts";

const healingMsMax = 240_000;

/** Waits until each node is ready, and sees just these nodes, alive and balanced. */
export async function untilJoined(urls: readonly string[]): Promise<void> {
  const hasJoined = async (url: string): Promise<boolean> => {
    if (!(await fetch(`${url}/readyz`)).ok) return false;
    const metrics = await scrape(url);
    const series = ['converge_ledger_members{state="alive"}', "converge_ledger_members_placed"];
    return series.every((name) => metrics.value(name) === urls.length);
  };
  for (const url of urls) await until(`${url} sees all nodes`, () => hasJoined(url), healingMsMax, 250);
}

/** Waits until every node has every entry, and knows that it is committed. It reads no context, because that would repair it. */
export async function untilCopied(urls: readonly string[]): Promise<void> {
  const copiesAt = (url: string): Promise<string[]> =>
    Array.fromAsync(
      createLedgerClient({ url }).cluster.contexts(),
      (copy) => `${copy.contextId}: ${copy.committedSequence} of ${copy.latestSequence} committed`,
    );
  const areEqual = async (): Promise<true> => {
    const copies = Map.groupBy((await Promise.all(urls.map(copiesAt))).flat(), String);
    const differing = [...copies].flatMap(([copy, { length }]) => (length < urls.length ? [copy] : []));
    if (differing.length > 0) throw new Error(`Only some nodes have ${differing.join("; ")}`);
    return true;
  };
  await until("all nodes have all entries", areEqual, healingMsMax, 250);
}

/** Takes a killed node off the roster, as soon as it counts as dead. */
export async function forgetNode(url: string, name: string): Promise<void> {
  const { membership } = createLedgerClient({ url });
  await until(`${name} is forgotten`, () => membership.forget(name).then(() => true), healingMsMax, 250);
}
