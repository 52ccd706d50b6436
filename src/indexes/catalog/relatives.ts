/**
 * The relatives of rows. The rule is in conversations/twins, because pages and evidence apply it without a server.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";

export { chatNameOf } from "../../readers/twins/chat-name.ts";
export { relativesAmong } from "../../readers/twins/relatives.ts";

/** Returns the id that the list shows for the chat of a half. */
export function chatIdOf({ id, source, twins }: Pick<Row, "id" | "source" | "twins">): string {
  return source === "otel" ? (twins[0] ?? id) : id;
}
