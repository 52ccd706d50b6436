/** Starts a process that the stack ends, also if the stack is disposed of while the process is still starting. */
export async function startOwned<Started>(
  stack: AsyncDisposableStack,
  start: () => Promise<Started>,
  end: (started: Started) => Promise<void>,
): Promise<Started> {
  const starting = Promise.withResolvers<Started>();
  stack.defer(() => starting.promise.then(end, () => {}));
  start().then(starting.resolve, starting.reject);
  return await starting.promise;
}
