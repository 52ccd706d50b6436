export function isToolPart({ type }) {
    return type === "dynamic-tool" || type.startsWith("tool-");
}
