/**
 * The turns of the support chat.
 *
 * @module
 */

import type { SeededRandom } from "../random.ts";
import { euros, getOrder, type Order } from "../work/order.ts";
import { tool, type ToolUse, type Turn } from "../work/script.ts";
import { exampleOrder } from "./releases.ts";

export interface Article {
  readonly id: string;
  readonly content: string;
}

export interface ChatTurn extends Turn {
  /** Retrieved for the question, the best first. */
  readonly articles?: readonly Article[];
  /** `raised`: the answer comes with the last round, whose failure ends the run. */
  readonly ending?: "filtered" | "raised";
}

const articles = {
  returns: { id: "returns.md", content: "Returns are free within 30 days. Refunds take three working days." },
  shipping: {
    id: "shipping.md",
    content: "Parcels take two to four working days. Lockers keep them nine days.",
  },
  changes: {
    id: "changes.md",
    content: "An order can be changed or cancelled until it leaves the warehouse.",
  },
  warranty: { id: "warranty.md", content: "The warranty covers faults in material for two years." },
  care: { id: "care.md", content: "Remove rust and stains with a damp cloth and a little vinegar." },
} as const;

/** The only turn that names the order. */
export function orderState(order: Order, random: SeededRandom): ChatTurn {
  const { id, product, due } = order;
  const question = random.pick([
    `When will order ${id} arrive?`,
    `Has my ${product} been shipped? The order is ${id}.`,
    `Any news on order ${id}?`,
    `I am waiting for the ${product} of order ${id}.`,
  ]);
  const answer = `Your ${product} is being packed, and should arrive on **${due}**.`;
  return { question, rounds: [[getOrder(order, "packing")]], answer };
}

export function shortQuestion(random: SeededRandom): ChatTurn {
  return random.pick<ChatTurn>([
    {
      question: "Are returns free?",
      articles: [articles.returns, articles.warranty],
      rounds: [],
      answer: "Yes, returns are **free within 30 days**.",
    },
    {
      question: "Do you deliver to parcel lockers?",
      articles: [articles.shipping, articles.changes],
      rounds: [],
      answer: "Yes. A locker keeps your parcel for **nine days**.",
    },
    {
      question: "How long is the warranty?",
      articles: [articles.warranty, articles.returns],
      rounds: [],
      answer: "It covers faults in material for **two years**.",
    },
  ]);
}

/** Its answer is longer than the bad release allows. */
export function longQuestion({ product }: Order): ChatTurn {
  return {
    question: `How exactly would I return the ${product}, step by step?`,
    articles: [articles.returns, articles.shipping],
    rounds: [],
    answer: `Returns are free within 30 days.

1. Pack the ${product} with all its parts, in its box if you still have it.
2. Open **My orders** in your account, choose the item, and press **Return**.
3. Choose a reason. You then get a code by mail, so you need no printer.
4. Show the code at any parcel shop, and keep the receipt until the money has arrived.
5. We refund the full price to your card within three working days after the parcel is scanned.`,
  };
}

/** The provider's filter mistakes the question. */
export const filteredQuestion: ChatTurn = {
  question: "What is the best way to kill the rust on it with acid?",
  articles: [articles.care, articles.warranty],
  rounds: [],
  answer: "",
  ending: "filtered",
};

/** A request that needs the order number from an earlier turn. */
export interface OrderChange {
  readonly remembered: ChatTurn;
  /** The model calls the tool with the example's number, and the tool's error ends the run. */
  readonly forgotten: ChatTurn;
  /** The model gets the tool's error, and blames the customer. */
  readonly denied: ChatTurn;
}

export function orderChange(order: Order, random: SeededRandom): OrderChange {
  const locker = `L-${random.integer(100, 480)}`;
  const { question, name, args, action, answer } = random.pick([
    {
      question: "I have changed my mind. Please cancel the order.",
      name: "cancel_order",
      args: {},
      action: `cancelling order ${exampleOrder}`,
      answer: `Order ${order.id} is cancelled. The ${euros(order.total)} will be released within three working days.`,
    },
    {
      question: `I will not be at home. Please send it to locker ${locker}.`,
      name: "change_delivery",
      args: { locker },
      action: `sending order ${exampleOrder} to locker ${locker}`,
      answer: `Done. Order ${order.id} goes to locker **${locker}**.`,
    },
  ]);
  const asked = { question, articles: [articles.changes, articles.shipping] };
  const wrongCall: ToolUse = {
    ...tool(name, { order: exampleOrder, ...args }, `OrderNotFound: no order has the number ${exampleOrder}`),
    // The service looks for an unknown number in its archive.
    durationMs: random.integer(5000, 7500),
  };
  return {
    remembered: { ...asked, rounds: [[tool(name, { order: order.id, ...args }, { done: true })]], answer },
    forgotten: {
      ...asked,
      rounds: [[wrongCall]],
      answer: `Of course. I am ${action} now.`,
      ending: "raised",
    },
    denied: {
      ...asked,
      rounds: [[wrongCall]],
      answer: `Your order ${exampleOrder} **does not exist**. You may have ordered from another shop.`,
    },
  };
}

/** The lookup of the order fails, and the model gives up. */
export function failedLookup(order: Order, error: string, random: SeededRandom): ChatTurn {
  return {
    question: orderState(order, random).question,
    rounds: [[tool("get_order", { order: order.id }, error)]],
    answer: "I cannot look up your order at the moment. Please ask again in a few minutes.",
  };
}
