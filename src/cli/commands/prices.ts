import type { Price, PriceList } from "../../client/price-calls.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { amountIn } from "../../core/money.ts";
import { flagOf, furtherRates } from "../../core/price-rates.ts";
import { readAll } from "../../system/tasks/read-all.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { InputError, UsageError } from "../errors.ts";
import { readInput } from "../input.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText, row, textOrDash } from "../text.ts";

const grammar = {
  description: "list, set or remove your own prices of models, or load a newer price list",
  arguments: [
    ["[ACTION]", "what to do", { choices: ["ls", "set", "remove", "load", "unload"], default: "ls" }],
    [
      "[MODEL]",
      "the model, as usage names it; PROVIDER/MODEL for one provider, MODEL@TIER for one tier; load: a file, or -",
    ],
  ],
  options: {
    "--input <DOLLARS>": rate("--input", "a million input tokens"),
    "--output <DOLLARS>": rate("--output", "a million output tokens"),
    "--cached <DOLLARS>": rate("--cached", "a million read from the cache; by default --input"),
    "--cache-write <DOLLARS>": rate("--cache-write", "a million written to the cache; by default --input"),
    "--cache-write-1h <DOLLARS>": rate(
      "--cache-write-1h",
      "a million cached for an hour; by default --cache-write",
    ),
    "--audio-input <DOLLARS>": rate("--audio-input", "a million input tokens of audio; by default --input"),
    "--audio-output <DOLLARS>": rate(
      "--audio-output",
      "a million output tokens of audio; by default --output",
    ),
    "--image-input <DOLLARS>": rate("--image-input", "a million input tokens of images; by default --input"),
    "--image-output <DOLLARS>": rate(
      "--image-output",
      "a million output tokens of images; by default --output",
    ),
    "--video-output <DOLLARS>": rate(
      "--video-output",
      "a million output tokens of video; by default --output",
    ),
    "--web-search <DOLLARS>": rate("--web-search", "a thousand web searches", "a thousand searches"),
    "--like <MODEL>": "set: follow the prices of this model, in place of the rates",
    "--from <DATE>": "set, remove: the price's first day, in UTC, such as 2026-03-01",
  },
  examples: `
Examples:
  converge-ledger prices
  converge-ledger prices ls gpt-4o
  converge-ledger prices set support-7b --input 0.2 --output 0.6
  converge-ledger prices set gpt-4o --input 2 --cached 1 --output 8 --from 2026-03-01
  converge-ledger prices set gpt-4o@scale --input 2 --output 8
  converge-ledger prices set prod-chat --like gpt-4.1-mini
  converge-ledger prices remove gpt-4o
  converge-ledger prices load data.json
  converge-ledger prices unload

A call that reports no cost gets an estimate from its tokens. Your own prices win over the price list, and apply to past calls too.
load takes a data file of genai-prices, and unload returns to the built-in list; see docs/guide/costs.md.

Text columns, separated by tabs: model, first day, input, cached, cache write, output, own or list, and further terms if a price has any.`,
} as const satisfies Grammar;

type Options = OptionsOf<typeof grammar>;
type SourcedPrice = Price & { readonly source: "own" | "list" };

const headings = ["model", "from", "input", "cached", "cache_write", "output", "source"];
const howToSet = "set one with: converge-ledger prices set MODEL --input DOLLARS --output DOLLARS";

/** `prices [ls|set|remove|load|unload]`. */
export const pricesCommand = serverCommand(grammar, async (session, action, argument, options) => {
  const { from } = options;
  if (action !== "set" && (hasRates(options) || options.like !== undefined))
    throw new UsageError("--input, --output, the other rates and --like go with set only");
  if (from === "") throw new UsageError("--from is empty: give a day such as 2026-03-01, or leave it out");
  if (from !== undefined && action !== "set" && action !== "remove")
    throw new UsageError("--from goes with set and remove only");
  if (action === "ls") return await list(session, argument);
  if (action === "load") return await load(session, argument);
  if (action === "unload") return await unload(session, argument);
  if (argument === undefined) throw new UsageError(`${action} needs the name of a model`);
  await (action === "set" ? set : remove)(session, argument, options);
});

async function list(session: Session, model: string | undefined): Promise<void> {
  const listing = await session.client.prices.list({ model, signal: session.signal });
  const { prices, listed, listDate } = listing;
  const found = prices.map(asOwn);
  if (listed !== undefined) found.push({ ...listed, source: "list" });
  if (model === undefined && listing.loaded !== undefined) await notify(session, "note", loadedNote(listing));
  if (found.length > 0) return await print(session, found);
  const finding =
    model === undefined
      ? `you have set no price, so estimates use the price list of ${listDate}`
      : `${model} is not in the price list of ${listDate}, and has no own price`;
  await notify(session, "empty", `${escapeText(finding)}; ${howToSet}`);
}

function loadedNote({ loaded, listDate, builtInDate }: PriceList): string {
  const [own, builtIn] = [
    `the list that was loaded on ${loaded?.date}`,
    `the built-in list of ${builtInDate}`,
  ];
  const [first, second] = loaded?.date === listDate ? [own, builtIn] : [builtIn, own];
  return `${first} applies, and ${second} only to models that it lacks`;
}

async function set(session: Session, model: string, options: Options): Promise<void> {
  const { client, signal } = session;
  const { input, output, like, from } = options;
  if (like !== undefined) {
    if (hasRates(options)) throw new UsageError("give either --like or the rates");
    return await print(session, [asOwn(await client.prices.set(model, { like, from }, { signal }))]);
  }
  if (input === undefined || output === undefined)
    throw new UsageError(
      "set needs --input and --output, in US dollars for a million tokens; 0 means free. Or give --like MODEL",
    );
  const further = Object.fromEntries(furtherRates.map(({ field }) => [field, options[field]]));
  await print(session, [
    asOwn(await client.prices.set(model, { input, output, ...further, from }, { signal })),
  ]);
}

async function remove(session: Session, model: string, { from }: Options): Promise<void> {
  const removed = await session.client.prices.remove(model, { from, signal: session.signal });
  if (removed.length === 0)
    throw new UsageError(
      `${quote(model)} has no own price${from === undefined ? "" : ` from ${from}`}; "converge-ledger prices" lists them`,
    );
  await print(session, removed.map(asOwn));
}

async function load(session: Session, path: string | undefined): Promise<void> {
  const { client, io, json, signal } = session;
  if (path === undefined)
    throw new UsageError("load needs a data file of genai-prices, or - for standard input");
  const data = await readAll(readInput(io, path), limits.priceListBytesMax);
  if (data === undefined)
    throw new InputError(path, `a price list has at most ${limits.priceListBytesMax} bytes`);
  const answer = await client.prices.load(data, { signal });
  const { loaded, addedModels, lackedModels } = answer;
  const text = `the price list of ${loaded?.date} is loaded; models: ${loaded?.models}, not in the built-in list: ${addedModels}`;
  await io.stdout.write(`${json ? JSON.stringify(answer) : text}\n`);
  if (lackedModels <= addedModels) return;
  const note = `the file lacks ${lackedModels} models of the built-in list, which keep their prices. If the file is an old one, undo this with "converge-ledger prices unload"`;
  await notify(session, "note", note);
}

async function unload({ client, io, json, signal }: Session, argument: string | undefined): Promise<void> {
  if (argument !== undefined) throw new UsageError("unload takes no further argument");
  const removed = await client.prices.unload({ signal });
  const text =
    removed === undefined ? "no price list was loaded" : `the price list of ${removed.date} is removed`;
  await io.stdout.write(json ? `${JSON.stringify({ removed })}\n` : `${text}; the built-in one applies\n`);
}

function hasRates(options: Options): boolean {
  return (
    (options.input ?? options.output) !== undefined ||
    furtherRates.some(({ field }) => options[field] !== undefined)
  );
}

function asOwn(price: Price): SourcedPrice {
  return { ...price, source: "own" };
}

async function print({ io, json }: Session, prices: readonly SourcedPrice[]): Promise<void> {
  const hasTerms = prices.some((price) => termsOf(price) !== "");
  const lines = json
    ? prices.map((price) => `${JSON.stringify(price)}\n`)
    : [
        row(hasTerms ? [...headings, "further"] : headings),
        ...prices.map((price) =>
          row(hasTerms ? [...cellsOf(price), textOrDash(termsOf(price))] : cellsOf(price)),
        ),
      ];
  await io.stdout.write(lines.join(""));
}

function cellsOf({
  model,
  from,
  input,
  cached = input,
  cacheWrite = input,
  output,
  source,
}: SourcedPrice): string[] {
  const rates = [input, cached, cacheWrite, output].map((amount) => String(amount ?? "-"));
  return [escapeText(model), textOrDash(from), ...rates, source];
}

/** Returns the parts of a price that have no column, as the flags that set them. */
function termsOf(price: Price): string {
  if (price.like !== undefined) return `--like ${price.like}`;
  return furtherRates
    .filter(({ field, name }) => !headings.includes(name) && price[field] !== undefined)
    .map(({ field, name }) => `${flagOf(name)} ${price[field]}`)
    .join(" ");
}

function rate(
  flag: string,
  help: string,
  unit = "a million tokens",
): { help: string; parse: (text: string) => number } {
  const parse = (text: string): number => {
    const amount = amountIn(text);
    if (amount !== undefined) return amount;
    throw new UsageError(`${flag} is ${quote(text)}: give US dollars for ${unit}, such as 2.5`);
  };
  return { help: `set: for ${help}`, parse };
}
