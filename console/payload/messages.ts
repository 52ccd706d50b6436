/**
 * Finds messages in the formats of OpenAI, Anthropic, the Vercel AI SDK and LangChain.
 *
 * @module
 */

import { fieldsOf, itemsOf, type Json, lineOf } from "./json.ts";

export interface Part {
  /** What it is, unless it is ordinary text: `call search`, `result`, `thinking`, `image`. */
  readonly label?: string;
  readonly value: Json;
  readonly isError?: boolean;
  /** Set on the first part of a message. */
  readonly begins?: boolean;
  /** Missing for something else that stands in a list of messages. */
  readonly role?: string;
}

const messagesMax = 1000;
const partsMax = 100;

/** Returns the parts of the messages in a value, in their order; none if it holds no message. */
export function conversationOf(json: Json): Part[] {
  const single = messageOf(json);
  if (single) return single;
  const { messages, choices, output, input, system } = fieldsOf(json);
  const lists = [input, messages, choices, output];
  const parts = (lists.some(Boolean) ? lists : [json])
    .flatMap((list) => itemsOf(list, messagesMax))
    .flatMap((value): Part[] => messageOf(value) ?? [{ value, begins: true }]);
  return parts.some(({ role }) => role) ? [...spoken("system", partsOf(system)), ...parts] : [];
}

function messageOf(json: Json): Part[] | undefined {
  const outer = fieldsOf(json);
  const inner = outer.role ? undefined : (outer.kwargs ?? outer.data ?? outer.message);
  const fields = inner ? fieldsOf(inner) : outer;
  const type = lineOf(outer.lc ? itemsOf(outer.id, partsMax).at(-1) : outer.type);
  if (type.startsWith("function_call")) return spoken(outer.output ? "tool" : "assistant", partsOf(json));
  const role =
    lineOf(fields.role) || /^(human|ai|system|tool)(Message(Chunk)?)?$/i.exec(type)?.[1]?.toLowerCase();
  if (!role) return undefined;
  const said = partsOf(filled(fields.parts, fields.content, fields.refusal));
  const calls = partsOf(filled(fields.toolCalls, fields.functionCall), "tool");
  const result = { label: `result ${lineOf(fields.name)}`, isError: lineOf(fields.status) === "error" };
  const parts = [
    // An empty string often stands beside tool calls.
    ...said.filter(({ value }) => calls.length === 0 || lineOf(value) !== ""),
    ...calls,
  ].map((part) => (role === "tool" ? { ...result, ...part } : part));
  return parts.length > 0 ? spoken(role, parts) : undefined;
}

/** Returns the first value that is longer than `""` and `[]`, or else the first. */
function filled(...values: (Json | undefined)[]): Json | undefined {
  return values.find((value) => value && value.length > 2) ?? values.find(Boolean);
}

function spoken(role: string, parts: readonly Part[]): Part[] {
  return parts.map((part, index) => ({ ...part, role, begins: index === 0 }));
}

function partsOf(content: Json | undefined, impliedType = ""): Part[] {
  return itemsOf(content, partsMax).flatMap((value): Part[] => {
    const outer = fieldsOf(value);
    const fields = { ...outer, ...fieldsOf(outer.function ?? outer.toolInvocation) };
    const type = lineOf(fields.type) || impliedType;
    if (type === "step-start") return [];
    const text = fields.text ?? fields.thinking;
    if (type === "" || type.endsWith("text")) return [{ value: (type && text) || value }];
    const input = fields.input ?? fields.args ?? fields.arguments;
    const output = fields.output ?? fields.result ?? fields.content ?? fields.errorText;
    if (!/tool|function/.test(type) || !(input ?? output)) return [{ label: type, value: text ?? value }];
    const name = lineOf(fields.name ?? fields.toolName) || (/^tool-(.*)/.exec(type)?.[1] ?? "");
    const isError =
      lineOf(fields.isError) === "true" || lineOf(fields.state ?? fieldsOf(output).type).includes("error");
    return [
      ...(input ? [{ label: `call ${name}`, value: input }] : []),
      ...(output ? [{ label: `result ${name}`, value: output, isError }] : []),
    ];
  });
}
