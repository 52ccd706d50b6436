/**
 * Everyday conversations of the support agent with customers.
 *
 * @module
 */

import type { SeededRandom } from "../random.ts";
import { euros, getInvoice, getOrder, type Order } from "./order.ts";
import { type Script, table, tool, type Turn } from "./script.ts";

type Topic = (order: Order, random: SeededRandom) => Omit<Script, "agent">;

export function supportScript(order: Order, random: SeededRandom): Script {
  const topic = random.pick<Topic>([
    delivery,
    delivery,
    giveBack,
    stock,
    redirect,
    cancel,
    invoiceCopy,
    care,
  ]);
  const script = topic(order, random);
  const followUps = random.chance(0.3) ? [followUp(order, random)] : [];
  const feedback = random.chance(0.3) ? [{ thumb: "up" } as const] : [];
  return {
    ...script,
    agent: "support",
    user: order.customer,
    turns: [...script.turns, ...followUps],
    feedback,
  };
}

export function delivery(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { id, product, parcel, depot, placed, due } = order;
  const question = random.pick([
    `Where is my order ${id}?`,
    `I ordered a ${product} on ${placed} and have heard nothing since. The order is ${id}.`,
    `Tracking for ${id} has not moved for two days. Is something wrong?`,
    `hi, will order ${id} arrive before the weekend? it's a present`,
  ]);
  const state = random.pick(["in transit", "being sorted", "held for a second delivery attempt"]);
  const tracking = tool("track_parcel", { parcel }, { state, last_scan: depot, expected: due });
  const answer = random.pick([
    `Your ${product} is **${state}**. Its last scan was at ${depot}, and the carrier expects to deliver it on **${due}**.`,
    `Order ${id} is on its way.\n\n${table(["Parcel", "State", "Last scan", "Expected"], [`\`${parcel}\``, state, depot, due])}\n\nYou get a message on the morning of the delivery.`,
  ]);
  return {
    user: order.customer,
    turns: [{ question, rounds: [[getOrder(order, "shipped")], [tracking]], answer }],
  };
}

function giveBack(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { id, product, total, customer } = order;
  const reason = random.pick([
    "arrived scratched",
    "is the wrong colour",
    "is smaller than I expected",
    "has a part missing",
  ]);
  const label = `RET-${id}`;
  const policy = tool(
    "search_facts",
    { query: "return period" },
    { facts: ["Returns are free within 30 days."] },
  );
  const turn = {
    question: `The ${product} from order ${id} ${reason}. Can I send it back?`,
    rounds: [
      [getOrder(order, "delivered"), policy],
      [tool("create_return", { order: id, reason }, { label })],
    ],
    answer: `Yes, and the return is free.\n\n1. Pack the ${product}, in its box if you still have it.\n2. Show the code \`${label}\` at any parcel shop.\n3. We refund **${euros(total)}** as soon as the parcel is scanned.`,
  };
  const request = `Customer ${customer} returns the ${product} of order ${id}. Refund ${euros(total)}.`;
  const refund = { refund: `RF-${id}`, order: id, amount: total, currency: "EUR", reason: "return" };
  return {
    turns: [turn],
    notes: [
      {
        agent: "support",
        context: "support/handovers",
        key: "refund-request",
        payload: request,
        label,
        causes: ["returns policy"],
      },
      { agent: "billing", context: "billing/refunds", key: "refund", payload: refund, causes: [label] },
    ],
  };
}

function stock({ product, sku, due, customer }: Order, random: SeededRandom): Omit<Script, "agent"> {
  const available = random.pick([0, 0, 3, 14, 52]);
  const question = random.pick([
    `Is the ${product} in stock?`,
    `I need two of ${sku}. How soon can you ship?`,
  ]);
  const rounds = [[tool("check_stock", { sku }, { available, next_delivery: due })]];
  const inStock = `We have **${available}** of the ${product}. Orders placed before 15:00 ship on the same working day.`;
  if (available > 0) return { turns: [{ question, rounds, answer: inStock }] };
  const answer = `The ${product} is sold out. More arrive on **${due}**, and I will send you a message then.`;
  const payload = `Wants a message when the ${product} (${sku}) is back in stock.`;
  return {
    turns: [{ question, rounds, answer }],
    notes: [{ agent: "support", context: `customers/${customer}`, key: "note", payload }],
  };
}

function redirect(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { id, customer, due } = order;
  const locker = `L-${random.integer(100, 480)}`;
  const change = tool(
    "change_delivery",
    { order: id, to: { kind: "locker", id: locker } },
    { changed: true },
  );
  const turns = [
    {
      question: "I am away next week. Can my parcel go somewhere else?",
      rounds: [],
      answer:
        "Yes, to a parcel locker. Please tell me:\n\n- the **order number**\n- the **number of the locker**",
    },
    {
      question: `Order ${id}, locker ${locker}`,
      rounds: [[getOrder(order, "packed")], [change]],
      answer: `Done. Order ${id} goes to locker **${locker}** on ${due}, and stays there for nine days.`,
    },
  ];
  const payload = `Prefers delivery to locker ${locker}.`;
  return {
    turns,
    notes: [{ agent: "support", context: `customers/${customer}`, key: "preference", payload }],
  };
}

function cancel(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { id, total, product } = order;
  const question = random.pick([
    `Please cancel order ${id}.`,
    `I ordered the ${product} twice by mistake. Can you stop ${id}?`,
  ]);
  const isShipped = random.chance(0.35);
  const result = isShipped
    ? `409 Conflict: order ${id} has left the warehouse`
    : { cancelled: true, released: total };
  const answer = isShipped
    ? `Order ${id} has already left the warehouse, so I **cannot cancel** it. If you refuse the parcel at the door, we refund ${euros(total)}.`
    : `Order ${id} is cancelled. The ${euros(total)} reserved on your card will be released within three working days.`;
  return { turns: [{ question, rounds: [[tool("cancel_order", { order: id }, result)]], answer }] };
}

function invoiceCopy(order: Order): Omit<Script, "agent"> {
  const { invoice, customer, total } = order;
  const send = tool("send_document", { customer, document: invoice, format: "pdf" }, { sent: true });
  const turn = {
    question: `Could you send me invoice ${invoice} again? I need it for my tax return.`,
    rounds: [[getInvoice(order, "paid")], [send]],
    answer: `I have sent invoice **${invoice}** (${euros(total)}, paid) to the address in your account.`,
  };
  return { turns: [turn] };
}

function care({ product, sku }: Order, random: SeededRandom): Omit<Script, "agent"> {
  const [question, section, text] = random.pick<readonly [string, string, string]>([
    [
      `How do I clean the ${product}?`,
      "Care",
      "Use a damp cloth and no detergent. Let it dry fully before use.",
    ],
    [
      `How long is the warranty on the ${product}?`,
      "Warranty",
      "Faults in material are covered for two years.",
    ],
    [
      `Can I use the ${product} on a balcony?`,
      "Safety",
      "For indoor use only. Keep away from rain and frost.",
    ],
  ]);
  const manual = tool("search_manuals", { sku, query: section.toLowerCase() }, { hits: [{ section, text }] });
  return {
    turns: [{ question, rounds: [[manual]], answer: `The manual says under *${section}*:\n\n> ${text}` }],
  };
}

function followUp({ customer }: Order, random: SeededRandom): Turn {
  const points = random.integer(4, 90) * 10;
  return random.pick<Turn>([
    { question: "Thanks, that is all.", rounds: [], answer: "You are welcome." },
    {
      question: "Can I reach a person if I need to?",
      rounds: [],
      answer: "Yes. Write **person** here on a working day between 08:00 and 18:00.",
    },
    {
      question: "One more thing: how many bonus points do I have?",
      rounds: [[tool("get_customer", { customer }, { points, newsletter: random.chance(0.5) })]],
      answer: `You have **${points} points**, worth ${euros(points / 100)} on your next order.`,
    },
  ]);
}
