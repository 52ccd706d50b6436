/**
 * The sentences that programs recognise by their words, each beside its recogniser. Released clients and stores have these
 * recognisers built in, so what they test for can never be reworded.
 *
 * @module
 */

import { quote } from "./errors.ts";
import { priceRemedy, shortModelName } from "./price-hints.ts";

/** `loss` completes "so …". LangGraph stores up to 0.7.0 recognise this gap by its beginning. */
export function silentNodesGap(nodes: readonly string[], loss: string): string {
  return `node ${nodes.join(", ")} did not answer, so ${loss}`;
}

export function isSilentNodesGap(gap: string): boolean {
  return /^node .+ did not answer, so /.test(gap);
}

export function missingPartsGap(nodes: readonly string[]): string {
  return silentNodesGap(nodes, "parts of conversations may be missing");
}

/** Ends the one gap that makes a total too high. */
export const overlapRemedy = "group by step.source for the sums of each source, or filter by it";

export function isOverlapGap(gap: string): boolean {
  return gap.includes("group by step.source");
}

/** `cause` completes "the calls that …". */
export function partialSumNotice(field: string, cause: string): string {
  return `the sum of ${field} leaves out the calls that ${cause}`;
}

export function isPartialSumNotice(notice: string, field: string): boolean {
  return notice.startsWith(partialSumNotice(field, ""));
}

/** The model has a price, but not at the provider that has run it. */
export function unpricedProviderNotice(
  model: string,
  provider: string,
  neededRates: readonly string[] = [],
): string {
  return `${shortModelName(model)} has no price at the provider ${provider}; ${priceRemedy(`${provider}/${model}`, neededRates)}`;
}

export function isUnpricedProviderNotice(notice: string, model: string): boolean {
  return notice.startsWith(`${shortModelName(model)} has no price at the provider `);
}

export function reservedNameRefusal(name: string): string {
  return `metadata name ${quote(name)} begins with "converge-ledger/", which is reserved`;
}

/** Without its last two words, a client of 0.7.0 would say that the server is too old. */
export function emptyFilterRefusal(field: string): string {
  return `the filter on ${quote(field)} has no value to match`;
}

/** Ends the refusal of telemetry that the token does not cover. */
export const prefixAdvice = "name a prefix that it covers in the header Ledger-Prefix";

/** Returns a refusal of telemetry for a user of the command, which sets that header from a flag. */
export function withPrefixFlag(message: string): string {
  return message.replace("in the header Ledger-Prefix", "with --prefix");
}

/** The client's errors for a split value that cannot be joined. They have no reason of their own. */
export const brokenValueTexts = {
  missingPart: (entry: string, part: number, parts: number): string =>
    `part ${part} of ${parts} of entry ${entry} is erased or missing`,
  wrongSize: (entry: string, bytes: number, expected: number): string =>
    `the parts of entry ${entry} have ${bytes} bytes, not ${expected}`,
  noParts: (sequence: bigint, type: string): string =>
    `entry ${sequence} has the type ${type}, but names no parts`,
};

export function isBrokenValueText(message: string): boolean {
  return /^part \d+ of \d+ of entry |^the parts of entry |, but names no parts$/.test(message);
}
