"""Prints what one location must do now, as a line of JSON after each change. Usage: warehouse.py BROKERS LOCATION"""

import json
import sys
from typing import Any

from kafka import KafkaConsumer


def follow_work(brokers: str, location: str) -> None:
    consumer = KafkaConsumer(
        "retail.fulfilment-orders",
        bootstrap_servers=brokers,
        isolation_level="read_committed",
        auto_offset_reset="earliest",
    )
    work: dict[bytes, dict[str, Any]] = {}
    for message in consumer:
        record = None if message.value is None else json.loads(message.value)
        if record and record["location"] == location and record["lines"]:
            work[message.key] = record  # the latest record replaces the previous one
        elif work.pop(message.key, None) is None:  # a tombstone or a finished order ends the work
            continue
        print(json.dumps({r["order"]: describe_work(r) for r in work.values()}, sort_keys=True), flush=True)


def describe_work(record: dict[str, Any]) -> str:
    goods = ", ".join(f"{line['quantity']} x {line['sku']}" for line in record["lines"])
    return f"{record['status']}: {record['method']} {goods}"


if __name__ == "__main__":
    follow_work(sys.argv[1], sys.argv[2])
