/** No edit of a file passes, whether the forger changes the page alone, or the reading and the page together. */

import { describe, expect, test } from "bun:test";
import fc from "fast-check";
import { verdictOf } from "../../console/verify/verdict.ts";
import { formatConversationFile, parseConversationFile } from "../../src/conversations/evidence/file.ts";
import { formatReading, parseReading } from "../../src/conversations/evidence/reading-lines.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { leafHash } from "../../src/proofs/tlog/evidence.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { sized } from "../support/sized.ts";
import { verify } from "./evidence-data.ts";
import { type CitedMessage, citedReadingIn, withMessages, withReading } from "./evidence-forgery.ts";
import { readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const { key, complete, extracts = {} } = readPinnedFiles(`${import.meta.dir}/evidence-page-2.json.zst`);
const ids = [
  "unusual/refund",
  "langgraph-python/garden",
  "ai-sdk/garden",
  "traced/openai.openllmetry/shop/chat-7",
];
const refund = complete["unusual/refund"] ?? "";
const refundExtract = extracts["unusual/refund"] ?? "";

type Edit = (file: string, one: number, other: number) => string | Promise<string>;

const sections = /<section class="said[^]*?<\/section>\n/g;

function inPage(edit: (said: string[], one: number, other: number) => string[]): Edit {
  return (file, one, other) => {
    const said = file.match(sections) ?? [];
    const edited = edit([...said], one % said.length, other % said.length);
    let at = 0;
    return file.replaceAll(sections, () => edited[at++] ?? "");
  };
}

function inReading(
  edit: (all: readonly CitedMessage[], one: number, other: number) => readonly CitedMessage[],
): Edit {
  return (file, one, other) =>
    withMessages(file, key, (all) => edit(all, one % all.length, other % all.length));
}

function swapped<Item>(items: readonly Item[], one: number, other: number): Item[] {
  return items.with(one, items[other] as Item).with(other, items[one] as Item);
}

function changed(
  all: readonly CitedMessage[],
  at: number,
  change: (message: CitedMessage) => Partial<CitedMessage>,
) {
  return all.map((message, each) => (each === at ? { ...message, ...change(message) } : message));
}

/** Puts the hash of an entry in its place, in a complete file too. */
const withheldEntry: Edit = (file, one, other) => {
  const lines = file.split("\n");
  const entries = lines.flatMap((line, at) => (line.startsWith("entry ") ? at : []));
  const at = entries[one % entries.length] ?? 0;
  const hash = leafHash(Uint8Array.fromBase64(lines[at]?.split(" ")[1] ?? ""), hasher).toHex();
  return lines.with(at, `${other % 2 === 0 ? "withheld" : "erased"} ${hash}`).join("\n");
};

const edits: Readonly<Record<string, Edit>> = {
  "a word in the page": inPage((said, at) =>
    said.with(at, said[at]?.replace(/(<pre[^>]*>\n)/, "$1not ") ?? ""),
  ),
  "an author in the page": inPage((said, at) =>
    said.with(at, said[at]?.replace(/(\d\. )\w+/, "$1Clerk") ?? ""),
  ),
  "the order in the page": inPage(swapped),
  "a dropped message in the page": inPage((said, at) => said.toSpliced(at, 1)),
  "a word in the reading": inReading((all, at) =>
    changed(all, at, ({ parts }) => ({
      parts: parts.map((part) => ({ ...part, text: { words: "940 EUR" } })),
    })),
  ),
  "another message's words in the reading": inReading((all, at, other) =>
    changed(all, at, () => ({ parts: all[other]?.parts ?? [] })),
  ),
  "an author in the reading": inReading((all, at) =>
    changed(all, at, ({ role }) => ({ role: role === "user" ? "assistant" : "user" })),
  ),
  "a mark in the reading": inReading((all, at) => changed(all, at, () => ({ marks: ["removed"] }))),
  "a time in the reading": inReading((all, at) => changed(all, at, ({ timeS }) => ({ timeS: timeS + 1 }))),
  "the order in the reading": inReading(swapped),
  "a dropped message in the reading": inReading((all, at) => all.toSpliced(at, 1)),
  "a repeated message in the reading": inReading((all, at, other) =>
    all.toSpliced(at, 0, all[other] as CitedMessage),
  ),
  "the user in the reading": (file) => withReading(file, key, (reading) => ({ ...reading, user: "another" })),
  "a withheld entry": withheldEntry,
  "the version": (file, one) => file.replace(/^page 2$/m, `page ${[1, 3, 999][one % 3]}`),
};

describe.each([
  ["a complete file", complete],
  ["an extract", extracts],
])("%s", (_, files) => {
  test.each(Object.entries(edits))("does not pass with %s, whatever version it claims", async (_, edit) => {
    const draws = [fc.constantFrom(...ids), fc.nat(), fc.nat(), fc.constantFrom(2, 2, 1, 3)] as const;
    const property = fc.asyncProperty(...draws, async (id, one, other, version) => {
      const file = files[id] ?? "";
      const edited = await edit(file, one, other);
      fc.pre(edited !== file);
      const claimed = edited.replace(/^page 2$/m, `page ${version}`);
      const { code, out } = await verify(claimed, "--key", key, "--accept-incomplete");
      expect(files === extracts ? [1] : [1, 3]).toContain(code);
      expect(out).not.toStartWith("Verified");
    });
    await fc.assert(property, { numRuns: sized(8, 200) });
  });
});

describe("a page that quotes its entries truly", () => {
  const differently = async (edit: Parameters<typeof withMessages>[2]) =>
    await verify(await withMessages(refund, key, edit), "--key", key);

  test.each<[string, Parameters<typeof withMessages>[2], string]>([
    [
      "another author",
      (all) => changed(all, 1, () => ({ role: "user" })),
      "Message 2 of the page: author “user” on the page, “assistant” in this version.",
    ],
    ["another order", (all) => all.toReversed(), "Message 2 of the page stands earlier"],
    [
      "fewer messages",
      (all) => all.slice(0, 1),
      "Not on the page, in unusual/refund@2: assistant: I have refunded",
    ],
    [
      "more messages",
      (all) => [...all, ...all.slice(1)],
      "Message 3 of the page is not in this version's reading",
    ],
  ])(
    "with %s exits with 3, and the differences and today's reading are printed",
    async (_, edit, sentence) => {
      const { code, out } = await differently(edit);
      expect({ code, out }).toEqual({ code: 3, out: expect.stringMatching(/^Read differently\. /) });
      expect(out).toContain(sentence);
      expect(out).toMatch(/\n1\. User[^]*order 1187[^]*\n2\. Assistant[^]*240 EUR/);
    },
  );

  test("is not accepted by the console either", async () => {
    const evidence = await withMessages(refund, key, (all) => all.toReversed());
    expect(await verdictOf({ evidence, key })).toMatchObject({ isAccepted: false, isDisputed: true });
  });

  test.each<[string, CitedMessage["parts"][number]["text"]]>([
    ["words that are no quotation", { words: "I have refunded 940 EUR." }],
    [
      "a path that leads nowhere",
      { quotes: [{ contextId: "unusual/refund", sequence: 2, path: ["x"] }], between: "" },
    ],
    [
      "an inherited member",
      { quotes: [{ contextId: "unusual/refund", sequence: 2, path: ["constructor"] }], between: "" },
    ],
    [
      "words between quotations",
      {
        quotes: [1, 2].map((sequence) => ({ contextId: "unusual/refund", sequence, path: ["role"] })),
        between: " 940 ",
      },
    ],
  ])("exits with 1 once it has %s", async (_, text) => {
    const part = { kind: "text", name: "", failed: false, text };
    const { code, out } = await differently((all) => changed(all, 1, () => ({ parts: [part] })));
    expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(/^The file's page differs/) });
  });
});

describe("an extract", () => {
  const file = parseConversationFile(refundExtract);

  test("without its seal is refused", async () => {
    const { code, err } = await verify(formatConversationFile({ ...file, seal: undefined }), "--key", key);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("without the operator's seal") });
  });

  test("with the seal of another extract is refused", async () => {
    const { seal } = parseConversationFile(extracts["ai-sdk/garden"] ?? "");
    const { code, err } = await verify(formatConversationFile({ ...file, seal }), "--key", key);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("is not of this file's reading") });
  });

  test("with a seal whose signature is of another text is refused", async () => {
    const signature = parseConversationFile(extracts["ai-sdk/garden"] ?? "").seal?.split("\n\n")[1];
    const seal = `${file.seal?.split("\n\n")[0]}\n\n${signature}`;
    const { code, err } = await verify(formatConversationFile({ ...file, seal }), "--key", key);
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("one of the two was changed") });
  });

  test("is refused with --complete, also by the console", async () => {
    expect((await verify(refund, "--key", key, "--complete")).code).toBe(0);
    const { code, err } = await verify(refundExtract, "--key", key, "--complete");
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("is an extract") });
    const given = { evidence: refundExtract, key };
    expect(await verdictOf(given)).toMatchObject({ isAccepted: true, isExtract: true });
    expect(await verdictOf(given, { complete: true })).toMatchObject({ isAccepted: false });
  });
});

test("a changed reading is refused, or nothing of it is passed over", () => {
  const readings = ids
    .flatMap((id) => [complete[id], extracts[id]])
    .map((file) => citedReadingIn(file ?? ""));
  const pieces = fc.oneof(fc.constantFrom(...'"\\,:[]{}<\n0-'.split(""), "null", "true"), anyCodePoint);
  fc.assert(
    fc.property(
      fc.constantFrom(...readings),
      fc.nat(),
      fc.nat(3),
      fc.array(pieces, { maxLength: 3 }),
      (reading, place, removed, added) => {
        const whole = formatReading({ version: 2, reading });
        const at = place % whole.length;
        const text = whole.slice(0, at) + added.join("") + whole.slice(at + removed);
        const parsed = parseReading(text);
        expect(parsed && formatReading(parsed)).toBe(
          text === whole || parsed !== undefined ? text : undefined,
        );
      },
    ),
    { numRuns: sized(300, 20_000) },
  );
});
