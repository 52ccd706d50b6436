const idleMs = 4000;
const connectMs = 10_000;
const silenceMs = 300_000;
const agents = new Map();
export function nodePost(load) {
    const targets = new Map();
    return ({ url, headers, body }, receiver) => {
        let target = targets.get(url);
        if (target === undefined)
            targets.set(url, (target = targetOf(load, new URL(url))));
        const { protocol, host, port, path, agent } = target;
        const allHeaders = [...target.headers, ...headers, "content-length", String(body.length)];
        // Packages that patch `request`, to force a proxy for example, have no effect on fetch either.
        const { ClientRequest } = load("node:http");
        const request = new ClientRequest({
            protocol,
            host,
            port,
            path,
            agent,
            method: "POST",
            headers: allHeaders,
        });
        const cancel = receive(load, request, receiver);
        request.end(body);
        return cancel;
    };
}
function targetOf(load, { protocol, host, hostname, port, pathname, search }) {
    const isSecure = protocol === "https:";
    const { Agent } = load(isSecure ? "node:https" : "node:http");
    const agent = agents.get(protocol) ?? new Agent({ keepAlive: true, keepAliveMsecs: 60_000, timeout: idleMs });
    agents.set(protocol, agent);
    return {
        protocol,
        host: hostname.replaceAll(/^\[|\]$/g, ""),
        port: port === "" ? (isSecure ? 443 : 80) : Number(port),
        path: pathname + search,
        agent,
        headers: ["host", host, "user-agent", "node", "accept", "*/*", "accept-encoding", "gzip"],
    };
}
function receive(load, request, receiver) {
    let isOver = false;
    let hasHead = false;
    const cancel = () => {
        if (!isOver)
            request.destroy();
        isOver = true;
    };
    const fail = (error) => {
        if (isOver)
            return;
        cancel();
        receiver.fail(error);
    };
    request.on("error", fail);
    request.on("timeout", () => watchSilence(request));
    request.on("close", () => {
        if (!hasHead && !isOver)
            fail(new Error("the connection was closed without an answer"));
    });
    request.on("response", (response) => {
        hasHead = true;
        const { statusCode: status, rawHeaders } = response;
        let body = response.on("error", fail);
        for (const encoding of headerOf(rawHeaders, "content-encoding")?.split(",").toReversed() ?? []) {
            const decoder = decoderOf(load, encoding.trim().toLowerCase());
            if (decoder !== undefined)
                body = body.pipe(decoder).on("error", fail);
        }
        receiver.head({ status, contentType: headerOf(rawHeaders, "content-type"), rawHeaders });
        body.on("data", ({ buffer, byteOffset, length }) => {
            // The bytes of messages are views of this array, and a Buffer has other methods than a Uint8Array.
            if (!isOver)
                receiver.chunk(new Uint8Array(buffer, byteOffset, length));
        });
        body.on("end", () => {
            if (isOver)
                return;
            isOver = true;
            receiver.end();
        });
    });
    return cancel;
}
function watchSilence(request) {
    const { socket } = request;
    const stepMs = connectMs - idleMs;
    let { bytesRead } = socket;
    let silentMs = idleMs;
    const timer = setInterval(() => {
        const isActive = socket.bytesRead !== bytesRead || socket.writableLength > 0;
        silentMs = isActive ? 0 : silentMs + stepMs;
        ({ bytesRead } = socket);
        if (socket.connecting || socket.secureConnecting === true)
            request.destroy(new Error("the connection timed out"));
        else if (silentMs >= silenceMs)
            request.destroy(new Error(`no answer for ${silenceMs / 1000} s`));
    }, stepMs);
    request.on("close", () => clearInterval(timer));
}
function decoderOf(load, encoding) {
    const zlib = load("node:zlib");
    if (encoding === "br")
        return zlib.createBrotliDecompress();
    if (!["gzip", "x-gzip", "deflate"].includes(encoding))
        return undefined;
    // Proxies name an encoding for empty bodies too.
    return zlib.createUnzip({ finishFlush: zlib.constants.Z_SYNC_FLUSH });
}
function headerOf(rawHeaders, name) {
    for (let at = 0; at < rawHeaders.length; at += 2) {
        const found = rawHeaders[at];
        if (found?.length === name.length && found.toLowerCase() === name)
            return rawHeaders[at + 1];
    }
    return undefined;
}
