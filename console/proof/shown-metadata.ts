import { causesText, parseCauses } from "../../src/core/causes.ts";
import { causesMetadataName, type Metadata, withoutSalt } from "../../src/core/entry.ts";

/** Returns the metadata for a page that lists the causes apart. Their pair stays if a line names no cause, as a loaded snapshot can have. */
export function shownMetadata(metadata: Metadata): Metadata {
  return withoutSalt(metadata).filter(
    ([name, value]) => name !== causesMetadataName || causesText(parseCauses(value)) !== value,
  );
}
