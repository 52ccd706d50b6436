import type { WhyResult } from "../../client/why.ts";
import { limits } from "../../core/limits.ts";
import { type Direction, treeLines } from "../cause-tree.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { notify } from "../notices.ts";
import { countUpTo, entryReference } from "../options.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";

const writeLength = 64 * 1024;

const grammar = {
  description: "print the tree of an entry's causes, or of its effects",
  takesLong: true,
  arguments: [["<CTX@SEQ>", "the entry"]],
  options: {
    "--effects": "print the entries that were built on it, instead of its causes",
    "--named-only": "follow only the causes that authors have named, and no inferred links",
    "--depth <N>": {
      help: "at most this many links from the entry",
      parse: countUpTo("--depth", limits.walkDepthMax),
      default: limits.walkDepthDefault,
    },
    "-n, --limit <N>": {
      help: "at most this many entries",
      parse: countUpTo("--limit", limits.walkEntriesMax),
      default: limits.walkEntriesDefault,
    },
  },
  examples: `
Examples:
  converge-ledger why actions@7
  converge-ledger why facts@2 --effects
  converge-ledger why actions@7 --depth 1 --json

Causes are the entries that an author has named, as with "append --cause CTX@SEQ". In conversations and traces, links are also
inferred: from a tool's result to its call and the user's request, and from a result of recall to the entries that it found.
Text columns, separated by tabs: CTX@SEQ, time, key or role, author, text. The bounds and gaps go to standard error.`,
} as const satisfies Grammar;

/** `why CTX@SEQ`: prints the entries that led to an entry, or that followed from it. */
export const whyCommand = serverCommand(grammar, async (session, reference, options) => {
  const { client, io, json, signal } = session;
  const { effects = false, depth, limit } = options;
  const inferred = options.namedOnly !== true;
  const result = await client.why(entryReference(reference), {
    effects,
    inferred,
    depth,
    limit,
    signal,
  });
  if (json) await io.stdout.write(`${JSON.stringify(result)}\n`);
  else await printTree(session, result, effects ? "effects" : "causes");
});

async function printTree(session: Session, result: WhyResult, direction: Direction): Promise<void> {
  const { entries, depth, limit, gaps } = result;
  let text = "";
  for (const line of treeLines(entries, direction)) {
    text += line;
    if (text.length < writeLength) continue;
    await session.io.stdout.write(text);
    text = "";
  }
  await session.io.stdout.write(text);
  const found = countText(entries.length - 1, direction.slice(0, -1), direction);
  const scope = direction === "effects" ? " in the contexts that you may read" : "";
  const erased =
    direction === "effects"
      ? ". Erased effects have lost their links, so they and their own effects are not listed"
      : "";
  await notify(session, "bounds", `${found}${scope}, within --depth ${depth} and --limit ${limit}${erased}`);
  for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
}
