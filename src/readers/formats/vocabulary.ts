/**
 * Which count of tokens or which id a name means. A name is read by its words, so the spelling does not matter: `input_tokens.cached`,
 * `cachedInputTokens` and `prompt_tokens_details.cached_tokens` are one count. A member of JSON is named by its path, with dots.
 *
 * @module
 */

export type Side = "input" | "output";
type Medium = "audio" | "image" | "video";

export type Count =
  | Side
  | "total"
  | "cached"
  | "cacheWritten"
  | "writtenForMinutes"
  | "writtenForAnHour"
  /** The input without what was read from the cache. */
  | "uncached"
  /** The results of a provider's own tools, which Gemini counts beside the input. */
  | "toolInput"
  | "reasoning"
  | `${Medium}${"Input" | "Cached" | "Output"}`
  /** No sum needs it: a part without a price of its own, an estimate, or a sum over several calls. */
  | "detail"
  /** It counts tokens, but its words do not tell which. */
  | "unknown";

const wordsByMeaning = {
  tokens: "tokens tok toks tokencount",
  token: "token",
  usage: "usage usages",
  input: "input inputs prompt prompts",
  output: "output outputs completion completions candidates candidate generated predicted",
  /** These tell the side only if no other word does: `gen_ai.response.prompt_tokens`. */
  inward: "in sent request req evaluated",
  outward: "out received response resp reply answer generation",
  total: "total",
  cache: "cache cached caching",
  read: "read reads hit hits",
  write: "write writes written creation create created",
  not: "no non not miss misses",
  uncached: "uncached noncached",
  minutes: "5m",
  hour: "1h",
  reasoning: "reasoning thinking thoughts thought",
  audio: "audio",
  image: "image images",
  video: "video",
  tool: "tool",
  eval: "eval",
  count: "count counts num number n",
  detail: `text accepted rejected prediction system history estimate estimated estimates approx approximate
    cumulative accumulated aggregated aggregate running session conversation`,
  limit: "max maximum min minimum limit limits ratelimit budget quota remaining window threshold",
  setting: `left available reset per rate ratio percent pct avg average time ms sec second seconds latency duration first
    cost costs price prices usd id ids type auth access refresh expires expiry memory cpu disk network bytes`,
  /** What stands in these is a setting or a price. */
  settings: "settings setting config configuration options params parameters pricing",
  details: "details detail",
  filler: "metadata content used use consumed billed native ephemeral priority flex llm of from value",
};
type Meaning = keyof typeof wordsByMeaning;
/** The meanings of the words between two dots. */
type Step = readonly (Meaning | undefined)[];

const meanings: ReadonlyMap<string, Meaning> = new Map(
  Object.entries(wordsByMeaning).flatMap(([meaning, words]) =>
    words.split(/\s+/).map((word) => [word, meaning as Meaning] as const),
  ),
);
const media = ["audio", "image", "video"] as const;

const idWords = "(?: (?:id|uid|uuid|key|ref|number|no|nr|num|name|email|login|handle|slug))?$";
const endingIn = (...subjects: string[]): RegExp[] =>
  subjects.map((each) => new RegExp(` (?:${each})${idWords}`));

/** The endings of `wordsOf`, the likeliest first. They are only proposed: nothing is grouped or erased by them. */
export const idEndings: Readonly<Record<"conversation" | "user" | "tenant", readonly RegExp[]>> = {
  conversation: endingIn(
    "conversation(?:id)?|conv|convo|dialog(?:ue)?",
    "thread|chat",
    "session(?:id)?|sess",
    "ticket|case|room|visit",
  ),
  user: endingIn(
    "end ?user|user(?:id|name)?|(?:asked|sent|created|requested|opened|written) by|author|requester",
    "customer(?:id)?|cust|member|person|visitor|caller|shopper|guest|patient|student|employee",
    "account|acct|client|uid|email",
  ),
  tenant: endingIn("tenant|project|workspace|organi[sz]ation|org|company|shop|store|customer|account"),
};

const nameLengthMax = 200;
const cachedNamesMax = 4096;

/** Returns undefined for any other name, also for a setting such as `max_tokens`. The caller checks that the value is a count. */
export const countNamed: (name: string) => Count | undefined = cachedByName(readCount);

/** Returns the side of which a member of a usage or a cost is the whole or a part. */
export const sideNamed: (name: string) => Side | undefined = cachedByName((name) =>
  meaningsOf(name).findLast(isSide),
);

/** Returns the part that a member of a usage counts, whichever unknown words it has besides, such as those of a price tier. */
export const partNamed: (name: string) => Count | undefined = cachedByName((name) => {
  const words = wordsOf(name).split(" ");
  const count = readCount(`usage.${words.filter((word) => meanings.has(word) && word !== "text").join("_")}`);
  return count === "cached" || count === "cacheWritten" || count === "reasoning" ? count : undefined;
});

/** True for the names under which Anthropic, Bedrock and Gemini count a part beside the input or the output. */
export function isNamedApart(name: string): boolean {
  return / (?:cache (?:read|creation|write) input tokens|(?:thoughts|tool|tool use prompt) token count)$/.test(
    wordsOf(name),
  );
}

/** True for OpenAI's name of the input, which includes the cache also where a gateway puts Anthropic's counts beside it. */
export function isNamedWhole(name: string): boolean {
  return wordsOf(name).endsWith(" prompt tokens");
}

/** Returns the words in lower case, each after a space. */
export function wordsOf(name: string): string {
  const breaks = /(?<=\p{Ll})(?=\p{Lu})|(?<=\p{L})(?=\d[mh](?!\p{Ll}))|[^\p{L}\p{N}]+/gu;
  return ` ${name.replaceAll(breaks, " ").trim()}`.toLowerCase();
}

export function cachedByName<Result>(read: (name: string) => Result): (name: string) => Result | undefined {
  const results = new Map<string, Result>();
  return (name) => {
    if (name.length > nameLengthMax) return undefined;
    const known = results.get(name);
    if (known !== undefined || results.has(name)) return known;
    if (results.size === cachedNamesMax) results.clear();
    const result = read(name);
    results.set(name, result);
    return result;
  };
}

function readCount(name: string): Count | undefined {
  const steps = stepsOfCount(name);
  const all = steps.flat();
  const has = (meaning: Meaning): boolean => all.includes(meaning);
  if (all.length === 0 || has("limit") || has("setting") || has("settings")) return undefined;
  const namesTokens = has("tokens") || has("token");
  const isUnderstood = !all.slice(all.findIndex(beginsCount)).includes(undefined);
  if (has("detail")) return namesTokens || isUnderstood ? "detail" : undefined;
  if (!isUnderstood) return has("tokens") ? "unknown" : undefined;
  const count = countOf(steps, has);
  // The conventions keep the settings of a call there.
  if (name.startsWith("gen_ai.request.") && (count === "output" || has("reasoning"))) return undefined;
  if (count !== undefined) return count;
  // A `token` alone may be a secret, and a `usage` that of anything.
  if (!has("tokens") && !(has("token") && (has("count") || has("usage")))) return undefined;
  return all.includes(undefined) ? "unknown" : "total";
}

/** An application may put any words of its own before these. */
function beginsCount(meaning: Meaning | undefined): boolean {
  return meaning !== undefined && !["filler", "inward", "outward", "count"].includes(meaning);
}

function meaningsOf(name: string): Step {
  return wordsOf(name)
    .split(" ")
    .slice(1)
    .map((word) => meanings.get(word));
}

function isSide(meaning: Meaning | undefined): meaning is Side {
  return meaning === "input" || meaning === "output";
}

/** Returns the end of the name that tells the count, without the names of what holds it. */
function stepsOfCount(name: string): Step[] {
  const steps = name.split(/[.:/]/).map(meaningsOf);
  const namesTokens = (step: Step): boolean => step.includes("tokens") || step.includes("token");
  // Ollama has `prompt_eval_count` and `eval_count`.
  const isOfOllama = (step: Step): boolean => step.includes("eval") && step.at(-1) === "count";
  let from = steps.findLastIndex((step) => namesTokens(step) || step.includes("usage") || isOfOllama(step));
  if (from < 0) return [];
  const goesOn = (step: Step, before: Step): boolean => {
    if (!before.includes("limit") && !before.includes("setting"))
      return !step.includes("usage") && isOfCount(before);
    return !before.includes(undefined) || (before.at(-1) === "limit" && !step.includes("usage"));
  };
  while (from > 0 && goesOn(steps[from] ?? [], steps[from - 1] ?? [])) from -= 1;
  const isInSettings = steps[from - 1]?.at(-1) === "settings" && !steps[from]?.includes("usage");
  return isInSettings ? [] : steps.slice(from);
}

/** `session.input_tokens` may well be those of one call, in an application that names all its attributes so. */
function isOfCount(step: Step): boolean {
  return (
    !step.includes(undefined) && !(step.length === 1 && ["detail", "tool", "eval"].includes(step[0] ?? ""))
  );
}

function countOf(steps: readonly Step[], has: (meaning: Meaning) => boolean): Count | undefined {
  const side = sideOf(steps);
  const medium = media.find(has);
  if (has("uncached") || (has("cache") && has("not"))) return medium ? "detail" : "uncached";
  if (has("hour")) return "writtenForAnHour";
  if (has("minutes")) return "writtenForMinutes";
  if (has("cache") && has("write")) return medium ? "detail" : "cacheWritten";
  if (has("cache")) return medium ? `${medium}Cached` : "cached";
  if (has("reasoning")) return side === "input" ? "unknown" : "reasoning";
  if (has("tool")) return side === "output" || medium ? "detail" : "toolInput";
  if (has("not") || has("read") || has("write")) return "unknown";
  if (medium) return side ? `${medium}${side === "input" ? "Input" : "Output"}` : "unknown";
  if (side) return side;
  if (has("eval")) return "output";
  return has("total") ? "total" : undefined;
}

function sideOf(steps: readonly Step[]): Side | undefined {
  const last = steps.at(-1) ?? [];
  // `output.total_tokens` is the total in a response, and `outputTokens.total` all of the output.
  const isTotal = last.includes("total") && last.length > 1;
  const named = (isTotal ? last : steps.flat()).findLast(isSide);
  if (named !== undefined) return named;
  if (last.includes("inward")) return "input";
  if (last.includes("outward")) return "output";
  const before = isTotal ? undefined : steps.at(-2)?.at(-1);
  return before === "inward" ? "input" : before === "outward" ? "output" : undefined;
}
