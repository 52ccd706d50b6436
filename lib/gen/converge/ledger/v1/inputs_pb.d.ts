import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { MessagePlace } from "./feedback_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/inputs.proto.
 */
export declare const file_converge_ledger_v1_inputs: GenFile;
/**
 * Why the request of a call cannot be shown.
 *
 * @generated from message converge.ledger.v1.MissingInput
 */
export type MissingInput = Message<"converge.ledger.v1.MissingInput"> & {
    /**
     * not-stored (a format without requests), no-content (a span without messages), erased, withheld or no-call.
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * @generated from field: string cause = 2;
     */
    cause: string;
    /**
     * Empty if there is none.
     *
     * @generated from field: string remedy = 3;
     */
    remedy: string;
};
/**
 * Describes the message converge.ledger.v1.MissingInput.
 * Use `create(MissingInputSchema)` to create a new message.
 */
export declare const MissingInputSchema: GenMessage<MissingInput>;
/**
 * @generated from message converge.ledger.v1.InputParameter
 */
export type InputParameter = Message<"converge.ledger.v1.InputParameter"> & {
    /**
     * temperature, max_tokens, top_p and other common ones have OpenAI's names. Others have those of the record.
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * As JSON.
     *
     * @generated from field: string value = 2;
     */
    value: string;
};
/**
 * Describes the message converge.ledger.v1.InputParameter.
 * Use `create(InputParameterSchema)` to create a new message.
 */
export declare const InputParameterSchema: GenMessage<InputParameter>;
/**
 * @generated from message converge.ledger.v1.InputDocument
 */
export type InputDocument = Message<"converge.ledger.v1.InputDocument"> & {
    /**
     * Its title, file or id; empty if it has none.
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: optional double score = 2;
     */
    score?: number | undefined;
    /**
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * The retrieval that has found it.
     *
     * @generated from field: converge.ledger.v1.MessagePlace retrieval = 4;
     */
    retrieval?: MessagePlace | undefined;
    /**
     * True if the request has the beginning of its text. Otherwise the application has dropped or reworded it.
     *
     * @generated from field: bool in_request = 5;
     */
    inRequest: boolean;
};
/**
 * Describes the message converge.ledger.v1.InputDocument.
 * Use `create(InputDocumentSchema)` to create a new message.
 */
export declare const InputDocumentSchema: GenMessage<InputDocument>;
/**
 * @generated from message converge.ledger.v1.InputTool
 */
export type InputTool = Message<"converge.ledger.v1.InputTool"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: string description = 2;
     */
    description: string;
    /**
     * Of its arguments, as JSON; empty if the record has none.
     *
     * @generated from field: string schema = 3;
     */
    schema: string;
};
/**
 * Describes the message converge.ledger.v1.InputTool.
 * Use `create(InputToolSchema)` to create a new message.
 */
export declare const InputToolSchema: GenMessage<InputTool>;
/**
 * One term of an estimated cost.
 *
 * @generated from message converge.ledger.v1.CostTerm
 */
export type CostTerm = Message<"converge.ledger.v1.CostTerm"> & {
    /**
     * input, cached, cache write, output and so on.
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * Tokens, or web searches or requests.
     *
     * @generated from field: uint32 count = 2;
     */
    count: number;
    /**
     * US dollars for a million.
     *
     * @generated from field: double rate = 3;
     */
    rate: number;
};
/**
 * Describes the message converge.ledger.v1.CostTerm.
 * Use `create(CostTermSchema)` to create a new message.
 */
export declare const CostTermSchema: GenMessage<CostTerm>;
/**
 * The differences from the call before of the same agent. Only facts that both records have are compared.
 *
 * @generated from message converge.ledger.v1.InputChanges
 */
export type InputChanges = Message<"converge.ledger.v1.InputChanges"> & {
    /**
     * The answer of that call.
     *
     * @generated from field: converge.ledger.v1.MessagePlace previous = 1;
     */
    previous?: MessagePlace | undefined;
    /**
     * All lines of both instructions, in order. Empty if they are equal.
     *
     * @generated from field: repeated converge.ledger.v1.DifferenceLine instructions = 2;
     */
    instructions: DifferenceLine[];
    /**
     * The model, the parameters and the labels release and prompt, where they differ.
     *
     * @generated from field: repeated converge.ledger.v1.ChangedValue values = 3;
     */
    values: ChangedValue[];
    /**
     * @generated from field: repeated string added_tools = 4;
     */
    addedTools: string[];
    /**
     * @generated from field: repeated string removed_tools = 5;
     */
    removedTools: string[];
    /**
     * Those with another description or schema.
     *
     * @generated from field: repeated string changed_tools = 6;
     */
    changedTools: string[];
    /**
     * True if nothing has changed within the answer's own turn, and previous is the agent's last call before that turn.
     *
     * @generated from field: bool since_earlier_turn = 7;
     */
    sinceEarlierTurn: boolean;
    /**
     * True if the chat itself shows no changes, and previous is the agent's last call of another release, usually in another chat.
     *
     * @generated from field: bool since_earlier_release = 8;
     */
    sinceEarlierRelease: boolean;
};
/**
 * Describes the message converge.ledger.v1.InputChanges.
 * Use `create(InputChangesSchema)` to create a new message.
 */
export declare const InputChangesSchema: GenMessage<InputChanges>;
/**
 * @generated from message converge.ledger.v1.DifferenceLine
 */
export type DifferenceLine = Message<"converge.ledger.v1.DifferenceLine"> & {
    /**
     * same, added or removed.
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * @generated from field: string text = 2;
     */
    text: string;
};
/**
 * Describes the message converge.ledger.v1.DifferenceLine.
 * Use `create(DifferenceLineSchema)` to create a new message.
 */
export declare const DifferenceLineSchema: GenMessage<DifferenceLine>;
/**
 * @generated from message converge.ledger.v1.ChangedValue
 */
export type ChangedValue = Message<"converge.ledger.v1.ChangedValue"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * Empty if that call had none.
     *
     * @generated from field: string before = 2;
     */
    before: string;
    /**
     * @generated from field: string after = 3;
     */
    after: string;
};
/**
 * Describes the message converge.ledger.v1.ChangedValue.
 * Use `create(ChangedValueSchema)` to create a new message.
 */
export declare const ChangedValueSchema: GenMessage<ChangedValue>;
/**
 * The earlier messages of the chat, compared with the request.
 *
 * @generated from message converge.ledger.v1.InputHistory
 */
export type InputHistory = Message<"converge.ledger.v1.InputHistory"> & {
    /**
     * The number of the questions and answers before this answer, and of those that the request lacks.
     *
     * @generated from field: uint32 messages = 1;
     */
    messages: number;
    /**
     * @generated from field: uint32 unsent_count = 2;
     */
    unsentCount: number;
    /**
     * The first 200 of those.
     *
     * @generated from field: repeated converge.ledger.v1.UnsentMessage unsent = 3;
     */
    unsent: UnsentMessage[];
    /**
     * True if they are the first of the chat.
     *
     * @generated from field: bool unsent_are_first = 4;
     */
    unsentAreFirst: boolean;
    /**
     * Why nothing was compared, such as a provider that holds the history. Usually empty.
     *
     * @generated from field: string unknown = 5;
     */
    unknown: string;
};
/**
 * Describes the message converge.ledger.v1.InputHistory.
 * Use `create(InputHistorySchema)` to create a new message.
 */
export declare const InputHistorySchema: GenMessage<InputHistory>;
/**
 * @generated from message converge.ledger.v1.UnsentMessage
 */
export type UnsentMessage = Message<"converge.ledger.v1.UnsentMessage"> & {
    /**
     * @generated from field: converge.ledger.v1.MessagePlace message = 1;
     */
    message?: MessagePlace | undefined;
    /**
     * @generated from field: string role = 2;
     */
    role: string;
    /**
     * The beginning of its text.
     *
     * @generated from field: string excerpt = 3;
     */
    excerpt: string;
};
/**
 * Describes the message converge.ledger.v1.UnsentMessage.
 * Use `create(UnsentMessageSchema)` to create a new message.
 */
export declare const UnsentMessageSchema: GenMessage<UnsentMessage>;
