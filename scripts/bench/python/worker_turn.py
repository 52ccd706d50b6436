"""One turn of the row `workers`: prints the seconds that a new consumer takes for all entries.

The argument is a WorkerTurn of test/adapters/workers/bench-worker.ts, which does the same under Node.
"""

import asyncio
import json
import sys
import time
import uuid

import nats
from nats.aio.msg import Msg
from nats.js.api import AckPolicy, ConsumerConfig

from converge_ledger import AsyncLedger

ENTRIES_PER_ACK = 500
TURN = json.loads(sys.argv[1])
NAME = uuid.uuid4().hex


class Handler:
    handled = 0
    began = 0.0

    async def __call__(self, _: object) -> None:
        if self.handled == 0:
            self.began = time.perf_counter()
        self.handled += 1
        if TURN["handlerMs"]:
            await asyncio.sleep(TURN["handlerMs"] / 1000)


async def consume_ledger(handler: Handler) -> None:
    async with AsyncLedger(TURN["address"]) as ledger:
        prefix = f"{TURN['stream']}/"
        await ledger.consume(NAME, handler, prefix=prefix, concurrency=TURN["concurrency"], until_caught_up=True)


async def consume_jetstream(handler: Handler) -> None:
    connection = await nats.connect(TURN["address"])
    config = ConsumerConfig(ack_policy=AckPolicy.ALL if TURN["concurrency"] == 1 else AckPolicy.EXPLICIT)
    consumer = await connection.jetstream().pull_subscribe("", NAME, TURN["stream"], config)
    slots = asyncio.Semaphore(TURN["concurrency"])

    async def handle_and_acknowledge(message: Msg) -> None:
        await handler(message)
        await message.ack()
        slots.release()

    async with asyncio.TaskGroup() as tasks:
        for _ in range(TURN["entries"] // ENTRIES_PER_ACK):
            messages: list[Msg] = []
            while len(messages) < ENTRIES_PER_ACK:
                messages += await consumer.fetch(ENTRIES_PER_ACK - len(messages))
            for message in messages:
                if TURN["concurrency"] == 1:
                    await handler(message)
                else:
                    await slots.acquire()
                    tasks.create_task(handle_and_acknowledge(message))
            if TURN["concurrency"] == 1:
                await messages[-1].ack()
    await connection.flush()
    await connection.close()


async def main() -> None:
    handler = Handler()
    await (consume_ledger if TURN["system"] == "ledger" else consume_jetstream)(handler)
    if handler.handled != TURN["entries"]:
        raise RuntimeError(f"{handler.handled} of {TURN['entries']} entries were handled")
    sys.stdout.write(str(time.perf_counter() - handler.began))


asyncio.run(main())
