/**
 * The differences between the requests of two calls. A fact that one record lacks is not compared.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { parseExactJson } from "../../core/exact-json.ts";
import { isJsonObject } from "../../core/json-values.ts";
import { type Labels, valuesOfLabel } from "../../core/labels.ts";
import type { InputChangesSchema } from "../../gen/converge/ledger/v1/inputs_pb.ts";
import { lineDifference } from "./line-difference.ts";
import type { Request } from "./request.ts";
import type { Tool } from "./tools.ts";

export interface ComparedCall {
  readonly request: Request;
  /** The model that has answered. */
  readonly model: string | undefined;
  readonly labels: Labels | undefined;
}

type Changes = Omit<MessageInitShape<typeof InputChangesSchema>, "$typeName" | "previous">;
type Value = [name: string, before: string | undefined, after: string | undefined];

export function changesBetween(before: ComparedCall, after: ComparedCall): Changes {
  const [old, fresh] = [before.request, after.request];
  const hasInstructions = ({ missing, instructions, isCut }: Request): boolean =>
    (missing === undefined || instructions !== "") && !(isCut === true && instructions === "");
  const isChanged = hasInstructions(old) && hasInstructions(fresh) && old.instructions !== fresh.instructions;
  const values = [modelsOf(before, after), ...parametersOf(old, fresh), ...labelsOf(before, after)];
  return {
    instructions: isChanged ? lineDifference(old.instructions, fresh.instructions) : [],
    values: values
      .map(([name, one = "", other = ""]) => ({ name, before: one, after: other }))
      .filter((value) => value.before !== value.after),
    ...(old.areToolsKnown && fresh.areToolsKnown && toolChanges(old.tools, fresh.tools)),
  };
}

/** A provider may serve one name with another version. A failed call has only the name that was asked for. */
function modelsOf(before: ComparedCall, after: ComparedCall): Value {
  const [old, fresh] = [before.request.model, after.request.model];
  if (old !== undefined && fresh !== undefined && old !== fresh) return ["model", old, fresh];
  const isServed = ({ model, request }: ComparedCall): boolean =>
    model !== undefined && model !== request.model;
  const areBothNamed = before.model !== undefined && after.model !== undefined;
  const isComparable = (old ?? fresh) === undefined ? areBothNamed : isServed(before) && isServed(after);
  return isComparable ? ["model", before.model, after.model] : ["model", "", ""];
}

function parametersOf(old: Request, fresh: Request): Value[] {
  const tells = (request: Request, name: string): boolean =>
    request.parameters.has(name) || (request.missing === undefined && request.lacksParameters !== true);
  return [...new Set([...fresh.parameters.keys(), ...old.parameters.keys()])]
    .filter((name) => tells(old, name) && tells(fresh, name))
    .map((name): Value => [name, old.parameters.get(name), fresh.parameters.get(name)])
    .filter(([, one = "null", other = "null"]) => !isSameJson(one, other));
}

/** A turn without the record of its call may only lack the trace that had the label. */
function labelsOf(before: ComparedCall, after: ComparedCall): Value[] {
  const textOf = ({ labels, request }: ComparedCall, name: string): string | undefined =>
    valuesOfLabel(labels, name).join(", ") || (request.record && "");
  return ["release", "prompt"]
    .map((name): Value => [name, textOf(before, name), textOf(after, name)])
    .filter(([, one, other]) => one !== undefined && other !== undefined);
}

function toolChanges(old: readonly Tool[], fresh: readonly Tool[]): Changes {
  const before = new Map(old.map((tool) => [tool.name, tool]));
  const after = new Set(fresh.map(({ name }) => name));
  const isChanged = ({ name, description, schema }: Tool): boolean => {
    const earlier = before.get(name);
    // A record without contents has only the names.
    if (earlier === undefined || earlier.description + earlier.schema === "" || description + schema === "")
      return false;
    return earlier.description !== description || !isSameJson(earlier.schema || "null", schema || "null");
  };
  return {
    addedTools: [...after].filter((name) => !before.has(name)),
    removedTools: [...before.keys()].filter((name) => !after.has(name)),
    changedTools: fresh.filter(isChanged).map(({ name }) => name),
  };
}

/** The order of members does not count. */
function isSameJson(one: string, other: string): boolean {
  const sorted = (_name: string, value: unknown): unknown =>
    isJsonObject(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value;
  return (
    one === other ||
    JSON.stringify(parseExactJson(` ${one}`), sorted) === JSON.stringify(parseExactJson(` ${other}`), sorted)
  );
}
