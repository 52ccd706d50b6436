/**
 * Maxima of the ledger, by name, with their units. Anything that can grow is bounded by one of
 * these, or by a constant in the module that enforces it.
 *
 * @module
 */

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits = {
  contextIdBytesMax: 1024,
  keyBytesMax: 1024,
  payloadBytesMax: 4 * MiB,
  metadataPairsMax: 64,
  /** Names and values together. */
  metadataBytesMax: 16 * KiB,
  causesMax: 64,
  /** Of one entry as they are stored. With all other parts at their limits, its record stays below `recordBytesMax`. */
  causesBytesMax: 32 * KiB,
  batchCausesMax: 4096,
  /** Of the entries that one batch names as causes. Those of one entry always fit. */
  batchCausesReadBytesMax: 512 * MiB,
  /** Of all appends that wait for a lookup of causes, and again of all causes that are being read. */
  lookUpBytesMax: 128 * MiB,
  /** Of one token. */
  scopesMax: 64,
  tokenNameBytesMax: 64,
  /** Valid at one time. */
  tokensMax: 100_000,
  /** Valid tokens that descend from one caller which lacks a scope. */
  descendantsMax: 1000,
  /** Expired and revoked tokens that are listed, and refused as such; at most twice as many. */
  endedTokensKept: 10_000,
  /** Sessions that were signed out and have not expired: of one token, and of a caller which lacks a scope with its descendants. */
  tokenSignOutsMax: 10_000,
  familySignOutsMax: 50_000,
  /** Tokens and tickets whose check is remembered, or under way. */
  callersCachedMax: 10_000,
  /** Callers whose refusals one node records in a minute. */
  refusedCallersMax: 1000,
  idempotencyKeyBytesMax: 128,
  /** Of an id in a loaded entry; ids given here are 32 bytes. */
  entryIdBytesMax: 128,
  recordBytesMax: 65_535,

  /** Why entries are erased; each of them keeps it. */
  erasureReasonBytesMax: 256,
  /** The payload of an erasure record. */
  erasureRecordBytesMax: 4 * KiB,
  /** Erasures of which a snapshot has shown entries, and not yet the record. */
  snapshotOpenErasuresMax: 500_000,
  batchEntriesMax: 1000,
  /** Payloads, keys and metadata of one AppendBatch together. */
  batchBytesMax: 8 * MiB,

  /** Of one OpenTelemetry request: spans or log records, values of all fields, and levels of messages. */
  otlpRecordsMax: 20_000,
  otlpValuesMax: 2_000_000,
  otlpDepthMax: 100,
  /** Its size, as sent and decompressed, is a setting; `api/otel/bounds.ts` has the limits that follow from it. */
  otlpRequestMibDefault: 64,
  otlpRequestMibMax: 256,
  otlpPrefixBytesMax: 256,
  /** Idempotency keys that are tried for log records whose times other records have too. */
  otlpKeyVariantsMax: 64,

  /** Of one message of an MCP host: bytes, and JSON values. */
  mcpMessageBytesMax: MiB,
  mcpValuesMax: 2000,
  /** Every MCP answer is shorter, as it is sent. */
  mcpAnswerBytesMax: 32_000,
  /** One search stops after this much, and says where to continue. */
  mcpScannedEntriesMax: 5000,
  mcpScannedBytesMax: 8 * MiB,
  mcpWordsMax: 12,
  /** Reads of one caller that run at once; others wait. */
  mcpReadsMax: 4,
  /** A split value is read from its beginning for every piece. */
  mcpOffsetMax: 32 * MiB,
  /** Hosts and proxies commonly give up after a minute. */
  mcpWaitSecondsMax: 50,
  /** Calls of one host that are under way; further input waits. */
  mcpStdioCallsMax: 64,
  /** All requests to /mcp that are under way, with the entries that they have read. */
  mcpHeldBytesMax: 128 * MiB,

  /** Scans and counts that run at one time, and the memory that they hold together. */
  scansMax: 32,
  scansBytesMax: 256 * MiB,
  /** The cursors of one scan: 56 bytes and the id for each context. More contexts take several passes. */
  scanTableBytesMax: 128 * MiB,
  /** Entries that one scan has read ahead. */
  scanBufferBytesMax: 32 * MiB,
  /** A larger split value is not joined. */
  scanValueBytesMax: 16 * MiB,
  /** Gaps that one call lists. */
  scanGapsMax: 100,
  /** With more candidates, a scan reads all entries of its selection. */
  scanCandidatesMax: 10_000,
  /** Of CSV. */
  scanColumnsMax: 64,
  countGroupByMax: 4,
  countSumsMax: 8,
  /** The groups that one entry with lists may be in. */
  countEntryGroupsMax: 1000,
  /** One answer is cut at this much work, or at this many groups or characters of their values. */
  countEntriesMax: 250_000,
  countBytesMax: 256 * MiB,
  countGroupsMax: 10_000,
  countValuesLengthMax: MiB,
  /** Characters of the groups' values in an answer that the server has added up. */
  countWholeLengthMax: 2 * MiB,
  /** Groups of all answers that a client adds up. */
  countAllGroupsMax: 1_000_000,
  /** The rows of a usage report: of tools and of models, of days by model, of failures, and of conversations and of users. */
  usageNamesMax: 500,
  usageDayRowsMax: 2000,
  usageFailuresMax: 100,
  usageSpendersMax: 10,
  /** The names of labels that a usage report lists, and the new failures of each compared value. `usageNamesMax` bounds the values. */
  usageLabelNamesMax: 100,
  usageNewFailuresMax: 100,
  /** The memory in which a usage report adds up users and errors. Beyond it, the lesser half is forgotten. */
  usageUsersBytesMax: 6 * MiB,
  usageFailuresBytesMax: 2 * MiB,
  /** A page of the newest entries ends at this many, or after this many bytes. */
  latestEntriesMax: 1000,
  latestBytesMax: 4 * MiB,

  /** Walks along causes or effects that run at one time. */
  walksMax: 32,
  walkDepthDefault: 100,
  walkDepthMax: 10_000,
  walkEntriesDefault: 200,
  walkEntriesMax: 10_000,
  /** One walk ends when it has read this much, or keeps this much in memory. */
  walkReadBytesMax: 256 * MiB,
  walkKeptBytesMax: 16 * MiB,

  sequenceMax: Number.MAX_SAFE_INTEGER,
  lamportMax: 2n ** 62n,
  /** How far received_lamport may be above a context's clock. */
  lamportJumpMax: 2n ** 40n,
  timeNsMax: 2n ** 63n - 1n,

  /** Answer of one Get, of one Snapshot or Load message, and a snapshot of the first implementation, packed or not. */
  answerBytesMax: 64 * MiB,
  listContextsMax: 1000,
  /** Characters of a note of feedback, and of a score's name or label. */
  feedbackNoteLengthMax: 4000,
  feedbackNameLengthMax: 200,
  /** Characters of the application's id by which feedback names a message. */
  feedbackMessageIdLengthMax: 1024,
  /** Characters of a title that is set. Lists show as many. */
  titleLengthMax: 200,
  /** In one context of feedback, with titles and with those that were replaced. */
  feedbackEntriesMax: 1000,
  /** Items that are read for one conversation, from all its contexts and traces. */
  feedbackReadMax: 2000,
  /** The names of scores by which one conversation can be found. */
  feedbackScoreNamesMax: 64,
  /** In one request of Langfuse's SDKs. */
  scoreBatchMax: 1000,
  scoreBatchBytesMax: 3 * MiB,
  /** The labels of one turn, and the characters of a label's name and value. */
  turnLabelsMax: 32,
  labelNameLengthMax: 64,
  labelValueLengthMax: 128,
  /** Conversations in one page of a list. */
  conversationsDefault: 20,
  conversationsMax: 1000,
  /** Contexts after which a page of that list ends. */
  conversationsExaminedMax: 2000,
  /** Conversations that a sorted list puts in order with one pass. */
  conversationsRankedMax: 5000,
  /** A count of conversations ends after so many rows of the catalog; with filters, chats; and with words, matches. */
  conversationsTalliedMax: 1500,
  conversationsCountedMax: 250,
  /** The agents, and the values of each label, that the filters of a period offer. */
  filterChoicesMax: 1000,
  conversationsMatchedMax: 100,
  /** Calls that wait for their turn to read a large conversation. */
  largeReadsWaitingMax: 24,
  /** Senders in their list, and the contexts whose ids it looks at. */
  sendersMax: 200,
  sendersListedMax: 250_000,
  /** The newest contexts of one prefix, or traces of one service, that the list of senders reads. */
  senderSampleMax: 200,
  /** What that list keeps of one conversation. */
  senderKeptBytesMax: 2 * MiB,
  /** The time that the list of senders has for listing contexts, and then for reading them. */
  sendersListingMs: 6000,
  sendersReadingMs: 4000,
  listContextsDefault: 100,
  /** Contexts, erased ones included, that one page of a list by last change looks at. */
  listRecentSearchedMax: 50_000,
  /** Consumers of a ledger, and those whose names one `append` scope covers. */
  consumersMax: 10_000,
  consumersPerScopeMax: 100,
  consumerCursorBytesMax: 8 * KiB,
  listConsumersMax: 100,
  /** Lists of consumers, and likewise reads of one: both count lags. */
  consumerReadsRunningMax: 4,
  consumerReadsWaitingMax: 1024,
  ownPricesMax: 1000,
  /** A model with a longer name has no price. */
  pricedModelLengthMax: 200,
  /** Of a data file of genai-prices. */
  priceListBytesMax: 8 * MiB,
  priceListModelsMax: 20_000,
  priceListRegexesMax: 2000,
  /** The ways that all its regular expressions together can try on one name. */
  priceListRegexStepsMax: 500_000,
  /** The different starts of one model's rates for long prompts. */
  priceListTierStartsMax: 8,
  /** The tiers without a rate that one sum of costs names. */
  unratedTiersMax: 5,
  /** Services with own attribute names. A service counts once for each prefix. */
  namedServicesMax: 256,
  attributeNameBytesMax: 256,
  /** Of one conversation's id. */
  combinedAttributesMax: 4,
  /** The changes of a service's attributes for conversations since its traces were last regrouped. */
  groupingsMax: 16,
  /** The newest traces of a service from which attribute names are proposed and previewed. */
  attributeSampleTraces: 100,
  attributeSampleBytes: 2 * 1024 * 1024,
  /** The senders of one answer that get a proposal. */
  senderProposalsMax: 16,
  /** Consumers that have series of their own in `/metrics`: those that lag most. */
  consumerSeriesMax: 100,
  heartbeatMsMin: 100,
  heartbeatMsMax: 3_600_000,

  /** Plain bytes of one snapshot block, unless one entry is larger. */
  snapshotBlockBytes: 1 * MiB,
  snapshotZstdWindowBytesMax: 8 * MiB,
  /** How much longer than its content a compressed block may be. */
  snapshotFrameOverheadBytes: 64 * KiB,
  /** Entries that are verified between two turns a reader gives its caller. */
  snapshotTurnEntries: 512,
  /** Ids of one load that are remembered; those of larger snapshots are looked for in the store. */
  snapshotIdsInMemoryMax: 1_000_000,
  /** Blocks of one snapshot that are being compressed. */
  snapshotBlocksCompressedMax: 2,
  /** Bytes of one SnapshotStream chunk. */
  snapshotChunkBytes: 256 * KiB,
  /** Loads at the same time of snapshots of the first implementation, each of which is held whole. */
  firstSnapshotLoadsMax: 2,
  /** Bytes of one LoadStream chunk that are accepted. */
  loadChunkBytesMax: 4 * MiB,

  /** One request message on any protocol but Load: a full batch with its framing. */
  requestBytesMax: 16 * MiB,
  /** One Append message, and one LoadStream message: 4 MiB as base64 in JSON, and what goes with it. */
  appendRequestBytesMax: 6 * MiB,
  /** Requests that carry no payload. */
  smallRequestBytesMax: 64 * KiB,
  /** How often one field may occur in a request message: a full batch has 1,000 entries. */
  fieldRepeatsMax: 1024,
  /** Values in a request in JSON: a full batch of entries with full metadata has about 130,000. */
  jsonValuesMax: 262_144,
  /** Levels of objects and lists in a message, in a field of a line, and in a payload that is shown as JSON. */
  jsonDepthMax: 1000,
  /** Bodies of requests that are not complete, all connections together. */
  bodiesBytesMax: 256 * MiB,
  /** Answers that are being read or have not been taken by their clients, all connections together. */
  answersBytesMax: 256 * MiB,
  /** An answer of which its client has taken nothing for this long is cut when others need the room. */
  answerStalledMs: 10_000,
  /** One Load message: a snapshot of answerBytesMax, as base64 in JSON. */
  loadRequestBytesMax: 96 * MiB,

  /** How long the rest of a request that is refused may take; then it is answered all the same. */
  refusedRequestMsMax: 30_000,
  /** How long it may pause. */
  refusedRequestSilenceMs: 2000,

  /** Streams of one connection to the port for gRPC; another is refused. */
  grpcConnectionStreamsMax: 1000,
  /** Calls of one connection to the port for gRPC, streams included. The next one waits at its client. */
  grpcConnectionCallsMax: 1256,
  /** Calls that one connection to the port for gRPC may cancel at once, and each second after that; then it is closed. */
  grpcCancelledCallsMax: 10_000,
  grpcCancelledCallsPerSecondMax: 1000,
  /** The same for pings and other frames without content, beyond a few for each that has some; and replies that it leaves unread. */
  grpcIdleFramesMax: 10_000,
  grpcIdleFramesPerSecondMax: 1000,
  /** The same for SETTINGS frames, each of which may touch every stream. */
  grpcSettingsMax: 1000,
  grpcSettingsPerSecondMax: 100,
  /** Headers of a request to the port for gRPC, and their size as HTTP/2 counts it: name, value and 32 bytes each. */
  grpcHeadersMax: 128,
  grpcHeaderBytesMax: 64 * 1024,
  /** Bytes that a client may send ahead of what the server has read, on one call and on one connection. */
  grpcStreamWindowBytes: MiB,
  grpcConnectionWindowBytes: 256 * MiB,
  /** Streams of one connection to the port for HTTP. The runtime has 256 calls on it, and the next one waits at its client. */
  httpConnectionStreamsMax: 240,
  /** A connection to the port for HTTP without a request is closed after so long, the most that the runtime allows. */
  httpIdleSecondsMax: 255,
  /** Its connections without a stream or a waiting call, for each `httpSpareMemoryBytes`. One holds up to 70 KiB, or 60 more with TLS. */
  httpSpareConnectionsMax: 1250,
  httpSpareTlsConnectionsMax: 640,
  httpSpareMemoryBytes: 256 * MiB,

  /** One HTTP request body, streams included. A LoadStream may be as large as its context. */
  httpBodyBytesMax: Number.MAX_SAFE_INTEGER,

  /** Appends waiting for their commit, all contexts together. */
  queuedEntriesMax: 65_536,
  queuedBytesMax: 128 * MiB,
  /** One commit takes at most this much of the queue; on a fast disk it makes do with `commitEntriesMin` at a time. */
  commitEntriesMin: 256,
  commitEntriesMax: 8192,
  commitBytesMax: 16 * MiB,
  /** The write-ahead log is copied into the ledger file when it holds this much, idle or not. */
  walBytesMax: 8 * MiB,
  /** Contexts whose head is kept in memory. */
  contextsCachedMax: 131_072,
  /** Entries of its scope that a search reads because the index lacks them, and their size. */
  searchFreshEntriesMax: 5000,
  searchFreshBytesMax: 8 * MiB,
  /** Periods of one histogram, and the pages of 1,024 entries after which it begins no further segment. */
  histogramStepsMax: 400,
  histogramPagesMax: 2048,
  /** Searches in the index of one server. */
  searchesRunningMax: 4,
  searchesWaitingMax: 256,
  /** Tiles of trees kept in memory, all logs together: 16 KiB each. */
  tilesCachedMax: 256,
  /** Calls that wait for a tree in the shape of the first implementation, which is computed from all entries. */
  seedTreesWaitingMax: 16,
  /** Leaf hashes in one event about entries that a watch with a key leaves out. */
  skippedLeavesMax: 4096,
  /** Contexts that the log of logs takes up in one transaction. */
  loggedContextsMax: 4096,
  /** Tree nodes asked of another node at once when two logs are compared: 32 bytes each. */
  diffBatchHashesMax: 1024,
  /** Tree nodes asked of another node for one comparison. */
  diffHashesMax: 65_536,
  /** Entries that are known to be damaged, all logs together. */
  damagedEntriesMax: 100_000,
  /** Recent entries kept in memory for watchers, all contexts together. */
  tailBytesMax: 32 * MiB,
  tailEntriesPerContextMax: 4096,
  /** Rows read from the store between two turns of the event loop. */
  readPageEntries: 128,
  readPageBytes: 1 * MiB,
  /** Logs that a backup lists, or reads, with one call. */
  backupLogsPerCall: 500,
  /** A response to a backup ends once it has this much. */
  backupPageBytes: 1 * MiB,
  /** So does a file of a backup, before it is compressed. */
  backupPieceBytes: 8 * MiB,
  /** Of a manifest, or any other file of a backup when it is unpacked. */
  backupFileBytesMax: 256 * MiB,
  watchersMax: 100_000,
  /** Contexts of which streams keep a position each, all streams together. */
  allWatchedContextsMax: 500_000,
  /** Positions of contexts in one request. */
  positionsMax: 131_072,
  /** Unsent bytes after which a watcher waits for its client. */
  watcherBufferBytes: 256 * KiB,
  /** AppendStream requests of one stream that wait for their answers. */
  appendStreamInFlightMax: 1024,
  appendStreamEntriesMax: 8192,

  /** A node's log name, and the name of its log of logs. */
  logNameBytesMax: 200,
  /** A signed note with all its signatures, those of witnesses included. */
  noteBytesMax: 256 * KiB,
  noteSignaturesMax: 64,
  /** A log name, an escaped context id, a generation, a key id and a key. */
  verifierKeyBytesMax: 4 * KiB,
  /** One .tlog-proof file. */
  evidenceBytesMax: 512 * KiB,
  /** Evidence of a chain. It has at most `walkEntriesMax` entries, and so no longer path. */
  chainBytesMax: 64 * MiB,
  chainLinesMax: 100_000,
  /** Hashes of one inclusion proof: a tree of 2^53 leaves has 53 levels. */
  proofHashesMax: 53,
  /** An answer of an RFC 3161 authority, with its certificates. */
  timestampBytesMax: 32 * KiB,
  policyBytesMax: 256 * KiB,
  /** With the keys of the log they fit in one note. */
  policyWitnessesMax: 32,
  /** A request to a witness, or its answer. */
  witnessMessageBytesMax: 64 * KiB,
  /** Origins of contexts that a witness keeps for one ledger, unless its `--witness-logs` names another number. */
  witnessOriginsDefault: 200_000,
  witnessOriginsMax: 1_000_000,
  /** Calls that wait for witnesses to cosign a context. */
  cosigningsWaitingMax: 256,
  /** Contexts that one round has cosigned because they have grown, and as many again in a sweep. */
  contextsPerRoundMax: 10_000,
  /** Keys of one node that sign at the same time: as many signatures as every verifier accepts. */
  signingKeysMax: 16,
  /** The file with a node's keys, in use and retired. */
  nodeKeyFileBytesMax: 64 * KiB,

  /** Characters of one text in a log line. */
  logTextMax: 4096,
  /** Elements of one list or object in a log line. */
  logListMax: 64,
  /** Levels of nesting in a log line. */
  logDepthMax: 5,
  /** Log lines kept for a reader that is too slow. */
  logPendingBytesMax: 1 * MiB,
  /** Log lines that wait for a reader before `--log-reads` refuses reads. */
  auditPendingBytesMax: 8 * MiB,
  /** Lines of `--log-reads` that are remembered, so that they are not repeated within a minute. */
  readLinesRememberedMax: 20_000,

  /** Name of a member of the cluster. */
  memberNameBytesMax: 255,
  /** What a member says about itself. */
  memberMetaBytesMax: 512,
  gossipLabelBytesMax: 255,
  /** Members that a node remembers, the dead included. */
  membersMax: 16_384,
  /** Members in the state of another node, which may remember more than this one would. */
  gossipStatesMax: 32_768,
  /** A gossip packet as it is sent, unless one message is larger. */
  gossipPacketBytes: 1400,
  gossipPacketBytesMax: 65_507,
  /** Layers of one packet or stream: compound in compressed in compound and so on. */
  gossipLayersMax: 4,
  /** Messages of one packet, all layers together. */
  gossipMessagesMax: 4096,
  /** What a compressed packet may expand to. */
  gossipInflatedBytesMax: 256 * KiB,
  /** One message on a stream, sealed, compressed or plain, and what a compressed one may expand to. */
  gossipStreamBytesMax: 20 * MiB,
  /** Bytes of the application in one user message: by gossip, and over a stream. */
  gossipUserBytesMax: 1024,
  gossipUserStreamBytesMax: 1 * MiB,
  /** Streams that others have open to a node. */
  gossipStreamsMax: 128,
  /** Connections to the port of gossip that have not said yet what they are. */
  gossipSilentMax: 256,
  /** What has come in on all open streams together. */
  gossipStreamsBytesMax: 128 * MiB,
  /** Packets that the system has not taken yet. */
  gossipPacketsUnsentMax: 4096,
  /** Addresses that the names of seeds stand for, all together. */
  gossipSeedsMax: 256,
  /** Nodes that are joined at the same time. */
  gossipJoinsMax: 8,
  /** Messages that wait for their turn in gossip. */
  gossipQueueMax: 32_768,
  gossipKeysMax: 16,
  /** Entries of one page that is read for another node. */
  replicaPageEntries: 8192,
  replicaPageBytes: 1 * MiB,
  /** Contexts that other nodes copy from this one with pauses that leave room for appends; beyond them the oldest go without. */
  copiesPacedMax: 1024,
  /** Rows of one context that its home keeps for others to fetch. */
  leadBufferBytesMax: 8 * MiB,
  /** Rows of one replication message, unless those of one moment are more. */
  replicateBytesMax: 1 * MiB,
  /** Contexts in one replication message. */
  replicateItemsMax: 512,
  /** Replication messages to one node that are not answered. */
  replicateInFlightMax: 4,
  /** Entries of one offer to put back what lost its place, unless a batch is larger. */
  offerBytesMax: 1 * MiB,
  /** Long histories that one node makes another adopt at the same time. */
  adoptionsMax: 4,
  /** Contexts that replication keeps in memory, beside those in use. */
  replicasCachedMax: 16_384,
  /** Where contexts are that this node does not keep, as far as it remembers. */
  locationsCachedMax: 65_536,
  /** Snapshots that a node restores for others at the same time. */
  forwardedLoadsMax: 16,
  /** A piece of a snapshot on its way to the node that restores it. */
  forwardedChunkBytes: 1 * MiB,
  /** Archives of one context that are looked at together. */
  archivesListedMax: 256,
  /** Of HOST:PORT: names of hosts have at most 253 characters. */
  peerAddressLengthMax: 261,
  /** Places of one Join. */
  joinAddressesMax: 64,
  /** Nodes that may be meant to keep a context. */
  replicasMax: 16,
  /** Joins, and changes of members and gossip keys, that are on their way at the same time. */
  clusterCommandsMax: 16,
  /** Watches of members. Each may hold every member twice. */
  memberWatchersMax: 256,
  /** Groups of processes that one node keeps the state of, and members of one. */
  groupsMax: 16_384,
  groupMembersMax: 1024,
  groupMemberIdBytesMax: 128,
  groupMemberNameBytesMax: 255,
  groupMetadataPairsMax: 16,
  /** Names and values together. */
  groupMetadataBytesMax: 4 * KiB,
  groupPayloadBytesMax: 64 * KiB,
  /** Streams of members of groups that one node has. */
  groupStreamsMax: 16_384,
  /** Streams of one member at one node, and nodes at which it is; a further one takes the place of the oldest. */
  groupStreamsPerMemberMax: 8,
  /** Members, and groups, in one announcement of a node to the home of groups. */
  groupAnnounceMembersMax: 1024,
  groupAnnounceGroupsMax: 64,
  /** What another node that has members of groups has not taken yet. */
  groupNodeUnsentMax: 65_536,
  groupNodeUnsentBytesMax: 32 * MiB,
  /** About as much is sent to another node at once, unless one piece is larger. */
  groupItemBytes: 256 * KiB,
  /** What one stream's client has not taken yet. */
  groupUnsentEventsMax: 1024,
  groupUnsentBytesMax: 1 * MiB,
  /** One Broadcast message: a payload as base64 in JSON. */
  broadcastRequestBytesMax: 128 * KiB,
  /** Forks of one page, and the content hashes of one of them and of a page. */
  listForksMax: 1000,
  listForksDefault: 100,
  forkHashesSentMax: 4096,
  forkPageBytesMax: 2 * MiB,
  /** Forks that can be listed, page by page. */
  forksListedMax: 1_000_000,
  /** Members that `/readyz?verbose` names. */
  readyzMembersMax: 64,
  gossipKeyFileBytesMax: 64 * KiB,

  /** Values of one filter. */
  filterValuesMax: 64,
  /** Hits of one page of a search, and entries on each side of a hit. */
  searchHitsDefault: 10,
  searchHitsMax: 100,
  searchAroundMax: 5,
  /** Entries that one search reads and checks, and their bytes. */
  searchCandidatesMax: 5000,
  searchReadBytesMax: 64 * MiB,
  /** The processor time that one search, or one page of a count, works on entries. */
  searchWorkMsMax: 3000,
  /** The processor time that the index works on one question of a search. */
  searchIndexMsMax: 10_000,
  /** For a search by conversation or user, to read the conversations that the catalog does not answer for. */
  searchConversationsMsMax: 10_000,
  /** Of a user or of selected steps. With more, a search checks the candidates of its whole scope. */
  searchNarrowedContextsMax: 30_000,
  /** An answer has an entry whole up to this size, and so many bytes of whole entries. */
  searchEntryBytesMax: 64 * KiB,
  searchAnswerBytesMax: 1 * MiB,
  /** In UTF-16 units. */
  searchExcerptLengthMax: 500,
  /** Searches under way on one server. */
  searchesMax: 128,
  vectorDimensionsMax: 4096,
  /** Texts in one request to the embedding endpoint, and the UTF-16 units of each. */
  embedInputsMax: 32,
  embedTextLengthMax: 2000,
  /** The time after which a request to it is ended, and the wait of a search for the embedding of its question. */
  embedRequestTimeoutMs: 120_000,
  embedQuestionTimeoutMs: 2000,
  /** The parameters of a plain route as a JSON body, which may have a vector as a list of floats. */
  parametersBodyBytesMax: 128 * KiB,

  /** Nodes that keep one context. */
  holdersMax: 255,
  /** Forks of one context that are remembered: the newest. */
  forksPerContextMax: 1000,
  /** Content hashes kept of one fork: those of its first entries, 32 bytes each. */
  forkHashesMax: 65_536,
  /** What follows the length of a record between nodes. */
  peerRecordBytesMax: 1 * MiB,
  /** Of a hello, or a refusal, after its length. */
  peerHelloBytesMax: 1024,
  /** One request or answer between nodes: the answer of a Get, forwarded. */
  peerMessageBytesMax: 72 * MiB,
  /** One item of a stream between nodes, and the body that opens one. */
  peerItemBytesMax: 16 * MiB,
  /** What a stream may send before its reader takes something, one item apart. */
  peerWindowBytes: 256 * KiB,
  /** Calls that a node has under way at another, and that another has under way here. */
  peerCallsMax: 1024,
  peerStreamsMax: 1024,
  /** Requests that a node has under way at another, and likewise answers, and requests of another that are under way here. */
  peerBytesMax: 128 * MiB,
  /** Messages that wait for the socket of one connection. */
  peerUnsentMax: 32_768,
  /** Requests of all other nodes that are under way here. */
  peerInboundBytesMax: 384 * MiB,
  /** Connections that have not proved yet that they belong to the cluster: all, and of one address. */
  peerHandshakesMax: 64,
  peerHandshakesPerAddressMax: 16,
  /** Connections of other nodes, and of one of them: two while it changes from one key to the next. */
  peerConnectionsMax: 2048,
  peerConnectionsPerNodeMax: 2,
  /** An entry's protobuf encoding without its hash. */
  entryWireBytesMax: 5 * MiB,
  /** Contexts, and rows, of one message between nodes. */
  peerItemsMax: 8192,
  peerRowsMax: 65_536,
  /** Calls in one set, and the bytes of answers after which it takes no further one. */
  peerSetCallsMax: 256,
  peerSetAnswerBytes: 4 * MiB,
  /** Runs of one request for nodes of a tree, and nodes of one run. */
  peerRunsMax: 4096,
  peerRunNodesMax: 65_536,
  peerBucketEntriesMax: 4096,
  peerMethodBytesMax: 256,
  /** Text of an error, and each of its facts. */
  peerErrorTextBytesMax: 4 * KiB,
} as const;
