const quietMs = 2000;
const apartMs = 10_000;
export function tellWaits(tell, nowMs = () => performance.now()) {
    let beganMs = 0;
    let lastMs = -Infinity;
    let isTold = false;
    return ({ reason, message }) => {
        if (isTold || reason !== "UNREACHABLE")
            return;
        const now = nowMs();
        if (now - lastMs > apartMs)
            beganMs = now;
        lastMs = now;
        if (now - beganMs < quietMs)
            return;
        isTold = true;
        tell(`converge-ledger waits: ${message}`);
    };
}
