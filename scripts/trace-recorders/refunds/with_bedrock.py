"""Bedrock's Converse API through boto3, with a tracer. A judge reads each answer."""

import os
from typing import Any

import boto3
from shop import PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

MODEL = "us.anthropic.claude-sonnet-4-6"

tracer = start_tracer("bedrock")
client = boto3.client("bedrock-runtime", region_name="us-east-1", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = {"tools": [{"toolSpec": {"name": name, "inputSchema": {"json": schema}}} for name in tools]}
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: object) -> dict[str, Any]:
    response = client.converse(modelId=MODEL, system=[{"text": PROMPTS[prompt]}], messages=messages, **options)
    return response["output"]["message"]


def result_of(call: dict[str, Any]) -> dict[str, object]:
    try:
        outcome = {"content": [{"text": tools[call["name"]](**call["input"])}]}
    except ConnectionError as error:
        outcome = {"content": [{"text": str(error)}], "status": "error"}
    return {"toolResult": {"toolUseId": call["toolUseId"], **outcome}}


@tracer.turn
def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": [{"text": question}]}]
    while True:
        added.append(complete("support", history + added, toolConfig=declarations))
        results = [result_of(block["toolUse"]) for block in added[-1]["content"] if "toolUse" in block]
        if not results:
            break
        added.append({"role": "user", "content": results})
    turns.append(added)
    answer = added[-1]["content"][0]["text"]
    complete("judge", [{"role": "user", "content": [{"text": answer}]}])
    return answer


converse(turn)
