import { streamEvents } from "./event-stream.js";
export function streamErasure(stream, signal) {
    const isProgress = (event) => event.case === "erasure" && event.value.result?.duplicate === false;
    return streamEvents({ ...stream, name: "erasure", remedy: "repeat it to erase the rest", isProgress }, signal);
}
