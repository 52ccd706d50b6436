import { expect, test } from "bun:test";
import { frameType } from "../../src/api/http2/frames.ts";
import { Sender } from "../../src/api/http2/sender.ts";

test("bytes that a socket still holds are not overwritten by later writes", () => {
  const held: { readonly bytes: Buffer; readonly copy: Buffer }[] = [];
  const keeps = [false, false, true, true, false, true, false, false];
  const wire = {
    writableLength: 0,
    write(bytes: Buffer): boolean {
      this.writableLength = keeps.shift() === true ? bytes.length : 0;
      if (this.writableLength > 0) held.push({ bytes, copy: Buffer.from(bytes) });
      return true;
    },
    end() {},
  };
  const sender = new Sender(wire);
  while (keeps.length > 0) {
    sender.control(frameType.ping, 0, 0, new Uint8Array(8).fill(keeps.length));
    sender.flush();
  }
  expect(held.map(({ copy }) => copy.at(-1))).toEqual([6, 5, 3]);
  expect(held.map(({ bytes }) => bytes)).toEqual(held.map(({ copy }) => copy));
});
