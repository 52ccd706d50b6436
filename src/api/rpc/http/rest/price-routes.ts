/**
 * The operator's own prices and the price list over plain HTTP.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { amountIn } from "../../../../core/money.ts";
import { furtherRates } from "../../../../core/price-rates.ts";
import { announcedLength } from "../received-body.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { refuseForeignPage } from "./append.ts";
import type { Asked, Route } from "./route.ts";

const template = "/v1/prices";
const listTemplate = "/v1/price-list";
const modelParameter = { name: "model", description: "the model's name; required" };

export const priceRoutes: readonly Route[] = [
  {
    method: "GET",
    template,
    operation: "ListPrices",
    name: "listPrices",
    summary: "List the operator's own prices, or look up those of one model",
    parameters: [
      { name: "model", description: "only the prices of this model, with that of the price list" },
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
      { name: "input", description: "the rate of input tokens, such as 2.5; required without like" },
      { name: "output", description: "the rate of output tokens; required without like" },
      ...furtherRates.map(({ name, unit }) => ({
        name,
        description:
          name === "web_search"
            ? "the rate of a thousand web searches"
            : `the rate of ${unit}; by default that of the tokens that include them`,
      })),
      { name: "like", description: "the model whose prices apply, in place of the rates" },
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
  {
    method: "PUT",
    template: listTemplate,
    operation: "LoadPriceList",
    name: "loadPriceList",
    summary: "Load a data file of genai-prices as the price list",
    parameters: [],
    body: { "application/octet-stream": undefined },
    answers: answersJson("PriceListLoad", "The list is on disk."),
    answer: loadList,
  },
  {
    method: "DELETE",
    template: listTemplate,
    operation: "UnloadPriceList",
    name: "unloadPriceList",
    summary: "Return to the built-in price list",
    parameters: [],
    answers: answersJson("RemovedPriceList", "The list that was removed, if one was loaded."),
    answer: unloadList,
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
    like: query.text("like"),
    ...Object.fromEntries(furtherRates.map(({ field, name }) => [field, rate(name)])),
  });
  return jsonAnswer(price);
}

async function removePrices({ prices, pass, query, request, corsOrigins }: Asked): Promise<Response> {
  refuseForeignPage(request, corsOrigins);
  const removal = { model: query.text("model") ?? "", from: query.text("from") ?? "" };
  return jsonAnswer({ removed: await prices.remove(pass, removal) });
}

async function loadList({
  prices,
  pass,
  request,
  corsOrigins,
  bodies,
  budget,
  holder,
}: Asked): Promise<Response> {
  refuseForeignPage(request, corsOrigins);
  const { bytes, rest } = await bodies.read(
    request,
    announcedLength(request),
    limits.priceListBytesMax,
    holder,
  );
  rest?.releaseLock();
  if (rest !== undefined && bytes.length <= limits.priceListBytesMax) throw budget.exceeded();
  return jsonAnswer(await prices.loadList(pass, bytes));
}

async function unloadList({ prices, pass, request, corsOrigins }: Asked): Promise<Response> {
  refuseForeignPage(request, corsOrigins);
  return jsonAnswer({ removed: await prices.unloadList(pass) });
}
