/**
 * The operator's own attribute names over plain HTTP.
 *
 * @module
 */

import { readable } from "../../../../client/conversations.ts";
import { namedFactList, namedFacts, spelledFact } from "../../../../core/attribute-names.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { refuseForeignPage } from "./append.ts";
import { flag, type QueryParameter } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";

const template = "/v1/attributes";
const targetParameters: readonly QueryParameter[] = [
  { name: "service", description: "the service.name of the spans; required" },
  {
    name: "prefix",
    description: "only for the traces under this prefix, such as acme/otel/; by default for all",
  },
  { name: "dry_run", schema: flag, description: "changes nothing" },
];

export const attributeRoutes: readonly Route[] = [
  {
    method: "GET",
    template,
    operation: "ListAttributes",
    name: "listAttributes",
    summary: "List the operator's own names for the attributes of spans",
    parameters: [],
    answers: answersJson("Attributes", "The names of each service."),
    answer: async ({ attributes, pass }) => jsonAnswer(readable(await attributes.list(pass, ""))),
  },
  {
    method: "PUT",
    template,
    operation: "SetAttributes",
    name: "setAttributes",
    summary: "Name the attributes in which a service records its users, conversations, messages and calls",
    parameters: [
      ...targetParameters,
      ...namedFactList.map((fact) => ({
        name: spelledFact(fact, "_"),
        description: `the attribute with ${namedFacts[fact]}`,
      })),
    ],
    answers: answersJson("ChangedAttributes", "The names apply at all servers. A dry run has a preview."),
    answer: setAttributes,
  },
  {
    method: "DELETE",
    template,
    operation: "RemoveAttributes",
    name: "removeAttributes",
    summary: "Remove own attribute names of a service",
    parameters: [...targetParameters, { name: "facts", description: "such as user,model; by default all" }],
    answers: answersJson("RemovedAttributes", "The names that were removed, and those that stay."),
    answer: removeAttributes,
  },
  {
    method: "POST",
    template: `${template}/regroup`,
    operation: "RegroupTraces",
    name: "regroupTraces",
    summary: "Move a service's stored traces to the conversations that its names give",
    description: "Repeat it with `page_token` until the answer has none. The traces move with the last page.",
    parameters: [
      ...targetParameters,
      { name: "page_token", description: "nextPageToken of the last answer" },
    ],
    answers: answersJson("RegroupedTraces", "The traces of this page."),
    answer: regroupTraces,
  },
];

async function setAttributes(asked: Asked): Promise<Response> {
  const { attributes, pass, query, request } = asked;
  const names = namedFactList.flatMap((fact) => {
    const given = query.text(spelledFact(fact, "_"));
    // A query has a space for each plus that was not escaped.
    const attribute = fact === "conversation" ? given?.replaceAll(" ", "+") : given;
    return attribute === undefined ? [] : [{ fact, attribute }];
  });
  return jsonAnswer(readable(await attributes.set(pass, { ...changeOf(asked), names }, request.signal)));
}

async function removeAttributes(asked: Asked): Promise<Response> {
  const { attributes, pass, query, request } = asked;
  const facts = query.text("facts")?.split(",") ?? [];
  return jsonAnswer(readable(await attributes.remove(pass, { ...changeOf(asked), facts }, request.signal)));
}

async function regroupTraces(asked: Asked): Promise<Response> {
  const { attributes, pass, query, request } = asked;
  const pageToken = query.text("page_token") ?? "";
  return jsonAnswer(
    readable(await attributes.regroup(pass, { ...changeOf(asked), pageToken }, request.signal)),
  );
}

function changeOf({ query, request, corsOrigins }: Asked): {
  service: string;
  prefix: string;
  dryRun: boolean;
} {
  refuseForeignPage(request, corsOrigins);
  return {
    service: query.text("service") ?? "",
    prefix: query.text("prefix") ?? "",
    dryRun: query.text("dry_run") === "true",
  };
}
