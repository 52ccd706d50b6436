import { quote } from "../../core/errors.ts";
import { isOperator, operators } from "../../core/filter-text.ts";
import { refused } from "../../core/reasons.ts";
import type {
  FieldFilter as FilterMessage,
  Selection as SelectionMessage,
} from "../../gen/converge/ledger/v1/search_pb.ts";
import { wrongFilter } from "../../indexes/search/documents/check-selection.ts";
import type { ContextPart, FieldFilter, Selection } from "../../indexes/search/selection.ts";

/** A request without a selection is about all entries. Throws INVALID_ARGUMENT. */
export function selectionOf(message: SelectionMessage | undefined): Selection {
  const { contextId = "", prefix = "", text = "", filters = [], timeField = "" } = message ?? {};
  const { sinceNs = 0n, untilNs = 0n } = message ?? {};
  return {
    contexts: contextPartOf(contextId, prefix),
    text,
    filters: filters.map(filterOf),
    sinceNs: sinceNs === 0n ? undefined : sinceNs,
    untilNs: untilNs === 0n ? undefined : untilNs,
    timeField,
  };
}

export function filterOf({ field, values, comparison }: FilterMessage): FieldFilter {
  if (comparison === undefined) return { field, values };
  const { operator } = comparison;
  if (isOperator(operator) && values.length === 0) return { field, operator, values: comparison.values };
  const fault = values.length > 0 ? "both values and a comparison" : `the operator ${quote(operator)}`;
  const remedy = `give either values, or a comparison with one of ${operators.join(" ")}`;
  throw wrongFilter(`the filter on ${quote(field)} has ${fault}`, remedy);
}

/** Throws INVALID_ARGUMENT if both are given. */
export function contextPartOf(contextId: string, prefix: string): ContextPart {
  if (contextId === "") return { id: prefix, isPrefix: true };
  if (prefix === "") return { id: contextId, isPrefix: false };
  throw refused("PARAMETER_INVALID", "both a context and a prefix are given", {
    field: "prefix",
    value: prefix.slice(0, 64),
    remedy: "give one of them",
  });
}
