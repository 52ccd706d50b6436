/**
 * Everyday studies of the research agent. Each ends with a fact.
 *
 * @module
 */

import type { SeededRandom } from "../random.ts";
import { euros, type Order } from "./order.ts";
import { type Script, table, tool, type Turn } from "./script.ts";

type Topic = (order: Order, random: SeededRandom) => Turn & { readonly fact: string };

export function researchScript(order: Order, random: SeededRandom): Script {
  const { fact, ...turn } = random.pick<Topic>([depots, returns, suppliers])(order, random);
  const note = { agent: "research", context: "research/facts", key: "fact", payload: fact } as const;
  return { agent: "research", user: "buyer-1", turns: [turn], notes: [note] };
}

function depots(_: Order, random: SeededRandom): ReturnType<Topic> {
  const rows = [1, 2, 3, 4, 5, 6].map((depot) => ({
    depot,
    parcels: random.integer(80, 420),
    late: random.integer(0, 30),
  }));
  const worst = rows.reduce((a, b) => (b.late / b.parcels > a.late / a.parcels ? b : a));
  const fact = `Depot ${worst.depot} was the least punctual in the last 7 days: ${worst.late} of ${worst.parcels} parcels were late.`;
  return {
    question: "Which depots delivered late in the last 7 days?",
    rounds: [rows.map(({ depot, ...counts }) => tool("read_carrier_feed", { depot, days: 7 }, counts))],
    answer: `## Late parcels\n\n${table(["Depot", "Parcels", "Late"], ...rows.map(({ depot, parcels, late }) => [depot, parcels, late]))}\n\n${fact}`,
    fact,
  };
}

function returns({ product, sku }: Order, random: SeededRandom): ReturnType<Topic> {
  const [most, fewer] = [random.integer(9, 31), random.integer(1, 8)];
  const [reason, advice] = random.pick<readonly [string, string]>([
    ["damage in transit", "Add padding at the corners of the box."],
    ["an unexpected colour", "Replace the photos with ones taken in daylight."],
    ["an unexpected size", "Put the measurements in the first line of the description."],
  ]);
  const sql = `SELECT reason, count(*)\nFROM returns\nWHERE sku = '${sku}'\nGROUP BY reason`;
  const fact = `The ${product} (${sku}) is mostly returned for ${reason}: ${most} of ${most + fewer} returns.`;
  return {
    question: `Why do customers return the ${product}?`,
    rounds: [
      [
        tool(
          "run_query",
          { sql },
          {
            rows: [
              [reason, most],
              ["other", fewer],
            ],
          },
        ),
      ],
      [
        tool(
          "search_reviews",
          { sku, stars: [1, 2] },
          { reviews: random.integer(3, 19), main_topic: reason },
        ),
      ],
    ],
    answer: `${fact} Poor reviews say the same.\n\n**Suggestion:** ${advice}\n\n\`\`\`sql\n${sql}\n\`\`\``,
    fact,
  };
}

function suppliers({ product, sku, total, quantity }: Order, random: SeededRandom): ReturnType<Topic> {
  const offers = ["S-11", "S-24", "S-37"].map((supplier) => ({
    supplier,
    price: Math.round((total / quantity) * random.integer(38, 60)) / 100,
    days: random.integer(5, 40),
  }));
  const best = offers.reduce((a, b) => (b.price < a.price ? b : a));
  const fact = `Supplier ${best.supplier} has the lowest price for the ${product}: ${euros(best.price)}, delivered in ${best.days} days.`;
  return {
    question: `Compare the offers for 200 more of the ${product}.`,
    rounds: [
      offers.map(({ supplier, ...offer }) => tool("get_offer", { supplier, sku, quantity: 200 }, offer)),
    ],
    answer: `${table(["Supplier", "Price each", "Days"], ...offers.map(({ supplier, price, days }) => [supplier, euros(price), days]))}\n\n${fact}`,
    fact,
  };
}
