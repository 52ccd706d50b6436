/**
 * The tools that a request offers, in the forms of all providers and frameworks.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { decoded } from "../../readers/formats/otel/attributes.ts";

export interface Tool {
  readonly name: string;
  readonly description: string;
  /** As JSON; empty if the record has none. */
  readonly schema: string;
  /** As JSON, in the form of Chat Completions. Missing for a provider's own tool. */
  readonly chatForm?: string;
  /** What that form lacks. */
  readonly lost?: string;
}

const schemaNames = [
  "parameters",
  "input_schema",
  "inputSchema",
  "parameters_json_schema",
  "parametersJsonSchema",
];

/** Returns undefined unless the value is a list whose tools can all be read. */
export function toolsIn(value: unknown): Tool[] | undefined {
  const list = decoded(value);
  if (!Array.isArray(list)) return undefined;
  const tools = asList(list).flatMap(definitionsIn).map(toolOf);
  return tools.every((tool) => tool !== undefined) ? tools : undefined;
}

/** Returns the list that tells most. */
export function fullestTools(lists: readonly (readonly Tool[] | undefined)[]): readonly Tool[] | undefined {
  const detailsOf = (tools: readonly Tool[]): number =>
    tools.reduce(
      (sum, { description, schema }) => sum + Number(description !== "") + Number(schema !== ""),
      0,
    );
  return lists
    .filter((list) => list !== undefined)
    .sort((one, other) => other.length - one.length || detailsOf(other) - detailsOf(one))[0];
}

/** Gemini has all functions in one item. OpenInference has the JSON of a definition in a wrapper. */
function definitionsIn(item: unknown): readonly unknown[] {
  const value = decoded(asObject(asObject(item)["tool"])["json_schema"] ?? item);
  const { function_declarations, functionDeclarations } = asObject(value);
  const declared = function_declarations ?? functionDeclarations;
  return Array.isArray(declared) ? asList(declared) : [value];
}

function toolOf(definition: unknown): Tool | undefined {
  if (typeof definition === "string")
    return /^[\w.:/-]+$/.test(definition) ? toolOf({ name: definition }) : undefined;
  const outer = asObject(definition);
  const fields = [outer["function"], outer["toolSpec"], outer["custom"]].find(isJsonObject) ?? outer;
  // A provider's own tool has only a type, or is the only member.
  const [only, ...others] = Object.keys(outer);
  const name = firstText(fields["name"], outer["server_label"], outer["type"], others.length === 0 && only);
  if (name === undefined) return undefined;
  const found = schemaNames.map((each) => decoded(fields[each])).find(isJsonObject);
  // Bedrock wraps the schema once more.
  const schema = found?.["json"] ?? found;
  const chatForm = chatToolOf(outer, fields, schema);
  const hasCache = chatForm !== outer && "cache_control" in outer;
  return {
    name,
    description: firstText(fields["description"]) ?? "",
    schema: Object.keys(found ?? {}).length === 0 ? "" : JSON.stringify(schema),
    ...(chatForm === undefined
      ? { lost: `the provider's tool ${name}` }
      : { chatForm: JSON.stringify(chatForm) }),
    ...(hasCache && { lost: "cache_control" }),
  };
}

function chatToolOf(outer: JsonObject, fields: JsonObject, parameters: unknown): JsonObject | undefined {
  const { type = "function" } = outer;
  const { name, description, strict, format } = fields;
  if (
    typeof type === "string" &&
    outer[type] === fields &&
    fields["parameters"] === parameters &&
    "type" in outer
  )
    return outer;
  if (name === undefined) return undefined;
  const head = { name, description: firstText(description) };
  if (type === "function" || parameters !== undefined)
    return { type: "function", function: { ...head, parameters, strict: strict ?? undefined } };
  if (type !== "custom") return undefined;
  // The Responses API has the members of a grammar beside its type.
  const { type: kind, ...grammar } = asObject(format);
  return { type, custom: { ...head, format: kind === "grammar" ? { type: kind, grammar } : format } };
}
