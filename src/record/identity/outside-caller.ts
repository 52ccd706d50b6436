import { createHash } from "node:crypto";
import type { Caller } from "../access/caller.ts";

/** At three bytes each they fit an author. */
const nameLengthMax = 300;

/** Returns how a caller is named that another party vouches for. `subject` stays the same when its credential is renewed. */
export function outsideNames(
  source: "oidc" | "cert",
  subject: string,
): Pick<Caller, "id" | "name" | "author"> {
  const id = `${source}-${createHash("sha256").update(subject).digest("hex").slice(0, 32)}`;
  const shown = shownName(subject);
  const name = `${source}:${shown}`;
  return { id, name, author: shown === subject ? name : `${name} ${id}` };
}

/** Returns a name of bounded length, without control characters. */
export function shownName(text: string): string {
  return text
    .slice(0, nameLengthMax)
    .toWellFormed()
    .replaceAll(/\p{Cc}/gu, "\u{FFFD}");
}
