"""A consumer that carries out planned refunds. After a crash it continues, and records no refund twice."""

from converge_ledger import FollowedEntry, Ledger

ledger = Ledger()


def refund(entry: FollowedEntry) -> None:
    plan = entry.json()
    action = f"refunded {plan['euros']} EUR on invoice {plan['invoice']}"
    payment = ledger.append("payments/refunds", "refund", action, causes=entry, idempotency_key=entry.id)
    mail = f"We have refunded order {plan['order']}."
    ledger.append("payments/mail", "sent", mail, causes=payment, idempotency_key=entry.id)
    print("cashier:", action)


with ledger:
    ledger.consume("payments/cashier", refund, prefix="plans/", key="refund", until_caught_up=True)
