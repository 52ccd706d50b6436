/**
 * Whose signatures make a checkpoint count: logs, witnesses, and a quorum of those. [C2SP tlog-policy](https://c2sp.org/tlog-policy)
 *
 * @module
 */

import { asError, type LedgerError, quote } from "../errors.ts";
import type { SingleHasher } from "../hasher.ts";
import { limits } from "../limits.ts";
import { refused } from "../reasons.ts";
import { sameBytes } from "../same-bytes.ts";
import { asWritten } from "../text-file.ts";
import { formatVerifierKey, keyTypes, parseVerifierKey, type VerifierKey } from "./verifier-key.ts";

export interface Witness {
  /** What the policy calls it. */
  readonly name: string;
  readonly key: VerifierKey;
  readonly url: string | undefined;
}

interface Group {
  readonly name: string;
  readonly threshold: number;
  /** Names of witnesses and of earlier groups. */
  readonly members: readonly string[];
}

export interface Policy {
  readonly logs: readonly VerifierKey[];
  readonly witnesses: readonly Witness[];
  readonly groups: readonly Group[];
  /** The name of a witness or a group, or `none`. */
  readonly quorum: string;
}

export const noWitnesses: Policy = { logs: [], witnesses: [], groups: [], quorum: "none" };

/** Throws POLICY_INVALID, which names the line. Unlike the specification it takes one key for several logs, as generations have. */
export function parsePolicy(received: string, hasher: SingleHasher): Policy {
  if (received.length > limits.policyBytesMax) throw invalid(`has more than ${limits.policyBytesMax} bytes`);
  const logs: VerifierKey[] = [];
  const witnesses: Witness[] = [];
  const groups: Group[] = [];
  let quorum: string | undefined;
  /** By name: whether it is in a group already. */
  const isMember = new Map<string, boolean>();
  const define = (name: string): void => {
    if (name === "none" || isMember.has(name)) throw new Error(`the name ${quote(name)} is taken`);
    isMember.set(name, false);
  };
  const known = (name: string): void => {
    if (!isMember.has(name)) throw new Error(`${quote(name)} is no witness or group of an earlier line`);
  };
  const read = ([word, first = "", second = "", ...rest]: readonly string[]): void => {
    if (word === "log" && first !== "" && rest.length === 0) logs.push(parseVerifierKey(first, hasher));
    else if (word === "witness" && second !== "" && rest.length <= 1) {
      const key = parseVerifierKey(second, hasher, keyTypes.witness);
      if (witnesses.some((other) => sameBytes(other.key.publicKey, key.publicKey)))
        throw new Error("an earlier witness has the same key");
      define(first);
      if (witnesses.push({ name: first, key, url: rest[0] }) > limits.policyWitnessesMax)
        throw new Error(`there are more than ${limits.policyWitnessesMax} witnesses`);
    } else if (word === "group" && rest.length > 0) {
      const threshold =
        second === "any" ? 1 : second === "all" ? rest.length : Number(/^\d+$/.exec(second)?.[0]);
      if (!(threshold >= 1 && threshold <= rest.length))
        throw new Error(`${quote(second)} is not any, all, or a number from 1 to ${rest.length}`);
      for (const member of rest) {
        known(member);
        if (isMember.get(member) === true) throw new Error(`${quote(member)} is a member twice`);
        isMember.set(member, true);
      }
      define(first);
      groups.push({ name: first, threshold, members: rest });
    } else if (word === "quorum" && first !== "" && second === "") {
      if (quorum !== undefined) throw new Error("there is a quorum already");
      if (first !== "none") known(first);
      quorum = first;
    } else
      throw new Error(
        "it is not log KEY, witness NAME KEY [URL], group NAME any|all|N MEMBER..., or quorum NAME",
      );
  };
  for (const [index, line] of asWritten(received).split("\n").entries()) {
    const words = line.split(/[ \t]+/).filter((word) => word !== "");
    try {
      if (/[\0-\b\v-\u001f\u007f]/.test(line)) throw new Error("it has a control character");
      if (words[0]?.startsWith("#") === false) read(words);
    } catch (error) {
      throw invalid(`line ${index + 1}: ${asError(error).message}`);
    }
  }
  if (quorum === undefined) throw invalid("has no line `quorum NAME`");
  return { logs, witnesses, groups, quorum };
}

function invalid(fault: string): LedgerError {
  return refused("POLICY_INVALID", `Policy ${fault}`, { field: "policy" });
}

/** Returns a policy for those who verify: addresses may hold secrets, and are left out. */
export function formatPolicy({ logs, witnesses, groups, quorum }: Policy, hasher: SingleHasher): string {
  return [
    ...logs.map(({ name, publicKey }) => `log ${formatVerifierKey(name, publicKey, hasher)}`),
    ...witnesses.map(
      ({ name, key }) =>
        `witness ${name} ${formatVerifierKey(key.name, key.publicKey, hasher, keyTypes.witness)}`,
    ),
    ...groups.map(({ name, threshold, members }) => `group ${name} ${threshold} ${members.join(" ")}`),
    `quorum ${quorum}\n`,
  ].join("\n");
}

/** Tells if the cosignatures of the witnesses with these names are enough. */
export function meetsQuorum({ groups, quorum }: Policy, cosigned: readonly string[]): boolean {
  const met = new Set(["none", ...cosigned]);
  for (const { name, threshold, members } of groups)
    if (members.filter((member) => met.has(member)).length >= threshold) met.add(name);
  return met.has(quorum);
}

/** Tells if two sets of witnesses without a common member can both meet the quorum. */
export function canBeMetTwice({ groups, quorum }: Policy): boolean {
  const twice = new Set(["none"]);
  // No witness or group is a member of two groups.
  for (const { name, threshold, members } of groups)
    if (members.length + members.filter((member) => twice.has(member)).length >= 2 * threshold)
      twice.add(name);
  return twice.has(quorum);
}
