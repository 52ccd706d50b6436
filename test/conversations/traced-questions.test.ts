/** Which words of a trace are the user's, in shapes that the recorded handlers do not have. */

import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { memberTextsIn } from "../../src/readers/formats/otel/member-texts.ts";
import { textOf } from "../../src/readers/formats/otel/turns/wording.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import {
  bike,
  cat,
  chatOf,
  dog,
  failed,
  forBike,
  forCat,
  forDog,
  model,
  type Node,
  read,
  rules,
  run,
  turns,
} from "./span-trees.ts";

const page = "Page 4 of the tariff is about luggage.";
const prompted = (question: string, answer: string): Node =>
  model(rules, [`Operator: Northern Rail\nLanguage: English\n${page}\n\n${question}\nBe brief.`], answer);
const handler = (input: unknown, output: unknown, ...children: Node[]): Node =>
  run(typeof input === "string" ? input : JSON.stringify(input), JSON.stringify(output), ...children);

async function reading(...roots: Node[]): Promise<{ chat: string[]; isGuess: boolean }> {
  const conversation = await read(...roots);
  return {
    chat: chatOf(conversation),
    isGuess: conversation.caveats.some(({ text }) => text.includes("guess")),
  };
}

describe("the question", () => {
  test.each<[string, (question: string) => unknown]>([
    ["a list of arguments", (question) => ["Northern Rail", question, "English"]],
    ["a body of JSON", (question) => ({ body: JSON.stringify({ daten: { frage: question } }) })],
    ["a printed object", (question) => `Inquiry(operator='Northern Rail', words='${question}', k=3)`],
    ["a printed dict", (question) => `{'words': '${question}', 'language': 'English'}`],
    ["a printed tuple", (question) => `('Northern Rail', '${question}')`],
    ["a record of Java", (question) => `Inquiry[operator=Northern Rail, words=${question}]`],
    ["an argument beside a usual name", (question) => ({ input: "English", words: question })],
    ["an argument beside instructions", (question) => ({ prompt: rules, words: question })],
    ["messages of another name", (content) => ({ verlauf: [{ role: "user", content }] })],
  ])("is found in %s", async (_, inputOf) => {
    for (const own of [turns.slice(0, 1), turns]) {
      const roots = own.map(([question, answer]) =>
        handler(inputOf(question), answer, prompted(question, answer)),
      );
      expect(await reading(...roots)).toEqual({ chat: own.flat(), isGuess: false });
    }
  });

  test.each(["自転車を持ち込めますか", "هل يمكنني أخذ دراجتي؟"])("may be %s", async (words) => {
    const root = handler({ operator: "Northern Rail", words }, forBike, prompted(words, forBike));
    expect(await reading(root)).toEqual({ chat: [words, forBike], isGuess: false });
  });

  test("is no history that is passed as one text", async () => {
    const roots = turns.map(([words, answer], at) => {
      const recap = turns.slice(0, at).flat().join("\n");
      return handler({ recap, words }, answer, model(rules, [`${words}\nSo far:\n${recap}`], answer));
    });
    expect(await reading(...roots)).toEqual({ chat: turns.flat(), isGuess: false });
  });

  test("of a turn that reaches no model is where other turns have it", async () => {
    const first = handler({ words: bike }, { wording: forBike }, prompted(bike, forBike));
    const cached = handler({ words: "dog" }, { wording: forDog });
    const crashed = failed(handler({ words: "cat" }, null), "down");
    expect((await reading(first, cached, crashed)).chat).toEqual([bike, forBike, "dog", forDog, "cat"]);
  });

  test("is no name within the user's own sentence", async () => {
    const words = "I am Anna of the North, and I have a bike.";
    const root = handler({ name: "Anna of the North" }, forBike, model(rules, [words], forBike));
    expect((await reading(root)).chat).toEqual([words, forBike]);
  });

  test("is no argument of a function that runs several turns", async () => {
    const calls = [model(rules, [bike], forBike), model(rules, [bike, forBike, dog], forDog)];
    for (const input of [{ opening: bike }, { script: [bike, dog] }, [bike, dog]])
      expect((await reading(handler(input, null, ...calls))).chat).toEqual([bike, forBike, dog, forDog]);
  });

  test("is a guess between two arguments that look alike", async () => {
    const words = "tell me about bikes";
    expect((await reading(handler({ a: page, b: words }, forBike, prompted(words, forBike)))).isGuess).toBe(
      true,
    );
  });

  test("stays whole in a single prompt with documents, which a person may have pasted", async () => {
    const prompt = `Context:\n${page}\n\nQuestion: ${bike}\nAnswer briefly.`;
    expect(await reading(model(rules, [prompt], forBike))).toEqual({
      chat: [prompt, forBike],
      isGuess: true,
    });
  });

  test("is a guess in a template without a label, and none in one with a label", async () => {
    expect((await reading(prompted(bike, forBike), prompted(dog, forDog))).isGuess).toBe(true);
    const labelled = turns.map(([question, answer]) => prompted(`Frage: ${question}`, answer));
    expect(await reading(...labelled)).toEqual({ chat: turns.flat(), isGuess: false });
  });
});

test("the answer is what the model has said, and no status or rewritten query", async () => {
  const output = { message: "ok", suche: "bike tariff", antwort: `${forBike} [1]` };
  const root = handler(
    { words: bike },
    output,
    model("Make search words.", [bike], "bike tariff"),
    prompted(bike, forBike),
  );
  expect((await reading(root)).chat).toEqual([bike, forBike, `${forBike} [1]`]);
});

describe("messages that only a history has", () => {
  const examples = ["A horse?", "No."];
  const marksOf = async (...roots: Node[]): Promise<unknown[]> => {
    const conversation = await read(...roots);
    const { turns: count, firstQuestion } = summaryOf(conversation);
    return [conversation.messages.flatMap(({ fromHistory }) => fromHistory ?? []), count, firstQuestion];
  };

  test("are no turns and no title before the first traced question", async () => {
    expect(await marksOf(model(rules, [...examples, bike], forBike))).toEqual([["turn", "turn"], 1, bike]);
  });

  test("are turns between traced ones", async () => {
    const calls = [model(rules, [bike], forBike), model(rules, [bike, forBike, dog, forDog, cat], forCat)];
    expect(await marksOf(...calls)).toEqual([["turn", "turn"], 3, bike]);
  });

  test("are examples if they stay while the history is trimmed", async () => {
    const calls = turns.map(([question, answer], at) =>
      model(rules, [...examples, ...(turns[at - 1] ?? []), question], answer),
    );
    expect(await marksOf(...calls)).toEqual([["example", "example"], 3, bike]);
  });

  test("do not include the first of two new messages", async () => {
    const calls = [model(rules, [bike], forBike), model(rules, [bike, forBike, ["Thanks.", dog]], forDog)];
    expect(await marksOf(...calls)).toEqual([[], 3, bike]);
  });
});

describe("memberTextsIn", () => {
  test("reads the printed fields of a Pydantic model", async () => {
    const printed = (text: string): string => `'${text.replaceAll(/['\\]/g, "\\$&")}'`;
    const words = fc.string().map((text) => `So, ${text}`);
    await fc.assert(
      fc.property(words, words, (one, other) => {
        const texts = memberTextsIn(`a=${printed(one)} k=3 b=Inner(c=${printed(other)})`, "input");
        expect(texts.map((text) => [text.path, textOf(text)])).toEqual([
          [".a", one],
          [".b.c", other],
        ]);
      }),
    );
  });

  test("keeps a bounded number of texts of any value", async () => {
    const wide = Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [at, `text ${at}`]));
    expect(memberTextsIn(wide, "input")).toHaveLength(32);
    await fc.assert(fc.property(fc.jsonValue(), (value) => memberTextsIn(value, "input").length <= 32));
  });
});
