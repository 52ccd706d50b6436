"""Turns the carrier's reports into facts, and gets one of them wrong."""

from converge_ledger import Ledger


def summarize(report: dict[str, object]) -> str:
    """A stand-in for a model. It mistakes a parcel at a pickup point for a lost one."""
    outcomes = {"handed over": "arrived in good condition", "damaged": "arrived damaged"}
    return f"order {report['order']} {outcomes.get(str(report['status']), 'was never delivered')}"


with Ledger() as ledger:
    for order, status in ((1182, "collected at pickup point"), (1190, "damaged"), (1203, "handed over")):
        report: dict[str, object] = {"order": order, "status": status}
        receipt = ledger.append("research/reports", "report", report)
        fact = summarize(report)
        ledger.append("research/facts", "fact", fact, causes=receipt)
        print("researcher:", fact)
