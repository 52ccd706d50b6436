import { anonymous, type Caller } from "../../src/record/access/caller.ts";
import { Issuer } from "../../src/record/access/issuer.ts";
import { Pass } from "../../src/record/access/pass.ts";
import type { RecordCharges } from "../../src/record/access/record-charges.ts";
import { Register } from "../../src/record/access/register.ts";
import { ReservedContexts } from "../../src/record/access/reserved-contexts.ts";
import { parseScopes } from "../../src/record/access/scopes.ts";
import { LedgerError } from "../../src/core/errors.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";

/** Skips the pause between two reads of a register, so that `refresh` resolves without `advance`. */
class ClockWithoutPauses extends LedgerClock {
  override after(delayMs: number, callback: () => void): () => void {
    if (delayMs > 10) return super.after(delayMs, callback);
    queueMicrotask(callback);
    return () => {};
  }
}

export interface TokenWorld {
  readonly ledger: Ledger;
  readonly clock: LedgerClock;
  readonly register: Register;
  readonly issuer: Issuer;
  readonly draining: AbortController;
  /** The details of the notices that were raised. */
  readonly notices: readonly unknown[];
  /** The issuer takes these for servers without tokens. */
  readonly admin: Pass;
}

export const noCharges: RecordCharges = {
  spendOnRecord: (_caller, _bytes, append) => append(),
  addRecord() {},
};

/** Returns the access parts of one server. Several servers may share a ledger. */
export function tokenWorld(
  ledger: Ledger = ledgerWorld().ledger,
  charges: RecordCharges = noCharges,
): TokenWorld {
  const clock = new ClockWithoutPauses();
  const draining = new AbortController();
  const notices: unknown[] = [];
  const register = new Register({
    ledger,
    clock,
    notices: { raise: (_, { detail }) => void notices.push(detail), clear() {} },
    inherited: async () => 0,
    draining: draining.signal,
  });
  const issuer = new Issuer({ ledger, register, charges });
  const admin = passOf(ledger, anonymous);
  return { ledger, clock, register, issuer, draining, notices, admin };
}

export function callerWith(scopes: readonly string[], more: Partial<Caller> = {}): Caller {
  return { id: "t", name: "t", author: "", scopes: parseScopes(scopes), ...more };
}

export function passOf(ledger: Ledger, caller: Caller): Pass {
  return new Pass(caller, { ledger, reserved: new ReservedContexts(ledger) });
}

/** Returns the reason with which `call` is refused, or "allowed". */
export async function reasonOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return "allowed";
  } catch (error) {
    if (error instanceof LedgerError) return error.facts.reason;
    throw error;
  }
}
