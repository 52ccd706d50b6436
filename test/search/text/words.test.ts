import { expect, test } from "bun:test";
import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { stemOf } from "../../../src/indexes/search/text/stem.ts";
import { visitWords, wordsOf } from "../../../src/indexes/search/text/words.ts";

const uuid = "550e8400-e29b-41d4-a716-446655440000";

test.each([
  ["4711", "see INV-4711."],
  ["4711", "INV4711"],
  ["ada@example.org", "To: <Ada@Example.org>"],
  ["ledger/appender.ts", "at /src/ledger/appender.ts:12"],
  [uuid.toUpperCase(), `run_${uuid}`],
  ["get_user_by_id", "getUserById()"],
  ["getuserbyid", "GET_USER_BY_ID"],
  ["server", "HTTPServer"],
  ["url", "URLs"],
  ["javascript", "JavaScript_guide"],
  ["deploys", "deployed"],
  ["buy child", "bought children"],
  ["Mel", "Mel’s"],
  ["STRASSE", "Straße"],
  ["zoe lodz", "Zoe\u0308 Łódź"],
  ["istanbul", "İSTANBUL"],
  ["οδος", "ΟΔΌΣ"],
  ["елка", "Ёлка"],
  ["كتاب 12", "كِتَـاب ١٢"],
  ["שלום", "שָׁלוֹם"],
  ["file 12", "ﬁle １２"],
  ["cooperate", "co\u00adoperate"],
  ["東京", "私は東京都に住む"],
  ["api", "新しいAPIを"],
  ["ガイド", "ｶﾞｲﾄﾞ"],
  ["서울", "서울에서".normalize("NFD")],
  ["ข้าว", "ฉันกินข้าวแล้ว"],
  ["👍", "fine👍🏽"],
  ["c++", "in C++17"],
  ["C#", "(c#)"],
  ["a section", "page/a#section"],
])("%s finds %s", (query, text) => {
  expect(wordsOf(query)).not.toEqual([]);
  expect(wordsOf(text)).toEqual(expect.arrayContaining(wordsOf(query)));
});

test.each([
  ["कम", "काम"],
  ["win", "won't"],
  ["C++", "C# or C"],
  ["C", "C++ or C#"],
  ["мой", "мои"],
  [uuid, uuid.replace("0000", "0001")],
])("%s does not find %s", (query, text) => {
  expect(wordsOf(text).filter((word) => wordsOf(query).includes(word))).toEqual([]);
});

test("a hash or a random id is one term, and base64 has next to none", () => {
  const hash = createHash("sha256").update("a").digest("hex");
  expect(wordsOf(`${hash} call_Ab3dE9fGh2`)).toEqual([hash, "call", "ab3de9fgh2"]);
  const blob = createHash("shake256", { outputLength: 30_000 }).update("a").digest("base64");
  const words = wordsOf(`photo data:image/png;base64,${blob} of Ada`);
  expect(words.length).toBeLessThan(20);
  expect(words.at(-1)).toBe("ada");
  expect(
    wordsOf("src/main/java/com/example/billing/InvoiceReminderScheduler/OverdueInvoiceFinderTest"),
  ).toContain("overdu");
});

test("stems are those of the algorithm", () => {
  const pairs = `caresses:caress ties:tie cries:cri gas:gas gaps:gap agreed:agre hoping:hope hopping:hop added:add saying:say
    happy:happi relational:relat generously:generous hopefulness:hope adoption:adopt controlling:control skies:sky news:news`;
  for (const [word = "", stem = ""] of pairs.split(/\s+/).map((pair) => pair.split(":")))
    expect(stemOf(word)).toBe(stem);
});

test("normal forms have the same terms", async () => {
  const text = fc.string({ unit: fc.constantFrom(...Array.from("aZéÖñệ йΆ가한がパक़ि_1-")), maxLength: 30 });
  await fc.assert(
    fc.property(text, (given) => {
      expect(wordsOf(given.normalize("NFD"))).toEqual(wordsOf(given.normalize("NFC")));
    }),
    { numRuns: 500 },
  );
});

test("words of any text are in order, and their terms are short and well formed", async () => {
  const unit = fc.oneof(
    fc.string({ unit: "binary", maxLength: 2 }),
    fc.constantFrom("\ud800", "\0", "'s", "_", "aB", uuid, "東"),
  );
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 30 }), (text) => {
      let previousEnd = 0;
      visitWords(text, ({ terms }, start, end) => {
        expect(previousEnd <= start && start < end && end <= text.length).toBe(true);
        expect(terms.filter((term) => !/^[^\0]{1,64}$/.test(term) || !term.isWellFormed())).toEqual([]);
        previousEnd = end;
      });
    }),
    { numRuns: 500 },
  );
});

/** Quadratic work on one of these would take longer than the test's timeout. */
test.each(["a", "\u0323\u0301", "é", "ﷺ", "aB", "_", "abcdefghijklmnop/", "12345678-"])(
  "a MiB of %j ends",
  (unit) => {
    expect(wordsOf(`a${unit.repeat(2 ** 20 / unit.length)} end`).at(-1)).toBe("end");
  },
);
