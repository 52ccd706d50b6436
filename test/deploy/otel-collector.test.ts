/** The Collector's recipe keeps the spans with any attribute that the readers know. */

import { expect, test } from "bun:test";
import { projectRoot } from "../../scripts/steps/project.ts";
import { conversationAttributes } from "../../src/readers/formats/otel/span-conversation.ts";
import { personAttributes } from "../../src/readers/formats/otel/coding-agents/person.ts";
import { dialectNames, namesOf } from "../../src/readers/formats/otel/dialects.ts";
import { trafficAttributes } from "../../src/readers/formats/otel/traffic.ts";

interface Recipe {
  readonly processors: { readonly "filter/unrelated": { readonly trace_conditions: readonly string[] } };
}

const recipe = Bun.YAML.parse(await Bun.file(`${projectRoot}/deploy/otel-collector.yaml`).text()) as Recipe;
const conditions = recipe.processors["filter/unrelated"].trace_conditions;
const [condition = ""] = conditions;
const keepingPatterns = Array.from(
  condition.matchAll(/and not IsMatch\(Keys\(span\.attributes\), ("\S+")\)/g),
  ([, literal = ""]) => new RegExp(JSON.parse(literal) as string),
);

/** The Collector matches the list of names as JSON. */
function keeps(name: string): boolean {
  return keepingPatterns.some((pattern) => pattern.test(JSON.stringify([name])));
}

test("each name of a conversation, a user or a call keeps a span", () => {
  // Every HTTP client names its server. A further condition would drop spans whatever this one keeps.
  const names = [
    ...conversationAttributes,
    ...personAttributes,
    ...dialectNames,
    ...namesOf("countPrefixes"),
  ];
  expect(names.filter((name) => !keeps(name))).toEqual(["server.address"]);
  expect(conditions).toHaveLength(1);
});

test("the usual attributes of requests and queries keep none", () => {
  const usual = ["url.full", "http.route", "user_agent.original", "db.query.text", "db.user", "thread.id"];
  expect([...trafficAttributes, ...usual].filter(keeps)).toEqual([]);
});

test("it knows requests and queries by the same attributes as the list of senders", () => {
  const read = Array.from(condition.matchAll(/span\.attributes\["([^"]+)"\]/g), ([, name = ""]) => name);
  expect(read.toSorted()).toEqual(trafficAttributes.toSorted());
});
