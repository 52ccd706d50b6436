"""The client of Converge Ledger, the memory of agentic systems.

>>> ledger = Ledger("http://localhost:8080")
>>> ledger.append("demo", "facts", {"city": "Oslo"})
>>> [entry.json() for entry in ledger.last("demo")]

Names such as docs/guide/python.md are pages of the manual. The server's wheel installs it in
share/doc/converge-ledger of the environment.
"""

from ._client.async_ledger import AsyncLedger
from ._client.attributes import AttributeName, AttributeProposal, RegroupedTraces, ServiceAttributes
from ._client.cause import Cause
from ._client.cause_graph import CauseGraph, LinkedEntry
from ._client.consumers import Consumer, ConsumerLag
from ._client.contexts import ContextInfo
from ._client.conversation_counts import ConversationCounts, LabelValues, Tally
from ._client.conversations import (
    ConversationMatch,
    ConversationMember,
    ConversationSummary,
    EarlierWording,
    ToolResult,
    Transcript,
    TranscriptMessage,
    TranscriptPart,
)
from ._client.count import CountGroup, Counts
from ._client.entry import Entry, Erased, FollowedEntry, Receipt
from ._client.erasure import ErasedAttachment, Erasure, PendingNode, Remnant
from ._client.erasure_report import (
    ErasedRange,
    ErasureReport,
    IncompleteErasureError,
    PlannedConversation,
    PlannedPart,
    StayingContext,
)
from ._client.export_user import ExportReport, IncompleteExportError
from ._client.feedback import Feedback, MessagePlace
from ._client.feedback_summary import FeedbackSummary, ScoreRange
from ._client.inputs import (
    ChangedValue,
    CostTerm,
    DifferenceLine,
    InputChanges,
    InputDocument,
    InputHistory,
    InputMessage,
    InputParameter,
    InputTool,
    MissingInput,
    ModelInput,
    UnsentMessage,
)
from ._client.latest import LatestPage
from ._client.ledger import Ledger
from ._client.named_causes import Causes, EntryLike
from ._client.new_entry import NewEntry
from ._client.notice import Notice
from ._client.prices import LoadedPriceList, Price, PriceList, PriceListLoad
from ._client.prove_chain import ChainEvidence
from ._client.rows_behind import RowsBehind
from ._client.search import FoundEntry, SearchHit, SearchResult
from ._client.selection import Selection
from ._client.senders import Instrumentation, Sender, SenderLack, SenderList
from ._client.spend import Spend
from ._client.split_value import PartList, part_list_of
from ._client.usage import (
    CallUsage,
    DayUsage,
    Durations,
    FailureGroup,
    LabelComparison,
    LabelValueUsage,
    ModelNameUsage,
    Outcomes,
    Spender,
    StopAllowance,
    UsageInterval,
    UsageReport,
    UsageTotals,
)
from ._client.vector import vector_metadata
from ._errors import LedgerError
from ._wire.credentials import Token

__all__ = [
    "AsyncLedger",
    "AttributeName",
    "AttributeProposal",
    "CallUsage",
    "Cause",
    "CauseGraph",
    "Causes",
    "ChainEvidence",
    "ChangedValue",
    "Consumer",
    "ConsumerLag",
    "ContextInfo",
    "ConversationCounts",
    "ConversationMatch",
    "ConversationMember",
    "ConversationSummary",
    "CostTerm",
    "CountGroup",
    "Counts",
    "DayUsage",
    "DifferenceLine",
    "Durations",
    "EarlierWording",
    "Entry",
    "EntryLike",
    "Erased",
    "ErasedAttachment",
    "ErasedRange",
    "Erasure",
    "ErasureReport",
    "ExportReport",
    "FailureGroup",
    "Feedback",
    "FeedbackSummary",
    "FollowedEntry",
    "FoundEntry",
    "IncompleteErasureError",
    "IncompleteExportError",
    "InputChanges",
    "InputDocument",
    "InputHistory",
    "InputMessage",
    "InputParameter",
    "InputTool",
    "Instrumentation",
    "LabelComparison",
    "LabelValueUsage",
    "LabelValues",
    "LatestPage",
    "Ledger",
    "LedgerError",
    "LinkedEntry",
    "LoadedPriceList",
    "MessagePlace",
    "MissingInput",
    "ModelInput",
    "ModelNameUsage",
    "NewEntry",
    "Notice",
    "Outcomes",
    "PartList",
    "PendingNode",
    "PlannedConversation",
    "PlannedPart",
    "Price",
    "PriceList",
    "PriceListLoad",
    "Receipt",
    "RegroupedTraces",
    "Remnant",
    "RowsBehind",
    "ScoreRange",
    "SearchHit",
    "SearchResult",
    "Selection",
    "Sender",
    "SenderLack",
    "SenderList",
    "ServiceAttributes",
    "Spend",
    "Spender",
    "StayingContext",
    "StopAllowance",
    "Tally",
    "Token",
    "ToolResult",
    "Transcript",
    "TranscriptMessage",
    "TranscriptPart",
    "UnsentMessage",
    "UsageInterval",
    "UsageReport",
    "UsageTotals",
    "part_list_of",
    "vector_metadata",
]
