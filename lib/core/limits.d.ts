/**
 * Every maximum of the ledger, by name, with its unit. Anything that can grow is bounded by one
 * of these.
 *
 * @module
 */
export declare const limits: {
    readonly contextIdBytesMax: 1024;
    readonly keyBytesMax: 1024;
    readonly payloadBytesMax: number;
    readonly metadataPairsMax: 64;
    /** Names and values together. */
    readonly metadataBytesMax: number;
    /** Of one token. */
    readonly scopesMax: 64;
    readonly tokenNameBytesMax: 64;
    /** Valid at one time. */
    readonly tokensMax: 100000;
    /** Valid tokens that descend from one caller which lacks a scope. */
    readonly descendantsMax: 1000;
    /** Expired and revoked tokens that are listed, and refused as such; at most twice as many. */
    readonly endedTokensKept: 10000;
    /** Tokens and tickets whose check is remembered, or under way. */
    readonly callersCachedMax: 10000;
    /** Callers whose refusals one node records in a minute. */
    readonly refusedCallersMax: 1000;
    readonly idempotencyKeyBytesMax: 128;
    /** Of an id in a loaded entry; ids given here are 32 bytes. */
    readonly entryIdBytesMax: 128;
    readonly recordBytesMax: 65535;
    /** Why entries are erased; each of them keeps it. */
    readonly erasureReasonBytesMax: 256;
    /** The payload of an erasure record. */
    readonly erasureRecordBytesMax: number;
    /** Erasures of which a snapshot has shown entries, and not yet the record. */
    readonly snapshotOpenErasuresMax: 500000;
    readonly batchEntriesMax: 1000;
    /** Payloads, keys and metadata of one AppendBatch together. */
    readonly batchBytesMax: number;
    /** Of one OpenTelemetry request: spans or log records, values of all fields, and levels of messages. */
    readonly otlpRecordsMax: 20000;
    readonly otlpValuesMax: 2000000;
    readonly otlpDepthMax: 100;
    /** Its size, as sent and decompressed, is a setting; `otel/bounds.ts` has the limits that follow from it. */
    readonly otlpRequestMibDefault: 64;
    readonly otlpRequestMibMax: 256;
    readonly otlpPrefixBytesMax: 256;
    /** Idempotency keys that are tried for log records whose times other records have too. */
    readonly otlpKeyVariantsMax: 64;
    /** Of one message of an MCP host: bytes, and JSON values. */
    readonly mcpMessageBytesMax: number;
    readonly mcpValuesMax: 2000;
    /** Every MCP answer is shorter, as it is sent. */
    readonly mcpAnswerBytesMax: 32000;
    /** One search stops after this much, and says where to continue. */
    readonly mcpScannedEntriesMax: 5000;
    readonly mcpScannedBytesMax: number;
    readonly mcpWordsMax: 12;
    /** Reads of one caller that run at once; others wait. */
    readonly mcpReadsMax: 4;
    /** A split value is read from its beginning for every piece. */
    readonly mcpOffsetMax: number;
    /** Hosts and proxies commonly give up after a minute. */
    readonly mcpWaitSecondsMax: 50;
    /** Calls of one host that are under way; further input waits. */
    readonly mcpStdioCallsMax: 64;
    /** All requests to /mcp that are under way, with the entries that they have read. */
    readonly mcpHeldBytesMax: number;
    readonly sequenceMax: number;
    readonly lamportMax: bigint;
    /** How far received_lamport may be above a context's clock. */
    readonly lamportJumpMax: bigint;
    readonly timeNsMax: bigint;
    /** Answer of one Get, of one Snapshot or Load message, and a snapshot of the first implementation, packed or not. */
    readonly answerBytesMax: number;
    readonly listContextsMax: 1000;
    readonly listContextsDefault: 100;
    /** Contexts, erased ones included, that one page of a list by last change looks at. */
    readonly listRecentSearchedMax: 50000;
    /** Consumers of a ledger, and those whose names one `append` scope covers. */
    readonly consumersMax: 10000;
    readonly consumersPerScopeMax: 100;
    readonly consumerCursorBytesMax: number;
    readonly listConsumersMax: 100;
    /** Consumers that have series of their own in `/metrics`: those that lag most. */
    readonly consumerSeriesMax: 100;
    readonly heartbeatMsMin: 100;
    readonly heartbeatMsMax: 3600000;
    /** Plain bytes of one snapshot block, unless one entry is larger. */
    readonly snapshotBlockBytes: number;
    readonly snapshotZstdWindowBytesMax: number;
    /** How much longer than its content a compressed block may be. */
    readonly snapshotFrameOverheadBytes: number;
    /** Entries that are verified between two turns a reader gives its caller. */
    readonly snapshotTurnEntries: 512;
    /** Ids of one load that are remembered; those of larger snapshots are looked for in the store. */
    readonly snapshotIdsInMemoryMax: 1000000;
    /** Blocks of one snapshot that are being compressed. */
    readonly snapshotBlocksCompressedMax: 2;
    /** Bytes of one SnapshotStream chunk. */
    readonly snapshotChunkBytes: number;
    /** Loads at the same time of snapshots of the first implementation, each of which is held whole. */
    readonly firstSnapshotLoadsMax: 2;
    /** Bytes of one LoadStream chunk that are accepted. */
    readonly loadChunkBytesMax: number;
    /** One request message on any protocol but Load: a full batch with its framing. */
    readonly requestBytesMax: number;
    /** One Append message, and one LoadStream message: 4 MiB as base64 in JSON, and what goes with it. */
    readonly appendRequestBytesMax: number;
    /** Requests that carry no payload. */
    readonly smallRequestBytesMax: number;
    /** How often one field may occur in a request message: a full batch has 1,000 entries. */
    readonly fieldRepeatsMax: 1024;
    /** Values in a request in JSON: a full batch of entries with full metadata has about 130,000. */
    readonly jsonValuesMax: 262144;
    /** Levels of objects and lists in a message, in a field of a line, and in a payload that is shown as JSON. */
    readonly jsonDepthMax: 1000;
    /** Bodies of requests that are not complete, all connections together. */
    readonly bodiesBytesMax: number;
    /** Answers that are being read or have not been taken by their clients, all connections together. */
    readonly answersBytesMax: number;
    /** An answer of which its client has taken nothing for this long is cut when others need the room. */
    readonly answerStalledMs: 10000;
    /** One Load message: a snapshot of answerBytesMax, as base64 in JSON. */
    readonly loadRequestBytesMax: number;
    /** How long the rest of a request that is refused may take; then it is answered all the same. */
    readonly refusedRequestMsMax: 30000;
    /** How long it may pause. */
    readonly refusedRequestSilenceMs: 2000;
    /** Streams of one connection to the port for gRPC; another is refused. */
    readonly grpcConnectionStreamsMax: 1000;
    /** Calls of one connection to the port for gRPC, streams included. The next one waits at its client. */
    readonly grpcConnectionCallsMax: 1256;
    /** Calls that one connection to the port for gRPC may cancel at once, and each second after that; then it is closed. */
    readonly grpcCancelledCallsMax: 10000;
    readonly grpcCancelledCallsPerSecondMax: 1000;
    /** The same for pings and other frames without content, beyond a few for each that has some; and replies that it leaves unread. */
    readonly grpcIdleFramesMax: 10000;
    readonly grpcIdleFramesPerSecondMax: 1000;
    /** The same for SETTINGS frames, each of which may touch every stream. */
    readonly grpcSettingsMax: 1000;
    readonly grpcSettingsPerSecondMax: 100;
    /** Headers of a request to the port for gRPC, and their size as HTTP/2 counts it: name, value and 32 bytes each. */
    readonly grpcHeadersMax: 128;
    readonly grpcHeaderBytesMax: number;
    /** Bytes that a client may send ahead of what the server has read, on one call and on one connection. */
    readonly grpcStreamWindowBytes: number;
    readonly grpcConnectionWindowBytes: number;
    /** Streams of one connection to the port for HTTP. The runtime has 256 calls on it, and the next one waits at its client. */
    readonly httpConnectionStreamsMax: 240;
    /** A connection to the port for HTTP without a request is closed after so long, the most that the runtime allows. */
    readonly httpIdleSecondsMax: 255;
    /** One HTTP request body, streams included. A LoadStream may be as large as its context. */
    readonly httpBodyBytesMax: number;
    /** Appends waiting for their commit, all contexts together. */
    readonly queuedEntriesMax: 65536;
    readonly queuedBytesMax: number;
    /** One commit takes at most this much of the queue; on a fast disk it makes do with `commitEntriesMin` at a time. */
    readonly commitEntriesMin: 256;
    readonly commitEntriesMax: 8192;
    readonly commitBytesMax: number;
    /** The write-ahead log is copied into the ledger file when it holds this much, idle or not. */
    readonly walBytesMax: number;
    /** Contexts whose head is kept in memory. */
    readonly contextsCachedMax: 131072;
    /** Tiles of trees kept in memory, all logs together: 16 KiB each. */
    readonly tilesCachedMax: 256;
    /** Calls that wait for a tree in the shape of the first implementation, which is computed from all entries. */
    readonly seedTreesWaitingMax: 16;
    /** Leaf hashes in one event about entries that a watch with a key leaves out. */
    readonly skippedLeavesMax: 4096;
    /** Contexts that the log of logs takes up in one transaction. */
    readonly loggedContextsMax: 4096;
    /** Tree nodes asked of another node at once when two logs are compared: 32 bytes each. */
    readonly diffBatchHashesMax: 1024;
    /** Tree nodes asked of another node for one comparison. */
    readonly diffHashesMax: 65536;
    /** Entries that are known to be damaged, all logs together. */
    readonly damagedEntriesMax: 100000;
    /** Recent entries kept in memory for watchers, all contexts together. */
    readonly tailBytesMax: number;
    readonly tailEntriesPerContextMax: 4096;
    /** Rows read from the store between two turns of the event loop. */
    readonly readPageEntries: 128;
    readonly readPageBytes: number;
    /** Logs that a backup lists, or reads, with one call. */
    readonly backupLogsPerCall: 500;
    /** A response to a backup ends once it has this much. */
    readonly backupPageBytes: number;
    /** So does a file of a backup, before it is compressed. */
    readonly backupPieceBytes: number;
    /** Of a manifest, or any other file of a backup when it is unpacked. */
    readonly backupFileBytesMax: number;
    readonly watchersMax: 100000;
    /** Contexts of which streams keep a position each, all streams together. */
    readonly allWatchedContextsMax: 500000;
    /** Positions of contexts in one request. */
    readonly positionsMax: 131072;
    /** Unsent bytes after which a watcher waits for its client. */
    readonly watcherBufferBytes: number;
    /** AppendStream requests of one stream that wait for their answers. */
    readonly appendStreamInFlightMax: 1024;
    readonly appendStreamEntriesMax: 8192;
    /** A node's log name, and the name of its log of logs. */
    readonly logNameBytesMax: 200;
    /** A signed note with all its signatures, those of witnesses included. */
    readonly noteBytesMax: number;
    readonly noteSignaturesMax: 64;
    /** A log name, an escaped context id, a generation, a key id and a key. */
    readonly verifierKeyBytesMax: number;
    /** One .tlog-proof file. */
    readonly evidenceBytesMax: number;
    /** Hashes of one inclusion proof: a tree of 2^53 leaves has 53 levels. */
    readonly proofHashesMax: 53;
    /** An answer of an RFC 3161 authority, with its certificates. */
    readonly timestampBytesMax: number;
    readonly policyBytesMax: number;
    /** With the keys of the log they fit in one note. */
    readonly policyWitnessesMax: 32;
    /** A request to a witness, or its answer. */
    readonly witnessMessageBytesMax: number;
    /** Keys of one node that sign at the same time: as many signatures as every verifier accepts. */
    readonly signingKeysMax: 16;
    /** The file with a node's keys, in use and retired. */
    readonly nodeKeyFileBytesMax: number;
    /** Characters of one text in a log line. */
    readonly logTextMax: 4096;
    /** Elements of one list or object in a log line. */
    readonly logListMax: 64;
    /** Levels of nesting in a log line. */
    readonly logDepthMax: 5;
    /** Log lines kept for a reader that is too slow. */
    readonly logPendingBytesMax: number;
    /** Name of a member of the cluster. */
    readonly memberNameBytesMax: 255;
    /** What a member says about itself. */
    readonly memberMetaBytesMax: 512;
    readonly gossipLabelBytesMax: 255;
    /** Members that a node remembers, the dead included. */
    readonly membersMax: 16384;
    /** Members in the state of another node, which may remember more than this one would. */
    readonly gossipStatesMax: 32768;
    /** A gossip packet as it is sent, unless one message is larger. */
    readonly gossipPacketBytes: 1400;
    readonly gossipPacketBytesMax: 65507;
    /** Layers of one packet or stream: compound in compressed in compound and so on. */
    readonly gossipLayersMax: 4;
    /** Messages of one packet, all layers together. */
    readonly gossipMessagesMax: 4096;
    /** What a compressed packet may expand to. */
    readonly gossipInflatedBytesMax: number;
    /** One message on a stream, sealed, compressed or plain, and what a compressed one may expand to. */
    readonly gossipStreamBytesMax: number;
    /** Bytes of the application in one user message: by gossip, and over a stream. */
    readonly gossipUserBytesMax: 1024;
    readonly gossipUserStreamBytesMax: number;
    /** Streams that others have open to a node. */
    readonly gossipStreamsMax: 128;
    /** Connections to the port of gossip that have not said yet what they are. */
    readonly gossipSilentMax: 256;
    /** What has come in on all open streams together. */
    readonly gossipStreamsBytesMax: number;
    /** Packets that the system has not taken yet. */
    readonly gossipPacketsUnsentMax: 4096;
    /** Addresses that the names of seeds stand for, all together. */
    readonly gossipSeedsMax: 256;
    /** Nodes that are joined at the same time. */
    readonly gossipJoinsMax: 8;
    /** Messages that wait for their turn in gossip. */
    readonly gossipQueueMax: 32768;
    readonly gossipKeysMax: 16;
    /** Entries of one page that is read for another node. */
    readonly replicaPageEntries: 8192;
    readonly replicaPageBytes: number;
    /** Contexts that other nodes copy from this one with pauses that leave room for appends; beyond them the oldest go without. */
    readonly copiesPacedMax: 1024;
    /** Rows of one context that its home keeps for others to fetch. */
    readonly leadBufferBytesMax: number;
    /** Rows of one replication message, unless those of one moment are more. */
    readonly replicateBytesMax: number;
    /** Contexts in one replication message. */
    readonly replicateItemsMax: 512;
    /** Replication messages to one node that are not answered. */
    readonly replicateInFlightMax: 4;
    /** Entries of one offer to put back what lost its place, unless a batch is larger. */
    readonly offerBytesMax: number;
    /** Histories that one node makes another adopt at the same time. */
    readonly adoptionsMax: 4;
    /** Contexts that replication keeps in memory, beside those in use. */
    readonly replicasCachedMax: 16384;
    /** Where contexts are that this node does not keep, as far as it remembers. */
    readonly locationsCachedMax: 65536;
    /** Snapshots that a node restores for others at the same time. */
    readonly forwardedLoadsMax: 16;
    /** A piece of a snapshot on its way to the node that restores it. */
    readonly forwardedChunkBytes: number;
    /** Archives of one context that are looked at together. */
    readonly archivesListedMax: 256;
    /** Of HOST:PORT: names of hosts have at most 253 characters. */
    readonly peerAddressLengthMax: 261;
    /** Places of one Join. */
    readonly joinAddressesMax: 64;
    /** Nodes that may be meant to keep a context. */
    readonly replicasMax: 16;
    /** Joins, and changes of members and gossip keys, that are on their way at the same time. */
    readonly clusterCommandsMax: 16;
    /** Watches of members. Each may hold every member twice. */
    readonly memberWatchersMax: 256;
    /** Groups of processes that one node keeps the state of, and members of one. */
    readonly groupsMax: 16384;
    readonly groupMembersMax: 1024;
    readonly groupMemberIdBytesMax: 128;
    readonly groupMemberNameBytesMax: 255;
    readonly groupMetadataPairsMax: 16;
    /** Names and values together. */
    readonly groupMetadataBytesMax: number;
    readonly groupPayloadBytesMax: number;
    /** Streams of members of groups that one node has. */
    readonly groupStreamsMax: 16384;
    /** Streams of one member at one node, and nodes at which it is; a further one takes the place of the oldest. */
    readonly groupStreamsPerMemberMax: 8;
    /** Members, and groups, in one announcement of a node to the home of groups. */
    readonly groupAnnounceMembersMax: 1024;
    readonly groupAnnounceGroupsMax: 64;
    /** What another node that has members of groups has not taken yet. */
    readonly groupNodeUnsentMax: 65536;
    readonly groupNodeUnsentBytesMax: number;
    /** About as much is sent to another node at once, unless one piece is larger. */
    readonly groupItemBytes: number;
    /** What one stream's client has not taken yet. */
    readonly groupUnsentEventsMax: 1024;
    readonly groupUnsentBytesMax: number;
    /** One Broadcast message: a payload as base64 in JSON. */
    readonly broadcastRequestBytesMax: number;
    /** Forks of one page, and the content hashes of one of them and of a page. */
    readonly listForksMax: 1000;
    readonly listForksDefault: 100;
    readonly forkHashesSentMax: 4096;
    readonly forkPageBytesMax: number;
    /** Forks that can be listed, page by page. */
    readonly forksListedMax: 1000000;
    /** Members that `/readyz?verbose` names. */
    readonly readyzMembersMax: 64;
    readonly gossipKeyFileBytesMax: number;
    /** Nodes that keep one context. */
    readonly holdersMax: 255;
    /** Forks of one context that are remembered: the newest. */
    readonly forksPerContextMax: 1000;
    /** Content hashes kept of one fork: those of its first entries, 32 bytes each. */
    readonly forkHashesMax: 65536;
    /** What follows the length of a record between nodes. */
    readonly peerRecordBytesMax: number;
    /** Of a hello, or a refusal, after its length. */
    readonly peerHelloBytesMax: 1024;
    /** One request or answer between nodes: the answer of a Get, forwarded. */
    readonly peerMessageBytesMax: number;
    /** One item of a stream between nodes, and the body that opens one. */
    readonly peerItemBytesMax: number;
    /** What a stream may send before its reader takes something, one item apart. */
    readonly peerWindowBytes: number;
    /** Calls that a node has under way at another, and that another has under way here. */
    readonly peerCallsMax: 1024;
    readonly peerStreamsMax: 1024;
    /** Requests that a node has under way at another, and likewise answers, and requests of another that are under way here. */
    readonly peerBytesMax: number;
    /** Messages that wait for the socket of one connection. */
    readonly peerUnsentMax: 32768;
    /** Requests of all other nodes that are under way here. */
    readonly peerInboundBytesMax: number;
    /** Connections that have not proved yet that they belong to the cluster: all, and of one address. */
    readonly peerHandshakesMax: 64;
    readonly peerHandshakesPerAddressMax: 16;
    /** Connections of other nodes, and of one of them: two while it changes from one key to the next. */
    readonly peerConnectionsMax: 2048;
    readonly peerConnectionsPerNodeMax: 2;
    /** An entry's protobuf encoding without its hash. */
    readonly entryWireBytesMax: number;
    /** Contexts, and rows, of one message between nodes. */
    readonly peerItemsMax: 8192;
    readonly peerRowsMax: 65536;
    /** Runs of one request for nodes of a tree, and nodes of one run. */
    readonly peerRunsMax: 4096;
    readonly peerRunNodesMax: 65536;
    readonly peerBucketEntriesMax: 4096;
    readonly peerMethodBytesMax: 256;
    /** Text of an error, and each of its facts. */
    readonly peerErrorTextBytesMax: number;
};
