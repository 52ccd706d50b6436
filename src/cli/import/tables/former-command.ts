/**
 * The cases in which a command without flags for columns must store a chat table as version 0.4.0 did, because conversations would
 * be refused or doubled.
 *
 * @module
 */

import { covers, onContext, parseScopes, type Scopes } from "../../../record/access/scopes.ts";
import { quote } from "../../../core/errors.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import type { ImportOptions } from "../grammar.ts";
import type { Session } from "../../session.ts";
import { contextIdOf } from "../entry-maker.ts";
import type { SourceRecord } from "../read/record.ts";
import type { Recognized } from "../shapes/recognize.ts";
import type { ChatTable } from "./chat-table.ts";
import { EarlierImport } from "./earlier-import.ts";
import { hasChatFlags } from "./layout.ts";
import { TableReader } from "./table-reader.ts";

/** Returns the cause and its remedy; undefined if the table may become conversations. Throws an Error if the token may not store them. */
export async function whyRowsStay(
  { session, options }: { readonly session: Session; readonly options: ImportOptions },
  usual: Recognized,
  table: ChatTable,
  first: SourceRecord,
): Promise<string | undefined> {
  if (hasChatFlags(options) || options.dryRun === true) return undefined;
  const [former, own] = [usual.shape(first.json), new TableReader(table, options).draftsOf(first.json)].map(
    ([draft]) => draft && unlessThrown(() => contextIdOf(draft, options)),
  );
  if (former === undefined || own === undefined) return undefined;

  const scopes = await scopesOf(session);
  if (!covers(scopes, onContext("append", former))) return undefined;
  if (!covers(scopes, onContext("append", own)))
    throw new Error(
      `the token may not append to ${quote(own)}; give a --prefix that it may append to, or --shape records to store the rows as they are`,
    );
  if (table.hasMessages)
    return former !== own || covers(scopes, onContext("read", former))
      ? undefined
      : `the token may not read ${quote(former)}; to sort them into conversations give --conversation-field or --user-field`;

  if (options.shape !== "messages") return undefined;
  const earlier = new EarlierImport(former, usual.sourceId);
  await earlier.read(session, first);
  // Below a given prefix, the erased rows may have been plain records that this flag has replaced.
  const wasErased = former !== own && options.prefix === undefined && earlier.isErased(1);
  return earlier.hasRowsAsMessages || wasErased
    ? `an earlier import stored them so in ${quote(former)}; to read them again, import with another --prefix and erase the earlier ones`
    : undefined;
}

async function scopesOf({ client, signal }: Session): Promise<Scopes> {
  return parseScopes((await client.access.whoAmI({ signal })).scopes);
}
