/**
 * Makes docs/reference/api-limits.md, with the numbers that the server enforces.
 *
 * @module
 */

import { limits } from "../../src/core/limits.ts";
import { fullBytes } from "../../src/core/memory-shares.ts";
import { idleFramesPerUseful } from "../../src/api/http2/connection.ts";
import { blockBytesMax, blockFramesMax } from "../../src/api/http2/frame-reader.ts";
import { keepaliveMs, readingMsMax, stalledMs } from "../../src/api/http2/keepalive.ts";
import { httpHeaderBytesMax } from "../../src/api/rpc/http/header-limit.ts";
import { callSilenceMs } from "../../src/api/rpc/http/vanished-clients.ts";
import { readLimits } from "../../src/readers/formats/conversation-reader.ts";
import { lagPageChanges, lagPagesMax } from "../../src/record/ledger/order/local-order.ts";
import { decodedBytesMax } from "../../src/answers/search/overview/preview.ts";
import { silenceMs } from "../../src/answers/scan/scan-pool.ts";
import { count, power, size, time } from "./amounts.ts";
import { generatedNotice } from "./markdown.ts";

/** The limits of Bun's HTTP server, which no constant of the ledger sets. */
const runtime = { connectionCalls: 256, headers: 200 };

export const apiLimitsPage = `${generatedNotice("src and scripts/manual/api-limits-page.ts")}

# Limits of the API

These limits are fixed. For the quotas and rates that an operator sets, see [Limits](../operations/limits.md). [Search](search.md#limits), [conversations](conversations.md#limits), [usage](usage.md#limits), [feedback](../guide/feedback.md#limits) and [causes](../guide/causes.md#asking-why) have further limits on their pages.

## Entries

| item | limit |
| --- | --- |
| \`context_id\` | 1 to ${size(limits.contextIdBytesMax)}, without control characters (U+0000–001F, U+007F–009F); not \`.\` or \`..\` |
| \`key\` | 1 to ${size(limits.keyBytesMax)}, without control characters |
| \`payload\` | ${size(limits.payloadBytesMax)} |
| \`metadata\` | ${limits.metadataPairsMax} pairs, and ${size(limits.metadataBytesMax)} of names and values; names that begin with \`converge-ledger/\` are reserved |
| \`idempotency_key\` | ${size(limits.idempotencyKeyBytesMax)} |
| \`received_lamport\` | ${power(limits.lamportMax)}, and at most ${power(limits.lamportJumpMax)} above the context's clock |
| causes of an entry | ${limits.causesMax}, and ${size(limits.causesBytesMax)} |
| causes of a batch | ${count(limits.batchCausesMax)}, naming entries of at most ${size(limits.batchCausesReadBytesMax)} in total |

## Requests and answers

| item | limit |
| --- | --- |
| AppendBatch, or one AppendStream request | ${count(limits.batchEntriesMax)} entries, and ${size(limits.batchBytesMax)} |
| a Get answer, or a Snapshot or Load message | ${size(limits.answerBytesMax)}; for more, use pages or the streaming calls |
| a LoadStream message | ${size(limits.loadChunkBytesMax)} of the snapshot |
| a snapshot of version 1 or 2 | ${size(limits.answerBytesMax)}, packed or unpacked, also with LoadStream |
| a repeated field | ${count(limits.fieldRepeatsMax)} items, or ${count(limits.positionsMax)} \`positions\` |
| a request in JSON | ${count(limits.jsonValuesMax)} values, and ${count(limits.jsonDepthMax)} levels |
| an encoded request | ${size(limits.appendRequestBytesMax)} for Append, ${size(limits.requestBytesMax)} for AppendBatch and LoadPriceList, ${size(limits.loadRequestBytesMax)} for Load, ${size(limits.smallRequestBytesMax)} without a payload |
| [own attribute names](../guide/senders.md#name-your-own-attributes) | for ${limits.namedServicesMax} services; a name of ${limits.attributeNameBytesMax} bytes; ${limits.combinedAttributesMax} attributes in the id of a conversation |
| [the labels of a turn](../guide/labels.md#limits) | ${limits.turnLabelsMax}; a name of ${limits.labelNameLengthMax} and a value of ${limits.labelValueLengthMax} characters |
| [own prices](../guide/costs.md) | ${count(limits.ownPricesMax)} in a ledger; a model's name of ${limits.pricedModelLengthMax} characters |
| [a loaded price list](../guide/costs.md#renew-the-price-list) | ${size(limits.priceListBytesMax)} and ${count(limits.priceListModelsMax)} models; a sum names ${limits.unratedTiersMax} tiers without a rate |
| [consumers](../guide/consumers.md) | ${count(limits.consumersMax)} in a ledger, and ${limits.consumersPerScopeMax} for one scope; a cursor of ${size(limits.consumerCursorBytesMax)}; ${limits.listConsumersMax} in a page |
| an [OpenTelemetry request](opentelemetry.md#answers) | ${limits.otlpRequestMibDefault} MiB by default, ${count(limits.otlpRecordsMax)} spans or log records, and ${count(limits.otlpValuesMax)} values |
| an [MCP message](mcp.md#limitations) | ${size(limits.mcpMessageBytesMax)}, and ${count(limits.mcpValuesMax)} JSON values; an answer stays below ${size(limits.mcpAnswerBytesMax)} |
| a \`skipped\` event of a watch with proofs | ${count(limits.skippedLeavesMax)} content hashes |
| a page of ListContexts or ListRecentContexts | ${count(limits.listContextsMax)} contexts |
| a page of ListForks | ${count(limits.listForksMax)} forks, with up to ${count(limits.forkHashesSentMax)} content hashes each |

## Capacity of a server

A call that would exceed one of these totals fails with OVERLOADED, before anything is done. Callers [share this capacity](../operations/limits.md#pools-of-a-server). With less than ${size(fullBytes)} of [memory](../operations/limits.md#memory), the limits are lower.

| item | limit |
| --- | --- |
| requests that are still arriving | ${size(limits.bodiesBytesMax)} |
| appends that wait for their commit | ${count(limits.queuedEntriesMax)} entries, and ${size(limits.queuedBytesMax)} |
| appends that wait for other nodes | ${size(limits.queuedBytesMax)} |
| large answers to Get and Snapshot | ${size(limits.answersBytesMax)} |
| large answers to appends, and to watches, over gRPC | ${size(limits.answersBytesMax)} each |
| unread pages of followers, and blocks of running snapshots | ${size(limits.answersBytesMax)} each |
| scans, counts and reads of conversations | ${limits.scansMax} at a time, and ${size(limits.scansBytesMax)} |
| WalkCauses | ${limits.walksMax} at a time |
| loads of version 1 or 2 snapshots | ${limits.firstSnapshotLoadsMax} at a time |
| cluster commands | ${limits.clusterCommandsMax} at a time |

A Get with \`max_bytes\` returns a shorter page instead of failing. WatchContexts streams and the \`positions\` of FollowContexts can together cover ${count(limits.allWatchedContextsMax)} contexts on a node.

## Calls that read much

Long reads work in short steps, and callers take turns. One call reads at most this much:

| call | limit |
| --- | --- |
| a page of ListConversations | ${time(silenceMs)}, or ${count(limits.conversationsExaminedMax)} contexts |
| ReadConversation | ${count(readLimits.entries)} entries, or ${size(readLimits.bytes)} |
| Search | ${count(limits.searchCandidatesMax)} entries, ${size(limits.searchReadBytesMax)} or ${time(limits.searchWorkMsMax)}, and ${time(limits.searchIndexMsMax)} for each query of the index |
| the lag of a consumer | ${count(lagPagesMax * lagPageChanges)} commits |
| a preview | ${size(decodedBytesMax)} of text |

## Connections

| gRPC port | limit | beyond it |
| --- | --- | --- |
| streams on one connection | ${count(limits.grpcConnectionStreamsMax)} | CONNECTION_STREAMS_FULL |
| other calls on that connection | ${limits.grpcConnectionCallsMax - limits.grpcConnectionStreamsMax} more | the client waits |
| cancelled calls | ${count(limits.grpcCancelledCallsMax)} at once, then ${count(limits.grpcCancelledCallsPerSecondMax)} a second | GOAWAY |
| request headers | ${limits.grpcHeadersMax}, and ${size(limits.grpcHeaderBytesMax)} | HEADERS_TOO_LARGE |
| one header block | ${size(blockBytesMax)}, and ${blockFramesMax} frames | disconnection |
| pings and other empty frames | ${count(limits.grpcIdleFramesMax)} at once, then ${count(limits.grpcIdleFramesPerSecondMax)} a second plus ${idleFramesPerUseful} for each call or DATA frame | GOAWAY |
| SETTINGS frames | ${count(limits.grpcSettingsMax)} at once, then ${limits.grpcSettingsPerSecondMax} a second | GOAWAY |
| unread replies to such frames | ${count(limits.grpcIdleFramesMax)} | GOAWAY |
| bytes that the server has not read | ${size(limits.grpcStreamWindowBytes)} for a call, ${size(limits.grpcConnectionWindowBytes)} for a connection | the client waits |

| HTTP port | limit | beyond it |
| --- | --- | --- |
| streams on one HTTP/2 connection | ${limits.httpConnectionStreamsMax}, and ${runtime.connectionCalls - limits.httpConnectionStreamsMax} other calls | CONNECTION_STREAMS_FULL |
| request headers, with the URL, token and cookies | ${runtime.headers}, and ${size(httpHeaderBytesMax)} | status 431, or disconnection |
| time without a request | ${limits.httpIdleSecondsMax} s | disconnection |

The number of HTTP connections [depends on memory and file descriptors](../operations/limits.md#http-connections).

## Nodes and groups

| item | limit |
| --- | --- |
| addresses in one Join | ${limits.joinAddressesMax}, of ${limits.peerAddressLengthMax} characters each; they may resolve to ${limits.gossipSeedsMax} in total |
| name of a node | ${size(limits.memberNameBytesMax)} |
| members that a node knows, including dead ones | ${count(limits.membersMax)} |
| WatchMembers streams | ${limits.memberWatchersMax} |
| members of a group | ${count(limits.groupMembersMax)} |
| groups on one node | ${count(limits.groupsMax)}, with ${count(limits.groupStreamsMax)} streams |
| streams of one group member | ${limits.groupStreamsPerMemberMax} at each of ${limits.groupStreamsPerMemberMax} nodes; one more ends the oldest |
| group events queued for one node | ${count(limits.groupNodeUnsentMax)}, and ${size(limits.groupNodeUnsentBytesMax)} |
| \`member_id\` and name of a group member | ${limits.groupMemberIdBytesMax} and ${limits.groupMemberNameBytesMax} bytes |
| metadata of a group member | ${limits.groupMetadataPairsMax} pairs, and ${size(limits.groupMetadataBytesMax)} |
| payload of a Broadcast | ${size(limits.groupPayloadBytesMax)} |

## Slow and lost clients

If a client reads nothing of a large answer for ${time(limits.answerStalledMs)} while other calls need the memory, its call ends with ANSWER_NOT_TAKEN. Otherwise the server waits for slow clients.

The server logs and counts the connections that it closes, with these reasons:

| reason | port | when |
| --- | --- | --- |
| \`silent\` | gRPC | a ping, sent every ${time(keepaliveMs)}, is unanswered for that long |
| \`stalled\` | gRPC | the client has read nothing for ${time(stalledMs)}, plus a second for each kilobyte read before, up to ${time(readingMsMax)} |
| \`flood\` | gRPC | the client exceeded a [limit on frames](#connections) |
| \`excess\` | HTTP | there are too many connections, and this one was among the quietest |
| \`unreachable\` | both | on Linux, the client has acknowledged nothing for 30 s, or for ${time(callSilenceMs)} during one HTTP answer |
`;
