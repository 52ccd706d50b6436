/**
 * Which limits a write falls under.
 *
 * @module
 */

import type { Caller, Tenant } from "../access/caller.ts";
import { quote } from "../core/errors.ts";
import type { Clock } from "../core/ports.ts";
import { type Quota, type QuotaRule, tightest, tokenTarget } from "../core/quota.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { Account } from "./account.ts";
import { PrefixTotal } from "./prefix-total.ts";
import { TokenTotal } from "./token-total.ts";

const none: readonly Account[] = [];
const tokensMax = 10_000;
const sweepMs = 1000;

interface TokenAccount {
  readonly account: Account<TokenTotal>;
  /** Those that its quota was made from. */
  rules: unknown;
}

export class Accounts {
  readonly #ledger: LedgerApi;
  readonly #clock: Clock;
  #prefixes = new Map<string, Account<PrefixTotal>>();
  /** Of the prefixes, the longest first. */
  #lengths: readonly number[] = [];
  #tokenRules = new Map<string, Quota>();
  readonly #tokens = new Map<string, TokenAccount>();
  #isRefreshing = false;
  #cancelSweep: (() => void) | undefined;

  constructor(ledger: LedgerApi, clock: Clock) {
    this.#ledger = ledger;
    this.#clock = clock;
  }

  /** By the target of their rule. */
  get prefixes(): ReadonlyMap<string, Account<PrefixTotal>> {
    return this.#prefixes;
  }

  /** Replaces the rules. What was counted stays. */
  setRules(rules: readonly QuotaRule[]): void {
    const quotas = new Map<string, Quota>();
    for (const { target, quota } of rules) quotas.set(target, tightest(quota, quotas.get(target)));
    const before = this.#prefixes;
    this.#prefixes = new Map();
    this.#tokenRules = new Map();
    for (const [target, quota] of quotas) {
      if (target.startsWith(tokenTarget)) {
        this.#tokenRules.set(target.slice(tokenTarget.length), quota);
        continue;
      }
      const account =
        before.get(target) ?? new Account(quote(target), new PrefixTotal(target, this.#ledger, this.#clock));
      account.quota = quota;
      this.#prefixes.set(target, account);
    }
    const lengths = [...this.#prefixes.keys()]
      .filter((target) => target.endsWith("*"))
      .map(({ length }) => length - 1);
    this.#lengths = [...new Set(lengths)].sort((a, b) => b - a);
  }

  /** Returns the narrowest first. All writes pass them in this order, so none waits for one that waits for it. */
  of(caller: Caller, contextId: string): readonly Account[] {
    const hasRules = this.#prefixes.size + this.#tokenRules.size > 0;
    return hasRules || hasQuota(caller) ? this.#find(caller, contextId) : none;
  }

  #find(caller: Caller, contextId: string): readonly Account[] {
    const found: Account[] = [];
    const add = (account: Account | undefined): void => {
      if (account !== undefined && !found.includes(account)) found.push(account);
    };
    // On a caller that makes tokens, the default for each would become a limit for all of them together.
    const takesDefault = this.#tokenRules.has("*") && !caller.scopes.some(({ verb }) => verb === "grant");
    if (caller.id !== "") add(this.#ofToken(caller, takesDefault));
    for (let each = caller.maker; each !== undefined; each = each.maker) add(this.#ofToken(each, false));
    if (!contextId.endsWith("*")) add(this.#prefixes.get(contextId));
    for (const length of this.#lengths) add(this.#prefixes.get(`${contextId.slice(0, length)}*`));
    return found;
  }

  /** Counts the prefixes that have a total, one after the other, for the next reading of the metrics. Never rejects. */
  async refresh(): Promise<void> {
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    for (const { hasTotal, total } of this.#prefixes.values()) {
      if (!hasTotal) continue;
      await total.refresh();
      await this.#clock.yield();
    }
    this.#isRefreshing = false;
  }

  /** Gives back what tokens hold. Never rejects. */
  async close(): Promise<void> {
    this.#cancelSweep?.();
    const idle = [...this.#tokens.values()].filter(({ account }) => account.isIdle);
    await Promise.all(idle.map(({ account }) => account.total.giveBack()));
  }

  #ofToken({ id, name, quota }: Tenant, takesDefault: boolean): Account | undefined {
    const rules = this.#tokenRules;
    const ruled = rules.get(id) ?? rules.get(name) ?? (takesDefault ? rules.get("*") : undefined);
    if (quota === undefined && ruled === undefined) return undefined;
    let known = this.#tokens.get(id);
    if (known === undefined) {
      known = {
        account: new Account(`token ${quote(name)}`, new TokenTotal(id, this.#ledger)),
        rules: undefined,
      };
      this.#tokens.set(id, known);
    }
    if (known.rules !== rules) known.account.quota = tightest(quota, ruled, rules.get(name));
    known.rules = rules;
    this.#cancelSweep ??= this.#clock.after(sweepMs, () => this.#sweep());
    return known.account;
  }

  /** Forgets the oldest tokens if there are too many, and gives back what failed writes have left. */
  #sweep(): void {
    this.#cancelSweep = undefined;
    for (const [id, { account }] of this.#tokens) {
      if (!account.isIdle) {
        this.#cancelSweep ??= this.#clock.after(sweepMs, () => this.#sweep());
        continue;
      }
      const isForgotten = this.#tokens.size > tokensMax && this.#tokens.delete(id);
      if (isForgotten || account.total.hasSurplus(account.quota)) account.total.giveBack().catch(reportError);
    }
  }
}

function hasQuota(tenant: Tenant): boolean {
  for (let each: Tenant | undefined = tenant; each !== undefined; each = each.maker)
    if (each.quota !== undefined) return true;
  return false;
}
