/**
 * Attribute names as the API and evidence files carry them.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type AttributeNames,
  namedFactList,
  namedIn,
  needsRegrouping,
  type ServiceNames,
  spelledFact,
} from "../../core/attribute-names.ts";
import {
  type AttributeName,
  AttributeNameSchema,
  type ServiceAttributes,
  ServiceAttributesSchema,
} from "../../gen/converge/ledger/v1/attributes_pb.ts";

export function nameMessagesOf(names: AttributeNames): AttributeName[] {
  return namedIn(names).map(([fact, attribute]) =>
    create(AttributeNameSchema, { fact: spelledFact(fact, "_"), attribute }),
  );
}

export function serviceMessageOf(row: ServiceNames): ServiceAttributes {
  const { service, prefix, names, groupings } = row;
  return create(ServiceAttributesSchema, {
    service,
    prefix,
    names: nameMessagesOf(names),
    groupings: groupings.map(({ fromNs, conversation }) => ({ sinceNs: fromNs, attribute: conversation })),
    needsRegrouping: needsRegrouping(row),
  });
}

/** Leaves out the facts of later versions. */
export function serviceNamesOf({ service, prefix, names, groupings }: ServiceAttributes): ServiceNames {
  const given = new Map(names.map(({ fact, attribute }) => [fact, attribute]));
  const known = namedFactList.map((fact) => [fact, given.get(spelledFact(fact, "_"))] as const);
  return {
    service,
    prefix,
    names: Object.fromEntries(namedIn(Object.fromEntries(known))),
    groupings: groupings.map(({ sinceNs, attribute }) => ({ fromNs: sinceNs, conversation: attribute })),
  };
}
