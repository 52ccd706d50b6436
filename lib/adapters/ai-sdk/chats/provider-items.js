import { hasEndedInOrder } from "../../../core/ui-message/run.js";
import { isObject } from "../../json.js";
const metadataFields = ["providerMetadata", "callProviderMetadata", "resultProviderMetadata"];
export function cutPartsOf({ parts }, run) {
    if (run === undefined || hasEndedInOrder(run) || run.hasUnseenStep === true)
        return [];
    const stepStart = parts.findLastIndex(({ type }) => type === "step-start");
    const first = Math.max(run.firstPart, stepStart + 1);
    const step = parts.slice(first);
    return step.some(refersToItem) ? step.map((_, offset) => first + offset) : [];
}
export function withoutItems(part) {
    if (part.type === "reasoning" || part.type === "custom" || part["providerExecuted"] === true)
        return [];
    const fields = metadataFields.filter((field) => part[field] !== undefined);
    return [{ ...part, ...Object.fromEntries(fields.map((field) => [field, withoutItemIds(part[field])])) }];
}
export function isSigned({ type, providerMetadata }) {
    return (type === "reasoning" &&
        factsByProvider(providerMetadata).some(([, facts]) => "signature" in facts || "redactedData" in facts));
}
export function refersToItem(part) {
    return metadataFields.some((field) => factsByProvider(part[field]).some(([, facts]) => "itemId" in facts));
}
function withoutItemIds(metadata) {
    return Object.fromEntries(factsByProvider(metadata).map(([provider, { itemId: _itemId, ...others }]) => [provider, others]));
}
function factsByProvider(metadata) {
    if (!isObject(metadata))
        return [];
    return Object.entries(metadata).map(([provider, facts]) => [provider, isObject(facts) ? facts : {}]);
}
