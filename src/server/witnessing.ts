/**
 * Puts together what a server does with outsiders: it is cosigned, gets trusted times, and is a witness itself.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { isHttpUrl } from "../core/hosts.ts";
import { normalPatterns } from "../core/index-patterns.ts";
import type { Random } from "../core/ports.ts";
import type { LedgerApi } from "../record/ledger/ledger-api.ts";
import { meetsQuorum, parsePolicy, type Policy } from "../core/tlog/policy.ts";
import { parseVerifierKey } from "../core/tlog/verifier-key.ts";
import type { Outsiders } from "../record/proofs/two-step-proofs.ts";
import type { WitnessDoors } from "../api/rpc/http/witness-routes.ts";
import type { RunningChild } from "../system/supervisor/spec.ts";
import { allJobs, startJob } from "../system/tasks/background-job.ts";
import { ContextCosigning } from "../record/witness/context-cosigning.ts";
import { ContextRequests } from "../record/witness/context-requests.ts";
import { ContextRounds } from "../record/witness/context-rounds.ts";
import { Cosigning } from "../record/witness/cosigning.ts";
import { WitnessFiles } from "../record/witness/files.ts";
import { Stamps } from "../record/witness/stamps.ts";
import { Witness, type WitnessParts } from "../record/witness/witness.ts";
import { parseLogRule, WitnessedLogs } from "../record/witness/witnessed-logs.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { fileProblem, followRuleFile, readSettingFile } from "./rule-file.ts";

type ServerParts = Pick<
  Foundation,
  "config" | "log" | "notices" | "renewals" | "clock" | "hasher" | "signer"
>;

export interface WitnessingParts extends ServerParts {
  readonly random: Random;
  /** Called once the storage is open. */
  readonly ledger: () => LedgerApi;
  /** In a cluster, the part of `ledger` that this node stores. */
  readonly local: () => LedgerApi;
  /** Returns the verifier keys of the other node of the cluster whose log of logs has this origin; none if there is none. */
  readonly peerKeys: (origin: string) => Promise<readonly string[]>;
}

export interface Witnessing extends Feature {
  /** Undefined if the node is only a witness for others. */
  readonly outsiders: Outsiders | undefined;
  readonly doors: WitnessDoors;
}

const stopTimeoutMs = 10_000;

/** Throws ConfigError if a file that a setting names cannot be used. */
export function witnessing(parts: WitnessingParts): Witnessing {
  const { config, ledger, clock } = parts;
  const { witnessPolicy, witnessLogs, timestampUrl: url, timestampIntervalMs: intervalMs } = config;
  const files = new WitnessFiles(config.data);
  const isRolledBack = (): boolean => cosigning.isStopped;
  const witness =
    witnessLogs === undefined ? undefined : witnessFor({ ...parts, files, isRolledBack }, witnessLogs);
  const cosigning: Cosigning = new Cosigning({
    ...parts,
    files,
    integrity: () => ledger().integrity,
    ownKey: () => witness?.publicKey,
  });
  if (witnessPolicy !== undefined)
    followPolicy(parts, witnessPolicy, (policy) => (cosigning.policy = policy));
  const contexts = new ContextCosigning({ ...parts, cosigning, integrity: () => parts.local().integrity });
  const requests = new ContextRequests({ contexts, clock });
  const patterns = normalPatterns(config.witnessContexts);
  const rounds =
    patterns.length === 0 ? undefined : new ContextRounds({ ...parts, contexts, cosigning, patterns, files });
  const stamps = new Stamps(parts);
  const isAsking = (witnessPolicy ?? url) !== undefined;
  const roundMs = Math.min(config.witnessIntervalMs, url === undefined ? Infinity : intervalMs);
  /** Returns the delay before the next round. */
  const round = async (signal: AbortSignal): Promise<number> => {
    const beganMs = clock.monotonicMs();
    const checkpoint = await cosigning.round(signal);
    if (checkpoint !== undefined && url !== undefined)
      await stamps.stampIfDue(checkpoint, { url, intervalMs }, signal);
    return Math.max(0, beganMs + Math.min(roundMs, cosigning.earlyMs ?? Infinity) - clock.monotonicMs());
  };
  const contextRound = async (signal: AbortSignal): Promise<number> => {
    const beganMs = clock.monotonicMs();
    await rounds?.round(signal);
    return Math.max(0, beganMs + config.witnessIntervalMs - clock.monotonicMs());
  };
  const start = async (): Promise<RunningChild> => {
    await witness?.start();
    if (!isAsking) return { stop: async () => {} };
    await cosigning.start();
    await rounds?.start();
    // The first round begins at once: a ledger that was put back is to learn that before it signs much.
    const runs = rounds === undefined ? [round] : [round, contextRound];
    return allJobs(runs.map((run) => startJob({ clock, run })));
  };
  return {
    outsiders: isAsking
      ? {
          cosigning,
          cosignContext: (contextId, size, holder) => requests.cosign(contextId, size, holder),
          firstStamp: (origin, holds) => stamps.first(origin, holds),
        }
      : undefined,
    doors: { witness, cosigned: () => (witnessPolicy === undefined ? undefined : cosigning.newest) },
    early: [{ name: "witnessing", stopTimeoutMs, start }],
    places: () => (witness?.verifierKey === undefined ? [] : [["key of this witness", witness.verifierKey]]),
    metrics: () =>
      (witnessPolicy === undefined ? "" : cosigning.metrics()) +
      (rounds?.metrics() ?? "") +
      (url === undefined ? "" : stamps.metrics()) +
      (witness?.metrics() ?? ""),
  };
}

function followPolicy(
  { renewals, hasher }: WitnessingParts,
  path: string,
  use: (policy: Policy) => void,
): void {
  const file = { field: "witnessPolicy", flag: "--witness-policy", path };
  const read = (): Policy => {
    try {
      return parsePolicy(readSettingFile(file), hasher);
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      const { remedy = "" } = error.facts;
      throw fileProblem(file, error.message.slice("Policy ".length, -`; ${remedy}`.length), remedy);
    }
  };
  const renew = (): void => {
    const policy = read();
    const reachable = policy.witnesses.filter(({ url }) => url !== undefined);
    const wrong = reachable.find(({ url = "" }) => !isHttpUrl(url));
    if (wrong !== undefined)
      throw fileProblem(
        file,
        `has no usable address for witness ${wrong.name}`,
        "write it like https://witness.example.org, without name and password",
      );
    if (
      !meetsQuorum(
        policy,
        reachable.map(({ name }) => name),
      )
    )
      throw fileProblem(
        file,
        "has too few witnesses with an address for its quorum",
        "write the address behind each key",
      );
    use(policy);
  };
  renewals.follow({ name: "witness-policy", paths: [path], renew });
  renew();
}

function witnessFor(
  parts: WitnessingParts & Pick<WitnessParts, "files" | "isRolledBack">,
  path: string,
): Witness {
  const { hasher, signer, peerKeys } = parts;
  const logs = new WitnessedLogs(async (origin) =>
    (await peerKeys(origin)).map((key) => parseVerifierKey(key, hasher)),
  );
  followRuleFile(
    parts,
    { field: "witnessLogs", flag: "--witness-logs", path },
    (line) => parseLogRule(line, hasher),
    (rules) => logs.use(rules),
  );
  // No origin of this node ends like this.
  return new Witness({ ...parts, logs, name: () => `${signer.logName}:witness` });
}
