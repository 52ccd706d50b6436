/**
 * The person who runs a coding agent. Claude Code's own `user.id` is a random number of one installation, which no team recognises.
 *
 * @module
 */

import { programOf } from "../../../../core/telemetry-program.ts";
import { attributeText, type TelemetryRecord } from "../telemetry-record.ts";

/** A team sets the first itself. Both programs send the second once a person has signed in. */
export const personAttributes: readonly string[] = ["enduser.id", "user.email"];

/** Returns undefined for the records of other senders. A `user.id` of the resource is the team's own. */
export function personOf({
  record,
  attributes,
  resourceAttributes,
  hasOwnUser,
}: TelemetryRecord): string | undefined {
  if (hasOwnUser === true || programOf(record, attributes) === undefined) return undefined;
  return (
    attributeText(resourceAttributes, ["enduser.id", "user.id"]) ??
    attributeText(attributes, personAttributes) ??
    attributeText(resourceAttributes, personAttributes)
  );
}
