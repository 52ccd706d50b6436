"""Instructor with a tracer. It makes a ticket of each question, and asks again if the ticket is not valid."""

import instructor
from openai import OpenAI
from pydantic import BaseModel, field_validator
from shop import MODEL, converse, log
from tracers import start_tracer


class Ticket(BaseModel):
    topic: str
    orders: list[int]

    @field_validator("orders")
    @classmethod
    def has_an_order(cls, orders: list[int]) -> list[int]:
        if not orders:
            log("failed tool", "Ticket")
            raise ValueError("a ticket needs an order")
        return orders


tracer = start_tracer("instructor")
client = instructor.from_openai(OpenAI())


@tracer.turn
def turn(question: str) -> Ticket:
    messages = [{"role": "system", "content": "Make a ticket of the message."}, {"role": "user", "content": question}]
    return client.chat.completions.create(model=MODEL, response_model=Ticket, messages=messages, max_retries=2)


converse(lambda question: turn(question).model_dump_json())
