/** Runs the tasks of each name one after another, in the order of the calls. A task that fails does not stop the next. */
export declare class InOrder {
    #private;
    run<T>(name: string, task: () => Promise<T>): Promise<T>;
    /** Waits for the tasks so far, without holding up later ones. */
    settled(name: string): Promise<void>;
}
