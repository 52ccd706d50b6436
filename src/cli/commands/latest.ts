import type { ScannedEntry } from "../../client/scan.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { countUpTo } from "../options.ts";
import { scanArgument, scanOptions } from "../scan-options.ts";
import { formatOptions, printEntries } from "./dump.ts";

const grammar = {
  description: "print the newest entry of each key in a context or in many, as JSON Lines or CSV",
  arguments: [scanArgument],
  options: {
    ...scanOptions,
    "--newest-first": "order by time across contexts, not by context and sequence",
    "--no-payloads": "leave the payloads out",
    "-n, --limit <N>": {
      help: "at most this many entries",
      parse: countUpTo("--limit", Number.MAX_SAFE_INTEGER),
    },
    ...formatOptions,
  },
  examples: `
Examples:
  converge-ledger latest users/7
  converge-ledger latest 'users/*' --key profile --where json.plan=pro --columns context,json.name

Filters apply to the newest entry of each key, so an older version never matches. If the newest entry is erased, the one before it counts.`,
} as const satisfies Grammar;

/** `latest [CTX]`: prints the newest entry of each key. */
export const latestCommand = serverCommand(grammar, async (session, contexts, flags) => {
  const { newestFirst, payloads } = flags;
  const column = flags.columns?.find((name) => /^(?:payload$|json\.|span\.)/.test(name));
  if (payloads === false && column !== undefined)
    throw new UsageError(`the column ${quote(column)} needs the payloads: leave out --no-payloads`);
  const options = { ...flags, isLatest: true };
  await printEntries(session, contexts, options, async function* (selection): AsyncGenerator<ScannedEntry> {
    for (let [left, pageToken] = [flags.limit ?? Infinity, ""]; left > 0;) {
      const limit = Math.min(left, limits.latestEntriesMax);
      const page = await session.client.latest({ ...selection, newestFirst, payloads, limit, pageToken });
      yield* page.entries;
      [left, pageToken] = [page.nextPageToken === "" ? 0 : left - limit, page.nextPageToken];
    }
  });
});
