export function oneOf<T>(values: readonly T[]): T {
  const value = values[Math.floor(Math.random() * values.length)];
  if (value === undefined) throw new Error("There is nothing to choose from");
  return value;
}

export function sleepUpTo(ms: number): Promise<void> {
  return Bun.sleep(Math.random() * ms);
}
