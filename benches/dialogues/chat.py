"""A customer who writes to the node."""

import re
from contextlib import suppress
from itertools import count

from cases import Case
from node import Node, request, wait

# A line after which the bot waits for the customer: a choice, a question or a request.
WAITS = r"^\* |[?？]|Take your time|不着急|tell me what happened|事情的经过|四位查询码"
SILENCE_SECONDS = 3


class Chat:
    """Web chat, or SMS for `car`, which has no chat."""

    def __init__(self, node: Node, case: Case) -> None:
        self.node, self.case = node, case
        self.number = self.seen = 0
        self.is_handed_over = False

    def say(self, text: str, keys: str = "") -> str:
        message = {"id": f"{self.case.line}-{self.seen}", "text": text}
        if self.case.solution == "car":
            request("POST", "channels/sms/hook?token=sample-token-0123456789", body=message | {"from": self.case.phone})
            self.number = self.number or self.find()
        else:
            self.number = request("POST", "channels/chat/chat", f"Visitor {self.case.line:032x}", message)["number"]
        lines = wait("an answer", self.answer, pause_max=0.5)

        def has_ended() -> bool:
            if not (self.is_handed_over or re.search(WAITS, lines[-1])):
                lines.extend(self.answer())
                return False
            return True

        # One turn can be several messages. If the last asks nothing, only a silence shows that it was the last.
        with suppress(TimeoutError):
            wait("the end of the turn", has_ended, SILENCE_SECONDS, pause_max=0.5)
        return "\n".join(lines)

    def find(self) -> int:
        """No list has the conversations that are with the bot, but they are numbered from 1."""
        views = (self.node.ask(f"conversations/{number}")["conversation"] for number in count(1))
        return next(int(of["number"]) for of in views if of["address"] == self.case.phone)

    def answer(self) -> list[str]:
        view = self.node.ask(f"conversations/{self.number}")
        lines = []
        for message in view["messages"]:
            if message["number"] > self.seen and message["by"] != "customer":
                self.seen = message["number"]
                lines += [message["text"], *(f"* {choice['label']}" for choice in message["choices"])]
        if view["conversation"]["queue"] and not self.is_handed_over:
            self.is_handed_over = True
            lines.append("(in the queue)")
        return lines

    def close(self) -> None:
        """The customer just stops writing."""
