/**
 * Lists contexts into folders, and reads none.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { reservedPrefix } from "../../core/own-contexts.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import type { ContextPage, LedgerApi, RecentPage } from "../../record/ledger/ledger-api.ts";
import type { ScanReader } from "../scan-reader.ts";
import { type Folder, folderPathOf } from "./folder.ts";

/** The parts of one call of ListSenders. */
export interface Survey {
  readonly ledger: LedgerApi;
  readonly reader: ScanReader;
  readonly prefix: string;
  readonly sinceNs: bigint;
  readonly root: Folder;
  readonly gaps: Set<string>;
}

const treeBytesMax = 12 * 2 ** 20;
/** After this share of a limit, the rest of a folder that fills a page is skipped, so that later folders are reached. */
const thoroughShare = 0.5;
const lastCharacter = "\u{10ffff}";

/** Fills `survey.root`. Rejects with LedgerError. */
export async function takeCensus(survey: Survey): Promise<void> {
  const { ledger, prefix } = survey;
  const newest = await ledger.listRecent({ prefix, before: undefined, limit: limits.listContextsMax });
  if (coversPeriod(survey, newest)) await addPage(survey, newest);
  else await listById(survey);
}

/** In a list by time, a busy sender would hide all others. */
async function listById(survey: Survey): Promise<void> {
  const { ledger, reader, prefix, root, gaps } = survey;
  let startAfter = "";
  for (let listed = limits.listContextsMax; ; listed += limits.listContextsMax) {
    const page = await ledger.list({ prefix, startAfter, limit: limits.listContextsMax });
    await addPage(survey, page);
    const [first, last] = [page.contexts[0]?.contextId, page.contexts.at(-1)?.contextId];
    if (!page.more || first === undefined || last === undefined) return;
    const used = Math.max(
      listed / limits.sendersListedMax,
      reader.slot.ageMs / limits.sendersListingMs,
      root.bytes / treeBytesMax,
    );
    const folder = folderToSkip(first, last, used);
    startAfter = last;
    if (folder === undefined) continue;
    const skipped = folder.length > prefix.length ? folder : prefix;
    await addNewestAfter(survey, skipped, last);
    if (used >= 1 || tracePrefixOf(last) === undefined)
      gaps.add(`of ${quote(`${skipped}*`)} after ${quote(last)}, only the newest contexts were listed`);
    if (skipped === prefix) return;
    if (compareCodePoints(skipped + lastCharacter, last) > 0) startAfter = skipped + lastCharacter;
  }
}

/** `first` and `last` are the ends of a page, and `used` is the share of the limits that is spent. */
function folderToSkip(first: string, last: string, used: number): string | undefined {
  if (used >= 1) return "";
  // The context of each service lists its traces.
  if (tracePrefixOf(last) !== undefined) return folderPathOf(last);
  if (used < thoroughShare) return undefined;
  let shared = folderPathOf(last);
  while (!first.startsWith(shared)) shared = folderPathOf(shared.slice(0, -1));
  return shared === "" ? undefined : shared;
}

async function addNewestAfter(survey: Survey, prefix: string, last: string): Promise<void> {
  const page = await survey.ledger.listRecent({ prefix, before: undefined, limit: limits.senderSampleMax });
  const contexts = page.contexts.filter(({ contextId }) => compareCodePoints(contextId, last) > 0);
  const folders = await addPage(survey, { ...page, contexts });
  if (coversPeriod(survey, page)) return;
  for (const folder of [...folders, ...survey.root.chainTo(last).slice(-1)]) folder.isPartial = true;
}

function coversPeriod({ sinceNs }: Survey, { next }: RecentPage): boolean {
  return next === undefined || next.appendedAtNs < sinceNs;
}

/** Returns the folders that have taken a context. */
async function addPage(
  { reader, root, sinceNs }: Survey,
  { contexts, unanswered = [] }: Omit<ContextPage, "more">,
): Promise<Set<Folder>> {
  for (const node of unanswered) reader.unanswered.add(node);
  const folders = new Set<Folder>();
  for (const { contextId: id, head } of contexts)
    if (head.appendedAtNs >= sinceNs && !id.startsWith(reservedPrefix) && !isFeedbackContext(id))
      folders.add(root.add({ id, changedNs: head.appendedAtNs }));
  reader.slot.hold("contexts", root.bytes);
  await reader.slot.pause();
  return folders;
}
