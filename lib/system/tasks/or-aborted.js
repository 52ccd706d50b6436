export async function orAborted(work, signal) {
    let abort = () => { };
    // Node 20, where the client runs, has no Promise.withResolvers.
    const aborted = new Promise((_, reject) => (abort = () => reject(signal.reason)));
    signal.addEventListener("abort", abort);
    if (signal.aborted)
        abort();
    try {
        return await Promise.race([aborted, work]);
    }
    finally {
        signal.removeEventListener("abort", abort);
    }
}
