import type { Client } from "@connectrpc/connect";
import type { NamedFact } from "../core/attribute-names.ts";
import type * as wire from "../gen/converge/ledger/v1/attributes_pb.ts";
import { readable, type Readable } from "./conversations.ts";
import type { CallOptions, SendCall } from "./call.ts";

export type ServiceAttributes = Readable<wire.ServiceAttributes>;
export type AttributePreview = Readable<wire.AttributePreview>;
export type ChangedAttributes = Readable<wire.SetAttributesResponse>;
export type RemovedAttributes = Readable<wire.RemoveAttributesResponse>;
export type RegroupedTraces = Omit<Readable<wire.RegroupTracesResponse>, "nextPageToken">;

/** By fact: the name of an attribute. That of `conversation` may combine several, as `A+B`. */
export type NewAttributes = Readonly<Partial<Record<NamedFact, string | undefined>>>;

export interface AttributeOptions extends CallOptions {
  /** Only for the traces under this prefix, such as `acme/otel/`. By default for all. */
  readonly prefix?: string | undefined;
  /** Changes nothing. `set` and `remove` then return a preview. */
  readonly dryRun?: boolean | undefined;
}

export interface RegroupOptions extends AttributeOptions {
  /** Awaited after each of the server's pages, with the number of traces so far. */
  readonly onProgress?: ((traces: number) => unknown) | undefined;
}

/** `service` is a `service.name`. */
export interface AttributeCalls {
  /** Needs the scope `operate`, like the next three. */
  list(options?: CallOptions): Promise<ServiceAttributes[]>;
  /** Keeps the service's names for other facts. They apply to stored spans too, but stored traces keep their conversations. */
  set(service: string, names: NewAttributes, options?: AttributeOptions): Promise<ChangedAttributes>;
  /** Removes the names of `facts`, or all. */
  remove(
    service: string,
    options?: AttributeOptions & { readonly facts?: readonly string[] | undefined },
  ): Promise<RemovedAttributes>;
  /** Moves the stored traces to the conversations that the names give. After an interruption, call it again. */
  regroup(service: string, options?: RegroupOptions): Promise<RegroupedTraces>;
  /** For evidence: returns the messages with the names that reading a context may need. Takes the scope to read it. */
  ofContext(contextId: string, options?: CallOptions): Promise<wire.ServiceAttributes[]>;
  /** For evidence: has the server sign some of those messages for the contexts of one file. */
  seal(
    services: readonly wire.ServiceAttributes[],
    contextIds: readonly string[],
    options?: CallOptions,
  ): Promise<wire.SealAttributesResponse>;
}

export function attributeCalls(
  service: Client<typeof wire.AttributeService>,
  call: SendCall,
): AttributeCalls {
  return {
    async list({ signal } = {}) {
      return readable((await call(signal, (how) => service.listAttributes({}, how))).services);
    },
    async set(name, given, { prefix = "", dryRun = false, signal } = {}) {
      const names = Object.entries(given).flatMap(([fact, attribute]) =>
        attribute === undefined ? [] : [{ fact, attribute }],
      );
      return readable(
        await call(signal, (how) => service.setAttributes({ service: name, prefix, names, dryRun }, how)),
      );
    },
    async remove(name, { prefix = "", facts = [], dryRun = false, signal } = {}) {
      const request = { service: name, prefix, facts: [...facts], dryRun };
      return readable(await call(signal, (how) => service.removeAttributes(request, how)));
    },
    async regroup(name, { prefix = "", dryRun = false, onProgress, signal } = {}) {
      const all = { traces: 0, unnamed: 0, pointers: 0, gaps: [] as string[] };
      let pageToken = "";
      do {
        const request = { service: name, prefix, dryRun, pageToken };
        const page = await call(signal, (how) => service.regroupTraces(request, how));
        for (const count of ["traces", "unnamed", "pointers"] as const) all[count] += page[count];
        all.gaps.push(...page.gaps);
        pageToken = page.nextPageToken;
        await onProgress?.(all.traces);
      } while (pageToken !== "");
      return all;
    },
    async ofContext(contextId, { signal } = {}) {
      return (await call(signal, (how) => service.listAttributes({ contextId }, how))).services;
    },
    seal: (services, contextIds, { signal } = {}) =>
      call(signal, (how) =>
        service.sealAttributes({ services: [...services], contextIds: [...contextIds] }, how),
      ),
  };
}
