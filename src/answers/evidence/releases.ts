/**
 * Tells an honest file of an earlier release from an edited one, with that release's own code. Each copy in `frozen/` is large, and is
 * loaded only when today's code disagrees with a file.
 *
 * @module
 */

import { differencesOf, extractDifferencesOf } from "./differences.ts";
import type { ConversationFile } from "./file.ts";
import { disclosedOf } from "./open.ts";
import type { ProvenConversation } from "./page.ts";

type FrozenCode = typeof import("../../../frozen/0.6.0.js");

export interface FrozenRelease {
  readonly version: string;
  /** The versions of the page that it writes. */
  readonly pages: readonly number[];
  readonly load: () => Promise<Pick<FrozenCode, "readDisclosed"> & Partial<FrozenCode>>;
}

/** Oldest first, so that a new row changes no verdict's words. The files of 0.4.0 have no reading: see page-1.ts. */
export const frozenReleases: readonly FrozenRelease[] = [
  // The copy of 0.6.0 draws its pages too.
  { version: "0.5.0", pages: [2], load: () => import("../../../frozen/0.5.0.js") },
  { version: "0.6.0", pages: [2, 3], load: () => import("../../../frozen/0.6.0.js") },
];

/** Returns the version of a release that gives this reading. A file does not say which release has made it. */
export async function releaseThatReads(
  proven: ProvenConversation,
  pageVersion: number,
): Promise<string | undefined> {
  for (const release of writersOf(pageVersion)) if (await isReadBy(release, proven)) return release.version;
  return undefined;
}

/** The seal on the reading's attribute names must have been checked. */
export async function isReadBy(
  release: FrozenRelease,
  { reading, contexts }: ProvenConversation,
): Promise<boolean> {
  const { readDisclosed } = await release.load();
  const { withEarlierWordings, attributeNames: serviceNames = [] } = reading;
  const isExtract = reading.extract !== undefined;
  const options = { withEarlierWordings, isExtract, serviceNames };
  // A release that fails on these entries has made no file of them, but a later one may have.
  const read = await readDisclosed(disclosedOf(contexts), options).catch(() => undefined);
  return (
    read !== undefined &&
    (isExtract ? extractDifferencesOf : differencesOf)(reading, read.reading).length === 0
  );
}

/** Tells if a release draws exactly the file's page from this reading. */
export async function isReleasedPage(
  { page, version }: ConversationFile,
  proven: ProvenConversation,
): Promise<boolean> {
  for (const release of writersOf(version))
    if ((await release.load()).pageOf?.(proven, version) === page) return true;
  return false;
}

function writersOf(pageVersion: number): FrozenRelease[] {
  return frozenReleases.filter(({ pages }) => pages.includes(pageVersion));
}
