import type { Client } from "@connectrpc/connect";
import type { NamedFact } from "../core/attribute-names.js";
import type * as wire from "../gen/converge/ledger/v1/attributes_pb.js";
import { type Readable } from "./conversations.js";
import type { CallOptions, SendCall } from "./call.js";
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
    remove(service: string, options?: AttributeOptions & {
        readonly facts?: readonly string[] | undefined;
    }): Promise<RemovedAttributes>;
    /** Moves the stored traces to the conversations that the names give. After an interruption, call it again. */
    regroup(service: string, options?: RegroupOptions): Promise<RegroupedTraces>;
    /** For evidence: returns the messages with the names that reading a context may need. Takes the scope to read it. */
    ofContext(contextId: string, options?: CallOptions): Promise<wire.ServiceAttributes[]>;
    /** For evidence: has the server sign some of those messages for the contexts of one file. */
    seal(services: readonly wire.ServiceAttributes[], contextIds: readonly string[], options?: CallOptions): Promise<wire.SealAttributesResponse>;
}
export declare function attributeCalls(service: Client<typeof wire.AttributeService>, call: SendCall): AttributeCalls;
