import { existsSync } from "node:fs";
import { anonymous } from "../record/access/caller.ts";
import { Gate, type GateParts, isOpenTo } from "../record/access/gate.ts";
import { Issuer } from "../record/access/issuer.ts";
import { ReadLog } from "../record/access/read-log.ts";
import type { RecordCharges } from "../record/access/record-charges.ts";
import { appendRecord, serverAuthor } from "../record/access/records.ts";
import { RefusalTrail } from "../record/access/refusal-trail.ts";
import { RefusedSenders } from "../record/access/refused-senders.ts";
import { Register } from "../record/access/register.ts";
import { RevocationKeeper } from "../record/access/revocation-keeper.ts";
import { covers, onContext } from "../record/access/scopes.ts";
import { Sessions } from "../record/access/sessions.ts";
import { Summarizer } from "../record/access/summarizer.ts";
import { tokenCallers } from "../record/access/token-callers.ts";
import { newToken, type TokenText } from "../record/access/token-text.ts";
import type { ConfigError, HostPort, ServerConfig } from "../system/config.ts";
import { asError, systemErrorText } from "../core/errors.ts";
import { isLoopbackHost } from "../core/hosts.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { accessService } from "../api/rpc/access-service.ts";
import { accessLines } from "../api/rpc/metrics.ts";
import { noteAdminPort } from "../system/admin-port.ts";
import { startJob } from "../system/tasks/background-job.ts";
import { within } from "../system/tasks/within.ts";
import type { Check } from "../api/rpc/health-service.ts";
import type { Feature, Place } from "../api/feature.ts";
import { adminTokenRefusal, newTokenRemedy, readAdminToken } from "./admin-token-file.ts";
import { firstTokenPath, keepFirstToken } from "./first-token.ts";
import type { Foundation } from "./foundation.ts";
import { TokenRequirement } from "./token-requirement.ts";

export interface Access extends Feature {
  readonly gates: { readonly grpc: Gate; readonly http: Gate };
  /** Resolves if the ledger's records rule out the settings, such as the token of `--admin-token-file`. */
  readonly misfit: Promise<ConfigError>;
  /** Tells if local programs need no token on the HTTP port. */
  readonly isOpen: () => boolean;
  /** Tells if the token that an author stands for has that scope, even if it has ended; undefined for any other author. */
  readonly mayAppend: (author: string, contextId: string) => Promise<boolean | undefined>;
}

const startMs = 2000;
const tokenFileMs = 15_000;
const retryMs = 250;
const quietAttempts = 4;
const summaryMs = 1000;

/** Tokens, and the gates that check the callers of both listeners. Throws ConfigError if `--admin-token-file` cannot be used. */
export function accessFeature(
  server: Foundation,
  callers: Pick<GateParts, "sources" | "writesOf">,
  charges: RecordCharges,
): Access {
  const { config, log, ledger, clock, notices, draining, isLocalMemory, postgres } = server;
  const brought = config.adminTokenFile === undefined ? undefined : readAdminToken(config.adminTokenFile);
  const misfit = Promise.withResolvers<ConfigError>();
  const parts = {
    ledger,
    clock,
    notices,
    draining,
    log,
    ...callers,
    inherited: () => server.storage.store.inheritedAccess(),
  };
  const keeper = postgres && new RevocationKeeper({ ...parts, register: () => register });
  const register: Register = new Register({ ...parts, keeper });
  const sessions = new Sessions({ ledger, register, charges });
  const issuer = new Issuer({ ...parts, register, charges, keeper, others: postgres });
  const trail = new RefusalTrail(ledger, clock, charges);
  draining.addEventListener("abort", () => trail.stop());
  const readLog = config.logReads ? new ReadLog(log, clock) : undefined;
  const refusedSenders = new RefusedSenders(log, clock);
  const shared = {
    ...parts,
    tokens: tokenCallers(register),
    onRefusal: trail.note.bind(trail),
    readLog,
    refusedSenders,
    sessions,
  };
  const requirement = new TokenRequirement(config);
  const gate = (address: HostPort): Gate =>
    new Gate({ ...shared, policy: () => requirement.policyAt(address) });
  const tokenPath = firstTokenPath(config.data);
  const isInCluster = ledger !== server.local;
  /** Until the first token is there, or a notice says why not: a node that waits for its cluster must be reachable. */
  let isPreparing = false;
  let wasOpened = false;
  const prepared = (): void => {
    isPreparing = false;
    server.changed();
  };
  return {
    gates: { grpc: gate(config.grpc), http: gate(config.http) },
    misfit: misfit.promise,
    isOpen: () => isOpenTo(requirement.policyAt(config.http), { header: () => undefined }),
    async mayAppend(author, contextId) {
      await register.refresh();
      const token = register.tokens.values().find((each) => each.author === author);
      return token && covers(token.scopes, onContext("append", contextId));
    },
    services: [accessService(issuer)],
    metrics: () => accessLines(trail.byReason, refusedSenders.byReason),
    checks,
    places,
    // Decides by this node's store before any call is served. `prepare` decides again, and repeats a read that fails.
    async opened() {
      if (wasOpened) return;
      wasOpened = true;
      const refusal = await requirement.read(server.local).catch(() => undefined);
      // Other nodes may have the record that this one lacks.
      if (refusal !== undefined && !isInCluster) throw refusal;
      isPreparing = requirement.needsTokens || brought !== undefined;
    },
    // Makes the first token if one is needed, but waits only briefly: a cluster may not take entries yet.
    async started() {
      notePort();
      startSummaries();
      if (requirement.needsTokens) for (const warning of warningsOf(config)) log.warn(warning);
      if (brought !== undefined && config.auth === "off")
        log.warn("calls need no token, despite --admin-token-file; give --auth always to require tokens");
      if (isInCluster && !isPreparing) prepare().catch(reportError);
      else await within(clock, isLocalMemory ? tokenFileMs : startMs, prepare(), () => {});
    },
  };

  function checks(): Check[] {
    const detail = refusedSenders.warning();
    return [
      ...(isPreparing ? [{ name: "tokens", ok: false, detail: "starting" }] : []),
      ...(detail === undefined ? [] : [{ name: "refused-senders", ok: true, degraded: true, detail }]),
    ];
  }

  function places(): Place[] {
    if (config.auth === "off")
      return [["calls need no token", "--auth off lets everybody who reaches the server read and erase"]];
    return requirement.needsTokens ? [["calls need a token", adminTokenPlace()]] : [];
  }

  function adminTokenPlace(): string {
    const path = config.adminTokenFile ?? (existsSync(tokenPath) ? tokenPath : undefined);
    const state = unlessThrown(() => register.tokens.get((brought ?? readAdminToken(tokenPath)).id)?.state);
    if (path !== undefined && (state ?? "valid") === "valid") return `the admin token is in ${path}`;
    if (register.firstId === undefined) return `the first server that can write saves it in its ${tokenPath}`;
    return `${path ?? tokenPath} is ${state ?? "missing"}; if you have no other admin token, ${newTokenRemedy}, and give --admin-token-file FILE`;
  }

  function startSummaries(): void {
    if (draining.aborted) return;
    const summarizer = new Summarizer({ ...parts, register });
    const job = startJob({
      clock,
      firstDelayMs: summaryMs,
      // Each check may look at all tokens.
      run: () => summarizer.writeIfDue().then(() => summaryMs + register.tokens.size / 10),
      retry: { backoff: { firstMs: summaryMs, maxMs: 600_000 } },
    });
    draining.addEventListener("abort", () => {
      job.stop().catch(reportError);
    });
  }

  /** Tells commands on this machine which port the admin token is for. */
  function notePort(): void {
    const hasToken = existsSync(tokenPath);
    try {
      if (requirement.needsTokens || hasToken || brought !== undefined)
        noteAdminPort(config.data, server.ports().http, draining);
    } catch (error) {
      if (hasToken)
        log.warn("admin.port cannot be saved; commands need --token-file", { error: systemErrorText(error) });
    }
  }

  /** Tries until it has succeeded or the server stops. Never rejects. */
  async function prepare(): Promise<void> {
    const made = newToken();
    for (let attempt = 1; !draining.aborted; attempt += 1) {
      try {
        const choice = await requirement.read(ledger);
        if (choice !== undefined) return misfit.resolve(choice);
        await voidInherited();
        await requirement.record(ledger);
        const refusal = brought && (await adopt(brought));
        if (refusal !== undefined) return misfit.resolve(refusal);
        if (requirement.needsTokens && brought === undefined && (await issuer.issueFirst(made))) {
          keepFirstToken(made.text, config.data);
          log.info("the first admin token is saved", { path: tokenPath });
          warnOfEarlierTokens();
        }
        if (isLocalMemory && !existsSync(tokenPath)) {
          await issuer.issueAdmin(made);
          keepFirstToken(made.text, config.data);
        }
        prepared();
        return notices.clear("tokens");
      } catch (error) {
        const detail = `they are not set up yet: ${asError(error).message}`;
        if (attempt > quietAttempts && requirement.needsTokens && !draining.aborted)
          notices.raise("tokens", { ok: true, detail });
        if (attempt > quietAttempts && isPreparing) prepared();
        await new Promise<void>((resolve) => clock.after(retryMs, resolve));
      }
    }
  }

  /** Returns why the server must not run with this token, if there is a reason. */
  async function adopt(token: TokenText): Promise<ConfigError | undefined> {
    const { id } = token;
    const standing = await issuer.adopt(token);
    if (standing === "foreign")
      return adminTokenRefusal(`the id ${id} belongs to another token of this ledger`);
    if (standing === "limited")
      return adminTokenRefusal(
        `the token ${id} was issued with fewer scopes, and cannot become an admin token`,
      );
    if (standing === "new") {
      log.info("the token of --admin-token-file is recorded with all scopes", { token: id });
      if (requirement.needsTokens && register.firstId === id) warnOfEarlierTokens();
    } else if (standing !== "valid") {
      const detail = `the token ${id} of --admin-token-file is ${standing}, and stays so; ${newTokenRemedy}, and restart`;
      notices.raise("admin-token", { ok: true, detail });
    }
    return undefined;
  }

  /** Only this store knows what it had before its upgrade; an entry tells new nodes, copies and backups. */
  async function voidInherited(): Promise<void> {
    const through = await parts.inherited();
    if (through === 0) return;
    await register.refresh();
    if (register.voidedThrough < through) await appendRecord(ledger, "voided", { through }, serverAuthor);
  }

  function warnOfEarlierTokens(): void {
    const { length } = [...register.tokens.values()].filter(
      ({ issued, state }) => issued.by === anonymous.name && state === "valid",
    );
    if (length > 0)
      log.warn('tokens were issued while the server was open; check them with "token ls"', {
        tokens: length,
      });
  }
}

/** Returns what weakens the tokens of a server that needs them. */
export function warningsOf({ grpc, http, tlsCert, gossip, gossipKeyFile }: ServerConfig): string[] {
  const warnings: string[] = [];
  if (tlsCert === undefined && [grpc, http].some(({ host }) => !isLoopbackHost(host)))
    warnings.push(
      "tokens cross the network unencrypted; give --tls-cert and --tls-key, or use a proxy with TLS",
    );
  if (gossip !== undefined && gossipKeyFile === undefined)
    warnings.push(
      "any program that reaches the gossip port can join and needs no token; give --gossip-key-file",
    );
  return warnings;
}
