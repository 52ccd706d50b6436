import { expect, test } from "bun:test";
import { AllWords } from "../../../src/answers/list/all-words.ts";
import { parseQueryText, requiredTermsOf } from "../../../src/indexes/search/text/query-text.ts";
import { wordsOf } from "../../../src/indexes/search/text/words.ts";

const cases: [query: string, found: string[], others: string[]][] = [
  [
    "240.10",
    ["It is €240.10.", "240.1", "240,10 €", "EUR240.10", "[19.9,240.10]"],
    ["240.105", "1,240.10", "1240.10", "10 of 240", "240.01"],
  ],
  ["240.1", ["240.10"], ["240.11"]],
  ["$19.00", ["19", "19.0", "19,00"], ["19.50", "119.00", "19,000"]],
  ["1,240.50", ["1240.5", "1.240,50", "1 240,50"], ["240.50", "11,240.50"]],
  ["1240,50", ["1,240.50"], ["1240"]],
  ["0.00034", ["0.00034"], ["0.0034"]],
  ["12,000", ["12000", "12,000.00"], ["12", "112,000"]],
  ["ORD-2024-0017", ["ord 2024-0017", "(ORD2024/0017)"], ["ORD-2024-0018 ORD-2023-0017", "ORD-2024-00170"]],
  ["#A-1029", ["A1029", "a-1029."], ["B-1029 is a number"]],
  ["112-1234567-7654321", ["order 112-1234567-7654321"], ["112-1234567-7654322", "113-1234567-7654321"]],
  ["20240501-0017", ["20240501-0017", "20240501-0017-4abc-8def-0123456789ab"], ["20240501-0018"]],
  ["10.0.0.1", ["at 10.0.0.1:80"], ["10.0.0.10", "10.0.1.0"]],
  ["1.234.5", ["v 1.234.5"], ["1234.5"]],
  [
    "anna.berg@example.com",
    ["<Anna.Berg@Example.com>", "Write to anna.berg@example.com.", "请写给anna.berg@example.com谢谢"],
    [
      "jo.anna.berg@example.com",
      "anna.berg@example.com.au",
      "berg.anna@example.com",
      "Anna Berg, example.com",
    ],
  ],
  ["a+shop@mail.example.de?", ["'a+shop@mail.example.de'"], ["b+shop@mail.example.de is a mail"]],
  ["refund of 240.10", ["We refund 240.1"], ["We refund 10 of 240", "240.10"]],
];

test.each(cases)("%s is found whole, in its usual spellings", async (query, found, others) => {
  const words = new AllWords(query);
  const matching = [];
  for (const text of [...found, ...others])
    if ((await words.sentenceIn(text, () => undefined)) !== undefined) matching.push(text);
  expect(matching).toEqual(found);
});

test.each(cases)("the index proposes each text that has %s", (query, found) => {
  const groups = [...new AllWords(query).required, ...requiredTermsOf(parseQueryText(query))];
  for (const text of found) {
    const terms = new Set(wordsOf(text).flatMap((term) => [term, `${term.slice(0, 7)}*`]));
    expect(groups.filter((group) => !group.some((term) => terms.has(term)))).toEqual([]);
  }
});

test.each(["a 5-year plan", "48213", '"anna@example.com"', "well-known", "3 May, 2023"])(
  "%s has only words",
  (query) => {
    expect(parseQueryText(query).literals).toEqual([]);
  },
);
