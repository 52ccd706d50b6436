/**
 * The operator's own names for the attributes of a service's spans, and the ones that apply to a record.
 *
 * @module
 */
/** By fact: the value of its attribute. Flags, parameters and the manual follow this table. */
export declare const namedFacts: {
    readonly user: "the id of the person";
    readonly conversation: "the id of the conversation; A+B combines several attributes";
    readonly question: "the user's words";
    readonly answer: "the text that the user got";
    readonly model: "the model of a call";
    readonly prompt: "the input of a model's call, as a text or as messages";
    readonly completion: "the output of a model's call";
    readonly inputTokens: "the input tokens of a call";
    readonly outputTokens: "the output tokens of a call";
    readonly cachedTokens: "the input tokens that were read from the cache";
    readonly cacheWriteTokens: "the input tokens that were written to the cache";
    readonly reasoningTokens: "the output tokens that were spent on reasoning";
    readonly tokens: "a provider's usage object, with all counts of a call";
    readonly cost: "the cost of a call in US dollars";
    readonly tool: "the name of the tool that a span runs";
    readonly toolArguments: "the arguments of that tool";
    readonly toolResult: "the result of that tool";
};
export type NamedFact = keyof typeof namedFacts;
export declare const namedFactList: readonly NamedFact[];
/** By fact: the name of an attribute, which may go on with a path into its JSON. */
export type AttributeNames = Readonly<Partial<Record<NamedFact, string>>>;
export interface Grouping {
    /** Applies to the records that were stored from this time until the next grouping. */
    readonly fromNs: bigint;
    /** As in `AttributeNames`. Empty for the built-in attributes. */
    readonly conversation: string;
}
export interface ServiceNames {
    /** Its `service.name`. */
    readonly service: string;
    /** The prefix under which its traces are stored. Empty for any. */
    readonly prefix: string;
    readonly names: AttributeNames;
    /** Oldest first. A stored trace keeps its conversation until it is regrouped, because only pointers lead from there to the trace. */
    readonly groupings: readonly Grouping[];
}
/** Survives a structured clone. */
export interface NameTable {
    /** The sequence of the last change; 0 without any, and outside a server. */
    readonly version: number;
    /** By the service's part of a context id. A row with a prefix comes after one without. */
    readonly byService: ReadonlyMap<string, readonly ServiceNames[]>;
}
export declare const noNames: NameTable;
export declare function nameTableOf(rows: readonly ServiceNames[], version?: number): NameTable;
export declare function rowsIn({ byService }: NameTable): ServiceNames[];
/** Returns undefined for none. */
export declare function distinctRows(rows: readonly ServiceNames[]): ServiceNames[] | undefined;
/** Takes the value of `service.name`. */
export declare function serviceKeyOf(service: unknown): string;
/** Returns the rows for the records that a service has in a context: a trace, or its own, or that of one of its conversations. */
export declare function rowsFor(table: NameTable, serviceKey: string, contextId: string): ServiceNames[];
/** Without `storedAtNs`, the record is arriving now. */
export declare function namesAt(rows: readonly ServiceNames[], storedAtNs?: bigint): AttributeNames;
/** Tells if stored traces may be in other conversations than the names give. */
export declare function needsRegrouping({ groupings }: Pick<ServiceNames, "groupings">): boolean;
export declare function attributesOfConversation(conversation: string): string[];
/** Different values never give the same id. */
export declare function combinedId(values: readonly string[]): string;
/** The reverse of {@link combinedId}. Returns undefined unless the id has so many values. */
export declare function valuesOfId(id: string, count: number): string[] | undefined;
/** Returns a fact in another spelling, such as `input-tokens`. */
export declare function spelledFact(fact: string, separator: "-" | "_" | " "): string;
/** Returns the facts that have a name, in the order of the table. */
export declare function namedIn(names: Partial<Record<NamedFact, string | undefined>>): [NamedFact, string][];
