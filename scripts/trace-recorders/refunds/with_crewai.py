"""CrewAI with OpenInference for it and for OpenAI's SDK. Each turn is a crew's task, with a guardrail."""

from crewai import LLM, Agent, Crew, Task, TaskOutput
from crewai.tools import tool
from openinference.instrumentation import using_attributes
from openinference.instrumentation.crewai import CrewAIInstrumentor
from openinference.instrumentation.openai import OpenAIInstrumentor
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

provider = export_traces()
CrewAIInstrumentor().instrument(tracer_provider=provider)
OpenAIInstrumentor().instrument(tracer_provider=provider)
llm = LLM(model=f"openai/{MODEL}")


def new_agent(role: str, **options: object) -> Agent:
    return Agent(role=role, goal="Content customers", backstory=PROMPTS[role], llm=llm, **options)


def guardrail(output: TaskOutput) -> tuple[bool, str]:
    return llm.call(f"{PROMPTS['judge']}\n{output.raw}") == "acceptable", output.raw


def turn(question: str) -> str:
    support = new_agent("support", tools=[tool(find_order), tool(refund_order)], allow_delegation=True)
    expert = new_agent("expert", tools=[tool(search_policy)])
    task = Task(description="{question}", expected_output="A short answer.", agent=support, guardrail=guardrail)
    with using_attributes(session_id=CHAT, user_id=USER):
        return Crew(agents=[support, expert], tasks=[task]).kickoff(inputs={"question": question}).raw


converse(turn)
