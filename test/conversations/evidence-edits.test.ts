/** No edit of a file passes, whether the forger changes the page alone, or the reading and the page together. */

import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { verdictOf } from "../../console/verify/verdict.ts";
import type { Citation } from "../../src/answers/evidence/citation.ts";
import { formatConversationFile, parseConversationFile } from "../../src/answers/evidence/file.ts";
import { formatReading, parseReading } from "../../src/answers/evidence/reading-lines.ts";
import { type Reading, textsOf, withTexts } from "../../src/answers/evidence/reading.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { leafHash } from "../../src/core/tlog/evidence.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { sized } from "../support/sized.ts";
import { verify } from "./evidence-data.ts";
import {
  type CitedMessage,
  citedReadingIn,
  resealed,
  withMessages,
  withoutSeal,
  withReading,
} from "./evidence-forgery.ts";
import { readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const { key, complete, extracts = {} } = readPinnedFiles(`${import.meta.dir}/evidence-page-2.json.zst`);
const sealed = readPinnedFiles(`${import.meta.dir}/evidence-page-4.json.zst`);
const ids = [
  "unusual/refund",
  "langgraph-python/garden",
  "ai-sdk/garden",
  "traced/openai.openllmetry/shop/chat-7",
];
const refund = complete["unusual/refund"] ?? "";
const refundExtract = extracts["unusual/refund"] ?? "";

type Edit = (file: string, one: number, other: number, signer: string) => string | Promise<string>;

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
  return (file, one, other, signer) =>
    withMessages(file, signer, (all) => edit(all, one % all.length, other % all.length));
}

/** Two messages may have the same words. Quoting them from the other entry forges nothing. */
function unlessSamePage(edit: Edit): Edit {
  return async (file, ...rest) => {
    const edited = await edit(file, ...rest);
    return parseConversationFile(edited).page === parseConversationFile(file).page ? file : edited;
  };
}

function inHead(change: (reading: Reading<Citation>) => Partial<Reading<Citation>>): Edit {
  return (file, _one, _other, signer) =>
    withReading(file, signer, (reading) => ({ ...reading, ...change(reading) }));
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
const withheldEntry: Edit = async (file, one, other, signer) => {
  const lines = file.split("\n");
  const entries = lines.flatMap((line, at) => (line.startsWith("entry ") ? at : []));
  const at = entries[one % entries.length] ?? 0;
  const hash = leafHash(Uint8Array.fromBase64(lines[at]?.split(" ")[1] ?? ""), hasher).toHex();
  const edited = lines.with(at, `${other % 2 === 0 ? "withheld" : "erased"} ${hash}`).join("\n");
  // Only an extract with a withheld entry can be opened, and so be drawn again.
  return other % 2 === 0 && file.includes("\nseal ")
    ? await withReading(edited, signer, (reading) => reading)
    : edited;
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
  "another message's words in the reading": unlessSamePage(
    inReading((all, at, other) => changed(all, at, () => ({ parts: all[other]?.parts ?? [] }))),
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
  "the user in the reading": inHead(() => ({ user: "another" })),
  "the beginning in the reading": inHead(() => ({ lacksBeginning: true })),
  "a notice in the reading": inHead(() => ({ caveats: ["the refund was paid"] })),
  "a lacking part in the reading": inHead(() => ({ missing: [""] })),
  "a part's facts in the reading": inHead(({ members }) => ({
    members: members.map((each) => ({ ...each, unreadable: 1 })),
  })),
  "a withheld entry": withheldEntry,
  "the version": (file, one) => claiming(file, [1, 2, 3, 4, 999][one % 5] ?? 0),
};

function claiming(file: string, version: number): string {
  return file.replace(/^page \d$/m, `page ${version}`);
}

const sealedFiles = ["unusual/refund", "unusual/values", "traced/openai.openllmetry/shop/chat-7"].map(
  (id) => sealed.complete[id] ?? "",
);
const stripped = await Promise.all(sealedFiles.map((file) => withoutSeal(file, sealed.key)));

describe.each([
  ["a sealed complete file", sealedFiles, sealed.key, true],
  ["an extract", ids.map((id) => extracts[id] ?? ""), key, true],
  ["a complete file without a seal", ids.map((id) => complete[id] ?? ""), key, false],
  ["a complete file whose seal was removed", stripped, sealed.key, false],
])("%s", (_, files, signer, isSealed) => {
  test.each(Object.entries(edits))(
    "does not pass with %s, whatever version it claims",
    async (name, edit) => {
      const draws = [fc.constantFrom(...files), fc.nat(), fc.nat(), fc.constantFrom(1, 3, 4, 999)] as const;
      const property = fc.property(...draws, async (file, one, other, version) => {
        const edited = await edit(file, one, other, signer);
        fc.pre(edited !== file && claiming(edited, version) !== file);
        for (const claimed of [edited, claiming(edited, version)]) {
          const { code, out } = await verify(claimed, "--key", signer, "--accept-incomplete");
          expect(!isSealed && claimed === edited && name.endsWith("reading") ? [1, 3] : [1]).toContain(code);
          expect(out).not.toStartWith("Verified");
        }
      });
      await fc.assert(property, { numRuns: sized(3, 25) });
    },
  );
});

describe("a sealed complete file", () => {
  const [text = ""] = sealedFiles;
  const file = parseConversationFile(text);

  test("that only loses its seal is refused, also with a page that fits", async () => {
    const bare = formatConversationFile({ ...file, seal: undefined });
    const withoutTrees = await withReading(bare, sealed.key, ({ trees: _trees, ...reading }) => reading);
    for (const each of [bare, withoutTrees])
      expect(await verify(each, "--key", sealed.key)).toMatchObject({
        code: 1,
        out: expect.stringMatching(/^The file's page differs/),
      });
  });

  test("does not pass for an extract, and no extract passes for it", async () => {
    const extract = parseConversationFile(sealed.extracts?.["unusual/values"] ?? "");
    for (const each of [
      { ...file, isExtract: true as const },
      { ...extract, isExtract: undefined },
    ])
      expect(await verify(formatConversationFile(each), "--key", sealed.key)).toMatchObject({
        code: 1,
        out: "",
      });
  });

  test.each<[string, string, (message: CitedMessage) => CitedMessage[]]>([
    ["a message", "unusual/refund", (each) => (each.role === "user" ? [each] : [])],
    ["a call", "unusual/strings", (each) => (each.parts[0]?.kind === "call" ? [] : [each])],
    [
      "a result",
      "unusual/strings",
      (each) => [{ ...each, parts: each.parts.map(({ result: _result, ...part }) => part) }],
    ],
  ])("that an operator has sealed without %s is read differently", async (_, id, edit) => {
    const forged = await withMessages(sealed.complete[id] ?? "", sealed.key, (all) => all.flatMap(edit));
    const [again, sealKey] = await resealed(forged);
    expect((await verify(again, "--key", sealed.key, "--key", sealKey)).code).toBe(3);
  });

  test("with the operator's attribute names does not pass once it has lost them", async () => {
    const named = sealed.complete["otel/desk/north:chat-of-customer-3"] ?? "";
    const bare = await withoutSeal(named, sealed.key);
    const nameless = await withReading(bare, sealed.key, ({ attributeNames: _names, ...reading }) => reading);
    const codes: number[] = [];
    for (const each of [named, bare, nameless]) codes.push((await verify(each, "--key", sealed.key)).code);
    expect(codes).toEqual([0, 1, 3]);
  });

  test("that an operator has sealed with another author is read differently", async () => {
    const forged = await withMessages(text, sealed.key, (all) => changed(all, 1, () => ({ role: "user" })));
    const [again, sealKey] = await resealed(forged);
    expect(await verify(again, "--key", sealed.key, "--key", sealKey)).toMatchObject({
      code: 3,
      out: expect.stringContaining("author “user” on the page, “assistant” in this version"),
    });
  });
});

describe("a file whose seal was removed", () => {
  test("is said to have none, in the report, in JSON and in the console", async () => {
    for (const [[evidence = ""], isSealed] of [
      [sealedFiles, true],
      [stripped, false],
    ] as const) {
      const { code, out } = await verify(evidence, "--key", sealed.key, "--json");
      const facts = JSON.parse(out) as { sealed: boolean; text: string };
      const verdict = JSON.stringify(await verdictOf({ evidence, key: sealed.key }));
      const warnings = [facts.text, verdict].map((each) => each.includes("The file has no seal."));
      expect([code, facts.sealed, warnings]).toEqual([0, isSealed, [!isSealed, !isSealed]]);
    }
  });

  test.each([
    [3, "3.1"],
    [4, '{"pay":240,"python":3.1}'],
  ])("does not pass with the string of entry %d as the value %s", async (sequence, words) => {
    const file = await withoutSeal(sealed.complete["unusual/strings"] ?? "", sealed.key);
    const parsed = { contextId: "unusual/strings", sequence, path: ["content", null] };
    for (const citation of [{ words }, { quotes: [parsed], between: "" }]) {
      const forged = await withReading(file, sealed.key, (reading) =>
        withTexts(
          reading,
          Array.from(textsOf(reading.messages), (each) =>
            each.sequence === sequence ? citation : each.text,
          ),
        ),
      );
      expect((await verify(forged, "--key", sealed.key)).code).toBe(3);
    }
  });
});

test.each([
  ["complete file", sealed.complete],
  ["extract", sealed.extracts ?? {}],
])(
  "the page of a sealed %s of a later version is not checked, and the entries are shown",
  async (_, files) => {
    const file = parseConversationFile(files["unusual/refund"] ?? "");
    const reading = file.reading?.replace(/^\{"page":\d+/, '{"page":999,"further":true');
    const later = formatConversationFile({ ...file, version: 999, reading, page: "<p>Another look" });
    const [again, sealKey] = await resealed(later);
    expect(await verify(again, "--key", sealed.key, "--key", sealKey)).toMatchObject({
      code: 3,
      out: expect.stringMatching(/^The file's page is not checked\. [^]*newer version[^]*240 EUR/),
    });
    expect((await verify(later, "--key", sealed.key)).code).toBe(1);
  },
);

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

  test("with words that are no quotation exits with 3, and they are named as not checked", async () => {
    const part = { kind: "text", name: "", failed: false, text: { words: "I have refunded 940 EUR." } };
    const { code, out } = await differently((all) => changed(all, 1, () => ({ parts: [part] })));
    expect({ code, out }).toEqual({ code: 3, out: expect.stringMatching(/^- Not checked, .*940 EUR\.$/m) });
    expect(out).toMatch(/\n2\. Assistant.*\n {2}\| I have refunded 240 EUR/);
  });

  test("is not accepted by the console either", async () => {
    const evidence = await withMessages(refund, key, (all) => all.toReversed());
    expect(await verdictOf({ evidence, key })).toMatchObject({ isAccepted: false, isDisputed: true });
  });

  test.each<[string, CitedMessage["parts"][number]["text"]]>([
    [
      "words as a media type",
      { file: { contextId: "unusual/refund", sequence: 2, path: ["role"] }, mediaType: "940 EUR" },
    ],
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

test("a trace that is dropped together with its messages is named, and the file does not pass", async () => {
  const file = parseConversationFile(complete[ids[3] ?? ""] ?? "");
  const shorter = formatConversationFile({ ...file, contexts: file.contexts.slice(0, -1) });
  const forged = await withReading(shorter, key, ({ members, messages, ...rest }) => ({
    ...rest,
    members: members.slice(0, -1),
    messages: messages.filter(({ contextId }) => contextId !== members.at(-1)?.contextId),
  }));
  expect(await verify(forged, "--key", key)).toMatchObject({
    code: 3,
    out: expect.stringMatching(/^Read differently[^]*The lacking parts: none on the page/),
  });
});

test("a gap that is repeated is refused without being drawn", async () => {
  const forged = await withMessages(complete["unusual/erased"] ?? "", key, (all) => [
    ...all,
    ...all.slice(1, 2),
  ]);
  expect((await verify(forged, "--key", key)).code).toBe(1);
});

describe("an extract", () => {
  const file = parseConversationFile(refundExtract);

  test.each<[string, Parameters<typeof withMessages>[2], number, string]>([
    ["as it is", (all) => all, 0, "Verified extract."],
    [
      "with another author",
      (all) => changed(all, 1, () => ({ role: "user" })),
      3,
      "Only on the page, from unusual/refund@2: user text",
    ],
    [
      "without a disclosed message",
      (all) => all.slice(0, 1),
      3,
      "Not on the page, in unusual/refund@2: assistant text",
    ],
  ])("that an operator has sealed %s is compared with its entries", async (_, edit, code, sentence) => {
    const [again, sealKey] = await resealed(await withMessages(refundExtract, key, edit));
    expect(await verify(again, "--key", key, "--key", sealKey)).toMatchObject({
      code,
      out: expect.stringContaining(sentence),
    });
    expect((await verify(again, "--key", key)).err).toContain("whose key was not given");
  });

  test("that an operator has sealed with swapped results is compared with its entries", async () => {
    const swap = (message: CitedMessage): CitedMessage => ({
      ...message,
      parts: message.parts.map((part, at, all) => ({
        ...part,
        result: all.at(-1 - at)?.result,
        failed: all.at(-1 - at)?.failed ?? false,
      })),
    });
    const [again, sealKey] = await resealed(
      await withMessages(extracts["langgraph-python/garden"] ?? "", key, (all) => all.map(swap)),
    );
    expect(await verify(again, "--key", key, "--key", sealKey)).toMatchObject({
      code: 3,
      out: expect.stringContaining("finds another result for"),
    });
  });

  test("that discloses an entry which its seal withholds is refused, also with a page that fits", async () => {
    const entries = parseConversationFile(refund).contexts[0]?.entries ?? [];
    const contexts = file.contexts.map((context) => ({ ...context, entries }));
    const forged = await withReading(
      formatConversationFile({ ...file, contexts }),
      key,
      (reading) => reading,
    );
    expect(await verify(forged, "--key", key)).toEqual({
      code: 1,
      out: "",
      err: expect.stringContaining("other withheld entries"),
    });
  });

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
    const { code, out, err } = await verify(refundExtract, "--key", key, "--complete");
    expect(out).toStartWith("An extract, and not the complete file that is required.");
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("is an extract") });
    const given = { evidence: refundExtract, key };
    expect(await verdictOf(given)).toMatchObject({ isAccepted: true, isExtract: true });
    expect(await verdictOf(given, { complete: true })).toMatchObject({ isAccepted: false });
  });
});

test("a reading is parsed as it was written, and a changed one is refused or parsed as another", async () => {
  const readings = ids
    .flatMap((id) => [complete[id], extracts[id]])
    .map((file) => citedReadingIn(file ?? ""));
  const pieces = fc.oneof(fc.constantFrom(...'"\\,:[]{}<\n0-'.split(""), "null", "true"), anyCodePoint);
  await fc.assert(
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
        expect(Bun.deepEquals(parsed, { version: 2, reading })).toBe(text === whole);
      },
    ),
    { numRuns: sized(300, 5000) },
  );
});
