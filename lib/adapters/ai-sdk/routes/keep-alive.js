const keepAliveMs = 5000;
const encoder = new TextEncoder();
export function keptAlive(events) {
    const reader = events.getReader();
    let timer;
    return new ReadableStream({
        async pull(stream) {
            timer = setInterval(() => stream.enqueue(encoder.encode(":\n\n")), keepAliveMs);
            const { done, value } = await reader.read().finally(() => clearInterval(timer));
            if (done)
                stream.close();
            else
                stream.enqueue(value);
        },
        cancel(reason) {
            clearInterval(timer);
            return reader.cancel(reason);
        },
    });
}
