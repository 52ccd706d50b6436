"""Google's GenAI SDK with a tracer. The SDK calls the tools, or with the option `loop` the application does."""

import os
from typing import Any

from google.genai import Client, types
from shop import OPTIONS, PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

MODEL = "gemini-2.5-flash"

tracer = start_tracer("google_genai")
client = Client(vertexai=False, http_options={"base_url": os.environ["GOOGLE_GEMINI_BASE_URL"]})
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
config = types.GenerateContentConfig(
    system_instruction=PROMPTS["support"],
    tools=list(tools.values()),
    automatic_function_calling={"disable": "loop" in OPTIONS},
)
turns: list[list[Any]] = []


def result_of(call: types.FunctionCall) -> types.Part:
    try:
        response = {"result": tools[call.name](**call.args)}
    except ConnectionError as error:
        response = {"error": str(error)}
    return types.Part.from_function_response(name=call.name, response=response)


@tracer.turn
def turn(question: str) -> str:
    history = [content for contents in turns[-2:] for content in contents]
    chat = client.chats.create(model=MODEL, config=config, history=list(history))
    response = chat.send_message(question)
    while response.function_calls:
        response = chat.send_message([result_of(call) for call in response.function_calls])
    turns.append(chat.get_history()[len(history) :])
    client.models.generate_content(model=MODEL, contents=response.text, config={"system_instruction": PROMPTS["judge"]})
    return response.text


converse(turn)
