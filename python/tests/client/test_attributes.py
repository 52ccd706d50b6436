"""Names the attributes of a service's spans."""

import json
import uuid

import pytest

from converge_ledger import AttributeName, Ledger, LedgerError, RegroupedTraces


def test_the_proposed_names_regroup_a_stored_trace(ledger: Ledger, prefix: str) -> None:
    trace_id = uuid.uuid4().hex
    trace = f"{prefix}traces/{trace_id}"
    attributes = {"app.customer": "u-1", "app.chat": "c8f3k2", "app.question": "Is it late?", "app.reply": "It is."}
    resource = {"attributes": {"service.name": "shop"}}
    span = {"traceId": trace_id, "spanId": "1" * 16, "attributes": attributes, "resource": resource, "scope": {}}
    ledger.append(trace, "span", json.dumps(span))
    ledger.append(prefix + "shop", "trace", {"context": trace, "traceId": trace_id})

    [sender] = ledger.senders(prefix).senders
    assert sender.proposal is not None
    names = {name.fact: name.attribute for name in sender.proposal.names}
    changed = ledger.set_attributes("shop", prefix=prefix, **names)
    assert changed.needs_regrouping
    assert changed in ledger.attributes()
    assert ledger.regroup_traces("shop", prefix=prefix) == RegroupedTraces(traces=1, unnamed=0, pointers=1, gaps=[])
    assert ledger.conversation(prefix + "shop/c8f3k2").user == "u-1"
    assert ledger.remove_attributes("shop", "user", prefix=prefix) == [AttributeName("user", "app.customer")]


def test_an_unknown_fact_is_refused(ledger: Ledger) -> None:
    with pytest.raises(LedgerError, match="input-tokens"):
        ledger.set_attributes("shop", colour="app.colour")
