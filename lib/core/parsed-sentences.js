import { quote } from "./errors.js";
import { priceRemedy, shortModelName } from "./price-hints.js";
export function silentNodesGap(nodes, loss) {
    return `node ${nodes.join(", ")} did not answer, so ${loss}`;
}
export function isSilentNodesGap(gap) {
    return /^node .+ did not answer, so /.test(gap);
}
export function missingPartsGap(nodes) {
    return silentNodesGap(nodes, "parts of conversations may be missing");
}
export const overlapRemedy = "group by step.source for the sums of each source, or filter by it";
export function isOverlapGap(gap) {
    return gap.includes("group by step.source");
}
export function partialSumNotice(field, cause) {
    return `the sum of ${field} leaves out the calls that ${cause}`;
}
export function isPartialSumNotice(notice, field) {
    return notice.startsWith(partialSumNotice(field, ""));
}
export function unpricedProviderNotice(model, provider, neededRates = []) {
    return `${shortModelName(model)} has no price at the provider ${provider}; ${priceRemedy(`${provider}/${model}`, neededRates)}`;
}
export function isUnpricedProviderNotice(notice, model) {
    return notice.startsWith(`${shortModelName(model)} has no price at the provider `);
}
export function reservedNameRefusal(name) {
    return `metadata name ${quote(name)} begins with "converge-ledger/", which is reserved`;
}
export function emptyFilterRefusal(field) {
    return `the filter on ${quote(field)} has no value to match`;
}
export const prefixAdvice = "name a prefix that it covers in the header Ledger-Prefix";
export function withPrefixFlag(message) {
    return message.replace("in the header Ledger-Prefix", "with --prefix");
}
export const brokenValueTexts = {
    missingPart: (entry, part, parts) => `part ${part} of ${parts} of entry ${entry} is erased or missing`,
    wrongSize: (entry, bytes, expected) => `the parts of entry ${entry} have ${bytes} bytes, not ${expected}`,
    noParts: (sequence, type) => `entry ${sequence} has the type ${type}, but names no parts`,
};
export function isBrokenValueText(message) {
    return /^part \d+ of \d+ of entry |^the parts of entry |, but names no parts$/.test(message);
}
