type Interceptor<Args, Result> = (proceed: () => Result, args: Args, receiver: unknown) => Result;

/** Replaces a method by `interceptor`, whose `proceed` calls the original with `args`. */
export function intercept<Args extends unknown[] = unknown[], Result = unknown>(
  owner: object,
  name: string,
  interceptor: Interceptor<Args, Result>,
): void {
  const value = new Proxy(Reflect.get(owner, name) as (...args: Args) => Result, {
    apply: (original, receiver, args: Args) =>
      interceptor(() => original.apply(receiver, args), args, receiver),
  });
  Object.assign(owner, { [name]: value });
}

/** Returns a module whose functions can still be replaced. The first `import` of it fixes its named exports. */
export function builtinModule(name: `node:${string}`): object {
  return import.meta.require(name) as object;
}
