/**
 * The calls of AttributeService.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type AttributeNames,
  namedIn,
  type NameTable,
  nameTableOf,
  needsRegrouping,
  rowsFor,
  rowsIn,
  type ServiceNames,
  serviceKeyOf,
} from "../../core/attribute-names.ts";
import { attributesCommand } from "../../core/attributes-command.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { checkContextId } from "../../core/validate.ts";
import * as wire from "../../gen/converge/ledger/v1/attributes_pb.ts";
import {
  checkedFacts,
  checkedNames,
  checkedService,
  isRowOf,
  type NameChange,
  type NamedService,
  withChange,
} from "../../readers/attribute-names/name-changes.ts";
import { sealedTextOf } from "../../readers/attribute-names/name-lines.ts";
import {
  nameMessagesOf,
  serviceMessageOf,
  serviceNamesOf,
} from "../../readers/attribute-names/name-messages.ts";
import type { NameRecords } from "../../readers/attribute-names/name-records.ts";
import { noPrices } from "../../readers/prices/pricer.ts";
import type { Pass } from "../../record/access/pass.ts";
import { onAll, onContext } from "../../record/access/scopes.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { ScanReader } from "../scan-reader.ts";
import type { ScanPool } from "../scan/scan-pool.ts";
import { previewOf } from "./preview.ts";
import { regroupPage } from "./regroup.ts";

export interface AttributeParts {
  readonly records: NameRecords;
  /** Unguarded. */
  readonly ledger: LedgerApi;
  readonly scans: ScanPool;
  readonly clock: Pick<Clock, "nowNs">;
}

type Given<Request> = Omit<Request, "$typeName" | "names">;
type GivenNames = readonly Pick<wire.AttributeName, "fact" | "attribute">[];
type Changed = Pick<wire.SetAttributesResponse, "service" | "preview">;

const lookUpLanes = 8;

/** Methods reject with LedgerError. */
export class Attributes {
  readonly #parts: AttributeParts;

  constructor(parts: AttributeParts) {
    this.#parts = parts;
  }

  /** All names would tell a tenant the services of the others, so without a context the call needs `operate`. */
  async list(pass: Pass, contextId: string): Promise<wire.ListAttributesResponse> {
    if (contextId !== "") checkContextId(contextId);
    pass.demand(contextId === "" ? onAll("operate") : onContext("read", contextId));
    const { records } = this.#parts;
    const rows =
      contextId === ""
        ? rowsIn((await records.read()).table)
        : await this.#rowsOfContext(await records.load(), contextId);
    const key = ({ service, prefix }: ServiceNames): string => `${service}\0${prefix}`;
    const services = rows.toSorted((one, other) => (key(one) < key(other) ? -1 : 1)).map(serviceMessageOf);
    return create(wire.ListAttributesResponseSchema, { services });
  }

  async set(
    pass: Pass,
    request: Given<wire.SetAttributesRequest> & { readonly names: GivenNames },
    signal: AbortSignal,
  ): Promise<wire.SetAttributesResponse> {
    pass.demand(onAll("operate"));
    const change = { ...checkedService(request), action: "set", names: namesIn(request.names) } as const;
    return create(wire.SetAttributesResponseSchema, await this.#change(pass, change, request.dryRun, signal));
  }

  async remove(
    pass: Pass,
    request: Given<wire.RemoveAttributesRequest>,
    signal: AbortSignal,
  ): Promise<wire.RemoveAttributesResponse> {
    pass.demand(onAll("operate"));
    const change = {
      ...checkedService(request),
      action: "remove",
      facts: checkedFacts(request.facts),
    } as const;
    const row = rowOf((await this.#parts.records.read()).table, change);
    const removed = namedIn(row.names).filter(([fact]) => change.facts.includes(fact));
    const changed =
      removed.length === 0
        ? { service: serviceMessageOf(row) }
        : await this.#change(pass, change, request.dryRun, signal);
    return create(wire.RemoveAttributesResponseSchema, {
      ...changed,
      removed: nameMessagesOf(Object.fromEntries(removed)),
    });
  }

  async regroup(
    pass: Pass,
    request: Given<wire.RegroupTracesRequest>,
    signal: AbortSignal,
  ): Promise<wire.RegroupTracesResponse> {
    pass.demand(onAll("operate"));
    const { records, ledger, scans } = this.#parts;
    const target = checkedService(request);
    const { table } = await records.read();
    const { names, groupings } = rowOf(table, target);
    const other = table.byService.get(serviceKeyOf(target.service))?.find(needsRegrouping);
    if (groupings.length === 0 && other !== undefined) {
      const remedy = `run: ${attributesCommand("regroup", { service: other.service, prefix: other.prefix })}`;
      const text = `the conversations of ${quote(target.service)} were named with another prefix`;
      throw refused("PARAMETER_INVALID", text, { field: "prefix", value: target.prefix, remedy });
    }
    const { conversation = "" } = names;
    const { author } = pass.caller;
    const change = { ...target, action: "regroup", conversation } as const;
    const regrouped = regroupedTable(rowsIn(table), target);
    using slot = scans.open(pass.caller, signal);
    const attributeNames = { load: () => Promise.resolve(regrouped) };
    const regrouping = {
      ...target,
      ledger,
      slot,
      attributeNames,
      conversation,
      author,
      isDryRun: request.dryRun,
    };
    const page = await regroupPage(regrouping, request.pageToken);
    if (page.nextPageToken === "" && !request.dryRun && needsRegrouping({ groupings }))
      await records.add(change, author);
    return page;
  }

  /** Only a caller who knows the names gets their seal, so it needs no scope. */
  async seal(
    pass: Pass,
    { services, contextIds }: wire.SealAttributesRequest,
  ): Promise<wire.SealAttributesResponse> {
    pass.demand("caller");
    const { records, ledger } = this.#parts;
    const table = await records.load();
    const rows = services.slice(0, limits.namedServicesMax).map(serviceNamesOf);
    const isCurrent = (row: ServiceNames): boolean =>
      table.byService.get(serviceKeyOf(row.service))?.some((each) => Bun.deepEquals(each, row)) === true;
    if (rows.length < services.length || !rows.every(isCurrent))
      throw refused(
        "PARAMETER_INVALID",
        "these are not the ledger's attribute names: they may have changed",
        {
          field: "services",
          remedy: "read the conversation again",
        },
      );
    const { note, keys } = await ledger.integrity.sealExtract(sealedTextOf(rows, contextIds));
    return create(wire.SealAttributesResponseSchema, { seal: note, verifierKeys: [...keys] });
  }

  async #change(pass: Pass, change: NameChange, isDryRun: boolean, signal: AbortSignal): Promise<Changed> {
    const { records, scans, clock } = this.#parts;
    const { table } = await records.read();
    const rows = withChange(rowsIn(table), change, clock.nowNs());
    const row = rowOf(nameTableOf(rows), change);
    checkRoom(rows, row);
    if (!isDryRun) {
      // Each change has all conversations of the service read again.
      const isNew = !Bun.deepEquals(row, rowOf(table, change));
      return {
        service: serviceMessageOf(isNew ? rowOf(await records.add(change, pass.caller.author), change) : row),
      };
    }
    using reader = new ScanReader({
      pool: scans,
      ledger: pass.ledger,
      prices: noPrices,
      holder: pass.caller,
      signal,
    });
    const names = change.action === "set" ? change.names : {};
    const preview = await previewOf(reader, {
      ...change,
      names,
      before: table,
      after: regroupedTable(rows, change),
    });
    return { service: serviceMessageOf(row), preview };
  }

  /** Of a trace: the rows of all services that have sent a trace to its prefix. */
  async #rowsOfContext(table: NameTable, contextId: string): Promise<ServiceNames[]> {
    const prefix = tracePrefixOf(contextId);
    const keys = [...table.byService.keys()];
    const hasRecords = async (key: string): Promise<boolean> => {
      if (prefix === undefined && !`${contextId}/`.includes(`/${key}/`)) return false;
      const listId = prefix === undefined ? contextId : prefix + key;
      const range = { contextId: listId, limit: 1, newestFirst: true, maxBytes: limits.readPageBytes };
      return (await this.#parts.ledger.get({ ...getDefaults, ...range })).latestSequence > 0;
    };
    const found = await inLanes(keys, lookUpLanes, hasRecords);
    return keys.flatMap((key, at) => (found[at] === true ? rowsFor(table, key, contextId) : []));
  }
}

function namesIn(given: GivenNames): AttributeNames {
  return checkedNames(
    Object.fromEntries(given.map(({ fact, attribute }) => [checkedFacts([fact])[0], attribute])),
  );
}

function rowOf({ byService }: NameTable, { service, prefix }: NamedService): ServiceNames {
  const row = byService.get(serviceKeyOf(service))?.find((each) => isRowOf({ service, prefix }, each));
  return row ?? { service, prefix, names: {}, groupings: [] };
}

function regroupedTable(rows: readonly ServiceNames[], { service, prefix }: NamedService): NameTable {
  const { conversation = "" } = rowOf(nameTableOf(rows), { service, prefix }).names;
  return nameTableOf(withChange(rows, { service, prefix, action: "regroup", conversation }, 0n));
}

function checkRoom(rows: readonly ServiceNames[], row: ServiceNames): void {
  const facts = { field: "service", value: row.service };
  if (rows.length > limits.namedServicesMax) {
    const limit = limits.namedServicesMax;
    const remedy = "remove those of another service first";
    throw refused("PARAMETER_INVALID", `a ledger keeps the attribute names of at most ${limit} services`, {
      ...facts,
      limit,
      remedy,
    });
  }
  if (row.groupings.length > limits.groupingsMax) {
    const limit = limits.groupingsMax;
    const remedy = `first run: ${attributesCommand("regroup", { service: row.service, prefix: row.prefix })}`;
    throw refused("PARAMETER_INVALID", `the attribute of its conversations has changed ${limit} times`, {
      ...facts,
      limit,
      remedy,
    });
  }
}
