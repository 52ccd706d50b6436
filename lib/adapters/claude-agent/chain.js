export function withStandIns(lines) {
    const known = new Set(lines.map(({ uuid }) => uuid));
    const chained = [];
    let previous;
    for (const line of lines) {
        const named = line[line.type === "last-prompt" ? "leafUuid" : "parentUuid"];
        if (previous !== undefined && typeof named === "string" && !known.has(named)) {
            known.add(named);
            chained.push(standIn(named, previous));
        }
        chained.push(line);
        if (typeof line.uuid === "string")
            previous = line;
    }
    return chained;
}
function standIn(uuid, parent) {
    const shared = ["sessionId", "isSidechain", "agentId", "cwd", "timestamp"].filter((name) => name in parent);
    return {
        ...Object.fromEntries(shared.map((name) => [name, parent[name]])),
        type: "system",
        subtype: "informational",
        level: "info",
        content: "[erased]",
        uuid,
        parentUuid: parent.uuid,
        ledgerStandIn: true,
    };
}
