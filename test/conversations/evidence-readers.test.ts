/** However the readers change, an honest file is never refused, and one that they do not confirm says what is not checked. */

import { afterEach, describe, expect, mock, spyOn, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { uncitedTextsOf } from "../../src/answers/evidence/cite.ts";
import * as readers from "../../src/answers/evidence/read-disclosed.ts";
import { type Reading, textsOf, withTexts } from "../../src/answers/evidence/reading.ts";
import { verify } from "./evidence-data.ts";
import { citedReadingIn, withMessages, withoutSeal } from "./evidence-forgery.ts";
import { readPinnedFiles } from "./evidence-samples.ts";

const sealed = readPinnedFiles(`${import.meta.dir}/evidence-page-4.json.zst`);
const released = readPinnedFiles(`${dataFolder}/0.7.0/conversations.json.zst`);
const { readDisclosed } = readers;

function changeReaders(change: (reading: Reading) => Reading | undefined): void {
  spyOn(readers, "readDisclosed").mockImplementation(async (...given) => {
    const read = await readDisclosed(...given);
    const reading = read && change(read.reading);
    return read && reading && { ...read, reading };
  });
}

function withEachText(change: (text: string) => string): (reading: Reading) => Reading {
  return (reading) =>
    withTexts(
      reading,
      Array.from(textsOf(reading.messages), ({ text }) => change(text)),
    );
}

function withFurther(kind: string): (reading: Reading) => Reading {
  const parts = [{ kind, name: "", failed: false, text: "Overlooked until now." }];
  return (reading) => {
    const further = reading.messages.slice(-1).map((last) => ({ ...last, parts }));
    return { ...reading, messages: [...reading.messages, ...further] };
  };
}

function failing(): never {
  throw new TypeError("unknown shape");
}

afterEach(() => {
  mock.restore();
});

const id = "unusual/refund";

describe.each([
  ["a sealed complete file", sealed.complete[id] ?? "", sealed.key, true],
  ["an extract of 0.7.0", released.extracts?.[id] ?? "", released.key, true],
  ["a complete file of 0.7.0", released.complete[id] ?? "", released.key, false],
])("%s", (_, file, key, isSealed) => {
  test.each<[string, (reading: Reading) => Reading | undefined, string]>([
    ["show a text differently", withEachText((text) => text.replace("EUR", "euros")), "240 EUR"],
    ["find a message less", (each) => ({ ...each, messages: each.messages.slice(0, 1) }), "240 EUR"],
    [
      "find other authors",
      (each) => ({ ...each, messages: each.messages.map((message) => ({ ...message, role: "prompt" })) }),
      "prompt",
    ],
    ["find a message more", withFurther("text"), "Overlooked"],
    ["find a call more", withFurther("call"), "Overlooked"],
    ["find no conversation", () => undefined, "finds no conversation"],
    ["fail", failing, "cannot read the records: unknown shape"],
  ])("exits with 3 once the readers %s, and names it", async (_name, change, words) => {
    changeReaders(change);
    const { code, out, err } = await verify(file, "--key", key);
    expect({ code, out, err }).toEqual({
      code: 3,
      out: expect.stringMatching(/^Read differently\. /),
      err: "",
    });
    expect(out).toMatch(new RegExp(`^- .*${words}`, "m"));
    expect((await verify(file.replace("<h1>", "<h1>Paid. "), "--key", key)).code).toBe(1);
  });

  test("is verified once the readers find a notice more only if it is sealed", async () => {
    changeReaders(withFurther("notice"));
    expect(await verify(file, "--key", key)).toMatchObject({
      code: isSealed ? 0 : 3,
      out: expect.stringMatching(/^- Not on the page, .*Overlooked/m),
    });
  });
});

test.each([sealed, released])(
  "a part that only today's readers miss exits with 3",
  async ({ complete, key }) => {
    changeReaders((reading) => ({ ...reading, missing: ["a/trace"] }));
    expect(await verify(complete[id] ?? "", "--key", key)).toMatchObject({
      code: 3,
      out: expect.stringMatching(/^- The lacking parts: .*a\/trace/m),
    });
  },
);

test("a text without a citation that the readers no longer derive is named as not checked", async () => {
  const file = Object.values(released.complete).find(
    (each) => uncitedTextsOf(citedReadingIn(each)).length > 0,
  );
  changeReaders(withEachText((text) => `${text} (changed)`));
  expect(await verify(file ?? "", "--key", released.key)).toMatchObject({
    code: 3,
    out: expect.stringContaining("- Not checked, because it cites no record"),
  });
});

test("if the readers give nothing, a reading without a seal is not shown in their place", async () => {
  const part = { kind: "text", name: "", failed: false, text: { words: "I have refunded 940 EUR." } };
  const forged = await withMessages(released.complete[id] ?? "", released.key, (all) =>
    all.map((message) => ({ ...message, parts: [part] })),
  );
  changeReaders(() => undefined);
  expect(await verify(forged, "--key", released.key)).toMatchObject({
    code: 3,
    out: expect.not.stringContaining("940"),
  });
});

test("a file of 0.4.0 is verified even if the readers fail", async () => {
  const { complete, key } = readPinnedFiles(`${dataFolder}/0.4.0/conversations.json.zst`);
  changeReaders(failing);
  expect(await verify(complete[id] ?? "", "--key", key)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/cannot read the records[^]*240 EUR/),
  });
});

test("a file before page 4 is verified once the readers spell its numbers differently", async () => {
  const [file = "", extract = ""] = [sealed.complete["unusual/values"], sealed.extracts?.["unusual/values"]];
  const files = [extract, await withoutSeal(file, sealed.key)];
  changeReaders(withEachText((text) => text.replace('"price":19.9', '\n"price" : 19.900')));
  for (const each of files)
    expect(await verify(each, "--key", sealed.key)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^Verified[^]*says the same/),
    });
  expect((await verify(file, "--key", sealed.key)).code).toBe(3);
  changeReaders(withEachText((text) => text.replace("19.9", "19.91")));
  for (const each of files) expect((await verify(each, "--key", sealed.key)).code).toBe(3);
});

test("a file of 0.7.0 is verified once the readers keep the arguments of a call as they were sent", async () => {
  const file = released.complete["openai-agents/garden"] ?? "";
  changeReaders((reading) =>
    withTexts(
      reading,
      Array.from(textsOf(reading.messages), ({ kind, text }) =>
        kind === "call" ? text.replaceAll('":', '": ') : text,
      ),
    ),
  );
  expect(await verify(file, "--key", released.key)).toMatchObject({
    code: 0,
    out: expect.stringContaining('": '),
  });
});
