/** A map that forgets what was used least recently once the sizes of its values pass a bound. */
export declare class Recent<T> {
    #private;
    constructor(sizeMax: number, sizeOf?: (value: T) => number);
    get(key: string): T | undefined;
    set(key: string, value: T): void;
    delete(key: string): void;
    deleteAll(prefix: string): void;
}
