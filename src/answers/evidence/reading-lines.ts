/**
 * A reading as the lines of JSON in a file: one for the conversation, then one for each message. docs/reference/conversation-format.md describes them.
 *
 * @module
 */

import { asList, asObject } from "../../core/json-values.ts";
import { jsonOfNames, namesOfJson } from "../../readers/attribute-names/name-lines.ts";
import type { Citation, Quote } from "./citation.ts";
import { checkFileLimit } from "./file.ts";
import {
  endingMarks,
  isOmission,
  type Place,
  privateKinds,
  type Reading,
  type ReadingMessage,
  type ReadingPart,
  type SealedTree,
  type Withholding,
} from "./reading.ts";
import { parsedJson, type Step } from "./values.ts";

export interface VersionedReading {
  /** At least what `pageVersionOf` gives. */
  readonly version: number;
  readonly reading: Reading<Citation>;
}

type Fields = Readonly<Record<string, unknown>>;

/** Bounds the memory of a verifier, with the bound on the values of one line. */
const linesMax = 1_000_000;
/** All that a page can draw. */
const kinds = new Set([
  "text",
  "reasoning",
  "call",
  "result",
  "file",
  "data",
  "notice",
  "gap",
  "withheld",
  "private",
]);
const knownMarks = [
  "side",
  "removed",
  "branch",
  "history",
  "example",
  ...endingMarks,
  "rewritten",
  "earlier",
];

export function formatReading({ version, reading }: VersionedReading): string {
  const { messages, ...head } = reading;
  const numbers = new Map(reading.members.map(({ contextId }, at) => [contextId, at + 1]));
  const place = ({ contextId, sequence }: Place): number[] => [numbers.get(contextId) ?? 0, sequence];
  const quote = (each: Quote): Step[] => [...place(each), ...each.path];
  const citation = (text: Citation): object => {
    if ("words" in text) return { words: text.words };
    if ("quotes" in text) return { quotes: text.quotes.map(quote), between: text.between || undefined };
    if ("written" in text) return { written: quote(text.written) };
    if ("file" in text) return { file: quote(text.file), mediaType: text.mediaType };
    return { excerpt: quote(text.excerpt), range: text.range };
  };
  const part = ({ kind, name, failed, rejected, text, result }: ReadingPart<Citation>): object => ({
    kind,
    name: name || undefined,
    failed: failed || undefined,
    rejected: rejected === true || undefined,
    ...citation(text),
    result: typeof result === "object" ? { at: place(result), ...citation(result.text) } : result,
  });
  const message = (each: ReadingMessage<Citation>): object => ({
    at: place(each),
    role: each.role,
    agent: each.agent || undefined,
    model: each.model || undefined,
    time: each.timeS || undefined,
    marks: each.marks.length > 0 ? each.marks : undefined,
    parts: each.parts.map(part),
  });
  const { attributeNames } = head;
  const first = {
    page: version,
    ...headOf(head),
    attributeNames: attributeNames && jsonOfNames(attributeNames),
  };
  const text = [first, ...messages.map(message)].map((line) => `${JSON.stringify(line)}\n`).join("");
  checkFileLimit("bytes", text.length);
  return text;
}

/** Returns what this version knows of the first line of a reading, also of one that a later version has written. */
export function parseHead(text: string): {
  readonly version: number;
  readonly head: Omit<Reading, "messages">;
} {
  const fields = asObject(parsedJson(text.split("\n", 1)[0] ?? ""));
  const attributeNames = namesOfJson(fields["attributeNames"]);
  const head = { ...headOf(fields), ...(attributeNames.length > 0 && { attributeNames }) };
  return { version: countOf(fields["page"]), head };
}

/** Returns undefined unless `text` is exactly what {@link formatReading} writes. */
export function parseReading(text: string): VersionedReading | undefined {
  const [, ...lines] = text.slice(0, -1).split("\n", linesMax);
  const { version, head } = parseHead(text);
  const place = ([number, sequence]: readonly unknown[]): Place => ({
    contextId: head.members[countOf(number) - 1]?.contextId ?? "",
    sequence: countOf(sequence),
  });
  const quote = (value: unknown): Quote => ({
    ...place(asList(value)),
    path: asList(value).slice(2).map(stepOf),
  });
  const citation = ({
    words,
    quotes,
    between,
    written,
    file,
    mediaType,
    excerpt,
    range,
  }: Fields): Citation => {
    if (quotes !== undefined) return { quotes: asList(quotes).map(quote), between: stringOf(between) };
    if (written !== undefined) return { written: quote(written) };
    if (file !== undefined) return { file: quote(file), mediaType: stringOf(mediaType) };
    return excerpt === undefined
      ? { words: stringOf(words) }
      : { excerpt: quote(excerpt), range: pairOf(range) };
  };
  const result = (value: Fields): Place & { text: Citation } => ({
    ...place(asList(value["at"])),
    text: citation(value),
  });
  const part = (each: Fields): ReadingPart<Citation> => ({
    kind: kinds.has(stringOf(each["kind"])) ? stringOf(each["kind"]) : "text",
    name: stringOf(each["name"]),
    failed: each["failed"] === true,
    rejected: each["rejected"] === true,
    text: citation(each),
    result: isOmission(each["result"])
      ? each["result"]
      : each["result"]
        ? result(asObject(each["result"]))
        : undefined,
  });
  const messages: ReadingMessage<Citation>[] = [];
  for (const line of lines) {
    const { at, role, agent, model, time, marks, parts } = asObject(parsedJson(line));
    const own = place(asList(at));
    if (own.contextId === "") return undefined;
    messages.push({
      ...own,
      role: stringOf(role),
      agent: stringOf(agent),
      model: stringOf(model),
      timeS: countOf(time),
      marks: knownMarks.filter((mark) => asList(marks).includes(mark)),
      parts: asList(parts).map(asObject).map(part),
    });
  }
  const parsed = { version, reading: { ...head, messages } };
  return formatReading(parsed) === text ? parsed : undefined;
}

/** Takes the known members, in the order of the line. */
function headOf({
  user,
  lacksBeginning,
  caveats,
  withEarlierWordings,
  members,
  missing,
  trees,
  extract,
  namesSeal,
}: Fields): Omit<Reading, "messages"> {
  return {
    user: stringOf(user),
    lacksBeginning: lacksBeginning === true,
    caveats: asList(caveats).map(stringOf),
    withEarlierWordings: withEarlierWordings === true,
    members: asList(members)
      .map(asObject)
      .map(({ contextId, role, sharedWith, unreadable }) => ({
        contextId: stringOf(contextId),
        role: stringOf(role),
        sharedWith: asList(sharedWith).map(stringOf),
        unreadable: countOf(unreadable),
      })),
    missing: asList(missing).map(stringOf),
    ...(trees !== undefined && { trees: treesOf(trees) }),
    extract: extract === undefined ? undefined : withholdingOf(asObject(extract)),
    ...(namesSeal !== undefined && { namesSeal: stringOf(namesSeal) }),
  };
}

function withholdingOf({ trees, omittedContexts, omittedEntries, private: listed }: Fields): Withholding {
  return {
    trees: treesOf(trees),
    omittedContexts: countOf(omittedContexts),
    omittedEntries: countOf(omittedEntries),
    ...(listed !== undefined && { private: privateKinds.filter((kind) => asList(listed).includes(kind)) }),
  };
}

function treesOf(trees: unknown): SealedTree[] {
  return asList(trees)
    .map(asObject)
    .map(({ size, root, withheld }) => ({
      size: countOf(size),
      root: stringOf(root),
      withheld: asList(withheld).map(pairOf),
    }));
}

// A value of another type becomes an empty one, and so is not written again as it was.

function stringOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

function countOf(value: unknown): number {
  return typeof value === "number" && Number.isSafeInteger(value) && value > 0 ? value : 0;
}

function pairOf(value: unknown): [number, number] {
  return [countOf(asList(value)[0]), countOf(asList(value)[1])];
}

function stepOf(value: unknown): Step {
  return value === null || typeof value === "string" ? value : countOf(value);
}
