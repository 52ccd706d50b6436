const whole = new Intl.NumberFormat("en");
const rough = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

export function count(value: number | bigint): string {
  return whole.format(value);
}

/** Returns `1 entry` or `1,200 entries`. */
export function counted(amount: number | bigint, one: string, many = `${one}s`): string {
  return `${count(amount)} ${Number(amount) === 1 ? one : many}`;
}

export function roughly(value: number): string {
  return rough.format(value);
}

export function size(bytes: number | bigint): string {
  const step = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
  return step === 0 ? `${count(bytes)} B` : `${roughly(Number(bytes) / 1024 ** step)} ${"KMGT"[step - 1]}iB`;
}

export function dateOf(ns: bigint): Date {
  return new Date(Number(ns / 1_000_000n));
}

/** Returns `2026-12-25 11:22:10Z`, in UTC like every time that is typed. */
export function utcTime(date: Date): string {
  return `${date.toISOString().slice(0, 19).replace("T", " ")}Z`;
}
