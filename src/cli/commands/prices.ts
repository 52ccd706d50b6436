import type { Price } from "../../client/price-calls.ts";
import { quote } from "../../core/errors.ts";
import { amountIn } from "../../core/money.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText, row, textOrDash } from "../text.ts";

const grammar = {
  description: "list, set or remove your own prices of models, which estimates of cost use",
  arguments: [
    ["[ACTION]", "what to do", { choices: ["ls", "set", "remove"], default: "ls" }],
    ["[MODEL]", "the model, as usage names it; PROVIDER/MODEL for one provider"],
  ],
  options: {
    "--input <DOLLARS>": { help: "set: for a million input tokens", parse: rate("--input") },
    "--output <DOLLARS>": { help: "set: for a million output tokens", parse: rate("--output") },
    "--cached <DOLLARS>": {
      help: "set: for a million read from the cache; by default --input",
      parse: rate("--cached"),
    },
    "--cache-write <DOLLARS>": {
      help: "set: for a million written to the cache; by default --input",
      parse: rate("--cache-write"),
    },
    "--from <DATE>": "set, remove: the price's first day, in UTC, such as 2026-03-01",
  },
  examples: `
Examples:
  converge-ledger prices
  converge-ledger prices ls gpt-4o
  converge-ledger prices set support-7b --input 0.2 --output 0.6
  converge-ledger prices set gpt-4o --input 2 --cached 1 --output 8 --from 2026-03-01
  converge-ledger prices remove gpt-4o

A call that reports no cost gets an estimate from its tokens. Your own prices win over the built-in list, and apply to past calls too.

Text columns, separated by tabs: model, first day, input, cached, cache write, output, and own or list.`,
} as const satisfies Grammar;

type Options = OptionsOf<typeof grammar>;
type SourcedPrice = Price & { readonly source: "own" | "list" };

const headings = ["model", "from", "input", "cached", "cache_write", "output", "source"];
const howToSet = "set one with: converge-ledger prices set MODEL --input DOLLARS --output DOLLARS";

/** `prices [ls|set|remove]`. */
export const pricesCommand = serverCommand(grammar, async (session, action, model, options) => {
  const { input, output, cached, cacheWrite, from } = options;
  if (action !== "set" && (input ?? output ?? cached ?? cacheWrite) !== undefined)
    throw new UsageError("--input, --output, --cached and --cache-write go with set only");
  if (from === "") throw new UsageError("--from is empty: give a day such as 2026-03-01, or leave it out");
  if (action === "ls") {
    if (from !== undefined) throw new UsageError("--from goes with set and remove only");
    return await list(session, model);
  }
  if (model === undefined) throw new UsageError(`${action} needs the name of a model`);
  await (action === "set" ? set : remove)(session, model, options);
});

async function list(session: Session, model: string | undefined): Promise<void> {
  const { prices, listed, listDate } = await session.client.prices.list({ model, signal: session.signal });
  const found = prices.map(asOwn);
  if (listed !== undefined) found.push({ ...listed, source: "list" });
  if (found.length > 0) return await print(session, found);
  const finding =
    model === undefined
      ? `you have set no price, so estimates use the price list of ${listDate}`
      : `${model} is not in the price list of ${listDate}, and has no own price`;
  await notify(session, "empty", `${escapeText(finding)}; ${howToSet}`);
}

async function set(session: Session, model: string, options: Options): Promise<void> {
  const { client, signal } = session;
  const { input, output, cached, cacheWrite, from } = options;
  if (input === undefined || output === undefined)
    throw new UsageError("set needs --input and --output, in US dollars for a million tokens; 0 means free");
  const price = await client.prices.set(model, { input, output, cached, cacheWrite, from }, { signal });
  await print(session, [asOwn(price)]);
}

async function remove(session: Session, model: string, { from }: Options): Promise<void> {
  const removed = await session.client.prices.remove(model, { from, signal: session.signal });
  if (removed.length === 0)
    throw new UsageError(
      `${quote(model)} has no own price${from === undefined ? "" : ` from ${from}`}; "converge-ledger prices" lists them`,
    );
  await print(session, removed.map(asOwn));
}

function asOwn(price: Price): SourcedPrice {
  return { ...price, source: "own" };
}

async function print({ io, json }: Session, prices: readonly SourcedPrice[]): Promise<void> {
  const lines = json
    ? prices.map((price) => `${JSON.stringify(price)}\n`)
    : [row(headings), ...prices.map(priceLine)];
  await io.stdout.write(lines.join(""));
}

function priceLine({
  model,
  from,
  input,
  cached = input,
  cacheWrite = input,
  output,
  source,
}: SourcedPrice): string {
  return row([
    escapeText(model),
    textOrDash(from),
    ...[input, cached, cacheWrite, output].map(String),
    source,
  ]);
}

function rate(flag: string): (text: string) => number {
  return (text) => {
    const amount = amountIn(text);
    if (amount !== undefined) return amount;
    throw new UsageError(`${flag} is ${quote(text)}: give US dollars for a million tokens, such as 2.5`);
  };
}
