// Decides on open complaints. It finds the facts by search, and names the hits as the causes of each plan.
import { createLedgerClient } from "converge-ledger";

const { CONVERGE_LEDGER_URL: url, CONVERGE_LEDGER_TOKEN: token } = process.env;
const ledger = createLedgerClient({ url, token });

const complaints = [
  { order: 1182, invoice: 5521, euros: 240 },
  { order: 1190, invoice: 5534, euros: 35 },
  { order: 1203, invoice: 5560, euros: 80 },
];

for (const complaint of complaints) {
  const { hits } = await ledger.search(`"order ${complaint.order}"`, { prefix: "research/facts" });
  // A stand-in for a model.
  const isJustified = hits.some(({ excerpt }) => /never delivered|damaged/.test(excerpt));
  const decision = isJustified ? "refund" : "reject";
  await ledger.append("plans/complaints", decision, complaint, { causes: hits });
  console.log(`planner: ${decision} the complaint about order ${complaint.order}`);
}
