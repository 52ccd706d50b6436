const sessionSteps = [
    ["backup", /\bgetAllUnderlyingSessionItems\b/],
    ["candidates", /\bensureCompactionCandidates\b/],
    ["restore", /\brestoreUnderlyingSessionItems\b/],
    ["replace", /\breplaceUnderlyingSessionItems\b/],
];
const directSteps = [
    [
        "inline",
        /\bgetItems\b.*openaiResponsesCompactionSession[^]*\b(?:persistRunItemsToSession|saveStreamInputToSession)\b/,
    ],
    ["application", /\brunCompactionOperation\b/],
    ["wrapper", /openaiResponsesCompactionSession/],
];
const framesMax = 10;
export function callingStep() {
    const stackTraceLimit = Reflect.get(Error, "stackTraceLimit");
    Reflect.set(Error, "stackTraceLimit", framesMax);
    const { stack = "" } = new Error("for its stack");
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    // Frames that only await the caller may be those of a step that has called the application.
    const frames = stack.split(/\n\s*at async /)[0] ?? "";
    const step = sessionSteps.find(([, name]) => name.test(stack)) ?? directSteps.find(([, name]) => name.test(frames));
    return step?.[0] ?? "application";
}
