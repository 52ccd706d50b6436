/**
 * What docs/reference/errors.md says about each reason.
 *
 * @module
 */

import type { ErrorCode } from "../../src/core/errors.ts";
import type { reasons } from "../../src/core/reasons.ts";

type WithRemedy = readonly [meaning: string, remedy: string];

/** A meaning alone is enough only if core/reasons.ts gives the error a remedy. */
type TextOf<Remedy> = Remedy extends string | readonly [string, number] ? string | WithRemedy : WithRemedy;

type Table = typeof reasons;

const inMessage = "correct what the message names";
const seeDamage = "see [Damage](../operations/troubleshooting.md#damage)";
const automatic = "the nodes retry automatically";

/** The reasons of core/reasons.ts. */
export const reasonTexts: {
  readonly [Code in keyof Table]: { readonly [Name in keyof Table[Code]]: TextOf<Table[Code][Name]> };
} = {
  INVALID_ARGUMENT: {
    BACKUP_REQUEST_INVALID:
      "the report of a verified backup has a time in the future, or a hash of the wrong length",
    BASE64_INVALID: [
      "a field of bytes in a JSON request is not base64",
      "encode it as base64, also if it is text",
    ],
    BATCH_EMPTY: "a batch has no entries",
    CAUSES_TOO_MANY:
      "the [causes](../guide/causes.md) of an entry exceed [their limit](api-limits.md#entries)",
    CAUSE_INVALID: "a cause is not a valid reference to an entry",
    CAUSE_UNKNOWN: "a cause does not exist, or the caller may not read it",
    CHAIN_TOO_LARGE: "the [evidence of a chain](../guide/proofs.md#an-entry-with-its-causes) exceeds a limit",
    CHECKPOINT_MALFORMED: "a checkpoint cannot be parsed",
    CONSUMER_INVALID: [
      "a field of a [consumer](../guide/consumers.md) is missing, reserved or too long, or has a control character",
      "correct `field`",
    ],
    CONTENT_ENCODING_WRONG: [
      "the route does not accept the body's `content-encoding`",
      "send it without that header; OTLP also accepts gzip",
    ],
    CONTENT_TYPE_WRONG: [
      "the route does not accept the body's `content-type`",
      "send a type that the message names",
    ],
    CONTEXT_ID_RESERVED: "the id is `.` or `..`, or names one of the ledger's own contexts",
    COSIGNING_AMBIGUOUS: "`unwitnessed` and `cosign_context` are both set",
    CURSOR_INVALID: "a cursor or resume token is malformed, or conflicts with another field",
    ERASURE_RANGE_INVALID: [
      "the range to erase is missing, begins at 0, ends before it begins, or conflicts with `whole`",
      "give either `whole` or a range of sequences from 1",
    ],
    ERASURE_REASON_TOO_LONG: "the reason of an erasure exceeds `limit` bytes",
    ERASURE_SUBJECT_INVALID: [
      "the user or prefix to erase is missing or empty, or the id is not that of a conversation",
      "give a user, or an id from the list of conversations",
    ],
    EVIDENCE_MALFORMED: "an evidence file cannot be parsed",
    EXPECTED_ROOT_INVALID: "`expected_root` of a load is malformed",
    FLAG_INVALID: [
      "a flag in the address of a watch is neither true nor false, or conflicts with another",
      "correct `field`, or leave it out",
    ],
    GOSSIP_ADVERTISE_INVALID: "at startup: `--gossip-advertise` is unusable",
    GOSSIP_KEY_ID_INVALID: "the id of a gossip key is not 16 lower-case hexadecimal digits",
    GOSSIP_KEY_LENGTH: ["a gossip key does not have 16, 24 or 32 bytes", "send 32 random bytes"],
    GOSSIP_MESSAGE_TOO_LARGE: "a gossip message exceeds `limit` bytes",
    GROUP_METADATA_TOO_LONG: "the metadata of a group member has too many pairs or bytes",
    HEARTBEAT_OUT_OF_RANGE: "`heartbeat_ms` is outside the range that the message names",
    INVALID_UTF8: [
      "a text is not valid Unicode, or a query is not percent-encoded UTF-8",
      "send UTF-8, and encode a query as `encodeURIComponent` does",
    ],
    JOIN_ADDRESSES_MISSING: ["a Join names no address", "give the gossip address of a node"],
    JOIN_ADDRESSES_TOO_MANY: ["a Join names more than `limit` addresses", "name fewer"],
    JOIN_ADDRESS_INVALID: ["an address to join is malformed", "write `HOST` or `HOST:PORT`"],
    KEY_MISSING: ["an entry has no key", "set `key`; over plain HTTP, add `?key=` to the address"],
    LIMIT_TOO_LARGE: [
      "`field` asks for more items than one answer may have",
      "ask for at most `limit`, and read page by page",
    ],
    LINE_MALFORMED: ["a line of a JSON Lines body is not a valid entry, or is nested too deeply", inMessage],
    LOG_AMBIGUOUS: "`context_id` and `node_log` are both set",
    LOG_NAME_INVALID: "a log name is empty or too long, or has a forbidden character",
    LOG_SEGMENT_INVALID: "a path below `/tlog/` does not name a log",
    MEMBER_NAME_MISSING: [
      "the request names no member of the cluster",
      "give a name from the list of members",
    ],
    MEMBER_NAME_TOO_LONG: [
      "the name of a member exceeds `limit` bytes",
      "give a name from the list of members",
    ],
    MEMBER_TAGS_TOO_LONG: "at startup: the node's description for other nodes exceeds `limit` bytes",
    MESSAGE_MALFORMED: ["the request cannot be decoded, or is nested too deeply", inMessage],
    MESSAGE_TOO_MANY_PARTS: "the request has [too many items or values](api-limits.md#requests-and-answers)",
    METADATA_NAME_RESERVED: "a metadata name begins with `converge-ledger/`",
    METADATA_TOO_MANY_PAIRS: "the metadata has more than `limit` pairs",
    NOTE_MALFORMED: "a signed note, such as a checkpoint with its signatures, cannot be parsed",
    OPTIONS_MISSING: "the first message of a LoadStream has no options",
    OPTIONS_REPEATED: "a later message of a LoadStream has options",
    PAGE_TOKEN_INVALID: "the page token is malformed, or belongs to another request",
    NOT_AN_ANSWER: "an input is asked for a message that no model has given",
    PARAMETER_INVALID: ["a parameter has a wrong value, or conflicts with another", "correct `field`"],
    PARAMETER_UNKNOWN: ["a plain HTTP route has no such parameter", "use one that the message names"],
    PAYLOAD_MALFORMED: "the body is not JSON in UTF-8, although its `content-type` says so",
    PEER_MESSAGE_INVALID: ["a message from another node is malformed", "read the log of that node"],
    PEER_ROWS_INVALID: "an entry from another node has failed its checks",
    POLICY_INVALID: [
      "a witness policy is malformed, or would accept two histories at once",
      "correct it; see [tlog-policy](https://c2sp.org/tlog-policy)",
    ],
    POSITION_OUTSIDE_PREFIX: "a position or cursor belongs to another prefix",
    PROFILE_UNAVAILABLE: [
      "`TREE_PROFILE_SEED` is combined with an option that it does not support",
      "leave that option unset, or use `TREE_PROFILE_RFC6962`",
    ],
    PROFILE_UNKNOWN: "there is no such tree profile",
    QUOTA_INVALID: ["a limit for a tenant is malformed", "see [Rules](../operations/limits.md#rules)"],
    RECEIVED_LAMPORT_JUMP: "`received_lamport` is [too far above](api-limits.md#entries) the context's clock",
    RECEIVED_LAMPORT_OUT_OF_RANGE: "`received_lamport` is negative or above `limit`",
    SCOPE_INVALID: [
      "a scope is malformed, or a new token has no scopes or too many",
      "see [Scopes](../operations/security.md#scopes)",
    ],
    SNAPSHOT_ROOT_MISMATCH: "the entries of a snapshot do not match its root, or `expected_root`",
    SOURCES_OVERLAP: [
      "a conversation is both stored and traced, so a count may include steps twice",
      "group or filter by `step.source`",
    ],
    TILE_PATH_INVALID: "a path below `/tlog/` does not name a tile",
    TIMESTAMP_MALFORMED: [
      "an RFC 3161 timestamp cannot be parsed",
      "get the evidence again, or check `--timestamp-url`",
    ],
    TOKEN_NAME_INVALID: "the name of a new token is empty or too long, or has a control character",
    TREE_SIZE_OF_CHECKPOINT: "`tree_size` and `checkpoint` are both set",
    VECTOR_INVALID: [
      "the vector of a search is invalid, or the search is by words alone",
      "correct `field`, or leave the vector out",
    ],
    VERIFIER_KEY_INVALID: "a verifier key is malformed",
  },
  UNAUTHENTICATED: {
    CERTIFICATE_INVALID: "the client certificate is not accepted",
    CERTIFICATE_UNKNOWN: "the client certificate has no scopes",
    JWT_INVALID: "an OpenID Connect token is not accepted; the message says why",
    TOKEN_EXPIRED: "the token has expired",
    TOKEN_MALFORMED: "the credential does not have the form of a token or ticket",
    TOKEN_MISSING: "the call needs a token",
    TOKEN_REVOKED: "the token is revoked, or the session was signed out",
    TOKEN_UNKNOWN: "this ledger does not know the token",
  },
  PERMISSION_DENIED: {
    GRANT_EXCEEDED: [
      "the token to issue or revoke exceeds the caller's scopes or lifetime, or would have too many ancestors",
      "ask for less, or use a token with more rights",
    ],
    SCOPE_MISSING: "the caller lacks a [scope](../operations/security.md#scopes), which the message names",
  },
  NOT_FOUND: {
    CONSUMER_NOT_FOUND: "no consumer has this name",
    CONTEXT_NOT_FOUND: "the context has no entries",
    CONVERSATION_NOT_FOUND: "the context belongs to no conversation, or is erased",
    ENTRY_UNKNOWN: ["the context has no entry with this sequence", "check the context id and the sequence"],
    USER_NOT_FOUND: "nothing that the caller may read names this user, so there is no copy",
    GENERATION_GONE: ["this generation of the log was superseded", "follow the generation in `limit`"],
    GENERATION_NOT_FOUND: "the log has no such generation",
    GOSSIP_KEY_UNKNOWN: ["the node has no such gossip key", "list the keys, or add the key first"],
    GROUP_MEMBER_NOT_FOUND: "the sender of a broadcast is not a member of the group",
    MEMBER_NOT_FOUND: "the cluster has no such member",
    MESSAGE_NOT_FOUND: "feedback or an input names a message that the conversation does not have",
    TILE_NOT_SIGNED: "the tile lies beyond the signed part of the log",
    TOKEN_NOT_FOUND: "no token has this id",
  },
  ALREADY_EXISTS: {
    CONTEXT_EXISTS: "a load with `fail_if_exists` found entries in the context",
    IDEMPOTENCY_KEY_REUSED: "the idempotency key belongs to an entry with other content",
  },
  FAILED_PRECONDITION: {
    BACKUP_NOT_TRUSTED: [
      "the backup is not signed by a key that `--key` names",
      "name the key of its node; if you did, do not trust the backup",
    ],
    BACKUP_OF_OTHER_LEDGER: "the backup was taken from another ledger, or began with another node",
    CAUSE_DIFFERS: "a cause has another hash than the one given",
    CHAIN_INCOMPLETE: "verification: the evidence of a chain leaves causes unproven",
    CHECKPOINTS_MISMATCH: [
      "verification: two checkpoints and their proof do not fit together",
      "see [Failures](proofs.md#failures)",
    ],
    CONSUMER_DIFFERS: "the consumer exists with another prefix or key",
    CONTEXT_NOT_COSIGNED: "verification: witnesses have not cosigned the context itself",
    COPIES_MISSING: [
      "the node cannot leave, because its contexts may lack replicas elsewhere",
      "follow `remedy`, and run `leave` again",
    ],
    ENTRY_ERASED: ["the entry was erased", "read the erasure record that the message names"],
    ERASED_ROWS_HELD:
      "after a compaction, PostgreSQL still keeps erased rows for an older transaction or a standby",
    ERASURE_RECORDS_STAY: "the entry is an erasure record, and those are never erased",
    EVIDENCE_MISMATCH: [
      "verification: the part of the evidence in `field` does not match the rest",
      "see [Failures](proofs.md#failures)",
    ],
    GOSSIP_ADVERTISE_MISSING: "at startup: the node gossips on all addresses, and none of them is private",
    GOSSIP_KEY_NOT_EVERYWHERE: "some members lack the gossip key that is to be used",
    GOSSIP_KEY_PRIMARY: "the gossip key to remove still encrypts messages",
    GOSSIP_LEFT: "the node has left its cluster",
    GOSSIP_NOT_ENCRYPTED: "gossip is not encrypted, so it has no keys to manage",
    GOSSIP_OFF: "the node is in no cluster",
    HISTORY_DIFFERS: "the context and the snapshot have different entries at `sequence`",
    HOST_NOT_ALLOWED: "the server does not answer to this host name",
    LEAVE_CANCELLED: "the node was told to join while it was leaving",
    MEMBER_NOT_DEAD: "the member to forget is not dead",
    NEW_GENERATION_FAILED: [
      "the generation of `keygen --restored` could not begin; nothing is signed",
      "see [`[!]new-generation`](../operations/running.md#health)",
    ],
    NODE_KEYS_TOO_MANY: "the node has `limit` signing keys already",
    NOT_COSIGNED_YET:
      "no checkpoint that [witnesses](../operations/witnesses.md) have cosigned covers the entry yet",
    ORIGIN_NOT_ALLOWED: "a web page of another origin tried to append over plain HTTP",
    QUORUM_NOT_MET: [
      "too few witnesses have cosigned",
      "check the server's `/readyz`, and compare your policy with its `--witness-policy`",
    ],
    SETTINGS_DIFFER: "from `join`: the cluster has other settings than the server",
    SIGNATURE_INVALID: [
      "verification: a signature does not match its checkpoint",
      "do not trust the checkpoint; get it again",
    ],
    SUBJECT_AMBIGUOUS: [
      "the user's id is in several applications, or unrelated users have the conversation's id; nothing was erased or copied",
      "[choose one person, or all](erasure.md#several-people)",
    ],
    SNAPSHOT_ERASES: "the snapshot would erase entries of the context, and the caller may not erase them",
    TICKET_NEEDS_TOKEN: "the caller's credential cannot sign a ticket, or does not fit in a cookie",
    TOKEN_HAS_DESCENDANTS: [
      "`value` valid tokens descend from the token to revoke",
      "choose `--descendants` or `--keep-descendants`",
    ],
    TIMESTAMP_INVALID: [
      "verification: the trusted timestamp is missing or fails its checks",
      "check `--timestamp-ca`, or get the evidence again after the next timestamp",
    ],
    TOO_FEW_HOLDERS: ["`min_copies` asks for more replicas than there are", "set it to at most `limit`"],
    WITNESSES_OFF: "the server has no witnesses or timestamp authority for this request",
  },
  ABORTED: {
    GROUP_MEMBER_REPLACED: "the member has joined again, and this was the oldest of too many streams",
    HISTORY_REPLACED: [
      "entries that the caller has read were superseded by another history",
      "read again from `sequence`, or from the beginning if there is none",
    ],
  },
  OUT_OF_RANGE: {
    LAMPORT_EXHAUSTED: "the context's Lamport clock has reached its maximum",
    SEQUENCE_ABOVE_HEAD: [
      "a sequence or cursor is above the context's newest entry",
      "use a sequence up to `limit`; for a cursor, retry without `READ_ANY`",
    ],
    SEQUENCE_EXHAUSTED: "the context has reached the highest sequence",
    SEQUENCE_NOT_IN_TREE: [
      "the entry to prove is not in the tree of this size",
      "use a sequence from 1 to `limit`, or a larger tree",
    ],
    SIZE_OUT_OF_RANGE: ["a tree size is above the size of the log", "use a size up to `limit`"],
    TIME_EXHAUSTED: "the context's `appended_at_ns` has reached its maximum",
  },
  RESOURCE_EXHAUSTED: {
    ANSWER_TOO_LARGE: "the answer to a Get would exceed `limit` bytes",
    BATCH_TOO_LARGE: "a batch or an OpenTelemetry request has too many items, bytes or causes",
    CONNECTION_STREAMS_FULL: "the connection has reached its `limit` of streams",
    CONSUMERS_TOO_MANY: "the ledger, or the caller's scope, has `limit` consumers",
    CONVERSATION_TOO_LARGE: "a conversation, or its evidence, has too many entries or bytes",
    COSIGNINGS_TOO_MANY: "too many calls wait for witnesses to cosign a context",
    DISK_FULL: "the server's disk is full",
    FEEDBACK_FULL: "a conversation or trace has `limit` entries of feedback",
    GOSSIP_KEYS_TOO_MANY: "at startup or at a key change: there would be more than `limit` gossip keys",
    GOSSIP_KEY_REQUESTS_TOO_MANY: "too many requests about gossip keys are running",
    GROUPS_TOO_MANY: "the server has `limit` groups",
    GROUP_FULL: "the group has `limit` members",
    GROUP_MEMBER_TOO_SLOW: "a member's stream has fallen too far behind its group",
    GROUP_NODE_TOO_SLOW: [
      "between nodes: a node has fallen too far behind the groups of its members",
      "the node announces its members again",
    ],
    GROUP_PAYLOAD_TOO_LARGE: "the payload of a broadcast exceeds `limit` bytes",
    GROUP_STREAMS_TOO_MANY: "the server has `limit` streams of group members",
    HEADERS_TOO_LARGE: "a call to the gRPC port has too many or too long headers",
    PAYLOAD_TOO_LARGE: "a payload, or a body with parameters, exceeds `limit` bytes",
    PEER_BUSY: ["another node accepts no more calls or connections at the moment", "retry later"],
    PEER_MESSAGE_TOO_LARGE: [
      "a message between nodes exceeds `limit` bytes",
      "send or ask for less in one call",
    ],
    QUOTA_EXCEEDED: [
      "the write would exceed a [total of a tenant](../operations/limits.md#totals)",
      "see [Refusals](../operations/limits.md#refusals)",
    ],
    RATE_LIMITED: [
      "the tenant has exceeded its [rate](../operations/limits.md#rates)",
      "retry after the time in RetryInfo",
    ],
    ROSTER_FULL: "in the log: the node cannot store more members, and will forget some at a restart",
    SEARCH_TOO_BROAD: "the search needs too much time in the index",
    SIGN_OUTS_TOO_MANY: "`limit` sessions of a token or its family were signed out in 12 hours",
    SNAPSHOT_TOO_LARGE: ["the snapshot does not fit into one message", "use SnapshotStream or LoadStream"],
    TOKENS_TOO_MANY: "the ledger, or one issuer, has `limit` valid tokens",
    TOO_MANY_WATCHERS: [
      "the server has reached its `limit` of watches or watched contexts",
      "retry later, or follow many contexts with one FollowContexts",
    ],
  },
  UNAVAILABLE: {
    ACCESS_UNKNOWN: "the server cannot check tokens at the moment",
    ANSWER_NOT_TAKEN: "the client [stopped reading](api-limits.md#slow-and-lost-clients) a large answer",
    BACKUP_INCOMPLETE: "some nodes do not answer, so a backup could miss entries",
    BEING_COPIED:
      "a long history, such as a restored one, is being copied to other nodes; nothing was written",
    COPY_DAMAGED: "a replica of the context is damaged and is being repaired; nothing was written",
    COPY_MOVED: "this node no longer stores the watched context",
    CREDENTIALS_CHANGED:
      "the scopes of an OpenID Connect or certificate caller, or the issuer's keys, have changed",
    DATA_DIRECTORY_COPIED: [
      "this node's data directory is a copy, or an older state, of another node's",
      "use another node; see [A node runs once](../operations/cluster.md#a-node-runs-once)",
    ],
    DEPOSED: "another node is taking over as the context's leader",
    ERASURE_UNFINISHED:
      "the erasure could not finish: its report has gaps, the context has changed, a node does not answer, or other work on it is running",
    EXPORT_INCOMPLETE: "a person's copy lacks something: a scope is missing, or data cannot be read",
    FIRST_ATTEMPT_FAILED: "the append waited for an earlier one with the same idempotency key, which failed",
    GOSSIP_STOPPED: "gossip on this node is stopped or restarting",
    GROUP_SESSION_OVER: [
      "between nodes: a group's leader no longer knows the members of another node",
      "that node announces its members again",
    ],
    HOME_UNREACHABLE: [
      "the context's leader, or another node that the call needs, cannot be reached",
      "try again",
    ],
    INDEX_UNAVAILABLE: "the search index cannot answer",
    ISSUER_UNREACHABLE: "the keys of the OpenID Connect issuer cannot be fetched",
    KEYRING_INCOMPLETE: "from `keyring`: some members have not carried out the command",
    MIN_COPIES_NOT_REACHED:
      "the entry is committed at `sequence`, but is not yet on `min_copies` nodes or database servers",
    NODE_KEY_BUSY: "other processes are changing the node's signing keys",
    NONE_JOINED: "from `join`: none of the addresses was reached",
    NOT_HOME: "this node does not lead the context",
    NOT_JOINED: "this node has not heard from its cluster since it started, or has left it",
    NO_HOME: [
      "no replica of the context is alive and can write, or nodes that may store it do not answer",
      "start the nodes that the message names, or check their `/readyz`",
    ],
    OUTCOME_UNKNOWN: ["the entry may or may not have been written", "retry with the same idempotency key"],
    OVERLOADED: [
      "the server is [too busy](api-limits.md#capacity-of-a-server); nothing was done",
      "retry later",
    ],
    PEER_HISTORY_MOVED: ["a replica changed while two nodes compared or copied it", automatic],
    PEER_LOST: ["the connection to another node was lost before it answered", "retry"],
    PEER_STARTING: ["a node does not accept calls from the other one yet", "retry"],
    REPLICATION_RESTARTING: "replication on this node is restarting",
    SCAN_INCOMPLETE: [
      "a node did not answer, so contexts or parts of conversations may be missing",
      "retry later",
    ],
    SHUTTING_DOWN: "the server is shutting down",
    STORAGE_FAILED: "the server's storage has failed",
    STORAGE_RESTARTING: "the server's storage is restarting",
    TOO_FEW_COPIES: "fewer replicas answer than the call needs",
    WATCH_RESTARTED: "the server has restarted its watches, or its stored data may have been replaced",
  },
  DEADLINE_EXCEEDED: {
    CAUSES_TIMEOUT: "the deadline passed while the causes were read; nothing was written",
    DEADLINE_EXCEEDED: [
      "from the command line: no answer came in time; the request may still take effect",
      "allow more time with `--timeout-ms`",
    ],
    PEER_TIMEOUT: ["another node did not answer in time", "retry"],
  },
  UNIMPLEMENTED: {
    FORWARD_UNKNOWN: ["another node does not support the forwarded call", "upgrade that node"],
    GRPC_ON_HTTP_PORT: ["a gRPC call came to the HTTP port; nothing was done", "call the gRPC port"],
    HTTP_METHOD_WRONG: ["the path does not support this HTTP method", "use a method that the message names"],
    HTTP_VERSION_WRONG: "the method needs another version of HTTP",
    PATH_UNKNOWN: [
      "there is no such route or method on this port",
      "check the path, the port and the server's version",
    ],
    PEER_CALL_UNKNOWN: ["another node does not know this call", "upgrade that node"],
    STREAMING_OVER_GRPC_WEB: [
      "the method needs a streamed request, which gRPC-Web does not have",
      "use gRPC, Connect, or the method that the message names",
    ],
  },
  DATA_LOSS: {
    BACKUP_DAMAGED: "a file of the backup is damaged",
    CHECKPOINTS_FORK: ["verification: the log has signed two histories", "keep both checkpoints as evidence"],
    CONTEXT_NOT_LOGGED: "the log of logs lacks the context, because the context cannot be read completely",
    ENTRY_DAMAGED: [
      "the entry at `sequence` is damaged in the server's storage",
      `read on after it; ${seeDamage}`,
    ],
    ENTRY_MISSING: ["the entry at `sequence` is missing in the server's storage", seeDamage],
    ORDER_DAMAGED: "the stored order of commits is damaged, so a follower could skip an entry",
    OWN_COPY_DAMAGED: "this node's replica of the context is damaged",
    PEER_COPY_DAMAGED: "another node's replica of the context is damaged",
    PEER_ROOT_DIFFERS: "the entries from another node do not have the root that it reported",
    SIGNED_HISTORY_CHANGED: [
      "this node signed a state of the log, of size `sequence`, that is missing from its data, or a witness has proven another history",
      "see [After a restore](../operations/backup.md#after-a-restore)",
    ],
  },
  INTERNAL: {
    INTERNAL: ["the server met an unexpected error", "read the server's log"],
    PEER_ANSWER_INVALID: ["the answer of another node cannot be decoded", "read the log of that node"],
  },
  CANCELLED: {
    PEER_CANCELLED: ["a call to another node was cancelled", "retry if you still need the answer"],
  },
};

const shorten = "shorten it, or put the data into the payload";
const removeControls = "remove U+0000 to U+001F and U+007F to U+009F";
const takeAgain = "take or transfer the snapshot again";
const shortText = "choose a short text that fits on a line";

/** The reasons that the server raises without `refused`, such as those with two codes. */
export const otherReasonTexts: Partial<Record<ErrorCode, Readonly<Record<string, WithRemedy>>>> = {
  INVALID_ARGUMENT: {
    CONTEXT_ID_CONTROL_CHARACTER: ["the context id has a control character", removeControls],
    CONTEXT_ID_MISSING: ["the context id is empty", "set `context_id`"],
    CONTEXT_ID_TOO_LONG: ["the context id exceeds `limit` bytes", shorten],
    GROUP_MEMBER_ID_INVALID: ["`member_id` is too long, or has a control character", shortText],
    GROUP_MEMBER_NAME_INVALID: [
      "the name of a group member is too long, or has a control character",
      shortText,
    ],
    IDEMPOTENCY_KEY_TOO_LONG: ["the idempotency key exceeds `limit` bytes", "shorten it"],
    KEY_CONTROL_CHARACTER: ["the key has a control character", removeControls],
    KEY_TOO_LONG: ["the key exceeds `limit` bytes", shorten],
    METADATA_TOO_LONG: ["the names and values of the metadata exceed `limit` bytes", shorten],
    RECORD_MALFORMED: ["a record in a proof or a log cannot be parsed", "do not trust it; get it again"],
    SNAPSHOT_DAMAGED: ["the snapshot breaks a rule of its format", takeAgain],
    SNAPSHOT_LIMIT: [
      "the snapshot, or a part of it, exceeds `limit` bytes",
      "load a snapshot within the limits, or append its entries",
    ],
    SNAPSHOT_ROOT_MISSING: ["a snapshot of version 2 has no root", `do not trust it; ${takeAgain}`],
    SNAPSHOT_TRUNCATED: ["the snapshot ends too early", "transfer the whole snapshot"],
    SNAPSHOT_UNVERIFIED: [
      "a snapshot of version 1 has no root, so its entries cannot be checked",
      "set `allow_unverified` if you trust its source",
    ],
    SNAPSHOT_VERSION_UNSUPPORTED: [
      "the snapshot has an unknown version",
      "take it with a server that writes version 3",
    ],
  },
  FAILED_PRECONDITION: {
    GOSSIP_ADDRESS_IN_USE: [
      "at startup: another program listens on the gossip address",
      "stop that program, or change `--gossip`",
    ],
    GOSSIP_ADDRESS_UNUSABLE: [
      "at startup: the node cannot listen on the gossip address",
      "give `--gossip` an address of this machine and a permitted port",
    ],
    GOSSIP_KEYS_EXPOSED: [
      "at startup: every user can access the gossip key file",
      "run `chmod 600` on it; replace the keys if they may have been read",
    ],
    GOSSIP_KEYS_INVALID: [
      "at startup: the gossip key file is malformed",
      "write one base64 key on each line, as `keygen --gossip` does",
    ],
    GOSSIP_KEYS_UNREADABLE: [
      "at startup: the gossip key file cannot be read",
      "check its path and permissions",
    ],
    GOSSIP_KEYS_UNWRITABLE: [
      "at startup or at a key change: the gossip key file cannot be changed",
      "follow `remedy`",
    ],
    NODE_KEY_DAMAGED: ["the file of the node's signing keys is damaged", "restore it from a backup"],
    NODE_KEY_EXPOSED: [
      "every user can access the file of the node's signing keys",
      "run `chmod 600` on it; rotate the key if it may have been read",
    ],
    NODE_KEY_MISSING: [
      "the file of the node's signing keys does not exist",
      "restore it; on PostgreSQL, give every server the same `--key-file`",
    ],
    NODE_KEY_UNREADABLE: [
      "the file of the node's signing keys cannot be read",
      "check its path and permissions",
    ],
    NODE_KEY_UNWRITABLE: [
      "the file of the node's signing keys cannot be written",
      "make its directory writable, and check the disk's free space",
    ],
    PEER_KEYS_DIFFER: [
      "in the log: two nodes cannot connect, because one lacks the other's gossip key",
      "give all nodes the same gossip keys",
    ],
    PEER_LABELS_DIFFER: [
      "in the log: two nodes cannot connect, because their labels differ",
      "give all nodes the same `--gossip-label`",
    ],
    PEER_NODES_DIFFER: [
      "in the log: another node than the expected one answers at an address",
      "check the gossip addresses of the nodes",
    ],
    PEER_VERSIONS_DIFFER: [
      "in the log: two nodes have no protocol version in common",
      "upgrade the older one, release by release",
    ],
  },
  ABORTED: {
    HEAD_MOVED: ["the context changed while a snapshot was loaded into it", "load again"],
    LOAD_FORGOTTEN: ["the node that restores a forwarded snapshot no longer knows the load", "load again"],
  },
  RESOURCE_EXHAUSTED: {
    CHUNK_TOO_LARGE: ["a LoadStream message is too large", "send smaller chunks"],
    MESSAGE_TOO_LARGE: ["the request exceeds `limit` bytes", "send less in one message"],
  },
  UNAVAILABLE: {
    HEAD_MOVED: [
      "another writer has changed the context; nothing was written",
      "retry with the same idempotency key",
    ],
    HOME_DISPUTED: ["the nodes disagree about the context's leader", "try again"],
    HOME_NOT_READY: [
      "the context's leader has not finished taking over, or the replica that answered is behind",
      "try again; if a count keeps failing, start it without its token",
    ],
    JOIN_ADDRESS_UNKNOWN: [
      "in a JoinOutcome: a host name cannot be resolved",
      "check the name and the resolver, or give an IP address",
    ],
    PEER_HANDSHAKE_FAILED: [
      "in the log: two nodes cannot connect, because their handshake failed",
      "check that the address belongs to a node of this cluster",
    ],
    PEER_UNREACHABLE: ["another node cannot be reached", "retry; check that node and the network"],
  },
  DEADLINE_EXCEEDED: {
    MIN_SEQUENCE_NOT_REACHED: [
      "the context did not reach `min_sequence` in time",
      "check the context id and the sequence, or retry",
    ],
  },
  CANCELLED: {
    LOAD_FORGOTTEN: ["the rest of a forwarded snapshot did not arrive", "load again"],
    MIN_SEQUENCE_NOT_REACHED: [
      "the call was cancelled while it waited for `min_sequence`",
      "retry if you still need the answer",
    ],
  },
};
