import { INTERRUPT, TASKS } from "@langchain/langgraph-checkpoint";
import { isObject } from "../json.js";
import { readStored } from "./stored.js";
const nullTask = "00000000-0000-0000-0000-000000000000";
const sourcesOfNewRuns = new Set(["input", "update", "fork"]);
export async function completeWrites(namespace, steps, line) {
    const unread = new Set(line.filter((step) => step.writesReadBy === undefined));
    await steps.fetchWrites(line);
    const [oldest, ...children] = line.toReversed();
    if (oldest === undefined || !line.slice(1).some((step) => steps.mayLackWrites(step)))
        return;
    let step = oldest;
    let sends = 0;
    for (const child of children) {
        child.origin ??= await readOrigin(namespace, step, child);
        const { origin } = child;
        // Nothing tells the number of tasks at the two ends of the run.
        const isUnknown = unread.has(step) && (step === oldest || origin === "new run");
        const lacksTasks = origin !== "new run" && taskCount(steps.writesOf(step)) < Math.max(1, origin + sends);
        if ((isUnknown || lacksTasks) && steps.mayLackWrites(step))
            await steps.fetchByKey(step);
        if (origin === "new run")
            return;
        sends = steps.writesOf(step).filter(({ metadata }) => metadata["channel"] === TASKS).length;
        step = child;
    }
}
async function readOrigin(namespace, parent, child) {
    const before = await readStored(namespace, parent.checkpoint);
    const after = await readStored(namespace, child.checkpoint);
    const { step, source } = membersOf(after.metadata);
    // With the durability `exit`, a run stores only its last checkpoint.
    const skipsSteps = Number(step) > Number(membersOf(before.metadata)["step"]) + 1;
    if (skipsSteps || sourcesOfNewRuns.has(source))
        return "new run";
    const earlier = membersOf(before.checkpoint.versions_seen);
    return Object.entries(membersOf(after.checkpoint.versions_seen)).filter(([node, seen]) => node !== INTERRUPT && JSON.stringify(seen) !== JSON.stringify(earlier[node] ?? {})).length;
}
function membersOf(stored) {
    return isObject(stored) ? stored : {};
}
function taskCount(writes) {
    const first = writes.filter(({ metadata: { idx, channel, task } }) => idx === "0" && channel !== "__return__" && task !== nullTask);
    return new Set(first.map(({ metadata }) => metadata["task"])).size;
}
