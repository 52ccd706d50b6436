/**
 * The options of the row `catalog`.
 *
 * @module
 */

export const catalogParts = [
  "questions",
  "growth",
  "postgres",
  "labels",
  "usage",
  "memory",
  "disk",
  "intake",
  "appends",
  "erasure",
  "first-screen",
] as const;
export type CatalogPart = (typeof catalogParts)[number];

export interface CatalogOptions {
  readonly conversations: number;
  readonly parts: readonly CatalogPart[];
  /** Keeps the filled data directories for later runs. */
  readonly dataFolder: string | undefined;
  readonly withoutIndex: boolean;
}

interface Flags {
  readonly conversations: string;
  readonly "catalog-parts"?: string | undefined;
  readonly "catalog-data"?: string | undefined;
  readonly "catalog-without-index": boolean;
  readonly "older-server"?: string | undefined;
}

const conversationsMin = 100;
const partsWithOlder: readonly CatalogPart[] = ["usage", "disk", "intake", "appends"];

/** Returns a refusal as text. */
export function catalogOptionsOf(flags: Flags): CatalogOptions | string {
  const conversations = Number(flags.conversations);
  if (!Number.isInteger(conversations) || conversations < conversationsMin)
    return `--conversations is "${flags.conversations}": give a whole number of at least ${conversationsMin}`;
  const possible = catalogParts.filter(
    (part) => flags["older-server"] !== undefined || !partsWithOlder.includes(part),
  );
  const names: readonly string[] = flags["catalog-parts"]?.split(",") ?? possible;
  const wrong = names.find((name) => !possible.some((part) => part === name));
  if (wrong !== undefined)
    return `--catalog-parts has "${wrong}": give some of ${catalogParts.join(",")}, and --older-server for ${partsWithOlder.join(",")}`;
  const parts = possible.filter((part) => names.includes(part));
  return {
    conversations,
    parts,
    dataFolder: flags["catalog-data"],
    withoutIndex: flags["catalog-without-index"],
  };
}
