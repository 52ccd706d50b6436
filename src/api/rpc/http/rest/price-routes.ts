/**
 * The operator's own prices over plain HTTP.
 *
 * @module
 */

import { amountIn } from "../../../../core/money.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { refuseForeignPage } from "./append.ts";
import type { Asked, Route } from "./routes.ts";

const template = "/v1/prices";
const modelParameter = { name: "model", description: "the model's name; required" };

export const priceRoutes: readonly Route[] = [
  {
    method: "GET",
    template,
    operation: "ListPrices",
    name: "listPrices",
    summary: "List the operator's own prices, or look up those of one model",
    parameters: [
      { name: "model", description: "only the prices of this model, with that of the built-in list" },
    ],
    answers: answersJson("Prices", "The prices."),
    answer: async ({ prices, pass, query }) => jsonAnswer(await prices.list(pass, query.text("model") ?? "")),
  },
  {
    method: "PUT",
    template,
    operation: "SetPrice",
    name: "setPrice",
    summary: "Set a model's price, in US dollars for a million tokens",
    parameters: [
      modelParameter,
      { name: "input", description: "the rate of input tokens, such as 2.5; required" },
      { name: "output", description: "the rate of output tokens; required" },
      {
        name: "cached",
        description: "the rate of input that is read from the cache; by default that of input",
      },
      {
        name: "cache_write",
        description: "the rate of input that is written to the cache; by default that of input",
      },
      { name: "from", description: "the first day, in UTC, such as 2026-03-01; by default all time" },
    ],
    answers: answersJson("Price", "The price is on disk."),
    answer: setPrice,
  },
  {
    method: "DELETE",
    template,
    operation: "RemovePrices",
    name: "removePrices",
    summary: "Remove the operator's own prices of a model",
    parameters: [modelParameter, { name: "from", description: "only the price that begins on this day" }],
    answers: answersJson("RemovedPrices", "The prices that were removed."),
    answer: removePrices,
  },
];

async function setPrice({ prices, pass, query, request, corsOrigins }: Asked): Promise<Response> {
  refuseForeignPage(request, corsOrigins);
  // A text that is no amount is passed on, for the refusal to quote.
  const rate = (name: string): unknown => amountIn(query.text(name) ?? "") ?? query.text(name);
  const price = await prices.set(pass, {
    model: query.text("model"),
    from: query.text("from"),
    input: rate("input"),
    output: rate("output"),
    cached: rate("cached"),
    cacheWrite: rate("cache_write"),
  });
  return jsonAnswer(price);
}

async function removePrices({ prices, pass, query, request, corsOrigins }: Asked): Promise<Response> {
  refuseForeignPage(request, corsOrigins);
  const removal = { model: query.text("model") ?? "", from: query.text("from") ?? "" };
  return jsonAnswer({ removed: await prices.remove(pass, removal) });
}
