import { headerOf, ResponseParser } from "./response-parser.js";
import { joinBytes } from "./split-value.js";
const idleMs = 4000;
const idleMax = 256;
const connectMs = 10_000;
const silenceMs = 300_000;
const loopback = [
    { address: "127.0.0.1", family: 4 },
    { address: "::1", family: 6 },
];
const toLoopback = {
    autoSelectFamily: true,
    lookup: (_host, _options, done) => queueMicrotask(() => done(null, loopback)),
};
const pools = new Map();
const encoder = new TextEncoder();
export function nodePost(load) {
    const targets = new Map();
    // The fetch of Bun has this limit, and that of Node has none.
    const unansweredMax = "Bun" in globalThis ? Number(load("node:process").env["BUN_CONFIG_MAX_HTTP_REQUESTS"]) || 256 : Infinity;
    return ({ url, headers, body }, receiver) => {
        const target = targets.get(url) ?? new URL(url);
        targets.set(url, target);
        const pool = pools.get(target.origin) ?? { idle: [], unanswered: 0, waiting: [] };
        pools.set(target.origin, pool);
        let head = `POST ${target.pathname}${target.search} HTTP/1.1\r\nhost: ${target.host}\r\n`;
        for (let at = 0; at < headers.length; at += 2)
            head += `${headers[at]}: ${headers[at + 1]}\r\n`;
        head += `user-agent: node\r\naccept: */*\r\naccept-encoding: gzip\r\ncontent-length: ${body.length}\r\n\r\n`;
        let isCancelled = false;
        let cancel = () => void (isCancelled = true);
        const send = () => {
            if (isCancelled)
                return;
            const reused = takeIdle(pool);
            const connection = reused ?? connect(load, pool, target);
            connection.socket.write(joinBytes([encoder.encode(head), body]));
            reused?.socket.ref().setTimeout(silenceMs);
            cancel = receive(load, connection, receiver);
        };
        if (pool.unanswered < unansweredMax)
            send();
        else
            pool.waiting.push(send);
        return () => cancel();
    };
}
function takeIdle({ idle }) {
    while ((idle.at(-1)?.keptUntilMs ?? Infinity) < Date.now())
        idle.pop()?.socket.destroy();
    return idle.pop();
}
function takePlace(pool) {
    let isHeld = true;
    pool.unanswered += 1;
    return () => {
        if (!isHeld)
            return;
        isHeld = false;
        const others = (pool.unanswered -= 1);
        while (pool.unanswered === others && pool.waiting.length > 0)
            pool.waiting.shift()?.();
    };
}
function connect(load, pool, { protocol, hostname, port }) {
    const host = hostname.replaceAll(/^\[|\]$/g, "");
    const isSecure = protocol === "https:";
    const lookup = "Bun" in globalThis && /(?:^|\.)localhost\.?$/.test(host) ? toLoopback : {};
    const address = { host, port: port === "" ? (isSecure ? 443 : 80) : Number(port), ...lookup };
    const servername = load("node:net").isIP(host) === 0 ? host : undefined;
    const socket = isSecure
        ? load("node:tls").connect({ ...address, servername, session: pool.session })
        : load("node:net").connect(address);
    const connection = { socket, pool, keptUntilMs: 0 };
    const close = (error) => {
        socket.destroy();
        if (pool.idle.includes(connection))
            pool.idle.splice(pool.idle.indexOf(connection), 1);
        connection.reader?.close(error);
    };
    socket.setNoDelay(true).setKeepAlive(true, 60_000).setTimeout(connectMs);
    socket.on(isSecure ? "secureConnect" : "connect", () => socket.setTimeout(silenceMs));
    socket.on("session", (session) => (pool.session = session));
    socket.on("timeout", () => close(new Error("the connection timed out")));
    socket.on("end", close).on("error", close);
    socket.on("data", (bytes) => (connection.reader === undefined ? close() : connection.reader.read(bytes)));
    return connection;
}
function receive(load, connection, receiver) {
    const { socket, pool } = connection;
    const leavePlace = takePlace(pool);
    let isOver = false;
    let isReceived = false;
    let keepMs = idleMs;
    const cancel = () => {
        if (!isReceived)
            socket.destroy();
        isOver = true;
        // The waiting requests may be cancelled by the same signal.
        queueMicrotask(leavePlace);
    };
    const fail = (error) => {
        if (isOver)
            return;
        cancel();
        receiver.fail(error);
    };
    let body = {
        write(bytes) {
            const room = isOver ? undefined : receiver.chunk(bytes);
            if (room === undefined || isReceived || parser.part === "end")
                return;
            socket.pause().setTimeout(0);
            void room.then(() => isReceived || socket.resume().setTimeout(silenceMs));
        },
        end() {
            if (isOver)
                return;
            isOver = true;
            receiver.end();
        },
    };
    const parser = new ResponseParser({
        head(head) {
            for (const encoding of headerOf(head.rawHeaders, "content-encoding")?.split(",") ?? []) {
                const next = body;
                const decoder = decoderOf(load, encoding.trim().toLowerCase())?.on("error", fail);
                decoder?.on("data", (bytes) => (isOver ? decoder.destroy() : next.write(new Uint8Array(bytes))));
                body = decoder?.on("end", () => next.end()) ?? body;
            }
            const keptSeconds = /timeout=(\d+)/.exec(headerOf(head.rawHeaders, "keep-alive") ?? "")?.[1];
            if (keptSeconds !== undefined)
                keepMs = Math.min(idleMs, (Number(keptSeconds) - 1) * 1000);
            if (!isOver)
                receiver.head(head);
        },
        chunk: (bytes) => body.write(bytes),
    });
    connection.reader = {
        read(bytes) {
            try {
                parser.read(bytes);
            }
            catch (error) {
                return fail(error);
            }
            if (isOver)
                return;
            if (parser.part !== "end")
                return leavePlace();
            isReceived = true;
            connection.reader = undefined;
            // A server may answer before it has read the whole request.
            const mayKeep = parser.keepsAlive && socket.writableLength === 0;
            if (mayKeep && keepMs > 0 && pool.idle.length < idleMax) {
                socket.resume().unref().setTimeout(keepMs);
                connection.keptUntilMs = Date.now() + keepMs;
                pool.idle.push(connection);
            }
            else
                socket.destroy();
            leavePlace();
            body.end();
        },
        close(error) {
            connection.reader = undefined;
            if (error === undefined && parser.part === "unbounded")
                body.end();
            else
                fail(error ?? new Error("the connection was closed without an answer"));
        },
    };
    return cancel;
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
