export async function pause(delayMs, signal) {
    signal?.throwIfAborted();
    await new Promise((resolve, reject) => {
        const stop = () => {
            clearTimeout(timer);
            reject(signal?.reason);
        };
        const timer = setTimeout(() => {
            signal?.removeEventListener("abort", stop);
            resolve();
            // A timer that is set for longer fires at once.
        }, Math.min(delayMs, 2 ** 31 - 1));
        signal?.addEventListener("abort", stop, { once: true });
    });
}
