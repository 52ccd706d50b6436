/**
 * The model's part in the scenario `refunds`. The tools and the prompt of a request tell which agent or side call has made it.
 *
 * @module
 */

export interface Line {
  readonly text?: string;
  readonly calls?: readonly { readonly name: string; readonly args: object }[];
  readonly error?: string;
  readonly isSummary?: boolean;
  /** The call is the result of an extraction: no tool runs, and the model gets no reply. */
  readonly isResult?: boolean;
}

/** The names of the parameters, by the name of the tool. */
export type OfferedTools = ReadonlyMap<string, readonly string[]>;

const task = "Find the rule for lost parcels.";

/** One for each of `questions` in scenario.json. */
const queries = [
  "status of two orders",
  "refund rule",
  "refund of order 7",
  "second refund attempt",
  "support ticket",
];

const expertLines: readonly Line[] = [
  { calls: [{ name: "search_policy", args: { query: "lost parcel" } }] },
  { text: "The policy grants a full refund." },
];

/** For each question, the attempts to fill the form `Ticket`. The application rejects a ticket without an order. */
const extractionLines: readonly (readonly Line[])[] = [
  [ticket("delivery", [7, 8])],
  [ticket("refund", [7])],
  [ticket("consent", []), ticket("consent", [7])],
  [{ error: "the model has refused the request" }],
  [ticket("support", [7])],
];

function ticket(topic: string, orders: readonly number[]): Line {
  return { calls: [{ name: "Ticket", args: { topic, orders } }], isResult: orders.length > 0 };
}

/** The lines of one turn. */
export class TurnScript {
  readonly #turn: number;
  #supportCalls = 0;
  #expertCalls = 0;

  constructor(turn: number) {
    this.#turn = turn;
  }

  /** The name of a tool in an MCP server or a plugin has a prefix, which the lines lack. */
  next(prompt: string, tools: OfferedTools): Line {
    const plainTools = new Map(Array.from(tools, ([name, parameters]) => [plainName(name), parameters]));
    const offeredName = (name: string): string =>
      tools.keys().find((each) => plainName(each) === name) ?? name;
    const line = this.#lineFor(prompt, plainTools);
    const calls = line.calls?.map(({ name, args }) => ({ name: offeredName(name), args }));
    return calls === undefined ? line : { ...line, calls };
  }

  #lineFor(prompt: string, tools: OfferedTools): Line {
    if (tools.has("find_order"))
      return lineAt(supportLines(tools)[this.#turn] ?? [], this.#supportCalls++, tools);
    if (tools.has("Ticket")) return lineAt(extractionLines[this.#turn] ?? [], this.#supportCalls++, tools);
    if (tools.has("search_policy")) return lineAt(expertLines, this.#expertCalls++, tools);
    if (prompt.includes("Say whether this text")) return { text: asField("acceptable", prompt) };
    if (prompt.includes("Rewrite the question")) return { text: queries[this.#turn] ?? "" };
    if (/summar/i.test(prompt))
      return {
        text: `The customer misses a parcel, and has written ${this.#turn + 1} times.`,
        isSummary: true,
      };
    throw new Error(`the script has no line for ${prompt}`);
  }
}

export function plainName(tool: string): string {
  return tool.replace(/^(?:mcp__shop__|shop-)/, "");
}

function supportLines(tools: OfferedTools): Line[][] {
  const handoff = tools.keys().find((name) => name.startsWith("transfer_to_"));
  return [
    [
      { calls: [7, 8].map((order) => ({ name: "find_order", args: { order } })) },
      { text: "Order 7 was lost, and order 8 has arrived." },
    ],
    [...delegation(tools), { text: "You can. Shall I refund it?" }],
    [
      { text: "One moment.", calls: [{ name: "refund_order", args: { order: 7 } }] },
      { text: "The refund has failed. Shall I try again?" },
    ],
    [{ error: "the model has refused the request" }],
    [
      ...(handoff === undefined ? [] : [{ calls: [{ name: handoff, args: {} }] }]),
      { text: "Support knows." },
    ],
  ];
}

/** Each library has its own names for a subagent's tool and for its parameter. */
function delegation(tools: OfferedTools): Line[] {
  for (const [name, [parameter = "input"]] of tools) {
    if (name.includes("expert")) return [{ calls: [{ name, args: { [parameter]: task } }] }];
    if (name === "Agent") {
      const args = { description: "Policy", prompt: task, subagent_type: "expert", run_in_background: false };
      return [{ calls: [{ name, args }] }];
    }
    if (name === "delegate_work_to_coworker")
      return [{ calls: [{ name, args: { task, context: "Order 7 is lost.", coworker: "expert" } }] }];
  }
  return [];
}

/** A retry gets the last line again. The agents of smolagents and DSPy answer by calling a tool. */
function lineAt(lines: readonly Line[], index: number, tools: OfferedTools): Line {
  const line = lines[index] ?? lines.at(-1) ?? {};
  const isAnswer = line.text !== undefined && line.calls === undefined;
  const name = ["final_answer", "submit"].find((each) => tools.has(each));
  return isAnswer && name !== undefined ? { calls: [{ name, args: { answer: line.text } }] } : line;
}

/** DSPy asks for a heading before each field of an answer. */
function asField(text: string, prompt: string): string {
  const heading = "[[ ## answer ## ]]";
  return prompt.includes(heading) ? `${heading}\n${text}\n\n[[ ## completed ## ]]` : text;
}
