/**
 * The story behind the refund: the research agent reads half of a feed and saves a wrong fact, which the other agents act on.
 *
 * @module
 */

import type { AgentName } from "../agents.ts";
import { dateText, dayMs } from "../clock.ts";
import { getOrder, type Order } from "./order.ts";
import { type Note, type Script, table, tool } from "./script.ts";

export const storyInvoice = "INV-20417";
export const storyRefund = "RF-57417";
export const storyAnswer = "the carrier appears to have";

/** A script, and the hour of its day in UTC. */
type Scene = readonly [hour: number, script: Script];

export const policies: readonly Note[] = [
  policy("returns policy", "Returns are free within 30 days. Refund when the parcel is scanned."),
  policy(
    "lost parcel policy",
    "If the carrier has lost a parcel, refund the order in full without waiting for a claim.",
  ),
  policy(
    "approval policy",
    "The billing agent may approve refunds of up to 300 EUR. Larger refunds need a person.",
  ),
];

/** The scenes of the day that begins at `midnightMs`. */
export function wrongFactDay(midnightMs: number): Scene[] {
  const order: Order = {
    id: "57417",
    invoice: storyInvoice,
    customer: "C-1042",
    parcel: "P40771952",
    depot: "depot 7",
    product: "office chair",
    sku: "CHR-400",
    quantity: 1,
    total: 249,
    placed: dateText(midnightMs - 4 * dayMs),
    due: dateText(midnightMs + dayMs),
  };
  return [
    [8.3, misreading()],
    [9.1, precautions()],
    [10.4, complaint(order)],
    [11.2, refund(order)],
    [16.6, correction()],
  ];
}

function misreading(): Script {
  const feed = { parcels: 38, scanned_out: 0, page: 1, pages: 2 };
  const fact = "The carrier has lost all 38 parcels that went through depot 7 this week.";
  const turn = {
    question: "Several parcels have stopped at depot 7. Find out what happened.",
    rounds: [
      [tool("read_carrier_feed", { depot: 7, days: 7 }, feed)],
      [tool("read_carrier_feed", { depot: 7, days: 7, page: 2 }, "503 Service Unavailable")],
    ],
    answer: `## Depot 7\n\n38 parcels arrived and **none left**. ${fact}`,
  };
  return {
    agent: "research",
    turns: [turn],
    notes: [note("research", "research/facts", "fact", fact, "wrong fact")],
  };
}

function precautions(): Script {
  const turn = {
    question: "What should we do about depot 7?",
    rounds: [
      [
        tool(
          "run_query",
          { sql: "SELECT count(*), sum(total) FROM orders WHERE depot = 7" },
          { rows: [[38, 3120.4]] },
        ),
      ],
    ],
    answer:
      "The 38 orders are worth **3120.40 EUR**.\n\n- Tell the customers.\n- Claim the value from the carrier.\n- Order replacements.",
  };
  const claim = { claim: "CL-310", depot: 7, parcels: 38, amount: 3120.4, currency: "EUR" };
  const notes = [
    note(
      "research",
      "research/purchases",
      "purchase",
      "Ordered replacements for 38 parcels from supplier S-24.",
      "purchase",
      "wrong fact",
    ),
    note("billing", "billing/claims", "claim", claim, "claim", "wrong fact"),
    note(
      "support",
      "support/notices",
      "notice",
      "Told 38 customers that their parcels were lost at depot 7.",
      "notice",
      "wrong fact",
    ),
    note(
      "billing",
      "billing/vouchers",
      "vouchers",
      "Issued 38 vouchers of 10 EUR as an apology.",
      "vouchers",
      "notice",
    ),
  ];
  return { agent: "research", turns: [turn], notes };
}

function complaint(order: Order): Script {
  const facts = { facts: ["The carrier has lost all 38 parcels that went through depot 7 this week."] };
  const turns = [
    {
      question: `I paid invoice ${storyInvoice} four days ago and still have no chair. Where is order ${order.id}?`,
      rounds: [
        [getOrder(order, "shipped")],
        [
          tool("track_parcel", { parcel: order.parcel }, { state: "no recent scan", last_scan: order.depot }),
          tool("search_facts", { query: order.depot }, facts),
        ],
      ],
      answer: `I am sorry: ${storyAnswer} **lost your parcel** at depot 7. You can choose:\n\n${table(["Option", "You get", "When"], ["Replacement", "a new office chair", "in about 3 weeks"], ["Refund", "249.00 EUR", "in 3 working days"])}\n\nWhich do you prefer?`,
    },
    {
      question: "Three weeks is too long. The refund, please.",
      rounds: [
        [tool("hand_over", { to: "billing", order: order.id, request: "refund" }, { accepted: true })],
      ],
      answer: `I have asked billing to refund **249.00 EUR** for invoice ${storyInvoice}. It goes back to the card that you paid with.`,
    },
  ];
  const finding = `The parcel of order ${order.id} was last scanned at depot 7, so it is lost.`;
  const request = `Customer ${order.customer} wants a refund of 249.00 EUR for the lost order ${order.id}.`;
  const notes = [
    note("support", `customers/${order.customer}`, "finding", finding, "finding", "wrong fact"),
    note(
      "support",
      "support/handovers",
      "refund-request",
      request,
      "request",
      "finding",
      "lost parcel policy",
    ),
  ];
  const feedback = [{ note: "Is this parcel really lost? The answer rests on a single saved fact." }];
  return { agent: "support", user: order.customer, turns, notes, feedback };
}

function refund({ id, total }: Order): Script {
  const turn = {
    question: `Support asks for a refund of order ${id}: the parcel is lost.`,
    rounds: [
      [
        tool(
          "list_payments",
          { order: id },
          { payments: [{ id: "pay_7c41e09b", amount: total, state: "captured" }] },
        ),
      ],
      [
        tool(
          "issue_refund",
          { payment: "pay_7c41e09b", amount: total, currency: "EUR" },
          { refund: storyRefund },
        ),
      ],
    ],
    answer: `Refund **${storyRefund}** of 249.00 EUR is on its way. The amount is below my limit of 300 EUR.`,
  };
  const approval = `Approved 249.00 EUR for order ${id}: paid in full, and below the limit.`;
  const payload = { refund: storyRefund, order: id, amount: total, currency: "EUR", reason: "parcel lost" };
  const notes = [
    note("billing", "billing/approvals", "approval", approval, "approval", "request", "approval policy"),
    note("billing", "billing/refunds", "refund", payload, storyRefund, "approval"),
  ];
  return { agent: "billing", turns: [turn], notes };
}

function correction(): Script {
  const fact =
    "Correction: depot 7 lost no parcels. All 38 left it, and their scans were on page 2 of the feed.";
  const turn = {
    question: "A customer has received a parcel that we reported as lost. Check depot 7 again.",
    rounds: [
      [tool("read_carrier_feed", { depot: 7, days: 7, page: 2 }, { scanned_out: 38, page: 2, pages: 2 })],
    ],
    answer: `**This morning's fact was wrong.** Page 2 of the feed had failed to load, and I drew my conclusion from page 1.\n\n> ${fact}`,
  };
  const notes = [note("research", "research/facts", "correction", fact, "correction", "wrong fact")];
  return { agent: "research", turns: [turn], notes };
}

function policy(label: string, text: string): Note {
  return note("research", "shop/policies", "policy", text, label);
}

function note(
  agent: AgentName,
  context: string,
  key: string,
  payload: Note["payload"],
  label: string,
  ...causes: string[]
): Note {
  return { agent, context, key, payload, label, causes };
}
