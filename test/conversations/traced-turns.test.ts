/** The turns, side calls and failures of traces, in shapes that the recordings do not have. */

import { describe, expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { textOf } from "../../src/readers/formats/otel/turns/wording.ts";
import { isSaid } from "../../src/readers/summary.ts";
import { stepsOf } from "../../src/readers/steps.ts";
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
  modelCallsOf,
  type Node,
  ofKind,
  read,
  request,
  rolesOf,
  rules,
  run,
  said,
  turns,
} from "./span-trees.ts";

describe("side calls", () => {
  type Program = (past: string[], question: string, answer: string) => Node[];
  const programs: Record<string, Program> = {
    "a guardrail": (past, question, answer) => [
      model("Is it safe?", [question], "safe"),
      model(rules, [...past, question], answer),
    ],
    "a rewriter with the history": (past, question, answer) => [
      model("Make search words.", [...past, question], `tariff ${past.length}`),
      model(rules, [...past, question], answer),
    ],
    "a wordy judge": (past, question, answer) => [
      model(rules, [...past, question], answer),
      model("Grade it.", [`${question} ${answer}`], "The answer is polite, short and backed by the tariff."),
    ],
    "a title from the history": (past, question, answer) => [
      model(rules, [...past, question], answer),
      model("Name chats.", [...past, question, answer, "Give a title."], "Ferry"),
    ],
    "templates without instructions": (past, question, answer) => [
      model("", [`Make search words: ${question}`], `tariff ${past.length}`),
      model("", [...past, `Documents: page ${past.length}\n\nQuestion: ${question}`], answer),
      model("", [`Is this backed? ${answer}`], "yes"),
    ],
  };
  const roots: Record<string, (calls: Node[], question: string, answer: string) => Node[]> = {
    "a root with both messages": (calls, question, answer) => [run(question, answer, ...calls)],
    "a root with the question": (calls, question) => [run(question, undefined, ...calls)],
    "a web request": (calls) => [request(...calls)],
    "an agent for each call": (calls) => [request(...calls.map((call) => ofKind("AGENT", {}, call)))],
    "no root": (calls) => calls,
  };

  for (const [name, program] of Object.entries(programs))
    test.each(Object.entries(roots))(`${name}, under %s`, async (root, rootsOf) => {
      // Only a later history shows which part of a template the user wrote, or that a request was not the user's next.
      const needsHistory = name.startsWith("templates") || (name.startsWith("a title") && root === "no root");
      for (const length of needsHistory ? [2] : [1, 3]) {
        const own = turns.slice(0, length);
        const conversation = await read(
          ...own.flatMap(([question, answer], at) =>
            rootsOf(program(own.slice(0, at).flat(), question, answer), question, answer),
          ),
        );
        expect(chatOf(conversation)).toEqual(own.flat());
        expect(modelCallsOf(conversation)).toBe(length * program([], "", "").length);
        expect(conversation.caveats).toEqual([]);
        expect(conversation.messages.find(({ role }) => role !== "system")?.role).toBe("user");
      }
    });

  test("that nothing tells from the chat come with a caveat", async () => {
    const calls = programs["templates without instructions"]?.([], bike, forBike) ?? [];
    const conversation = await read(request(...calls));
    expect([chatOf(conversation).at(-1), conversation.caveats.length]).toEqual([forBike, 1]);
  });

  test("may write the summary of a later history", async () => {
    const summary = "They asked about bikes and dogs.";
    const conversation = await read(
      model(rules, [bike], forBike),
      model(rules, [bike, forBike, dog], forDog),
      request(
        model("Sum it up.", [`${bike} ${forBike}`], summary),
        model(rules, [`So far: ${summary}`, forDog, cat], forCat),
      ),
    );
    expect(chatOf(conversation)).toEqual(turns.flat());
    expect(rolesOf(conversation)).toEndWith("user system prompt assistant summary assistant");
  });
});

describe("turns", () => {
  const plain = turns.map(([question, answer], at) =>
    model(rules, [...turns.slice(0, at).flat(), question], answer),
  );
  const alone = turns.map(([question, answer]) => model("", [question], answer));
  const [first = {}, second = {}, third = {}] = plain;

  test.each<[string, Node[]]>([
    ["in one trace", [request(...plain)]],
    ["within the span of an agent", [ofKind("AGENT", {}, ...plain)]],
    ["in two traces", [request(first), request(second, third)]],
    ["in one trace, without a history", [request(...alone)]],
    ["below a function that takes an id", [run("chat-7", "done", ...plain)]],
    ["below a span that has the first question and the last answer", [run(bike, forCat, ...plain)]],
    ["below a span that has the last question and its answer", [run(cat, forCat, ...plain)]],
    [
      "whose inputs have their own answers too",
      [request(...turns.map(([, answer], at) => model(rules, turns.slice(0, at + 1).flat(), answer)))],
    ],
    ["of which one has no trace", [first, third]],
    [
      "of which the last goes to another agent",
      [first, second, model("You know pets.", [bike, forBike, dog, forDog, cat], forCat)],
    ],
    [
      "with instructions that change",
      turns.map(([question, answer], at) =>
        model(`It is ${at}:00.`, [...turns.slice(0, at).flat(), question], answer),
      ),
    ],

    [
      "of which one is answered from a cache",
      [run(bike, forBike, first), run(dog, forDog), run(cat, forCat, third)],
    ],
    [
      "whose answers only later histories have",
      [model(rules, [bike]), model(rules, [bike, forBike, dog]), third],
    ],
    [
      "with documents in a message of their own",
      turns.map(([question, answer], at) =>
        model(rules, [...turns.slice(0, at).flat(), [`Page ${at}`, question]], answer),
      ),
    ],
    [
      "in a template with changing examples",
      turns.map(([question, answer], at) =>
        run(
          question,
          answer,
          model(rules, [`The question is: ${at}?`, `${at}.`, `The question is: ${question}`], answer),
        ),
      ),
    ],
    [
      "in one trace, with documents in their instructions",
      [
        request(
          ...turns.map(([question, answer], at) =>
            model(`Use: ${answer}`, [...turns.slice(0, at).flat(), question], answer),
          ),
        ),
      ],
    ],
    [
      "with the history in their instructions",
      turns.map(([question, answer], at) =>
        model(`So far: ${turns.slice(0, at).join()}`, [question], answer),
      ),
    ],
    [
      "in a template with a label, without a history",
      turns.map(([question, answer], at) =>
        model("", [`Context: page ${at}\nQuestion: ${question}\nAnswer:`], answer),
      ),
    ],
    [
      "with a reminder after each question",
      turns.map(([question, answer], at) =>
        model(rules, [...turns.slice(0, at).flat(), [question, "Be brief."]], answer),
      ),
    ],
    [
      "of which one goes to an agent with a history of its own",
      [first, model("You know pets.", [dog], forDog), model(rules, [bike, forBike, cat], forCat)].map(
        (call) => request(call),
      ),
    ],
    [
      "after examples",
      turns.map(([question, answer]) => model(rules, ["A horse?", "No.", question], answer)),
    ],
  ])("%s", async (_, roots) => {
    const conversation = await read(...roots);
    expect([chatOf(conversation), conversation.caveats]).toEqual([turns.flat(), []]);
  });

  test("end with the answer that the user got, which is no further call", async () => {
    const conversation = await read(run(bike, "Please ask at the desk.", first));
    expect([chatOf(conversation).at(-1), modelCallsOf(conversation)]).toEqual(["Please ask at the desk.", 1]);
  });

  test("that are edited or regenerated stay, marked", async () => {
    const edited = await read(first, second, model(rules, [bike, forBike, cat], forCat));
    expect(chatOf(edited).slice(2)).toEqual([`(${dog})`, `(${forDog})`, cat, forCat]);
    const again = await read(first, model(rules, [bike, forBike, dog], "No."), second, third);
    expect(chatOf(again).slice(2)).toEqual([dog, "(No.)", forDog, cat, forCat]);
  });

  test("that are stopped do not take the answer of their regeneration", async () => {
    const conversation = await read(first, model(rules, [bike, forBike, dog]), second, third);
    expect(chatOf(conversation).filter((text) => text.includes(forDog))).toEqual([forDog]);
  });

  test("without a traced model come with a caveat", async () => {
    const conversation = await read(...turns.map(([question, answer]) => run(question, answer)));
    expect([chatOf(conversation), conversation.caveats.length]).toEqual([turns.flat(), 1]);
  });

  test("are not made of a side call", async () => {
    const guard = (question: string): Node => model("Is it safe?", [question], "safe");
    const conversation = await read(
      request(guard(bike), first),
      request(guard(dog), second),
      failed(request(guard(cat)), "500"),
    );
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog]);
  });

  test("may have two messages of the user", async () => {
    const conversation = await read(first, model(rules, [bike, forBike, ["Thanks.", dog]], forDog));
    expect(chatOf(conversation).slice(2)).toEqual(["Thanks.", dog, forDog]);
  });

  test.each(["Observation: it is late.", "For context: [1] is my ticket."])(
    "may begin with %p",
    async (text) => {
      expect(chatOf(await read(first, model(rules, [bike, forBike, text], forDog)))[2]).toBe(text);
    },
  );

  test("that only a history has may repeat earlier words", async () => {
    const history = [bike, forBike, bike, "As I said.", dog, forBike, cat];
    for (const traced of [[], [first]])
      expect(chatOf(await read(...traced, model(rules, history, forCat)))).toEqual([...history, forCat]);
  });

  test("may be two within the span of an agent", async () => {
    expect(chatOf(await read(ofKind("AGENT", {}, first, second)))).toEqual([bike, forBike, dog, forDog]);
  });

  const order = "Make it shorter.";
  const goingOn = (words: string): Node => model(rules, [bike, forBike, words], forDog);

  test.each([forBike, "Bikes: 3 € 🚲"])(
    "within one span may be quick replies to %p, with a caveat",
    async (answer) => {
      const chat = [bike, answer, "Cancel it.", forDog, "Cancel it.", forCat];
      const calls = [1, 3, 5].map((end) => model(rules, chat.slice(0, end), chat[end]));
      const conversation = await read(run(bike, forCat, ...calls));
      expect([chatOf(conversation), conversation.caveats.length]).toEqual([chat, 1]);
    },
  );

  test("whose first question is edited stay, marked", async () => {
    const again = [model(rules, [dog], forDog), model(rules, [dog, forDog, cat], forCat)];
    const rest = [dog, forDog, cat, forCat];
    expect(chatOf(await read(first, ...again))).toEqual([`(${bike})`, `(${forBike})`, ...rest]);
    expect(chatOf(await read(model("You know bikes.", [bike], forBike), ...again))).toEqual(turns.flat());
    expect(chatOf(await read(first, second, model(rules, [cat], forCat)))).toEqual(turns.flat());
  });

  test("without a history may quote an earlier answer, and may be left out of the next history", async () => {
    const quoting = `You said "${forBike}" Why?`;
    expect(chatOf(await read(first, model("You explain.", [quoting], forDog)))).toEqual([
      bike,
      forBike,
      quoting,
      forDog,
    ]);
    const aside = model("You know cats.", [cat], forCat);
    expect(chatOf(await read(first, aside, second))).toEqual([bike, forBike, cat, forCat, dog, forDog]);
  });

  test("that have recorded nothing are not added to those of the next history", async () => {
    const bare = request({ attributes: { "gen_ai.operation.name": "chat", "gen_ai.usage.input_tokens": 9 } });
    expect(chatOf(await read(request(first), bare, bare, request(third)))).toEqual(turns.flat());
  });

  test("within one span need no question mark, if it has the last of them or each comes after a pause", async () => {
    expect(chatOf(await read(run(order, forDog, first, goingOn(order))))).toEqual([
      bike,
      forBike,
      order,
      forDog,
    ]);
    const chat = [bike, forBike, order, forDog, "Now for a cat."];
    const later = [goingOn(order), model(rules, chat, forCat)].map((call) => ({ ...call, delayMs: 9000 }));
    expect(chatOf(await read(run(bike, forCat, first, ...later)))).toEqual([...chat, forCat]);
  });

  test.each<[string, Node[], string[]]>([
    [
      "an order after an answer in JSON",
      [run(bike, forDog, model(rules, [bike], "{}"), model(rules, [bike, "{}", order], forDog))],
      [bike],
    ],
    [
      "the question of a critic",
      [run(bike, forDog, first, model("Find a fault.", [forBike], dog), second)],
      [bike],
    ],
    [
      "a question that the next history lacks",
      [run(bike, forDog, first, second), run(cat, forCat, model(rules, [bike, forDog, cat], forCat))],
      [bike, cat],
    ],
  ])("are not begun by a program that goes on with %s", async (_, roots, questions) => {
    const { messages } = await read(...roots);
    expect(messages.filter(({ role }) => role === "user").map(textOf)).toEqual(questions);
  });

  test("that run at the same time abandon nothing", async () => {
    const conversation = await read(
      first,
      { ...second, delayMs: 9, children: [{}] },
      { ...model(rules, [bike, forBike, cat], forCat), delayMs: -2 },
    );
    expect(chatOf(conversation)).toEqual(turns.flat());
  });

  test("are not begun by the agents of a team, who get each other's answers", async () => {
    const conversation = await read(
      first,
      model("You object.", [[bike, forBike]], forDog),
      model(rules, [bike, forBike, forDog], forCat),
      model("You object.", [[bike, forBike], forDog, [forCat, "Go on."]], "Agreed."),
    );
    expect(chatOf(conversation)).toEqual([bike, forBike, forDog, forCat, "Go on.", "Agreed."]);
  });

  test("that the history has rewritten count once, and a branch may begin there", async () => {
    const past = [bike, forBike, "[question]", "[answer]"];
    const conversation = await read(
      first,
      second,
      model(rules, [...past, "Hm?"], "No."),
      model(rules, [...past, cat], forCat),
    );
    expect(chatOf(conversation).slice(2)).toEqual([dog, forDog, "(Hm?)", "(No.)", cat, forCat]);
  });

  test("keep an answer that the history has rewritten", async () => {
    const conversation = await read(first, model(rules, [bike, "[removed]", dog], forDog));
    expect(rolesOf(conversation)).toBe("system user assistant prompt user assistant");
  });

  test("have their retrievals between the question and the prompt", async () => {
    const search = { "input.value": bike, "retrieval.documents.0.document.content": "Bikes: 3" };
    const retriever = ofKind("RETRIEVER", search, ofKind("RETRIEVER", search));
    const conversation = await read(request(retriever, model("", [`Bikes: 3\nQuestion: ${bike}`], forBike)));
    expect([rolesOf(conversation), ...chatOf(conversation)]).toEqual([
      "user retrieval prompt assistant",
      bike,
      forBike,
    ]);
  });

  test("are not made of indexing", async () => {
    const { messages } = await read(run("A long document.", undefined, ofKind("EMBEDDING", {})));
    expect(messages.map(isSaid)).toEqual([false]);
  });
});

describe.each<[string, (choices: readonly { finish_reason: string; content: string }[]) => object]>([
  ["a list of messages", (choices) => ({ "gen_ai.output.messages": JSON.stringify(choices) })],
  [
    "a response",
    (choices) => ({
      "output.value": JSON.stringify({
        choices: choices.map(({ finish_reason, content }) => ({
          finish_reason,
          message: { role: "assistant", content },
        })),
      }),
    }),
  ],
])("of two choices in %s", (_, attributesOf) => {
  const offering = (content: string, finish_reason = "stop"): Node => {
    const choices = [
      { content, finish_reason },
      { content: forBike, finish_reason: "stop" },
    ];
    return { attributes: { ...model(rules, [bike]).attributes, ...attributesOf(choices) } };
  };
  const answersOf = ({ messages }: Conversation): unknown[][] =>
    messages.flatMap((each) =>
      each.role === "assistant" ? [[textOf(each), each.agent, each.dropped, each.finish]] : [],
    );
  const chosen = [forBike, undefined, undefined, "stop"];

  test("the second stands apart, and is not abandoned", async () => {
    expect(answersOf(await read(offering("No.")))[1]).toEqual([forBike, "another choice", undefined, "stop"]);
  });

  test("the second is the answer if the first is filtered", async () => {
    const conversation = await read(offering("", "content_filter"));
    expect(answersOf(conversation)).toEqual([chosen, ["", "another choice", undefined, "filtered"]]);
    expect(stepsOf(conversation).map(({ status }) => status)).toEqual(["ok", "ok"]);
  });

  test("the second is the answer if the next history has it", async () => {
    const conversation = await read(offering("No."), model(rules, [bike, forBike, dog], forDog));
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, forDog]);
  });
});

describe("failures", () => {
  const call = model(rules, [bike], forBike);
  const tool = failed(ofKind("TOOL", {}), "busy");
  test.each<[string, Node, string[]]>([
    [
      "a crash after the answer",
      failed(request(failed(run(bike, undefined, call), "no JSON")), "500"),
      ["run"],
    ],
    ["a crash before any call", failed(request(), "500"), ["run"]],
    [
      "a failed call that ends the turn",
      failed(request(failed(model(rules, [bike]), "overloaded")), "500"),
      ["model"],
    ],
    ["a crash after a tool's failure that was handled", failed(request(tool, call), "500"), ["tool", "run"]],
    ["a failed request within a healthy turn", request(failed({}, "404"), call), []],
    [
      "a guardrail that trips",
      ofKind("AGENT", {}, failed(ofKind("CHAIN", {}, ofKind("GUARDRAIL", {}, call)), "tripped")),
      ["run"],
    ],
    ["a failed retrieval", request(failed(ofKind("RETRIEVER", {}), "down"), call), ["retrieval"]],
  ])("%s", async (_, root, expected) => {
    const steps = stepsOf(await read(root)).filter(({ status }) => status === "error");
    expect<string[]>(steps.map(({ kind }) => kind)).toEqual(expected);
  });

  describe("of web requests and queries that name the chat", () => {
    const received = (method: string, route: string, ...children: Node[]): Node => ({
      kind: 2,
      attributes: { "http.request.method": method, "http.route": route },
      children,
    });
    const sent = (url: string, ...children: Node[]): Node => ({
      kind: 3,
      attributes: { "http.method": "POST", "http.url": url },
      children,
    });
    const turn = received("POST", "/chat", call);
    const [early, health] = [failed(received("POST", "/chat"), "500"), failed(received("GET", "/up"), "503")];
    const analytics = failed(sent("https://stats.example/events"), "503");
    const query = failed({ kind: 3, attributes: { "db.system.name": "redis" } }, "timeout");
    const ask = (...children: Node[]): Node =>
      sent(`https://shop.example/chat?n=${children.length}`, ...children);
    test.each<[string, Node[], string[]]>([
      ["other routes", [turn, health, failed(received("POST", "/avatar"), "500")], []],
      ["a request to another service, and a query", [analytics, turn, query], []],
      ["all of them within the turn", [received("POST", "/chat", analytics, query, health, call)], []],
      ["all of them beside a call without a request", [analytics, query, health, call], []],
      ["a retried request to the model", [failed(sent("https://model.example/v1"), "429"), call], []],
      ["the chat's route, before any call", [turn, early], ["run"]],
      ["the chat's route, after the answer", [failed(turn, "500")], ["run"]],
      ["the chat's address, as its caller saw it", [ask(turn), analytics, failed(ask(), "refused")], ["run"]],
      ["what may be the chat's route", [call, early], ["run"]],
      [
        "a request that has failed before it had a route",
        [turn, failed(received("POST", ""), "413")],
        ["run"],
      ],
      ["a question whose answer another request streams", [received("GET", "/events", call), early], ["run"]],
      ["the chat's route, which only its caller has traced before", [ask(call), early], ["run"]],
      ["any request of a chat without an answer", [analytics], ["run"]],
      ["a tool that is a request", [turn, failed(ofKind("TOOL", { "http.method": "GET" }), "404")], ["tool"]],
    ])("%s", async (_, roots, expected) => {
      const steps = stepsOf(await read(...roots)).filter(({ status }) => status === "error");
      expect<string[]>(steps.map(({ kind }) => kind)).toEqual(expected);
    });
  });
});

describe("usage", () => {
  const used = (prompt: number) => ({ "llm.token_count.prompt": prompt, "llm.token_count.completion": 1 });
  test.each<[string, Node]>([
    ["only an agent has", ofKind("AGENT", used(9), model(rules, [bike], forBike))],
    ["two agents have without a traced model", ofKind("AGENT", used(9), ofKind("AGENT", used(9)))],
    ["an agent repeats", ofKind("AGENT", used(9), ofKind("LLM", used(9)))],
    ["only a subagent has", request(ofKind("LLM", used(4)), ofKind("TOOL", {}, ofKind("AGENT", used(5))))],
  ])("that %s counts once", async (_, root) => {
    expect(stepsOf(await read(root)).reduce((sum, { tokens }) => sum + (tokens?.input ?? 0), 0)).toBe(9);
  });
});

describe("tools and tokens", () => {
  const withAttributes = (node: Node, more: object): Node => ({
    attributes: { ...node.attributes, ...more },
  });
  const gapsOf = ({ caveats }: Conversation): string =>
    caveats.flatMap(({ text, affectsSums }) => (affectsSums ? text : [])).join();
  const call = {
    role: "assistant",
    parts: [{ type: "tool_call", id: "c1", name: "price", arguments: { of: "bike" } }],
  };
  const asking = withAttributes(model(rules, [bike]), { "gen_ai.output.messages": JSON.stringify([call]) });
  const goingOn = withAttributes(model(rules, [], forBike), {
    "gen_ai.input.messages": JSON.stringify([said("user", bike), call, { role: "tool" }]),
  });

  test("a missing result has a caveat only if the model went on", async () => {
    expect(gapsOf(await read(asking))).toBe("");
    expect(gapsOf(await read(request(asking, goingOn)))).toContain("result is not recorded");
  });

  test("a result may be only among the messages of the run", async () => {
    const messages = [call, { role: "tool", tool_call_id: "c1", content: "3" }, said("assistant", forBike)];
    const conversation = await read(run(bike, JSON.stringify({ messages }), asking, goingOn));
    expect([rolesOf(conversation), gapsOf(conversation)]).toEqual([
      "system user assistant tool assistant",
      "",
    ]);
  });

  test("a tool that ran with other arguments shows them", async () => {
    const kindsAfter = async (given: object): Promise<string[] | undefined> => {
      const tool = ofKind("TOOL", {
        "tool.name": "price",
        "input.value": JSON.stringify(given),
        "output.value": "3",
      });
      return (await read(request(asking, tool))).messages.at(-1)?.parts.map(({ kind }) => kind);
    };
    expect(await kindsAfter({ of: "bike", currency: "EUR" })).toEqual(["result"]);
    expect(await kindsAfter({ of: "car" })).toEqual(["result", "data"]);
  });

  test("a subagent beside the span of its tool comes before the result", async () => {
    const tool = ofKind("TOOL", { "tool.name": "price", "output.value": "3" }, { delayMs: 20 });
    const subagent = { ...ofKind("AGENT", {}, model("", ["bike"], "3")), delayMs: -15 };
    const conversation = await read(request(asking, tool, subagent, { ...goingOn, delayMs: 30 }));
    expect(rolesOf(conversation)).toBe("system user assistant task assistant tool assistant");
  });

  test("a call without tokens has a caveat if others have some, or if it is not understood", async () => {
    const counted = withAttributes(model(rules, [bike], forBike), { "gen_ai.usage.input_tokens": 9 });
    expect(gapsOf(await read(counted, model(rules, [dog], forDog)))).toContain("tokens");
    expect(gapsOf(await read(ofKind("LLM", { "input.value": '{"odd":1}' })))).toContain("tokens");
  });
});

describe("the advice to trace the model", () => {
  const search = ofKind("RETRIEVER", {});
  const brokenSearch = failed(search, "down");
  const crash = (...children: Node[]): Node => failed(run(bike, undefined, ...children), "down");
  test.each<[string, Node, boolean]>([
    ["a run that ends at a failed retrieval", crash(brokenSearch), false],
    ["an answer despite a failed retrieval", run(bike, forBike, brokenSearch), true],
    ["a crash after the retrieval", crash(search), true],
    ["a tool, which a model may have called", crash(ofKind("TOOL", {}, brokenSearch)), true],
  ])("for %s", async (_, root, isGiven) => {
    expect(JSON.stringify((await read(root)).caveats).includes("no call of a model")).toBe(isGiven);
  });
});

describe("starts that are cut to milliseconds", () => {
  const [first, second] = [model("", [bike], forBike), model("", [bike, forBike, dog], forDog)];
  /** It seems to end half a millisecond before its only child begins. */
  const quick = (node: Node): Node => ({ ...node, longerMs: -3 });

  test.each([
    ["the model's answer", forDog, [forDog]],
    ["an answer of its own", "Ask at the desk.", [forDog, "Ask at the desk."]],
  ])("a quick run with %s ends after its call", async (_, given, answers) => {
    const conversation = await read(first, quick(run(dog, given, second)));
    expect(chatOf(conversation)).toEqual([bike, forBike, dog, ...answers]);
  });

  test("a quick run fails after its call", async () => {
    const conversation = await read(first, quick(failed(run(dog, undefined, second), "No JSON.")));
    expect(rolesOf(conversation)).toBe(
      rolesOf(await read(first, failed(run(dog, undefined, second), "No JSON."))),
    );
    expect(conversation.messages.at(-1)?.parts).toMatchObject([{ text: "No JSON." }]);
  });

  test.each([
    ["in the millisecond in which the call begins are before", 1, true],
    ["a millisecond later are after", 2, false],
  ])("documents that are found %s the answer", async (_, longerMs, isBefore) => {
    const found = ofKind("RETRIEVER", { "retrieval.documents.0.document.content": "Bikes: 3" });
    const { messages } = await read(run(bike, forBike, { ...found, longerMs }, first));
    expect(messages.map(({ role }) => role === "assistant")).toEqual([false, !isBefore, isBefore]);
  });

  test("documents that are found in the millisecond in which a tool begins are before it", async () => {
    const found = ofKind("RETRIEVER", { "retrieval.documents.0.document.content": "Bikes: 3" });
    const tool = ofKind("TOOL", { "tool.name": "find_fare", "input.value": "bike", "output.value": "3" });
    const partsWith = async (longerMs: number): Promise<unknown> =>
      (await read(run(bike, forBike, { ...found, longerMs }, tool, first))).messages.map(
        ({ role, parts }) => [role, parts.map(({ kind }) => kind)],
      );
    expect(await partsWith(1)).toEqual(await partsWith(0));
    expect(await partsWith(2)).not.toEqual(await partsWith(0));
  });

  test("a run fails after an agent that has answered in the same millisecond", async () => {
    const agent = ofKind("AGENT", { "input.value": bike, "output.value": forBike });
    const around = failed(request(agent), "No JSON.");
    const { messages } = await read({ ...around, longerMs: -1, restNs: 900_000 });
    expect(messages.flatMap(({ parts }) => parts)).toMatchObject([
      { text: bike },
      { text: forBike },
      { text: "No JSON." },
    ]);
  });

  test("a call without a mark has the error of a span that seems to end a little earlier", async () => {
    const around = failed(request(model("", [bike])), "Bad gateway.");
    const shown = async (node: Node): Promise<unknown> =>
      (await read(node)).messages.map(({ role, parts }) => [role, parts]);
    expect(await shown({ ...around, longerMs: -1, restNs: 100_000 })).toEqual(await shown(around));
    // A whole millisecond earlier, the call has outlasted it.
    expect(await shown({ ...around, longerMs: -2 })).not.toEqual(await shown(around));
  });
});
