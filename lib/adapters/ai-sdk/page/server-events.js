import { unreachable } from "./api.js";
const silenceMsMax = 20_000;
export async function* serverEventsOf(response, signal) {
    const reader = response.body?.getReader();
    if (reader === undefined)
        return;
    const cancel = () => {
        reader.cancel().catch(() => { });
    };
    const decoder = new TextDecoder();
    signal.addEventListener("abort", cancel);
    try {
        for (let unfinished = ""; !signal.aborted;) {
            const timer = setTimeout(cancel, silenceMsMax);
            const { done, value } = await reader
                .read()
                .catch(unreachable)
                .finally(() => clearTimeout(timer));
            if (done)
                return;
            const lines = decoder.decode(value, { stream: true }).split("\n");
            lines[0] = unfinished + lines[0];
            unfinished = lines.pop() ?? "";
            for (const line of lines)
                if (line.startsWith("data:") && !signal.aborted)
                    yield line.slice(5).trim();
        }
    }
    finally {
        signal.removeEventListener("abort", cancel);
        cancel();
    }
}
