import { create } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { defined } from "../core/defined.js";
import { quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { ContextService, EntrySchema, } from "../gen/converge/context/v1/context_pb.js";
import { AttributeService } from "../gen/converge/ledger/v1/attributes_pb.js";
import { ClusterService } from "../gen/converge/ledger/v1/cluster_pb.js";
import { ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.js";
import { ConversationService } from "../gen/converge/ledger/v1/conversations_pb.js";
import { DiscoveryService } from "../gen/converge/ledger/v1/discovery_pb.js";
import { ErasureService } from "../gen/converge/ledger/v1/erasure_pb.js";
import { FeedbackService } from "../gen/converge/ledger/v1/feedback_pb.js";
import { IntegrityService } from "../gen/converge/ledger/v1/integrity_pb.js";
import { LedgerService, } from "../gen/converge/ledger/v1/ledger_pb.js";
import { MembershipService } from "../gen/converge/ledger/v1/membership_pb.js";
import { PriceService } from "../gen/converge/ledger/v1/prices_pb.js";
import { UsageService } from "../gen/converge/ledger/v1/usage_pb.js";
import { AcknowledgedSequences } from "./acknowledged-sequences.js";
import { AddressRotation, readAddresses } from "./addresses.js";
import { attributeCalls } from "./attribute-calls.js";
import { defaultBackoff } from "./backoff.js";
import { checkedClient } from "./checked-client.js";
import { clusterCalls } from "./cluster-calls.js";
import { consume } from "./consume.js";
import { consumerCalls } from "./consumer-calls.js";
import { conversationCalls } from "./conversations.js";
import { count } from "./count.js";
import { contextProperty, ledgerEntry, payloadOf } from "./entry.js";
import { conversationErasureCalls } from "./erase-conversations.js";
import { erasureCalls } from "./erasure-calls.js";
import { exportCalls } from "./export-user.js";
import { Nodes } from "./failover.js";
import { readFailure } from "./failure.js";
import { feedbackCalls } from "./feedback.js";
import { groupCalls } from "./group-calls.js";
import { inputCalls } from "./inputs.js";
import { integrityCalls } from "./integrity-calls.js";
import { latest } from "./latest.js";
import { listRecent } from "./list-recent.js";
import { membershipCalls } from "./membership-calls.js";
import { entryMessage } from "./new-entry.js";
import { clientRules } from "./option-rules.js";
import { checkOptions } from "./options.js";
import { priceCalls } from "./price-calls.js";
import { readNewest } from "./read-newest.js";
import { readPages } from "./read-pages.js";
import { withRetries } from "./retry.js";
import { search } from "./search.js";
import { scan } from "./scan.js";
import { tellWaits } from "./tell-waits.js";
import { ledgerTransport } from "./transport.js";
import { usageCalls } from "./usage.js";
import { valueCalls } from "./value-calls.js";
import { watchAll } from "./watch-all.js";
import { watch } from "./watch.js";
import { why } from "./why.js";
import { AccessService } from "../gen/converge/ledger/v1/access_pb.js";
import { accessCalls } from "./access-calls.js";
export function createLedgerClient(options) {
    checkOptions("createLedgerClient", options, clientRules);
    return checkedClient(uncheckedClient(options));
}
export function uncheckedClient(options, rotation = new AddressRotation(readAddresses(options?.url))) {
    if (typeof Uint8Array.fromBase64 !== "function")
        throw new Error("converge-ledger needs Node 26 or later, or another runtime that has Uint8Array.fromBase64");
    const { addresses } = rotation;
    const transport = ledgerTransport(options, rotation);
    const contexts = createClient(ContextService, transport);
    const consumers = createClient(ConsumerService, transport);
    const ledger = createClient(LedgerService, transport);
    const policy = {
        attemptsMax: options.attemptsMax ?? Infinity,
        retryMs: options.retryMs ?? (options.attemptsMax === undefined ? 30_000 : undefined),
        backoff: options.backoff ?? defaultBackoff,
        random: Math.random,
        // oxlint-disable-next-line no-console -- a program that shows nothing looks broken while it waits
        onRetry: options.onRetry ?? tellWaits((message) => console.warn(message)),
        timeoutMs: options.timeoutMs,
        waitForRateLimits: options.waitForRateLimits,
        renewsToken: typeof options.token === "function",
        nodes: addresses.length > 1 ? new Nodes(rotation, options.fetch) : undefined,
    };
    const once = { ...policy, attemptsMax: 1, waitForRateLimits: false };
    const call = (signal, send, bounds = policy) => withRetries(bounds, signal, signal === undefined ? send : (limit) => send({ signal, ...limit }));
    // A frozen node makes the call when it wakes up, so a second node would make it too.
    const callOneNode = (signal, send) => call(signal, send, { ...policy, nodes: undefined });
    const acknowledged = new AcknowledgedSequences();
    const acknowledgedIn = (contextId) => options.readYourWrites === false ? 0n : acknowledged.of(contextId);
    const get = (contextId, { minSequence = acknowledgedIn(contextId), newestFirst = false, ...range }) => (newestFirst ? readNewest : readPages)(contextId, { ...range, minSequence }, async (page) => {
        try {
            return await call(range.signal, (how) => contexts.get({ ...page, contextId }, how));
        }
        catch (error) {
            // The caller is told once; later reads go on with what there is.
            const { code, reason, sequence = "0" } = readFailure(error);
            if (reason === "MIN_SEQUENCE_NOT_REACHED" || code === "DEADLINE_EXCEEDED")
                acknowledged.lost(contextId, BigInt(sequence));
            throw error;
        }
    });
    const follow = (contextId, range) => {
        const history = {
            async tokenAt(sequence, signal) {
                const page = { contextId, afterSequence: sequence - 1n, limit: 1, maxBytes: 1 };
                const { entries, resumeToken } = await contexts.get(page, defined({ signal }));
                return entries[0]?.sequence === sequence ? resumeToken : undefined;
            },
            onReset: (sequence) => acknowledged.lost(contextId, sequence),
        };
        const open = (request, signal) => contexts.watch(request, { signal });
        return watch(open, contextId, range, policy, history);
    };
    const calls = {
        append: async (contextId, ...given) => {
            const [added, appending] = readAppend(given);
            const { signal, proof = false, minCopies = 0, salt = false, causes } = appending;
            const request = { ...entryMessage(added, causes), contextId, proof, minCopies, salt };
            const answer = await call(signal, (how) => contexts.append(request, how));
            const entry = ledgerEntry(answer.entry ?? create(EntrySchema), contextId);
            acknowledged.note(contextId, entry.sequence);
            return { ...answer, entry };
        },
        appendBatch: async (contextId, entries, appending = {}) => {
            const { signal, proof = false, minCopies = 0, salt = false, causes } = appending;
            const sent = entries.map((entry) => entryMessage(entry, causes));
            const request = { contextId, entries: sent, proof, minCopies, salt };
            const answer = await call(signal, (how) => ledger.appendBatch(request, how));
            const context = contextProperty(contextId);
            for (const receipt of answer.receipts) {
                acknowledged.note(contextId, receipt.sequence);
                Object.defineProperty(receipt, "context", context);
            }
            return answer;
        },
        get: (contextId, range = {}) => get(contextId, range),
        last: async (contextId, { limit = 10, newestFirst = false, ...range } = {}) => {
            const newest = await Array.fromAsync(get(contextId, { ...range, limit, newestFirst: true }));
            return newestFirst ? newest : newest.toReversed();
        },
        watch: (contextId, range = {}) => follow(contextId, range),
        entries: (contextId, range = {}) => entriesOf(follow(contextId, range)),
        watchAll: (range = {}) => watchAll(ledger, range, policy),
        consume: (name, range, handler) => consume(workerCalls, name, range, handler),
        list: (range = {}) => listPages(range, (page) => call(range.signal, (how) => ledger.listContexts(page, how))),
        listRecent: (range = {}) => listRecent(range, (page) => call(range.signal, (how) => ledger.listRecentContexts(page, how))),
        search: (first, second) => {
            const asked = typeof first === "string" ? { ...second, text: first } : (first ?? {});
            return search(asked, (request) => call(asked.signal, (how) => ledger.search(request, how)));
        },
        scan: (selected = {}) => scan(ledger, selected, policy),
        count: (selected = {}) => count(selected, (page) => call(selected.signal, (how) => ledger.countEntries(page, how))),
        latest: (selected = {}) => latest(selected, (page) => call(selected.signal, (how) => ledger.getLatest(page, how))),
        why: (entry, asked = {}) => why(entry, asked, (request) => call(asked.signal, (how) => ledger.walkCauses(request, how))),
        describe: async (contextId, { signal } = {}) => {
            const { context } = await call(signal, (how) => ledger.getContext({ contextId }, how));
            if (context === undefined)
                throw new Error(`the answer does not describe context ${quote(contextId)}`);
            return context;
        },
        snapshot: (contextId, { signal } = {}) => call(signal, (how) => contexts.snapshot({ contextId }, how)),
        snapshotStream: (contextId, { signal } = {}) => ledger.snapshotStream({ contextId }, defined({ signal })),
        load: async (contextId, snapshot, { signal, ...rules } = {}) => {
            const request = { contextId, snapshot, ...rules };
            // A load that happened is a no-op when it is repeated, unless the caller wants to hear that it exists.
            const answer = await call(signal, (how) => contexts.load(request, how), rules.failIfExists ? once : policy);
            acknowledged.note(contextId, answer.latestSequence);
            return answer;
        },
        ...usageCalls(createClient(UsageService, transport), call),
        ...conversationCalls(createClient(ConversationService, transport), call),
        ...inputCalls(createClient(ConversationService, transport), call, addresses[0] ?? ""),
        ...erasureCalls(createClient(ErasureService, transport), call, callOneNode),
        ...conversationErasureCalls(createClient(ErasureService, transport), policy),
        ...exportCalls(createClient(ErasureService, transport), policy),
        ...feedbackCalls(createClient(FeedbackService, transport), call),
        integrity: integrityCalls(createClient(IntegrityService, transport), call),
        membership: membershipCalls(createClient(MembershipService, transport), call, callOneNode, policy),
        access: accessCalls(createClient(AccessService, transport), call),
        attributes: attributeCalls(createClient(AttributeService, transport), call),
        prices: priceCalls(createClient(PriceService, transport), call),
        consumers: consumerCalls(consumers, call),
        cluster: clusterCalls(createClient(ClusterService, transport), call),
        groups: groupCalls(createClient(DiscoveryService, transport), call, policy),
    };
    const workerCalls = {
        ...calls,
        saveProgress: (progress, signal) => call(signal, (how) => consumers.saveConsumer(progress, how)),
    };
    return { ...calls, ...valueCalls(calls) };
}
async function* entriesOf(items) {
    for await (const item of items)
        if (item.kind === "entry")
            yield item.entry;
    throw new Error("a watch does not end by itself");
}
function readAppend(given) {
    if (typeof given[0] !== "string")
        return [given[0], given[1] ?? {}];
    const [key, value, { metadata = {}, idempotencyKey = "", ...options } = {}] = given;
    const { payload, metadata: type } = payloadOf(value);
    return [{ key, payload, metadata: { ...type, ...metadata }, idempotencyKey }, options];
}
async function* listPages({ prefix = "", startAfter = "", limit = Infinity, withErased = false, onUnanswered }, list) {
    let left = limit;
    while (left > 0) {
        const page = await list({
            prefix,
            startAfter,
            limit: Math.min(left, limits.listContextsMax),
            withErased,
        });
        if (page.unanswered.length > 0)
            onUnanswered?.(page.unanswered);
        yield* page.contexts;
        const last = page.contexts.at(-1);
        if (!page.more || last === undefined)
            return;
        left -= page.contexts.length;
        startAfter = last.contextId;
    }
}
