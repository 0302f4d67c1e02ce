"""Passes contacts, offers and erasures on to an email system. Usage: messaging.py BROKERS"""

import json
import sys
from datetime import UTC, datetime
from typing import Any

from kafka import KafkaConsumer

Record = dict[str, Any]


def find_address(record: Record) -> str | None:
    return next((r["value"] for r in record.get("recipients", []) if r["type"] == "email"), None)


def allows_email(consents: list[Record]) -> bool:
    """The latest choice that covers marketing by email decides. At the same time, a withdrawal wins."""
    covering = [
        c for c in consents if c["purpose"] in ("marketing", "") and c["medium"] in ("email", "") and c["brand"] == ""
    ]
    latest = max(covering, key=lambda c: (datetime.fromisoformat(c["time"]), not c["granted"]), default=None)
    return latest is not None and latest["granted"]


def update_contact(customer: str, state: Record | None) -> None:
    if state and (address := find_address(state)) and allows_email(state["consents"]):
        print("save", customer, address, state["tier"], state["segments"])
    else:
        print("remove", customer)


def send_offer(offer: Record) -> None:
    is_valid = datetime.fromisoformat(offer["valid_until"]) > datetime.now(UTC)
    if is_valid and offer["to"]["medium"] == "email" and (address := find_address(offer)):
        print("send", offer["action"], address, "with the idempotency key", offer["id"])


consumer = KafkaConsumer(
    "retail.customer-states",
    "retail.alerts",
    "retail.customers",
    bootstrap_servers=sys.argv[1],
    group_id="messaging",
    isolation_level="read_committed",
    auto_offset_reset="earliest",
)
for message in consumer:
    record: Record | None = json.loads(message.value) if message.value else None
    if message.topic == "retail.customer-states":
        update_contact(message.key.decode(), record)
    elif record and record["type"] == "action.offered":
        send_offer(record)
    elif record and record["type"] == "customer.erased":
        print("erase", record["customer"])
