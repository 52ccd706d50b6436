/**
 * Everyday tasks of the billing agent.
 *
 * @module
 */

import type { SeededRandom } from "../random.ts";
import { euros, getInvoice, type Order } from "./order.ts";
import { type Script, table, tool } from "./script.ts";

type Topic = (order: Order, random: SeededRandom) => Omit<Script, "agent">;

export function billingScript(order: Order, random: SeededRandom): Script {
  return {
    ...random.pick<Topic>([doubleCharge, overdue, reconcile, retryCharge])(order, random),
    agent: "billing",
    user: `clerk-${random.integer(1, 2)}`,
  };
}

function doubleCharge(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { invoice, id, customer, total } = order;
  const [captured, reserved] = [`pay_${random.hex(8)}`, `pay_${random.hex(8)}`];
  const payments = [
    { id: captured, amount: total, state: "captured" },
    { id: reserved, amount: total, state: "reserved" },
  ];
  const rows = payments.map((payment) => [`\`${payment.id}\``, euros(total), payment.state]);
  const turns = [
    {
      question: `Customer ${customer} sees two charges for order ${id}. Please check.`,
      rounds: [[getInvoice(order, "paid"), tool("list_payments", { invoice }, { payments })]],
      answer: `Invoice ${invoice} was charged **once**. The second line is a reservation.\n\n${table(["Payment", "Amount", "State"], ...rows)}\n\nShall I release it?`,
    },
    {
      question: random.pick(["Yes, release it.", "Go ahead."]),
      rounds: [[tool("release_payment", { payment: reserved }, { state: "released" })]],
      answer: `Released \`${reserved}\` (${euros(total)}).`,
    },
  ];
  return { turns };
}

function overdue(order: Order, random: SeededRandom): Omit<Script, "agent"> {
  const { invoice, customer, total, due } = order;
  const reminder = { invoice, customer, level: random.pick([1, 1, 2]), amount: total, pay_by: due };
  const turn = {
    question: `Invoice ${invoice} is past its date. Send a reminder if it is still open.`,
    rounds: [[getInvoice(order, "open")], [tool("send_reminder", reminder, { sent: true })]],
    answer: `Invoice ${invoice} is still open. I sent **reminder ${reminder.level}** for ${euros(total)}, payable by ${due}.`,
  };
  return {
    turns: [turn],
    notes: [{ agent: "billing", context: "billing/reminders", key: "reminder", payload: reminder }],
  };
}

function reconcile({ invoice, total }: Order, random: SeededRandom): Omit<Script, "agent"> {
  const payments = random.integer(60, 190);
  const sum = (payments * random.integer(5200, 7900)) / 100;
  const unmatched = random.chance(0.5) ? [{ reference: invoice.replace("-", " "), amount: total }] : [];
  const finding =
    unmatched.length === 0
      ? "Every payment matches an invoice."
      : `One transfer of ${euros(total)} has a mistyped reference. It probably belongs to **${invoice}**.`;
  const turn = {
    question: "Reconcile the last payout with our invoices.",
    rounds: [
      [tool("get_payout", { payout: "latest" }, { payments, sum, currency: "EUR" })],
      [
        tool(
          "match_invoices",
          { payout: "latest", tolerance: 0.01 },
          { matched: payments - unmatched.length, unmatched },
        ),
      ],
    ],
    answer: `### Payout\n\n- Payments: ${payments}\n- Sum: **${euros(sum)}**\n\n${finding}`,
  };
  const payload = { payments, sum, currency: "EUR", unmatched: unmatched.length };
  return {
    turns: [turn],
    notes: [{ agent: "billing", context: "billing/payouts", key: "reconciled", payload }],
  };
}

export function retryCharge({ invoice, total, id }: Order, random: SeededRandom): Omit<Script, "agent"> {
  const isDeclined = random.chance(0.3);
  const result = isDeclined
    ? "402 Payment Required: the card has expired"
    : { payment: `pay_${random.hex(8)}`, state: "captured" };
  const turn = {
    question: `The payment for invoice ${invoice} did not go through. Try it again.`,
    rounds: [[tool("charge_card", { invoice, amount: total, currency: "EUR" }, result)]],
    answer: isDeclined
      ? `The card has **expired**, so invoice ${invoice} (${euros(total)}) stays open and order ${id} is on hold.`
      : `Invoice ${invoice} is **paid** (${euros(total)}). Order ${id} can ship.`,
  };
  return { turns: [turn] };
}
