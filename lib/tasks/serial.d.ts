/**
 * Keeps asynchronous tasks from overlapping. Every room may import this file, so it imports nothing and runs in every runtime.
 *
 * @module
 */
/** Runs tasks one after another, in the order of the calls. A task that fails does not stop the next. */
export declare class SerialQueue {
    #private;
    /** True if no task runs or waits. */
    get isIdle(): boolean;
    /** Settles like `task`, which is called once all earlier tasks have ended. */
    run<Result>(task: () => Promise<Result>): Promise<Result>;
    /** Rejects all later calls of `run` with the error that `refusal` returns. Queued tasks still run. */
    close(refusal: () => Error): void;
}
/** One serial queue for each key. A key without tasks takes no memory, and its next task begins synchronously. */
export declare class KeyedSerialQueue {
    #private;
    /** Settles like `task`, which is called once all earlier tasks of `key` have ended. */
    run<Result>(key: string, task: () => Promise<Result>): Promise<Result>;
    /** Waits for the tasks that `key` has now, without holding up later ones. */
    settled(key: string): Promise<void>;
}
/**
 * Returns a function that runs `task` at most once at a time. Calls that wait share the next run and never join the current one, so
 * each result comes from a run that began after the call.
 */
export declare function singleFlight<Result>(task: () => Promise<Result>): () => Promise<Result>;
