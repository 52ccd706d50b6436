from converge_ledger import Ledger
from converge_ledger.langgraph.store import LedgerStore


def test_an_erasure_takes_exactly_the_declared_places(ledger: Ledger, prefix: str) -> None:
    store = LedgerStore(ledger, prefix=f"{prefix}langgraph-store/")
    user = "ü/4 2*"
    declared = [(("orders", user), "a"), (("orders", user, "old"), "a"), (("inbox",), user)]
    others = [(("inbox",), "43"), (("invoices", user), "a"), (("orders", "43"), "a")]
    for namespace, key in declared + others:
        store.put(namespace, key, {"text": "a red bicycle"})

    report = ledger.erase_user(user, prefix=prefix, related=True, namespaces=["orders/{user}", "inbox[{user}]"])

    assert report.complete
    assert sorted((item.namespace, item.key) for item in store.search(())) == others
