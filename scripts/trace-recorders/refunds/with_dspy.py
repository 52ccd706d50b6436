"""DSPy with OpenInference. A module has each question judged, and gives it to `ReAct` with the last two turns."""

import dspy
from openinference.instrumentation import using_attributes
from openinference.instrumentation.dspy import DSPyInstrumentor
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

DSPyInstrumentor().instrument(tracer_provider=export_traces())
dspy.configure(lm=dspy.LM(f"openai/{MODEL}", cache=False), adapter=dspy.ChatAdapter(use_native_function_calling=True))


def signature(name: str) -> type[dspy.Signature]:
    return dspy.Signature("question -> answer", PROMPTS[name])


def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    return dspy.ReAct(signature("expert"), [search_policy])(question=task).answer


class Support(dspy.Module):
    def __init__(self) -> None:
        super().__init__()
        self.judge = dspy.Predict(signature("judge"))
        self.agent = dspy.ReAct(signature("support"), [find_order, refund_order, ask_expert])
        self.steps: list[object] = []

    def forward(self, question: str) -> dspy.Prediction:
        self.judge(question=question)
        result = self.agent(question=question, history=dspy.History(messages=self.steps[-4:]))
        self.steps = result.history.messages
        return dspy.Prediction(answer=result.answer)


support = Support()
with using_attributes(session_id=CHAT, user_id=USER):
    converse(lambda question: support(question=question).answer)
