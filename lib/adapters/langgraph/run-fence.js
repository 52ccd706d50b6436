import { AsyncLocalStorageProviderSingleton } from "@langchain/core/singletons";
import { ERROR, INTERRUPT } from "@langchain/langgraph-checkpoint";
import { unlessThrown } from "../../core/unless-thrown.js";
import { Fence } from "../fence.js";
export class RunFence extends Fence {
    #namespace;
    #newestCheckpointId = "";
    #stoppedTasks = new Set();
    constructor({ ledger, contextId, name }, base) {
        super(ledger, contextId, base);
        this.#namespace = name;
    }
    noteCheckpoint({ name }, id) {
        if (name === this.#namespace)
            this.#newestCheckpointId = id;
    }
    noteWrites(taskId, writes) {
        if (writes.some(([channel]) => channel === INTERRUPT || channel === ERROR))
            this.#stoppedTasks.add(taskId);
    }
    binds({ configurable = {} }) {
        const beganAt = configurable["checkpoint_map"]?.[this.#namespace];
        const isStepOver = beganAt !== undefined && beganAt < this.#newestCheckpointId;
        return this.isClosed || !(isStepOver || this.#stoppedTasks.has(configurable["__pregel_task_id"]));
    }
}
const fenceKey = Symbol("converge-ledger/fence");
let runs;
export function enterRun(config) {
    if (!isOfRun(config))
        return;
    // LangChain has the AsyncLocalStorage of this runtime, or a stand-in. That of workerd throws in `enterWith`.
    runs ??= new (AsyncLocalStorageProviderSingleton.getInstance().constructor)();
    unlessThrown(() => runs?.enterWith(config));
}
export function beginRun(config, namespace, base) {
    if (!isOfRun(config))
        return;
    const ofParent = namespace.name === "" ? undefined : fenceOf(config, namespace.contextId);
    const fence = ofParent?.binds(config) ? ofParent : new RunFence(namespace, base);
    Reflect.set(config.configurable ?? {}, fenceKey, fence);
}
export function fenceOf(config, contextId) {
    const fence = fenceIn(config);
    return fence?.contextId === contextId ? fence : undefined;
}
export function currentFence() {
    const task = (AsyncLocalStorageProviderSingleton.getRunnableConfig() ?? {});
    const [ofTask, ofRun] = [fenceIn(task), fenceIn(runs?.getStore())];
    if (ofTask?.binds(task))
        return ofTask;
    return ofRun === ofTask ? undefined : ofRun;
}
export function isOfRun({ recursionLimit, signal }) {
    return recursionLimit !== undefined && signal !== undefined;
}
function fenceIn(config) {
    return Reflect.get(config?.configurable ?? {}, fenceKey);
}
