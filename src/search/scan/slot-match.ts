import type { Entry } from "../../core/entry.ts";
import type { Matcher } from "../documents/matcher.ts";
import { findInSteps, needsSteps } from "../large-entries.ts";
import type { ScanSlot } from "./scan-pool.ts";

/** As `matcher.matches`, within the time slices of a scan. */
export async function matchesInSlot(matcher: Matcher, entry: Entry, slot: ScanSlot): Promise<boolean> {
  if (needsSteps(matcher, entry)) await findInSteps(matcher, entry, slot.reading);
  return matcher.matches(entry);
}
