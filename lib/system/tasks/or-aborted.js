export async function orAborted(work, signal) {
    const aborted = Promise.withResolvers();
    const abort = () => aborted.reject(signal.reason);
    signal.addEventListener("abort", abort);
    if (signal.aborted)
        abort();
    try {
        return await Promise.race([aborted.promise, work]);
    }
    finally {
        signal.removeEventListener("abort", abort);
    }
}
