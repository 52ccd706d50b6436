import type { ServiceImpl } from "@connectrpc/connect";
import type { Attributes } from "../../answers/attributes/attributes.ts";
import type { AttributeService } from "../../gen/converge/ledger/v1/attributes_pb.ts";
import { passOf } from "./guard.ts";

/** converge.ledger.v1.AttributeService; errors are LedgerErrors. */
export function createAttributeService(attributes: Attributes): ServiceImpl<typeof AttributeService> {
  return {
    listAttributes: ({ contextId }, context) => attributes.list(passOf(context), contextId),
    setAttributes: (request, context) => attributes.set(passOf(context), request, context.signal),
    removeAttributes: (request, context) => attributes.remove(passOf(context), request, context.signal),
    regroupTraces: (request, context) => attributes.regroup(passOf(context), request, context.signal),
    sealAttributes: (request, context) => attributes.seal(passOf(context), request),
  };
}
