/**
 * The lines of `--witness-logs`: `KEY [ORIGIN]` for one log, and `contexts KEY [N]` for the contexts of the key's ledger.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import type { SingleHasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { parseDecimal } from "../../core/tlog/checkpoint.ts";
import { ledgerNameOf, parseHashedOrigin } from "../../core/tlog/hashed-origin.ts";
import { parseVerifierKey, type VerifierKey } from "../../core/tlog/verifier-key.ts";

export type LogRule =
  | { readonly kind: "log"; readonly key: VerifierKey; readonly origin: string }
  | {
      readonly kind: "contexts";
      readonly key: VerifierKey;
      readonly ledgerName: string;
      readonly originsMax: number;
    };

/** The keys that may sign for an origin; none if it is unknown. */
export interface Trust {
  readonly keys: readonly VerifierKey[];
  /** For a hashed origin: the number of them that its ledger may have. */
  readonly originsMax: number;
}

/** Throws an Error that says what is wrong with the line. */
export function parseLogRule(line: string, hasher: SingleHasher): LogRule {
  const [, first = "", rest] = /^(\S+)(?:\s+(.+))?$/.exec(line) ?? [];
  if (first !== "contexts") {
    const key = parseVerifierKey(first, hasher);
    const origin = rest ?? key.name;
    if (parseHashedOrigin(origin) === undefined) return { kind: "log", key, origin };
    throw new Error("the origin is that of a context, which needs a line `contexts KEY`");
  }
  const [text = "", ...bound] = (rest ?? "").split(/\s+/);
  const key = parseVerifierKey(text, hasher);
  const ledgerName = ledgerNameOf(key.name);
  if (ledgerName === undefined) throw new Error(`${quote(key.name)} is not the name of a log of logs`);
  const originsMax = bound.length === 0 ? limits.witnessOriginsDefault : (parseDecimal(bound.join(" ")) ?? 0);
  if (originsMax < 1 || originsMax > limits.witnessOriginsMax)
    throw new Error(
      `${quote(bound.join(" "))} is not a number of contexts from 1 to ${limits.witnessOriginsMax}`,
    );
  return { kind: "contexts", key, ledgerName, originsMax };
}

export class WitnessedLogs {
  readonly #peerKeys: (origin: string) => Promise<readonly VerifierKey[]>;
  #byOrigin = new Map<string, Extract<LogRule, { kind: "log" }>[]>();
  #byLedgerName = new Map<string, Extract<LogRule, { kind: "contexts" }>[]>();

  /** `peerKeys` returns the keys of the other node of the cluster whose log of logs has an origin. */
  constructor(peerKeys: (origin: string) => Promise<readonly VerifierKey[]>) {
    this.#peerKeys = peerKeys;
  }

  use(rules: readonly LogRule[]): void {
    const logs = rules.filter((rule) => rule.kind === "log");
    const ledgers = rules.filter((rule) => rule.kind === "contexts");
    this.#byOrigin = Map.groupBy(logs, ({ origin }) => origin);
    this.#byLedgerName = Map.groupBy(ledgers, ({ ledgerName }) => ledgerName);
  }

  /** `signerNames` are those of the note's signatures, not yet verified. Rejects if a peer cannot be asked now. */
  async trustIn(origin: string, signerNames: readonly string[]): Promise<Trust> {
    const ledgerName = parseHashedOrigin(origin)?.ledgerName;
    if (ledgerName === undefined) {
      const keys = this.#byOrigin.get(origin)?.map(({ key }) => key) ?? (await this.#peerKeys(origin));
      return { keys, originsMax: 0 };
    }
    const rules = this.#byLedgerName.get(ledgerName);
    const keys = rules?.map(({ key }) => key) ?? [];
    const originsMax =
      rules?.reduce((most, rule) => Math.max(most, rule.originsMax), 0) ?? limits.witnessOriginsDefault;
    const signer = signerNames.find((name) => ledgerNameOf(name) === ledgerName);
    if (signer === undefined || keys.some(({ name }) => name === signer)) return { keys, originsMax };
    return { keys: [...keys, ...(await this.#peerKeys(signer))], originsMax };
  }
}
