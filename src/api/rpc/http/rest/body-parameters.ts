/**
 * Parameters as the members of a JSON object, for requests whose values are too long or too private for an address.
 *
 * @module
 */

import { asError } from "../../../../core/errors.ts";
import { membersOf, scanJson } from "../../../../core/json-scan.ts";
import { limits } from "../../../../core/limits.ts";
import { refused } from "../../../../core/reasons.ts";
import { utf8Of } from "../../../../core/readable-payload.ts";
import { announcedLength, letPass } from "../received-body.ts";
import { noteSubjects } from "./asked-subjects.ts";
import { checkParameters, type Pair, type QueryParameter, type QueryValues } from "./parameters.ts";
import type { Asked } from "./route.ts";

/**
 * A list repeats a parameter, and `{"meta":{"NAME":"VALUE"}}` means `meta.NAME=VALUE`. An empty body has no parameters. Rejects with
 * INVALID_ARGUMENT.
 */
export async function readBodyParameters(
  { bodies, request, holder, budget, pass, contextId }: Asked,
  parameters: readonly QueryParameter[],
): Promise<QueryValues> {
  const limit = limits.parametersBodyBytesMax;
  const { bytes, rest } = await bodies.read(request, announcedLength(request), limit, holder);
  if (rest !== undefined) await letPass(() => rest.read());
  if (bytes.length > limit)
    throw refused("PAYLOAD_TOO_LARGE", `the body is over ${limit} bytes`, {
      field: "body",
      limit,
      remedy: "send fewer or shorter parameters",
    });
  if (rest !== undefined) throw budget.exceeded();
  const text = utf8Of(bytes)?.trim();
  if (text === undefined) throw malformed("it is not UTF-8");
  if (text !== "" && !text.startsWith("{")) throw malformed("it does not begin with {");
  const query = checkParameters(text === "" ? [] : pairsOfBody(text), parameters);
  noteSubjects(pass, contextId, query);
  return query;
}

function pairsOfBody(text: string): Pair[] {
  try {
    scanJson(text, limits.jsonDepthMax);
    return pairsOf("", text);
  } catch (error) {
    throw malformed(asError(error).message);
  }
}

/** Numbers keep their digits, except in lists. At the top level, null leaves a parameter out. */
function pairsOf(name: string, json: string): Pair[] {
  if (json.startsWith("{"))
    return [...membersOf(json, limits.jsonDepthMax)].flatMap(([member, value]) =>
      pairsOf(name === "" ? member : `${name}.${member}`, value),
    );
  if (json.startsWith("["))
    return (JSON.parse(json) as unknown[]).flatMap((item) => pairsOf(name, JSON.stringify(item)));
  if (json === "null" && !name.includes(".")) return [];
  return [[name, json.startsWith('"') ? (JSON.parse(json) as string) : json]];
}

function malformed(why: string): Error {
  return refused("MESSAGE_MALFORMED", `the body is no JSON object: ${why}`, {
    field: "body",
    remedy: 'send the parameters as JSON, such as {"q":"invoice 4711","prefix":"users/"}',
  });
}
