import { equals } from "@bufbuild/protobuf";
import { MemberChangeKind, MemberSchema, MemberState, } from "../gen/converge/ledger/v1/membership_pb.js";
import { reconnecting } from "./lively-stream.js";
export function watchMembers(open, { signal, heartbeatMs = 15_000 }, policy) {
    let known;
    let listed;
    const connect = (both) => {
        listed = new Map();
        return open({ heartbeatMs }, both);
    };
    const read = ({ event }) => {
        if (event.case === "member")
            listed?.set(event.value.name, event.value);
        else if (event.case === "complete" && listed !== undefined) {
            const items = itemsOf(known, listed);
            known = listed;
            listed = undefined;
            return items;
        }
        else if (event.case === "change" && event.value.member !== undefined) {
            const { kind: change, member } = event.value;
            if (change === MemberChangeKind.FORGOTTEN)
                known?.delete(member.name);
            else
                known?.set(member.name, member);
            return [{ kind: "change", change, member }];
        }
        return [];
    };
    return reconnecting({ open: connect, read, heartbeatMs, signal }, policy);
}
function* itemsOf(known, listed) {
    if (known === undefined) {
        yield { kind: "members", members: [...listed.values()] };
        return;
    }
    for (const member of listed.values()) {
        const change = changeBetween(known.get(member.name), member);
        if (change !== undefined)
            yield { kind: "change", change, member };
    }
    for (const member of known.values()) {
        if (!listed.has(member.name))
            yield { kind: "change", change: MemberChangeKind.FORGOTTEN, member };
    }
}
function changeBetween(before, after) {
    if (before === undefined)
        return MemberChangeKind.JOINED;
    if (before.state === MemberState.SUSPECT && after.state === MemberState.ALIVE)
        return MemberChangeKind.RECOVERED;
    if (before.state !== after.state)
        return changesTo[after.state] ?? MemberChangeKind.UPDATED;
    // A server that was restarted has seen everybody since then.
    const { stateSinceNs } = after;
    return equals(MemberSchema, { ...before, stateSinceNs }, after) ? undefined : MemberChangeKind.UPDATED;
}
const changesTo = {
    [MemberState.ALIVE]: MemberChangeKind.JOINED,
    [MemberState.SUSPECT]: MemberChangeKind.SUSPECTED,
    [MemberState.DEAD]: MemberChangeKind.DIED,
    [MemberState.LEFT]: MemberChangeKind.LEFT,
};
