/** The processor time of this thread, which does not grow while the machine is busy with others. Outside Linux, elapsed time. */
export const threadTime = {
  nowMs(): number {
    if (process.platform !== "linux") return performance.now();
    const { user, system } = process.threadCpuUsage();
    return (user + system) / 1000;
  },
};
