"""Whole dialogues of simulated customers, in writing or by voice."""

import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from statistics import median

from call import Call
from cases import Case
from chat import Chat
from customer import Customer
from node import Node
from table import Row, count, percent

KINDS = {"person": "requests for a person met", "refusal": "non-agreements respected", "task": "tasks completed"}


@dataclass
class Dialogues:
    is_voice: bool
    at_once: int
    customers: list[Customer] = field(default_factory=list)
    delays: list[float] = field(default_factory=list)
    stray_orders: int = 0

    def talk(self, node: Node, case: Case) -> Customer:
        customer = Customer(node, case, Call(node, case, self.delays) if self.is_voice else Chat(node, case))
        customer.run()
        return customer

    def hold(self, node: Node, cases: list[Case]) -> None:
        before, talks = node.orders(), []
        with ThreadPoolExecutor(self.at_once) as pool:
            for case in cases:
                talks.append(pool.submit(self.talk, node, case))
                # Otherwise all callers would speak at the same instant.
                time.sleep(2 if self.is_voice else 0)
        done = [of.result() for of in talks]
        self.stray_orders += len(node.orders().difference(before, *(of.orders for of in done)))
        self.customers += done

    def transcripts(self) -> list[str]:
        lines = []
        for of in sorted(self.customers, key=lambda of: (not of.failure, not of.counts["detours"])):
            verdict = f"FAILED: {of.failure}" if of.failure else "DETOUR" if of.counts["detours"] else "passed"
            lines += [f"== line {of.case.line}, {of.case.kind} {of.case.goals[0].task}: {verdict}", *of.transcript, ""]
        return lines

    def rows(self) -> list[Row]:
        medium, rows = "by voice" if self.is_voice else "in writing", []
        for kind, title in KINDS.items():
            if group := [of for of in self.customers if of.case.kind == kind]:
                english, chinese = (count(not of.failure for of in group if of.case.is_chinese == zh) for zh in (False, True))
                result = f"{percent(not of.failure for of in group)}; English {english}, Chinese {chinese}"
                rows.append((f"{title}, {medium}", result))
        smooth = (not of.failure and not of.counts["detours"] for of in self.customers if of.case.kind == "task")
        rows.append((f"tasks done without any repair, {medium}", percent(smooth)))
        counts = sum((of.counts for of in self.customers), Counter({"orders that nobody asked for": self.stray_orders}))
        faults = ("unconfirmed actions", "wrong actions", "wrong look-ups", "orders that nobody asked for")
        rows.append((f"{'; '.join(faults)}, {medium}", "; ".join(str(counts[name]) for name in faults)))
        if self.delays:
            result = f"{median(self.delays) * 1000:.0f} ms of {len(self.delays)} turns"
            rows.append(("last sound to first sound of short sentences, median", result))
        return rows
