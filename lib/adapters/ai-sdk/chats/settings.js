import { callback, checkOptions, flag } from "../../../client/options.js";
import { unlessThrown } from "../../../core/unless-thrown.js";
import { adapterRules } from "../../connect.js";
import { givenLabels, labelsMetadata } from "../../labels.js";
import { givenUser, userMetadata } from "../../user.js";
import { checkWhole } from "../check-whole.js";
import { randomName } from "./layout.js";
const rules = {
    ...adapterRules,
    userId: true,
    waitUntil: true,
    labels: true,
    onError: callback,
    generateId: callback,
    flushMs: true,
    silenceMs: true,
    maxRequests: true,
    maxMessageBytes: true,
    nameTraces: flag,
};
export function settingsOf(options) {
    checkOptions("createChatStore", options, rules);
    const { prefix = "chats/", flushMs = 250, silenceMs = 15_000, maxRequests = Infinity, maxMessageBytes = 16 * 1024 * 1024, } = options;
    // oxlint-disable-next-line no-console -- answers are stored in the background, where no caller can catch
    const { waitUntil, onError = console.error, generateId = randomName } = options;
    const userId = givenUser(options.userId);
    if (userId === undefined)
        throw new TypeError("userId is missing: give the opaque id of the signed-in user");
    checkWhole("flushMs", flushMs, 1, 900_000);
    checkWhole("silenceMs", silenceMs, 100, 3_600_000);
    if (maxRequests !== Infinity)
        checkWhole("maxRequests", maxRequests, 20, Number.MAX_SAFE_INTEGER);
    checkWhole("maxMessageBytes", maxMessageBytes, 1, 256 * 1024 * 1024);
    return {
        prefix,
        userId,
        metadata: { ...userMetadata(userId), ...labelsMetadata(givenLabels(options.labels)) },
        waitUntil: (stored) => waitUntil?.(stored),
        // No caller could catch its error, which would leave the answer running and end the process.
        onError: (error) => unlessThrown(() => onError(error)),
        generateId,
        flushMs,
        silenceMs,
        maxRequests,
        maxMessageBytes,
        nameTraces: options.nameTraces !== false,
    };
}
