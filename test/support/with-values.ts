/** Changes some members of an object, such as limits, until the result is disposed of. */
export function withValues<Target extends object>(
  target: Target,
  values: Partial<Record<keyof Target, number>>,
): Disposable {
  const usual = { ...target };
  Object.assign(target, values);
  return { [Symbol.dispose]: () => void Object.assign(target, usual) };
}
