import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface DelayingProxy extends Disposable {
  readonly port: number;
}

/** Forwards connections to a port on loopback, and adds `delayMs` to each round trip. */
export async function startDelayingProxy(port: number, delayMs: number): Promise<DelayingProxy> {
  const sockets = new Set<Socket>();
  const listener = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      let sent = Promise.resolve();
      const inOrder = (send: () => unknown): void => {
        const delayed = Bun.sleep(delayMs / 2);
        sent = sent.then(() => delayed).then(() => void send());
      };
      sockets.add(from);
      from.on("data", (bytes: Buffer) => inOrder(() => to.writable && to.write(bytes)));
      from.on("error", () => from.destroy());
      from.on("close", () => {
        sockets.delete(from);
        inOrder(() => to.end());
      });
    }
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  return {
    port: (listener.address() as AddressInfo).port,
    [Symbol.dispose]() {
      listener.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
