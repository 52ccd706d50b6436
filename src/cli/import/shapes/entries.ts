import { clientMetadata } from "../../../core/entry.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { isFromLedger, parseEntryLine } from "../../../core/json-lines/entry-line.ts";
import { Fields } from "../../../readers/formats/record-fields.ts";
import type { Shape } from "../../../readers/formats/import-shape.ts";

/** Each record describes an entry, as those of `dump` and `get --json` do. Erased entries and erasure records give none. */
export function entriesShape(defaultContext: string | undefined): Shape {
  return (line) => {
    const fields = new Fields(line);
    const json = fields.members.get("json");
    // The parser would rewrite numbers, and refuse a value that needs splitting.
    const entry = parseEntryLine(json === undefined ? line : fields.without("json"), "record");
    if (entry === undefined) return [];
    if (entry.causes.length > 0)
      throw new Error(
        'import takes "causes" only from a dump; append such lines with "converge-ledger append CTX --json-lines"',
      );
    const payload = json === undefined ? entry.payload : encodeUtf8(json);
    const context = fields.text("contextId") ?? defaultContext;
    const metadata = isFromLedger(fields.members)
      ? Object.fromEntries(clientMetadata(Object.entries(entry.metadata)))
      : entry.metadata;
    return [{ context, prefix: "", key: entry.key, payload, metadata, fields }];
  };
}
