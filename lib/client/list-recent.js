import { limits } from "../core/limits.js";
export async function listRecent({ prefix = "", limit = limits.listContextsDefault, pageToken = "" }, send) {
    if (!(limit >= 1 && Math.floor(limit) === limit))
        throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
    const contexts = [];
    const unanswered = new Set();
    do {
        const size = Math.min(limit - contexts.length, limits.listContextsMax);
        const page = await send({ prefix, limit: size, pageToken });
        contexts.push(...page.contexts);
        for (const node of page.unanswered)
            unanswered.add(node);
        pageToken = page.nextPageToken;
    } while (pageToken !== "" && contexts.length < limit);
    return { contexts, nextPageToken: pageToken, unanswered: [...unanswered] };
}
