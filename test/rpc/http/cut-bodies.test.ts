import { expect, test } from "bun:test";
import { once } from "node:events";
import { connect } from "node:net";
import { startListeners } from "../../support/ledger-listeners.ts";
import { get } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";

const path = "/converge.context.v1.ContextService/Append";
const text = (value: string): number[] => [value.length, ...Buffer.from(value)];
const frame = (type: number, flags: number, stream: number, body: readonly number[]): Buffer =>
  Buffer.from([0, 0, body.length, type, flags, 0, 0, 0, stream, ...body]);

/** The frames of an append that announces no length. */
function append(stream: number, key: string, isWhole: boolean): Buffer[] {
  const headers = [
    0x83,
    0x86,
    4,
    ...text(path),
    1,
    ...text("localhost"),
    0x0f,
    0x10,
    ...text("application/proto"),
  ];
  return [
    frame(1, 4, stream, headers),
    frame(0, isWhole ? 1 : 0, stream, [0x0a, ...text("c"), 0x12, ...text(key)]),
  ];
}

test("appends of unknown length keep their order, and one that is cut off after a whole field is not written", async () => {
  await using server = await startListeners();
  const socket = connect(server.httpPort, "127.0.0.1").resume();
  try {
    await once(socket, "connect");
    socket.write(
      Buffer.concat([
        ...[Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(4, 0, 0, [])],
        ...append(1, "first", true),
        ...[...append(3, "cut", false), frame(3, 0, 3, [0, 0, 0, 8])],
        ...append(5, "last", true),
      ]),
    );
    const sequences = async (key: string): Promise<number[]> =>
      (await get(server.ledger, "c", { key })).entries.map(({ sequence }) => sequence);
    await until("the last append is written", async () => (await sequences("last")).length > 0);
    expect(await Promise.all(["first", "cut", "last"].map(sequences))).toEqual([[1], [], [2]]);
  } finally {
    socket.destroy();
  }
});
