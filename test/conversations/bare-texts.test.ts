/** Prompts and completions that are lists of texts without roles. */

import { expect, test } from "bun:test";
import {
  bike,
  cat,
  chatOf,
  dog,
  forBike,
  forDog,
  model,
  type Node,
  read,
  rolesOf,
  rules,
} from "./span-trees.ts";

type Form = (texts: string[]) => unknown;

const unescaped: Form = (texts) => `[${texts.map((text) => `"${text}"`).join(", ")}]`;

function call(form: Form, prompt: string[], answer: string): Node {
  return {
    attributes: {
      "gen_ai.operation.name": "chat",
      "gen_ai.prompt": form(prompt),
      "gen_ai.completion": form([answer]),
    },
  };
}

test.each<[string, Form]>([
  ["a list", (texts) => texts],
  ["JSON", (texts) => JSON.stringify(texts)],
  ["quotes without escapes", unescaped],
])("texts in %s get their speakers from the other calls", async (_, form) => {
  const [question, answer] = ['Is a 26" bike fine?\nIt folds.', '{"fare": "three euros", "car": "last"}'];
  const chat = await read(
    call(form, [rules, question], answer),
    call(form, [question, answer, rules, dog], forDog),
    call(form, [rules, dog, forDog, cat], "Yes."),
  );
  expect(chatOf(chat)).toEqual([question, answer, dog, forDog, cat, "Yes."]);
  expect(rolesOf(chat)).toBe("system user assistant user assistant user assistant");
});

test("words that both have said take turns", async () => {
  const chat = await read(
    call(unescaped, ["Hello"], "Hello"),
    call(unescaped, ["Hello", "Hello", dog], forDog),
  );
  expect(rolesOf(chat)).toBe("user assistant user assistant");
});

test("texts that no call explains are no turns", async () => {
  const chat = await read(call(unescaped, [rules, bike, forBike, dog], forDog));
  expect(rolesOf(chat)).toBe("prompt prompt prompt user assistant");
});

test("a model's list in JSON stays its answer if the prompt has roles", async () => {
  const answer = '["bike", "dog"]';
  const chat = await read({
    attributes: { ...model(rules, [bike]).attributes, "gen_ai.completion": answer },
  });
  expect(chatOf(chat)).toEqual([bike, answer]);
});
