import { encodeUtf8 } from "../../../src/core/utf8.ts";
import type { AppendInput } from "../../../src/core/validate.ts";
import type { Receipt } from "../../../src/record/ledger/append-unit.ts";
import type { Running, SimulatedNode } from "./node.ts";
import { isLedgerError } from "./program.ts";
import type { VirtualTime } from "./virtual-time.ts";

/** What a client may be told while a cluster is in trouble. */
const expectedCodes: ReadonlySet<string> = new Set([
  ...["UNAVAILABLE", "DEADLINE_EXCEEDED", "FAILED_PRECONDITION", "RESOURCE_EXHAUSTED", "ABORTED"],
]);
class NoAnswer extends Error {}

const patienceMs = 10_000;

export function isExpected(error: unknown): boolean {
  return error instanceof NoAnswer || (isLedgerError(error) && expectedCodes.has(error.code));
}

/** Asks a node, and gives up after a while. A paused node gets the call when it goes on. */
export async function askPatiently<Answer>(
  time: VirtualTime,
  { running }: SimulatedNode,
  ask: (running: Running) => Promise<Answer>,
): Promise<Answer> {
  if (running === undefined) throw new NoAnswer();
  const { promise, resolve, reject } = Promise.withResolvers<Answer>();
  const cancel = time.after(patienceMs, () => reject(new NoAnswer()));
  running.process.deliver(() => void ask(running).then(resolve, reject));
  return await promise.finally(cancel);
}

/** Appends an entry for each key, as one batch. The key is the payload, and may be the idempotency key. */
export async function append(
  { cluster }: Running,
  contextId: string,
  keys: readonly string[],
  terms: { readonly minCopies: number; readonly timeoutMs: number },
  isIdempotent = true,
): Promise<readonly Receipt[]> {
  const inputs = keys.map((key) => inputOf(key, isIdempotent));
  const [only] = inputs;
  if (inputs.length === 1 && only !== undefined) return [await cluster.append(contextId, only, terms)];
  return await cluster.appendBatch(contextId, inputs, terms);
}

function inputOf(key: string, isIdempotent: boolean): AppendInput {
  const payload = encodeUtf8(key);
  return { key: "k", metadata: [], receivedLamport: 0n, idempotencyKey: isIdempotent ? key : "", payload };
}
