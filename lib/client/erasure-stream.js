import { streamEvents } from "./event-stream.js";
import { explainUnimplemented } from "./failure.js";
const explain = explainUnimplemented('the server cannot erase conversations in one call: it is of version 0.4.0 or older, or no ledger; update it, or use "converge-ledger erase"');
export function streamErasure(stream, signal) {
    const isProgress = (event) => event.case === "erasure" && event.value.result?.duplicate === false;
    return streamEvents({ ...stream, name: "erasure", remedy: "repeat it to erase the rest", explain, isProgress }, signal);
}
