import { isShare, sharesMax } from "../core/context-share.js";
import { quote } from "../core/errors.js";
import { filtersOf } from "../core/filters/filter.js";
import { countFilters, listFilters, usageFilters } from "../core/filters/tables.js";
import { furtherRates } from "../core/price-rates.js";
import { argument } from "./checked-calls.js";
import { amount, bytes, callback, checkOptions, flag, isRecord, nested, neverEmpty, neverUndefined, numberRule, object, oneOf, partOf, readPrefix, record, ruleOf, signal, text, textList, texts, whole, } from "./options.js";
const list = ruleOf("a list", Array.isArray);
const pageSize = numberRule("a whole number from 1 on, or Infinity", (value) => value >= 1 && Math.floor(value) === value);
const pageToken = ruleOf("text", (value) => value === null || typeof value === "string");
const sequence = ruleOf("a sequence, which is a whole number from 0 on", isSequence);
const time = ruleOf("a Date, nanoseconds as a bigint, or a text such as 30m", (value) => value instanceof Date || typeof value === "bigint" || typeof value === "string");
const user = neverUndefined(neverEmpty(text, "a user's id"));
const metadata = (value, name, call) => {
    record(value, name, call);
    for (const [field, given] of Object.entries(value ?? {}))
        if (typeof given !== "string")
            throw new TypeError(`${name} ${quote(field)} is of type ${typeof given}: give text`);
};
const payload = (value, name) => {
    if (typeof value === "string" && !value.isWellFormed())
        throw new TypeError(`${name} has a lone surrogate, which has no UTF-8: give text.toWellFormed(), or JSON`);
};
const backoff = (value, name, call) => {
    checkOptions(call, value, { firstMs: amount, maxMs: amount }, name);
    const lacking = isRecord(value) && ["firstMs", "maxMs"].find((field) => value[field] === undefined);
    if (lacking)
        throw new TypeError(`${name} lacks ${lacking}: give both, such as { firstMs: 100, maxMs: 1000 }`);
};
export const clientRules = {
    url: true,
    token: ruleOf("text, or a function that returns it", (value) => value === null || typeof value === "string" || typeof value === "function"),
    fetch: callback,
    interceptors: list,
    retryMs: amount,
    attemptsMax: whole,
    waitForRateLimits: flag,
    backoff,
    timeoutMs: amount,
    readYourWrites: flag,
    onRetry: callback,
};
const share = (value, name, call) => {
    checkOptions(call, value, { index: whole, count: whole }, name);
    if (value !== undefined && !isShare(value))
        throw new RangeError(`${name} is ${JSON.stringify(value)}: give { index, count }, with a count from 1 to ${sharesMax} and an index from 0 that is below it`);
};
const call = { signal };
const appending = {
    ...call,
    causes: true,
    proof: flag,
    salt: flag,
    minCopies: whole,
};
const entryOptions = { ...appending, metadata, idempotencyKey: text };
const payloadNames = ["json", "text"];
const storedFields = "id sequence appendedAtNs lamport contentHash erased context $typeName $unknown".split(" ");
const entryFields = {
    key: text,
    payload,
    metadata,
    idempotencyKey: text,
    causes: true,
    receivedLamport: sequence,
    ...Object.fromEntries(storedFields.map((name) => [name, false])),
};
export const newEntry = (value, name, method) => {
    if (typeof value !== "object" || value === null || Array.isArray(value))
        throw new TypeError(`${name} is no object: give { key, payload }`);
    const misplaced = payloadNames.find((field) => Object.hasOwn(value, field));
    if (misplaced !== undefined)
        throw new TypeError(`an entry has no field ${misplaced}: give text, bytes, or a JSON value as payload, as in append(context, key, payload)`);
    checkOptions(method, "contentHash" in value ? { ...value } : value, entryFields, name);
};
function newEntries(values, method) {
    if (Array.isArray(values))
        for (const [at, value] of values.entries())
            newEntry(value, `entries[${at}]`, method);
}
const get = {
    ...call,
    after: sequence,
    before: sequence,
    newestFirst: flag,
    limit: whole,
    key: text,
    read: oneOf("home", "any"),
    minSequence: sequence,
    onReset: callback,
};
const watch = {
    ...call,
    key: text,
    after: ruleOf('a sequence, or "now"', (value) => value === "now" || isSequence(value)),
    resumeToken: bytes,
    heartbeatMs: amount,
    verifier: object,
};
const selection = {
    ...call,
    context: neverEmpty(text, "an id"),
    prefix: readPrefix,
    text,
    key: neverEmpty(texts),
    by: neverEmpty(texts),
    where: record,
    label: texts,
    since: time,
    until: time,
    during: true,
    timeZone: text,
    timeField: text,
};
const wordless = {
    ...without(selection, "text"),
    conversation: neverEmpty(text, "an id"),
    user,
    prefixes: neverEmpty(textList),
    groupBy: oneOf("conversation"),
    limit: pageSize,
    around: whole,
    newest: flag,
    current: flag,
    near: flag,
    vector: true,
    vectorModel: text,
    meaning: flag,
    messagesFirst: flag,
    pageToken,
};
export const searchRules = { ...wordless, text };
const filterKinds = { text, texts, repeated: texts, list: textList, flag, time };
const mayBeEmpty = ["text", "label", "timeZone", "sort"];
function filterRules(table) {
    const ruleFor = (name, { kind, wanted }) => name === "user"
        ? user
        : name === "prefix"
            ? readPrefix
            : mayBeEmpty.includes(name)
                ? filterKinds[kind]
                : neverEmpty(filterKinds[kind], wanted);
    const rules = filtersOf(table, "javascript").map((filter) => [filter.name, ruleFor(filter.name, filter)]);
    return Object.fromEntries(rules);
}
const erasing = {
    dryRun: neverUndefined(flag),
    reason: text,
    wholeTraces: flag,
    onlyTraces: neverUndefined(flag),
    related: flag,
};
const applications = {
    prefix: neverUndefined(text),
    allApplications: neverUndefined(flag),
    namespaces: neverUndefined(object),
};
const erasureRequest = {
    ...erasing,
    ...applications,
    conversationId: neverUndefined(text),
    user: neverUndefined(text),
    keepDeniedHalves: neverUndefined(flag),
    also: neverUndefined(object),
    $typeName: false,
};
const position = {
    prefix: readPrefix,
    key: text,
    cursor: true,
    name: false,
    savedAtNs: false,
    lag: false,
    $typeName: false,
};
const price = {
    input: true,
    output: true,
    ...Object.fromEntries(furtherRates.map(({ field }) => [field, true])),
    like: text,
    from: text,
    model: false,
};
const messagePlace = partOf({ context: text, sequence, index: whole });
const log = argument("the log", partOf({ contextId: text, nodeLog: flag }));
const changing = { ...call, prefix: text, dryRun: flag };
const refusedByConsume = { after: false };
export const callTable = {
    append: (_, second) => typeof second === "string"
        ? [null, null, argument("payload", payload), entryOptions]
        : [null, argument("the entry", newEntry), appending],
    appendBatch: [null, newEntries, appending],
    put: [null, null, argument("payload", payload), entryOptions],
    putBatch: [null, newEntries, appending],
    get: { iterates: [null, get] },
    last: [null, get],
    read: { iterates: [null, null, call] },
    watch: { iterates: [null, watch] },
    entries: { iterates: [null, watch] },
    watchAll: {
        iterates: [
            {
                ...call,
                prefix: readPrefix,
                key: text,
                share,
                after: text,
                heartbeatMs: amount,
                onErased: callback,
                onProgress: callback,
            },
        ],
    },
    consume: [
        null,
        {
            ...call,
            prefix: readPrefix,
            key: text,
            share,
            concurrency: true,
            untilCaughtUp: flag,
            saveAfterMs: true,
            saveAfterEntries: true,
            onNotice: callback,
            onErased: callback,
            ...refusedByConsume,
        },
        null,
    ],
    list: {
        iterates: [
            {
                ...call,
                prefix: readPrefix,
                startAfter: text,
                limit: whole,
                withErased: flag,
                onUnanswered: callback,
            },
        ],
    },
    listRecent: [{ ...call, prefix: readPrefix, limit: pageSize, pageToken }],
    search: (first) => (typeof first === "string" ? [null, wordless] : [searchRules]),
    scan: { iterates: [{ ...selection, keepParts: flag, onGap: callback }] },
    count: [
        {
            ...selection,
            groupBy: texts,
            sum: texts,
            median: texts,
            p95: texts,
            top: true,
            sort: text,
            onGap: callback,
        },
    ],
    latest: [
        {
            ...selection,
            among: record,
            newestFirst: flag,
            payloads: flag,
            limit: pageSize,
            offset: whole,
            pageToken,
            onGap: callback,
        },
    ],
    why: [null, { ...call, effects: flag, inferred: flag, depth: true, limit: true }],
    describe: [null, call],
    snapshot: [null, call],
    snapshotStream: { iterates: [null, call] },
    load: [null, null, { ...call, failIfExists: flag, expectedRoot: text, allowUnverified: flag }],
    conversations: [
        {
            ...filterRules(listFilters),
            ...call,
            limit: pageSize,
            pageToken,
            pagesMax: pageSize,
            onProgress: callback,
        },
    ],
    countConversations: [{ ...filterRules(countFilters), ...call, quick: flag, choicesOnly: flag }],
    usage: [{ ...filterRules(usageFilters), ...call, onProgress: callback }],
    conversation: [null, call],
    input: (answer) => [
        typeof answer === "string" ? null : argument("the answer", messagePlace),
        { ...call, conversation: text },
    ],
    flaggedAnswers: {
        iterates: [
            { ...filterRules(listFilters), ...call, limit: pageSize, onProgress: callback, onGap: callback },
        ],
    },
    setTitle: [null, null, { ...call, idempotencyKey: text }],
    halves: [null, call],
    stepRecord: [null],
    senders: [{ ...call, prefix: readPrefix, since: time }],
    sealExtract: [null, call],
    addFeedback: [
        null,
        {
            ...call,
            message: messagePlace,
            messageId: text,
            responseId: text,
            thumb: text,
            name: text,
            score: ruleOf("a number", (value) => typeof value === "number"),
            label: text,
            note: text,
            idempotencyKey: text,
        },
    ],
    feedback: [null, call],
    erase: [null, null, { ...call, reason: text, attachmentsOf: sequence }],
    eraseValue: [null, null, { ...call, reason: text }],
    eraseConversation: [
        argument("the id", neverUndefined(text)),
        { ...call, ...erasing, user: neverUndefined(text) },
    ],
    eraseUser: [argument("the user", neverUndefined(text)), { ...call, ...erasing, ...applications }],
    erasureEvents: { iterates: [argument("the request", nested(erasureRequest)), call] },
    exportUser: [null, null, { ...call, ...applications }],
    compact: [call],
    integrity: {
        checkpoint: [log, call],
        treeHead: [log, { treeSize: sequence, profile: true }, call],
        proveInclusion: [
            null,
            argument("the proof", partOf({ sequence, treeSize: sequence, profile: true, checkpoint: flag })),
            call,
        ],
        proveConsistency: [log, { firstSize: sequence, secondSize: sequence, knownCheckpoint: true }, call],
        proveContext: [null, call],
        proveCosigned: [
            null,
            argument("the proof", partOf({ sequence, unwitnessed: flag, cosignContext: flag })),
            call,
        ],
        verifyContext: { iterates: [log, call] },
        verifierKeys: [log, call],
    },
    membership: {
        members: [call],
        watch: { iterates: [{ ...call, heartbeatMs: amount }] },
        join: [argument("addresses", textList), call],
        leave: [call],
        forget: [null, call],
        listGossipKeys: [call],
        addGossipKey: [null, call],
        useGossipKey: [null, call],
        removeGossipKey: [null, call],
    },
    cluster: {
        status: [null, call],
        replication: [call],
        contexts: { iterates: [{ ...call, prefix: readPrefix }] },
        forks: { iterates: [{ ...call, contextId: text, hashes: flag }] },
    },
    consumers: {
        list: { iterates: [call] },
        get: [null, call],
        save: [null, position, call],
        delete: [null, call],
    },
    prices: {
        list: [{ ...call, model: text }],
        set: [null, price, call],
        remove: [null, { ...call, from: neverEmpty(text, "a day") }],
        load: [null, call],
        unload: [call],
    },
    attributes: {
        list: [call],
        ofContext: [null, call],
        seal: [null, null, call],
        set: [null, argument("names", record), changing],
        remove: [null, { ...changing, facts: neverEmpty(textList) }],
        regroup: [null, { ...changing, onProgress: callback }],
    },
    access: {
        issue: [null, argument("scopes", textList), { ...call, expiresInSeconds: whole, limits: text }],
        tokens: { iterates: [call] },
        revoke: [null, { ...call, inSeconds: whole, descendants: flag, keepDescendants: flag }],
        whoAmI: [call],
        ticket: [null, call],
    },
    groups: {
        members: [null, call],
        join: {
            iterates: [null, { ...call, memberId: text, name: text, metadata, heartbeatMs: amount }],
        },
        broadcast: [null, argument("payload", bytes), { ...call, fromMemberId: text }],
    },
};
function isSequence(value) {
    return ["bigint", "number", "string"].includes(typeof value) && /^\d+$/.test(String(value));
}
function without(rules, left) {
    return Object.fromEntries(Object.entries(rules).filter(([name]) => name !== left));
}
