/**
 * What ties a part to its provider. OpenAI's Responses API is sent the `itemId` of a part in place of its content. It keeps no items
 * of a response that was cut off, and refuses a reasoning item without the item after it. Anthropic signs reasoning.
 *
 * @module
 */

import type { UiMessage, UiPart } from "../../../core/ui-message/message.ts";
import { hasEndedInOrder, type Run } from "../../../core/ui-message/run.ts";
import { isObject } from "../../json.ts";

const metadataFields = ["providerMetadata", "callProviderMetadata", "resultProviderMetadata"];

/** Returns the indexes of the parts of the step in which a run was cut off, if they refer to a provider's items. */
export function cutPartsOf({ parts }: UiMessage, run: Run | undefined): number[] {
  if (run === undefined || hasEndedInOrder(run) || run.hasUnseenStep === true) return [];
  const stepStart = parts.findLastIndex(({ type }) => type === "step-start");
  const first = Math.max(run.firstPart, stepStart + 1);
  const step = parts.slice(first);
  return step.some(refersToItem) ? step.map((_, offset) => first + offset) : [];
}

/** Returns a text or a call of the application's tool without its item ids. Other parts cannot be sent without their items. */
export function withoutItems(part: UiPart): UiPart[] {
  if (part.type === "reasoning" || part.type === "custom" || part["providerExecuted"] === true) return [];
  const fields = metadataFields.filter((field) => part[field] !== undefined);
  return [{ ...part, ...Object.fromEntries(fields.map((field) => [field, withoutItemIds(part[field])])) }];
}

export function isSigned({ type, providerMetadata }: UiPart): boolean {
  return (
    type === "reasoning" &&
    factsByProvider(providerMetadata).some(([, facts]) => "signature" in facts || "redactedData" in facts)
  );
}

export function refersToItem(part: UiPart): boolean {
  return metadataFields.some((field) => factsByProvider(part[field]).some(([, facts]) => "itemId" in facts));
}

function withoutItemIds(metadata: unknown): object {
  return Object.fromEntries(
    factsByProvider(metadata).map(([provider, { itemId: _itemId, ...others }]) => [provider, others]),
  );
}

function factsByProvider(metadata: unknown): [provider: string, facts: Record<string, unknown>][] {
  if (!isObject(metadata)) return [];
  return Object.entries(metadata).map(([provider, facts]) => [provider, isObject(facts) ? facts : {}]);
}
