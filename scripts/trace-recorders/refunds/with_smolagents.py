"""smolagents with OpenInference. A check has each final answer judged, and the memory keeps its last steps."""

from openinference.instrumentation import using_attributes
from openinference.instrumentation.smolagents import SmolagentsInstrumentor
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy
from smolagents import OpenAIModel, ToolCallingAgent, tool

SmolagentsInstrumentor().instrument(tracer_provider=export_traces())
model = OpenAIModel(MODEL)


def is_acceptable(answer: str, memory: object, agent: object) -> bool:
    content = [{"type": "text", "text": f"{PROMPTS['judge']}\n{answer}"}]
    return model.generate([{"role": "user", "content": content}]).content == "acceptable"


support = ToolCallingAgent(
    [tool(find_order), tool(refund_order)],
    model,
    instructions=PROMPTS["support"],
    managed_agents=[ToolCallingAgent([tool(search_policy)], model, name="expert", description=PROMPTS["expert"])],
    final_answer_checks=[is_acceptable],
)


def turn(question: str) -> str:
    del support.memory.steps[:-5]
    with using_attributes(session_id=CHAT, user_id=USER):
        return str(support.run(question, reset=False))


converse(turn)
