/**
 * What a support agent might store: its conversation, and the trace of its work.
 *
 * @module
 */

const call = (name: string, input: object): object => ({
  role: "assistant",
  content: [{ type: "tool_use", id: `call_${name}`, name, input }],
});

export const conversation: readonly object[] = [
  { role: "user", content: "Order 7731 should have arrived on Monday. Can you find out where it is?" },
  call("track_parcel", { order: 7731 }),
  { role: "tool", name: "track_parcel", content: { status: "damaged", depot: "Hamburg", insured: true } },
  { rule: "damaged-in-transit", decision: "replace", approval: "not needed" },
  {
    role: "assistant",
    content:
      "The parcel was damaged at the depot in Hamburg, and I am sorry that you were not told. I can send a replacement by express today at no cost, or refund the full amount. Which do you prefer?",
  },
  { role: "user", content: "A replacement, please." },
  { role: "assistant", content: "It will arrive tomorrow before noon." },
];

const began = BigInt(Date.now() - 5000) * 1_000_000n;

export function span(id: number, parent: number, name: string, fromMs: number, toMs: number): object {
  return {
    traceId: "7c1e52a9d04b4f6e8a3390be61f2c7d5",
    spanId: `${id}`.padStart(16, "0"),
    parentSpanId: `${parent}`.padStart(16, "0"),
    name,
    startTimeUnixNano: `${began + BigInt(fromMs * 1e6)}`,
    endTimeUnixNano: `${began + BigInt(toMs * 1e6)}`,
  };
}

export const trace: readonly object[] = [
  span(2, 1, "load memory", 5, 92),
  span(3, 1, "chat: plan", 100, 1240),
  {
    ...span(5, 4, "GET /parcels/7731", 1260, 2010),
    status: { code: 2, message: "The carrier is unavailable" },
    attributes: [{ key: "http.response.status_code", value: { intValue: 503 } }],
  },
  span(6, 4, "GET /parcels/7731", 2200, 2540),
  span(4, 1, "execute_tool track_parcel", 1250, 2560),
  span(7, 1, "chat: answer", 2580, 4170),
  { resourceSpans: [{ scopeSpans: [{ spans: [span(1, 0, "invoke_agent support", 0, 4200)] }] }] },
];
