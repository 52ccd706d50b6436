/**
 * Every reason that an error can have, by its code. docs/api.md describes them; a test compares.
 *
 * @module
 */
import { type ErrorFacts, LedgerError } from "./errors.js";
export declare const reasons: {
    readonly INVALID_ARGUMENT: {
        readonly BACKUP_REQUEST_INVALID: "use `converge-ledger backup`";
        readonly BASE64_INVALID: null;
        readonly BATCH_EMPTY: "send at least one entry";
        readonly CHECKPOINT_MALFORMED: "fetch it again, and keep its bytes as they are";
        readonly CONTENT_ENCODING_WRONG: "send it without content-encoding; a file that is to stay packed has a content-type, such as application/gzip";
        readonly CONTENT_TYPE_WRONG: null;
        readonly CONTEXT_ID_RESERVED: "choose another name";
        readonly CURSOR_INVALID: "pass back what the server sent, or leave it out to start from the beginning";
        readonly ERASURE_RANGE_INVALID: null;
        readonly ERASURE_REASON_TOO_LONG: "give a short reason, such as the number of a request";
        readonly EVIDENCE_MALFORMED: "get the file again, and keep its bytes as they are";
        readonly EXPECTED_ROOT_INVALID: "write it as <entries>:<64 lower-case hexadecimal digits>";
        readonly FLAG_INVALID: null;
        readonly GOSSIP_ADVERTISE_INVALID: "write an address at which the other nodes reach this one";
        readonly GOSSIP_KEY_ID_INVALID: "name a key as ListGossipKeys does";
        readonly GOSSIP_KEY_LENGTH: null;
        readonly GOSSIP_MESSAGE_TOO_LARGE: "send less";
        readonly GROUP_METADATA_TOO_LONG: "say less about the member";
        readonly HEARTBEAT_OUT_OF_RANGE: "choose a value in that range, or 0 for none";
        readonly INVALID_UTF8: null;
        readonly JOIN_ADDRESSES_MISSING: null;
        readonly JOIN_ADDRESSES_TOO_MANY: null;
        readonly JOIN_ADDRESS_INVALID: null;
        readonly KEY_MISSING: "add ?key= to the address, with a word for what kind of entry this is, such as facts";
        readonly LIMIT_TOO_LARGE: null;
        readonly LINE_MALFORMED: null;
        readonly LOG_AMBIGUOUS: "leave context_id empty to ask for the log of logs, or node_log unset to ask for a context";
        readonly LOG_NAME_INVALID: "use A to Z, a to z, 0 to 9, dot, underscore, hyphen and slash only";
        readonly LOG_SEGMENT_INVALID: "use the last part of the log's origin: the percent-encoded context id, and @ with a generation";
        readonly MEMBER_NAME_MISSING: null;
        readonly MEMBER_NAME_TOO_LONG: null;
        readonly MEMBER_TAGS_TOO_LONG: "choose shorter names for the log and for the hosts of --grpc and --http";
        readonly MESSAGE_MALFORMED: null;
        readonly MESSAGE_TOO_MANY_PARTS: "send several smaller requests";
        readonly METADATA_NAME_RESERVED: "choose another name";
        readonly METADATA_TOO_MANY_PAIRS: "put the data into the payload";
        readonly NOTE_MALFORMED: "fetch it again, and keep its bytes as they are";
        readonly OPTIONS_MISSING: "send options, with context_id, in the first message";
        readonly OPTIONS_REPEATED: "send options in the first message only";
        readonly PAGE_TOKEN_INVALID: "send next_page_token of the page before, or none for the first page";
        readonly PARAMETER_INVALID: null;
        readonly PARAMETER_UNKNOWN: null;
        readonly PAYLOAD_MALFORMED: "send JSON, which has no NaN and no Infinity, or the content-type text/plain";
        readonly PEER_MESSAGE_INVALID: null;
        readonly PEER_ROWS_INVALID: "verify the context on the node that sent it";
        readonly POSITION_OUTSIDE_PREFIX: "send the positions that were told for this prefix";
        readonly PROFILE_UNAVAILABLE: null;
        readonly QUOTA_INVALID: null;
        readonly PROFILE_UNKNOWN: "use TREE_PROFILE_RFC6962 or TREE_PROFILE_SEED";
        readonly RECEIVED_LAMPORT_JUMP: "check that the sender's clock is a Lamport time and not a wall-clock time";
        readonly RECEIVED_LAMPORT_OUT_OF_RANGE: "send the Lamport time of an entry you received";
        readonly SCOPE_INVALID: "write read:, append:, load: or erase: and a context id or a prefix with * at its end, or operate, or grant";
        readonly SNAPSHOT_ROOT_MISMATCH: "do not trust this snapshot; take or transfer it again";
        readonly TILE_PATH_INVALID: "use tile/<level>/<index> or tile/entries/<index>, with .p/<width> for a partial one";
        readonly TOKEN_NAME_INVALID: "choose a short name, such as planner";
        readonly TREE_SIZE_OF_CHECKPOINT: "leave tree_size unset: the proof is for the size of the checkpoint";
        readonly VERIFIER_KEY_INVALID: "copy the whole line that the signer's `converge-ledger key` prints";
        readonly POLICY_INVALID: "correct it; https://c2sp.org/tlog-policy has the format";
        readonly TIMESTAMP_MALFORMED: null;
    };
    readonly UNAUTHENTICATED: {
        readonly CERTIFICATE_INVALID: "show a valid one from an authority of --tls-client-ca, or send a token";
        readonly CERTIFICATE_UNKNOWN: "add its subject to the file of --tls-client-scopes, or send a token";
        readonly JWT_INVALID: "get one for this ledger from its issuer";
        readonly TOKEN_EXPIRED: "get a new one";
        readonly TOKEN_MALFORMED: "copy the whole token again";
        readonly TOKEN_MISSING: "send the header Authorization: Bearer TOKEN; `converge-ledger token new` makes one";
        readonly TOKEN_REVOKED: "get a new one";
        readonly TOKEN_UNKNOWN: "check the address of the server, or get a new token";
    };
    readonly PERMISSION_DENIED: {
        readonly GRANT_EXCEEDED: null;
        readonly SCOPE_MISSING: "use a token that has it";
    };
    readonly NOT_FOUND: {
        readonly CONTEXT_NOT_FOUND: "check the id, or append its first entry";
        readonly ENTRY_UNKNOWN: "read /entries to see which entries there are";
        readonly GENERATION_GONE: null;
        readonly GENERATION_NOT_FOUND: "use the origin of the newest checkpoint";
        readonly GOSSIP_KEY_UNKNOWN: null;
        readonly GROUP_MEMBER_NOT_FOUND: "join before, or leave from_member_id out";
        readonly MEMBER_NOT_FOUND: "list the members";
        readonly TILE_NOT_SIGNED: "fetch a checkpoint, and only the tiles of its size";
        readonly TOKEN_NOT_FOUND: "list the tokens";
    };
    readonly ALREADY_EXISTS: {
        readonly CONTEXT_EXISTS: "load into another context_id, or leave fail_if_exists unset";
        readonly IDEMPOTENCY_KEY_REUSED: "use a fresh idempotency_key for other content";
    };
    readonly FAILED_PRECONDITION: {
        readonly ENTRY_ERASED: null;
        readonly ERASURE_NEEDS_UPGRADE: "upgrade all servers first";
        readonly ERASURE_RECORDS_STAY: "name other entries";
        readonly SNAPSHOT_ERASES: "load it with the right to erase that context";
        readonly BACKUP_NOT_TRUSTED: null;
        readonly BACKUP_OF_OTHER_LEDGER: "give --url the address of a server that the backup was taken from";
        readonly CHECKPOINTS_MISMATCH: null;
        readonly COPIES_MISSING: null;
        readonly GOSSIP_ADVERTISE_MISSING: "say with --gossip-advertise where the other nodes reach this one";
        readonly GOSSIP_KEY_NOT_EVERYWHERE: "add it first";
        readonly GOSSIP_KEY_PRIMARY: "use another key first";
        readonly GOSSIP_LEFT: "join again";
        readonly GOSSIP_NOT_ENCRYPTED: "start every node with --gossip-key-file";
        readonly GOSSIP_OFF: "start it with --gossip HOST:PORT";
        readonly HISTORY_DIFFERS: "load into another context_id";
        readonly HOST_NOT_ALLOWED: "start it with --allow-host and that name, or call it by a loopback address";
        readonly LEAVE_CANCELLED: "let it leave again if it is to";
        readonly MEMBER_NOT_DEAD: "stop it first, or make it leave";
        readonly NEW_GENERATION_FAILED: null;
        readonly NODE_KEYS_TOO_MANY: "retire the old ones with `converge-ledger keygen --retire` first";
        readonly ORIGIN_NOT_ALLOWED: "start the server with --cors-origin and that origin";
        readonly SETTINGS_DIFFER: "start the server with the settings of that cluster, which the outcome names";
        readonly SIGNATURE_INVALID: null;
        readonly TICKET_NEEDS_TOKEN: "send one that `converge-ledger token new` has made, in the Authorization header";
        readonly TOKENS_NEED_UPGRADE: "upgrade every server first";
        readonly TOO_FEW_HOLDERS: null;
        readonly NOT_COSIGNED_YET: "try again after the next round of the witnesses";
        readonly QUORUM_NOT_MET: null;
        readonly TIMESTAMP_INVALID: null;
        readonly WITNESSES_OFF: "start the server with --witness-policy or --timestamp-url";
    };
    readonly ABORTED: {
        readonly GROUP_MEMBER_REPLACED: "read one stream for each member";
        readonly HISTORY_REPLACED: null;
    };
    readonly OUT_OF_RANGE: {
        readonly LAMPORT_EXHAUSTED: "continue in a new context";
        readonly SEQUENCE_ABOVE_HEAD: null;
        readonly SEQUENCE_EXHAUSTED: "continue in a new context";
        readonly SEQUENCE_NOT_IN_TREE: null;
        readonly SIZE_OUT_OF_RANGE: null;
        readonly TIME_EXHAUSTED: "continue in a new context";
    };
    readonly RESOURCE_EXHAUSTED: {
        readonly ANSWER_TOO_LARGE: "set max_bytes and continue with resume_token, set limit, or stream with Watch or SnapshotStream";
        readonly BATCH_TOO_LARGE: "send several batches";
        readonly CONNECTION_STREAMS_FULL: "open another connection for further watches and other streams";
        readonly DISK_FULL: readonly ["retry when the operator has made space", 5000];
        readonly GOSSIP_KEYS_TOO_MANY: "remove a key that is no longer used";
        readonly GOSSIP_KEY_REQUESTS_TOO_MANY: readonly ["wait for them to end", 5000];
        readonly GROUPS_TOO_MANY: readonly ["join when others are empty", 1000];
        readonly GROUP_FULL: readonly ["join when others have left", 1000];
        readonly GROUP_MEMBER_TOO_SLOW: readonly ["join again with the same member_id, and read faster", 1000];
        readonly GROUP_NODE_TOO_SLOW: readonly ["announce them again", 1000];
        readonly GROUP_PAYLOAD_TOO_LARGE: "append it to the context, and send its sequence";
        readonly GROUP_STREAMS_TOO_MANY: readonly ["join at another node, or retry when others have ended", 1000];
        readonly PAYLOAD_TOO_LARGE: "split it, as put of the TypeScript client does, or store it elsewhere and append its address and hash";
        readonly PEER_BUSY: readonly [null, 100];
        readonly PEER_MESSAGE_TOO_LARGE: null;
        readonly QUOTA_EXCEEDED: "waiting does not help: ask the operator for a higher limit";
        readonly RATE_LIMITED: null;
        readonly ROSTER_FULL: "forget members that do not come back";
        readonly SNAPSHOT_TOO_LARGE: "use converge.ledger.v1.LedgerService/SnapshotStream";
        readonly TOKENS_TOO_MANY: "revoke those that are not used";
        readonly TOO_MANY_WATCHERS: readonly [null, 1000];
    };
    readonly UNAVAILABLE: {
        readonly ACCESS_UNKNOWN: readonly ["try again, at another node if there is one", 1000];
        readonly BACKUP_INCOMPLETE: "start the nodes of the cluster, or forget those that will not return";
        readonly ERASURE_UNFINISHED: readonly ["try again", 1000];
        readonly ANSWER_NOT_TAKEN: readonly ["call again, and read the answer as it comes; continue a watch after its last entry", 500];
        readonly BEING_COPIED: readonly ["try again: it takes entries once they are there", 1000];
        readonly COPY_DAMAGED: readonly ["try again", 500];
        readonly COPY_MOVED: readonly ["watch again from the last sequence", 100];
        readonly CREDENTIALS_CHANGED: readonly ["call again", 100];
        readonly DATA_DIRECTORY_COPIED: null;
        readonly DEPOSED: "try again";
        readonly FIRST_ATTEMPT_FAILED: readonly ["retry", 100];
        readonly GOSSIP_STOPPED: "try again when it is back";
        readonly GROUP_SESSION_OVER: readonly ["announce them again", 100];
        readonly HOME_UNREACHABLE: null;
        readonly ISSUER_UNREACHABLE: readonly ["try again; /readyz of the server says why", 2000];
        readonly KEYRING_INCOMPLETE: "repeat the command when they answer, or remove them from the cluster";
        readonly MIN_COPIES_NOT_REACHED: readonly ["try again with the same idempotency_key", 1000];
        readonly NODE_KEY_BUSY: "wait for them to end and try again";
        readonly NONE_JOINED: "check that the nodes there run with --gossip, with the same label and keys, and that UDP and TCP reach them";
        readonly NOT_HOME: "try again";
        readonly NOT_JOINED: readonly ["try again, at another node if there is one; /readyz of this one says whom it waits for", 1000];
        readonly NO_HOME: readonly [null, 1000];
        readonly OUTCOME_UNKNOWN: null;
        readonly OVERLOADED: null;
        readonly PEER_HISTORY_MOVED: "try again";
        readonly PEER_LOST: readonly [null, 100];
        readonly PEER_STARTING: readonly [null, 100];
        readonly REPLICATION_RESTARTING: readonly ["try again", 200];
        readonly SHUTTING_DOWN: readonly ["connect again and resume from your cursor", 1000];
        readonly STORAGE_FAILED: readonly ["tell the operator, and retry later", 5000];
        readonly STORAGE_RESTARTING: readonly ["retry", 100];
        readonly TOO_FEW_COPIES: readonly ["start the missing replicas, or try again", 1000];
        readonly WATCH_RESTARTED: readonly ["watch again from your cursor", 100];
    };
    readonly DEADLINE_EXCEEDED: {
        readonly DEADLINE_EXCEEDED: null;
        readonly PEER_TIMEOUT: null;
    };
    readonly UNIMPLEMENTED: {
        readonly FORWARD_UNKNOWN: "update it";
        readonly GRPC_ON_HTTP_PORT: null;
        readonly HTTP_METHOD_WRONG: null;
        readonly HTTP_VERSION_WRONG: "use HTTP/2";
        readonly PATH_UNKNOWN: null;
        readonly PEER_CALL_UNKNOWN: "update it";
        readonly STREAMING_OVER_GRPC_WEB: null;
    };
    readonly DATA_LOSS: {
        readonly BACKUP_DAMAGED: "put back an intact copy of the file, or back up to a new place";
        readonly CHECKPOINTS_FORK: null;
        readonly CONTEXT_NOT_LOGGED: "find the damage with verify";
        readonly ENTRY_DAMAGED: null;
        readonly ENTRY_MISSING: "restore the data directory from a copy";
        readonly OWN_COPY_DAMAGED: "try again when it has been repaired from another copy";
        readonly PEER_COPY_DAMAGED: "try again when it has been repaired from another copy";
        readonly PEER_ROOT_DIFFERS: "verify the context there";
        readonly SIGNED_HISTORY_CHANGED: null;
    };
    readonly INTERNAL: {
        readonly INTERNAL: null;
        readonly PEER_ANSWER_INVALID: null;
    };
    readonly CANCELLED: {
        readonly PEER_CANCELLED: null;
    };
};
type ByCode = typeof reasons;
export type Reason = {
    [Code in keyof ByCode]: keyof ByCode[Code];
}[keyof ByCode];
/** Returns the error of a reason. `facts` take the place of what the table says. */
export declare function refused(reason: Reason, message: string, facts?: Omit<ErrorFacts, "reason">, options?: ErrorOptions): LedgerError;
export {};
