/**
 * The usage objects of providers and frameworks as tokens. `response/response.ts` finds them in a response.
 *
 * @module
 */

import { asObject, isJsonObject } from "../../core/json-values.ts";
import type { ExtraCounts, Tokens, VisualCounts } from "../message.ts";
import { enumWordOf } from "./response/enum-word.ts";
import { cachedByName, type Count, countNamed, isNamedApart, isNamedWhole } from "./vocabulary.ts";

/** A kind that ends in `Apart` is not included in the provider's input or output. */
type Kind =
  | Count
  | `${"toolInput" | "cached" | "cacheWritten" | "reasoning"}Apart`
  // Gateways put Anthropic's counts of the cache beside this one, which includes them.
  | "wholeInput"
  // Google bills the pages of documents as images.
  | `document${"Input" | "Cached" | "Output"}`
  | "webSearches";
type Counts = Partial<Record<Kind, number>>;

type RareCounts = {
  readonly [Name in Exclude<keyof ExtraCounts, "visual"> | keyof VisualCounts]?: number | undefined;
};

/** What only a provider's convention tells. A name in brackets stands for the item of a list that has this modality or lifetime. */
const conventions: ReadonlyMap<string, Kind> = new Map([
  // Cohere also has billed units under these names.
  ...pathsOf("input", "tokens.input_tokens tokens.inputTokens"),
  ...pathsOf("output", "tokens.output_tokens tokens.outputTokens"),
  ["cacheDetails.[1h]", "writtenForAnHour"],
  ...pathsOf("documentInput", "input_document_tokens prompt_tokens_details.document_tokens"),
  ...pathsOf("documentInput", "input_token_details.document_tokens input_tokens_details.document_tokens"),
  ...pathsOf(
    "documentCached",
    "cache_document_read_tokens input_token_details.cached_tokens_details.document_tokens",
  ),
  ...pathsOf(
    "webSearches",
    `web_searches server_tool_use.web_search_requests details.web_search_requests num_search_queries
    server_side_tool_usage_details.web_search_calls`,
  ),
  ...(["audio", "image", "video", "document"] as const).flatMap((medium) => [
    ...pathsOf(`${medium}Input`, `prompt_tokens_details.[${medium}] promptTokensDetails.[${medium}]`),
    ...pathsOf(`${medium}Cached`, `cache_tokens_details.[${medium}] cacheTokensDetails.[${medium}]`),
    ...pathsOf(
      `${medium}Output`,
      `candidates_tokens_details.[${medium}] candidatesTokensDetails.[${medium}]
      response_tokens_details.[${medium}] responseTokensDetails.[${medium}]`,
    ),
  ]),
]);
const kindsApart: Readonly<Partial<Record<Count, Kind>>> = {
  toolInput: "toolInputApart",
  cached: "cachedApart",
  cacheWritten: "cacheWrittenApart",
  reasoning: "reasoningApart",
};
const depthMax = 3;
const numberOfImages = /image(?:s|_?count)$/i;
const decimalText = /^ *\d+(?:\.\d+)? *$/;

/** A provider's own name further inside is a framework's copy, whose input and output include that part. */
const kindAt = cachedByName((path): Kind | undefined => {
  const count = path.includes("[") || numberOfImages.test(path) ? undefined : countNamed(`usage.${path}`);
  if (count === undefined || path.includes(".")) return count;
  if (count === "input" && isNamedWhole(path)) return "wholeInput";
  return (isNamedApart(path) && kindsApart[count]) || count;
});

/** Returns undefined if nothing is counted. */
export function tokensOf(usage: unknown): Tokens | undefined {
  const counts = countsIn(usage);
  const { wholeInput, uncached, total, toolInputApart = 0, cachedApart = 0, cacheWrittenApart = 0 } = counts;
  const { reasoningApart = 0, writtenForMinutes = 0, writtenForAnHour = 0 } = counts;
  const cached = counts.cached ?? cachedApart;
  const cacheWritten = counts.cacheWritten ?? (cacheWrittenApart || writtenForMinutes + writtenForAnHour);
  const reasoning = counts.reasoning ?? reasoningApart;
  let input = (wholeInput ?? counts.input ?? uncached ?? 0) + toolInputApart;
  let output = (counts.output ?? 0) + reasoningApart;
  // Frameworks use one provider's names for another's counts. The total tells what these include.
  const cacheApart = cachedApart + cacheWrittenApart;
  const includesCache =
    cacheApart === 0 || (input >= cacheApart && (wholeInput !== undefined || total === input + output));
  const cache = cached + cacheWritten;
  const hasOnlyUncached = uncached !== undefined && (wholeInput ?? counts.input) === undefined;
  if (!includesCache) input += cacheApart;
  else if (cache > input || hasOnlyUncached || (total === input + output + cache && cache !== reasoning))
    input += cache;
  if (total === input + output + reasoning) output += reasoning;
  if (input + output === 0) return undefined;
  const extras = extrasOf({
    ...counts,
    imageInput: (counts.imageInput ?? 0) + (counts.documentInput ?? 0),
    imageCached: (counts.imageCached ?? 0) + (counts.documentCached ?? 0),
  });
  return {
    input,
    output,
    ...(cached > 0 && { cached }),
    ...(cacheWritten > 0 && { cacheWritten }),
    ...(reasoning > 0 && { reasoning }),
    ...(extras && { extras }),
  };
}

/** Returns undefined if all are 0. */
export function extrasOf(counts: RareCounts): ExtraCounts | undefined {
  const { writtenForAnHour = 0, audioInput = 0, audioCached = 0, audioOutput = 0, webSearches = 0 } = counts;
  const {
    imageInput = 0,
    imageCached = 0,
    imageOutput = 0,
    videoInput = 0,
    videoCached = 0,
    videoOutput = 0,
  } = counts;
  const extras = { writtenForAnHour, audioInput, audioCached, audioOutput, webSearches };
  if (imageInput + imageCached + imageOutput + videoInput + videoCached + videoOutput > 0)
    return {
      ...extras,
      visual: { imageInput, imageCached, imageOutput, videoInput, videoCached, videoOutput },
    };
  return writtenForAnHour + audioInput + audioCached + audioOutput + webSearches === 0 ? undefined : extras;
}

/** Each count comes from the first that has it. */
export function joinedExtras(
  one: ExtraCounts | undefined,
  other: ExtraCounts | undefined,
): ExtraCounts | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const counted = Object.entries({ ...one, ...one.visual }).filter(([, count]) => count !== 0);
  return extrasOf({ ...other, ...other.visual, ...Object.fromEntries(counted) });
}

/** Adds the details that another count of the same call has. A count of another input is ignored. */
export function withDetailsOf(tokens: Tokens, other: Tokens): Tokens {
  if (tokens.input !== other.input) return tokens;
  const { cached = other.cached, cacheWritten = other.cacheWritten, reasoning = other.reasoning } = tokens;
  const { tier = other.tier } = tokens;
  const extras = joinedExtras(tokens.extras, other.extras);
  return {
    ...tokens,
    ...(cached && { cached }),
    ...(cacheWritten && { cacheWritten }),
    ...(reasoning && reasoning <= tokens.output && { reasoning }),
    ...(extras && { extras }),
    ...(tier && { tier }),
  };
}

function pathsOf(kind: Kind, paths: string): [string, Kind][] {
  return paths.split(/\s+/).map((path) => [path, kind]);
}

/** Of two names for one count, the outer one wins, and a framework's own wins over the provider's in `raw`. */
function countsIn(usage: unknown): Counts {
  const counts: Counts = {};
  const add = (path: string, value: unknown): void => {
    // Database drivers return large integers as text.
    const count = typeof value === "string" && decimalText.test(value) ? Number(value) : value;
    if (typeof count !== "number" || !Number.isSafeInteger(count) || count <= 0) return;
    const known = conventions.get(path);
    const kind = known ?? kindAt(path);
    if (kind !== undefined && (known !== undefined || counts[kind] === undefined)) counts[kind] = count;
  };
  const { raw, ...own }: Record<string, unknown> = asObject(usage);
  // Beside OpenAI's `cached_input_tokens`, Bedrock's name for the writes is a part of the input.
  if ("cached_input_tokens" in own) {
    add("cache_write_tokens", own["cache_write_input_tokens"]);
    delete own["cache_write_input_tokens"];
  }
  const holders = [{ members: asObject({ ...own, raw }), path: "", depth: 1 }];
  for (const { members, path, depth } of holders)
    for (const name in members) {
      const value = members[name];
      if (Array.isArray(value))
        for (const { modality, ttl, token_count, tokenCount, inputTokens } of value.map(asObject))
          add(
            `${path}${name}.[${ttl === "1h" ? ttl : enumWordOf(modality)}]`,
            token_count ?? tokenCount ?? inputTokens,
          );
      else if (!isJsonObject(value)) add(path + name, value);
      else if (depth < depthMax) holders.push({ members: value, path: `${path}${name}.`, depth: depth + 1 });
    }
  return counts;
}
