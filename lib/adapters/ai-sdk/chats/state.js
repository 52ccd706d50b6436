import { changesOf } from "./follow.js";
import { errorOf } from "./page-events.js";
export function stateOf({ tree, run, version }) {
    const path = tree.pathTo(run === undefined ? tree.head : run.parent);
    // The first event may give a new answer another id.
    const isShown = run !== undefined && (run.continued !== undefined || run.events.length > 0);
    if (isShown)
        path.push({ node: run.node, parent: run.parent, message: run.fold.message });
    const branches = path.flatMap(({ node, parent, message }) => {
        const siblings = tree.childrenOf(parent).map((sibling) => sibling.node);
        if (!siblings.includes(node))
            siblings.push(node);
        return siblings.length > 1
            ? [[message.id, { index: siblings.indexOf(node), count: siblings.length }]]
            : [];
    });
    const last = run === undefined ? tree.get(tree.head)?.run : undefined;
    const error = errorOf(last);
    return {
        messages: path.map(({ message }) => message),
        status: run !== undefined ? "streaming" : error === undefined ? "ready" : "error",
        ...(error !== undefined && { error }),
        ...(last !== undefined && { ending: last.ending }),
        branches: Object.fromEntries(branches),
        version: String(version),
    };
}
export async function* statesOf(log, signal) {
    let { history } = await log.read();
    let { version, run } = history;
    yield stateOf(history);
    for await (const _ of changesOf(log, signal)) {
        if (log.history === history && history.version === version && history.run === run)
            continue;
        ({ history } = log);
        ({ version, run } = history);
        yield stateOf(history);
    }
}
