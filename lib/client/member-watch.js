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
    if (before.state !== after.state)
        return changeTo(after.state, before.state);
    // A server that was restarted has seen everybody since then.
    const { stateSinceNs } = after;
    return equals(MemberSchema, { ...before, stateSinceNs }, after) ? undefined : MemberChangeKind.UPDATED;
}
function changeTo(state, before) {
    switch (state) {
        case MemberState.ALIVE:
            return before === MemberState.SUSPECT ? MemberChangeKind.RECOVERED : MemberChangeKind.JOINED;
        case MemberState.SUSPECT:
            return MemberChangeKind.SUSPECTED;
        case MemberState.DEAD:
            return MemberChangeKind.DIED;
        case MemberState.LEFT:
            return MemberChangeKind.LEFT;
        case MemberState.UNSPECIFIED:
            break;
    }
    // A state that this version does not know.
    return MemberChangeKind.UPDATED;
}
