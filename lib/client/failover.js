import { Code, ConnectError } from "@connectrpc/connect";
import { proxyBypass } from "./proxy-bypass.js";
import { isAway } from "./addresses.js";
import { unreachable } from "./unreachable.js";
const shortestSilenceMs = 250;
const longestSilenceMs = 5000;
export class Nodes {
    rotation;
    #fetch;
    #checks = new Map();
    constructor(rotation, fetch) {
        this.rotation = rotation;
        this.#fetch = fetch;
    }
    isAlive(address, limitMs, unwanted) {
        const check = this.#checks.get(address) ?? this.#begin(address, limitMs);
        const giveUp = () => {
            if ((check.waiting -= 1) > 0)
                return;
            if (this.#checks.get(address) === check)
                this.#checks.delete(address);
            check.late.abort();
        };
        check.waiting += 1;
        unwanted.addEventListener("abort", giveUp);
        return check.isAlive.finally(() => {
            unwanted.removeEventListener("abort", giveUp);
            if (this.#checks.get(address) === check)
                this.#checks.delete(address);
        });
    }
    #begin(address, limitMs) {
        const late = new AbortController();
        const check = { late, waiting: 0, isAlive: this.#check(address, limitMs, late) };
        if (!isolatesRequests())
            this.#checks.set(address, check);
        return check;
    }
    async #check(address, limitMs, late) {
        const timer = setTimeout(() => late.abort(), limitMs);
        try {
            const response = await (this.#fetch ?? globalThis.fetch)(`${address}/grpc.health.v1.Health/Check`, {
                method: "POST",
                headers: { "content-type": "application/json" },
                body: "{}",
                redirect: "manual",
                signal: late.signal,
                ...proxyBypass(address),
            });
            await response.body?.cancel();
            return true;
        }
        catch {
            // A server that is stopping takes no connections, but finishes its calls.
            return !late.signal.aborted;
        }
        finally {
            clearTimeout(timer);
        }
    }
}
function isolatesRequests() {
    const { navigator } = globalThis;
    return navigator?.userAgent === "Cloudflare-Workers";
}
export class Failover {
    #nodes;
    #count;
    #probeAfterMs;
    #address = "";
    #hasTimedOut = false;
    #failures = 0;
    #timeouts = 0;
    #closed = 0;
    constructor(nodes, attemptsMax, timeoutMs = Infinity) {
        this.#nodes = nodes;
        this.#count = Math.min(nodes.rotation.addresses.length, attemptsMax);
        this.#probeAfterMs = Math.max(shortestSilenceMs, Math.min(longestSilenceMs, timeoutMs / (2 * this.#count)));
    }
    async attempt(signal, call) {
        signal?.throwIfAborted();
        const beganMs = performance.now();
        const cut = new AbortController();
        const abort = () => cut.abort(signal?.reason);
        signal?.addEventListener("abort", abort);
        const stop = this.watch(cut);
        try {
            return await call(cut.signal);
        }
        catch (error) {
            // The caller's signal may be a timeout of its own.
            const isLate = signal?.aborted === true
                ? performance.now() - beganMs >= shortestSilenceMs
                : error instanceof ConnectError && error.code === Code.DeadlineExceeded;
            if (isLate)
                this.leave();
            throw cut.signal.aborted ? cut.signal.reason : error;
        }
        finally {
            stop();
            signal?.removeEventListener("abort", abort);
        }
    }
    watch(cut) {
        const address = (this.#address = this.#nodes.rotation.current);
        this.#hasTimedOut = false;
        // If all nodes are slow, moving on from the last would only begin the work again.
        if (this.#timeouts >= this.#count - 1)
            return () => { };
        // Most calls end before their first check, and need no controller.
        let over;
        const check = async () => {
            const { signal } = (over ??= new AbortController());
            const isAlive = await this.#nodes.isAlive(address, this.#probeAfterMs, signal);
            if (signal.aborted)
                return;
            if (isAlive)
                return void (timer = later());
            this.leave();
            cut.abort(unreachable(address, new Error("timed out")));
        };
        const later = () => setTimeout(() => void check(), this.#probeAfterMs);
        let timer = later();
        return () => {
            over?.abort();
            clearTimeout(timer);
        };
    }
    leave() {
        this.#hasTimedOut = true;
        this.#nodes.rotation.leave(this.#address);
    }
    avoid() {
        this.#nodes.rotation.leave(this.#address);
    }
    movesOn({ transient, httpStatus = 0, retryAfterMs }) {
        this.#failures += 1;
        this.#closed = isAway(httpStatus) && retryAfterMs > 0 ? this.#closed + 1 : 0;
        if (this.#hasTimedOut)
            return (this.#timeouts += 1) < this.#count && transient;
        // The wait that one node's proxy asks for does not apply to the others.
        if (this.#closed > 0)
            return transient && this.#closed % this.#count !== 0;
        return transient && this.#failures < this.#count && this.#timeouts > 0;
    }
}
