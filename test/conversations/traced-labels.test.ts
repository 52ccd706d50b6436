/** The labels of traced turns. */

import { describe, expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import {
  bike,
  dog,
  failed,
  forBike,
  forDog,
  model,
  type Node,
  ofKind,
  read,
  request,
  rules,
  run,
} from "./span-trees.ts";
import { conversationIn, storedSpans, type WrittenSpan } from "./written-traces.ts";

type Attributes = Record<string, unknown>;

const call = model(rules, [bike], forBike).attributes;
const session = { "session.id": "chat" };
const labelled = (node: Node, attributes: Attributes): Node => ({
  ...node,
  attributes: { ...node.attributes, ...attributes },
});
const released = (version: string, node: Node): Node => labelled(node, { "service.version": version });

function labelsOfSteps(conversation: Conversation): string[] {
  return stepsOf(conversation).map(({ kind, labels = [] }) => [kind, ...labels].join(" "));
}

async function labelsIn(...spans: WrittenSpan[]): Promise<readonly string[]> {
  const steps = stepsOf(await conversationIn(await storedSpans(spans), "otel/shop/chat"));
  expect(new Set(steps.map(({ labels }) => labels)).size).toBe(1);
  return steps[0]?.labels ?? [];
}

describe("a span", () => {
  test.each<[string, Attributes, Attributes, string[]]>([
    [
      "the resource",
      { "deployment.environment.name": "staging", "deployment.environment": "old", "service.version": "1.5" },
      {},
      ["environment=staging", "release=1.5"],
    ],
    ["the older spelling", { "deployment.environment": "staging" }, {}, ["environment=staging"]],
    ["an environment that was not set", { "deployment.environment": "default" }, {}, []],
    [
      "an attribute before the resource",
      { "service.version": "1" },
      { "langfuse.release": "2" },
      ["release=2"],
    ],
    [
      "the resource before metadata",
      { "service.version": "1" },
      { metadata: '{"release":"2","env":"qa"}' },
      ["environment=qa", "release=1"],
    ],
    [
      "Langfuse",
      { "langfuse.environment": "staging" },
      {
        "langfuse.observation.prompt.name": "support",
        "langfuse.observation.prompt.version": 3,
        "langfuse.trace.tags": ["beta", "web"],
        "langfuse.trace.metadata.plan": "pro",
        "langfuse.observation.metadata.region": '"eu"',
        "langfuse.observation.metadata": '{"retry":false}',
      },
      [
        "environment=staging",
        "plan=pro",
        "prompt=support@3",
        "region=eu",
        "retry=false",
        "tag=beta",
        "tag=web",
      ],
    ],
    ["Langfuse's version", {}, { "langfuse.version": "v2" }, ["prompt=v2"]],
    [
      "OpenInference",
      {},
      {
        "llm.prompt_template.version": "v7",
        "tag.tags": '["beta"]',
        metadata: '{"seats":3,"cart":{"a":1},"coupon":null}',
      },
      ["prompt=v7", "seats=3", "tag=beta"],
    ],
    ["OpenInference's spread metadata", {}, { "metadata.plan": "pro" }, ["plan=pro"]],
    [
      "the AI SDK",
      {},
      {
        "ai.telemetry.metadata.promptVersion": "4",
        "ai.settings.context.plan": "pro",
        "ai.telemetry.metadata.tags": ["a"],
      },
      ["plan=pro", "prompt=4", "tag=a"],
    ],
    [
      "OpenLLMetry",
      {},
      {
        "traceloop.prompt.key": "faq",
        "traceloop.prompt.version": 2,
        "traceloop.association.properties.plan": "pro",
      },
      ["plan=pro", "prompt=faq@2"],
    ],
    [
      "LangSmith",
      {},
      {
        "langsmith.span.tags": "seq:step:1, beta",
        "langsmith.metadata.revision_id": "v1-3",
        "langsmith.metadata.plan": "pro",
      },
      ["plan=pro", "release=v1-3", "tag=beta"],
    ],
    [
      "MLflow",
      {},
      { "mlflow.traceTag.environment": "qa", "mlflow.traceTag.mlflow.traceName": "chat" },
      ["environment=qa"],
    ],
    ["Logfire", {}, { "logfire.tags": ["LLM", "beta"] }, ["tag=beta"]],
    ["the GenAI conventions", {}, { "gen_ai.prompt.name": "faq" }, ["prompt=faq"]],
    ["Mastra", {}, { "mastra.tags": '["beta"]', "mastra.metadata.plan": "pro" }, ["plan=pro", "tag=beta"]],
  ])("has the labels of %s", async (_, resource, attributes, expected) => {
    expect(await labelsIn({ id: 1, resource, attributes: { ...call, ...session, ...attributes } })).toEqual(
      expected,
    );
  });
});

describe("a turn", () => {
  test("has its own labels on all its steps, and shares the array of an equal turn", async () => {
    const tool = ofKind(
      "TOOL",
      { "tool.name": "fares", "tag.tags": ["cached"] },
      model("You look up fares.", ["bike"], "3"),
    );
    const conversation = await read(
      released(
        "1.4",
        run(bike, forBike, tool, labelled(model(rules, [bike], forBike), { "gen_ai.prompt.version": "7" })),
      ),
      released("1.5", run(dog, forDog, model(rules, [bike, forBike, dog], forDog))),
      released("1.5", run("Thanks", "Bye", model(rules, [bike, forBike, dog, forDog, "Thanks"], "Bye"))),
    );
    expect(labelsOfSteps(conversation)).toEqual([
      ...["user", "tool", "model", "model"].map((kind) => `${kind} prompt=7 release=1.4 tag=cached`),
      ...["user", "model", "user", "model"].map((kind) => `${kind} release=1.5`),
    ]);
    expect(new Set(stepsOf(conversation).map(({ labels }) => labels)).size).toBe(2);
  });

  test("has only its own labels in a trace with several turns", async () => {
    const first = labelled(run(bike, forBike, model(rules, [bike], forBike)), { "tag.tags": ["a"] });
    const second = labelled(run(dog, forDog, model(rules, [bike, forBike, dog], forDog)), {
      "tag.tags": ["b"],
    });
    expect(labelsOfSteps(await read(released("1", request(first, second))))).toEqual([
      "user release=1 tag=a",
      "model release=1 tag=a",
      "user release=1 tag=b",
      "model release=1 tag=b",
    ]);
  });

  test.each([
    ["its question", failed(run(dog, undefined), "boom")],
    ["nothing", failed(request(), "boom")],
    ["a failed retrieval", failed(request(failed(ofKind("RETRIEVER", {}), "boom")), "boom")],
  ])(
    "that crashed before a model's call, with %s recorded, has the labels of its request",
    async (_, crash) => {
      const steps = stepsOf(
        await read(
          released("1.4", run(bike, forBike, model(rules, [bike], forBike))),
          released("1.5", crash),
        ),
      );
      expect(steps.slice(0, 2).map(({ labels }) => labels)).toEqual([["release=1.4"], ["release=1.4"]]);
      expect(new Set(steps.slice(2).map(({ labels }) => labels?.join()))).toEqual(new Set(["release=1.5"]));
      expect(steps.at(-1)?.status).toBe("error");
    },
  );

  test("that only a history tells has none", async () => {
    const { messages } = await read(
      released("1.5", run(dog, forDog, model("", [bike, forBike, dog], forDog))),
    );
    expect(messages.map(({ labels }) => labels?.join())).toEqual([
      undefined,
      undefined,
      "release=1.5",
      "release=1.5",
    ]);
  });

  test("has the release of the service that names the conversation", async () => {
    const of = (service: string, more: Attributes = {}) => ({
      service,
      resource: { "service.version": service, ...more },
    });
    expect(
      await labelsIn(
        { id: 1, end: 9, ...of("gateway") },
        { id: 2, end: 8, parent: 1, ...of("shop"), attributes: session },
        {
          id: 3,
          end: 7,
          parent: 2,
          ...of("proxy", { "deployment.environment": "qa" }),
          attributes: { ...call, "langfuse.release": "9" },
        },
      ),
    ).toEqual(["environment=qa", "release=shop"]);
  });
});
