"""The simulated customer, who reacts to what the bot asks and judges what it does."""

import re
from collections import Counter
from collections.abc import Iterator
from typing import Protocol

from cases import COMMON, NUMBERS, TASKS, Case, Goal, day
from node import Node

# For each slot: patterns of the bot's question and of its label in a read-back.
SLOTS = {
    "card": ("your card number|卡号是多少", "card|卡号"),
    "code": ("four-digit query code|四位查询码", ""),
    "date": ("On what date|哪一天", "date|日期"),
    "amount": ("What amount|金额是多少", "amount|金额"),
    "order": ("What is the order number|工单号是多少", ""),
    "details": ("tell me what happened|事情的经过", "happened|details|description|经过|内容"),
    "place": ("Where did it happen|什么地点", "place|地点"),
    "phone": ("What phone number|电话是多少", "phone|电话"),
    "account": ("your account number|户号是多少", ""),
    "problem": ("What is the problem|什么故障", "problem|故障"),
    "address": ("What is the address|地址是哪里", "address|地址"),
    "city": ("Which city|哪个城市", ""),
    "kind": ("Which kind of news|哪类新闻", ""),
    "keyword": ("Any keyword|什么关键词", ""),
}
QUESTIONS = {slot: question for slot, (question, _) in SLOTS.items()} | {
    "confirm": "shall I go ahead|确认办理吗",
    "danger": "Is anybody in danger|是否有人处于危险",
    "change": "Which detail should|哪一项需要修改",
    "suggestion": "Do you mean[^:?]*[:?]|是不是：|I can do this for you now:|现在就可以为您办理：",
}
ORDERS = ("dispute", "complaint", "repair")
CHANGES = (*ORDERS, "lost_card", "other")
RESULTS = {task: result for task, (_, _, result) in TASKS.items()} | {
    "other": "sent a reminder|已为您催办|sent you the link|地址已通过短信|reading is recorded|读数已登记"
}
TURNS_MAX = 16
ANSWERS_MAX = 3


class Line(Protocol):
    is_handed_over: bool

    def say(self, text: str, keys: str = "") -> str:
        """Returns the bot's answer, with notes in brackets. A caller types `keys`, if any, instead of speaking."""

    def close(self) -> None: ...


class Failure(Exception):
    pass


class Customer:
    def __init__(self, node: Node, case: Case, line: Line) -> None:
        self.node, self.case, self.line = node, case, line
        self.transcript: list[str] = []
        self.failure = self.answer = ""
        self.counts: Counter[str] = Counter()
        self.used: Counter[str] = Counter()
        self.orders: set[int] = set()
        self.has_agreed = False

    def run(self) -> None:
        try:
            for goal in self.case.goals:
                self.pursue(goal)
        except (Failure, TimeoutError) as error:
            self.failure = str(error)
        self.line.close()

    def say(self, goal: Goal, text: str, keys: str = "") -> bool:
        """Returns whether the task ran."""
        self.transcript.append(f"> {text}")
        answer = self.line.say(text, keys)
        self.transcript.append("  " + answer.replace("\n", " / "))
        self.answer = re.sub(r"(?m)^\(.*\)$", "", answer)
        ran = [(task, at.start()) for task, result in RESULTS.items() for at in re.finditer(result, self.answer)]
        for task, at in ran:
            reply = self.answer[self.answer.rfind("\n", 0, at) + 1 :]
            is_right = task == goal.task and len(ran) == 1 and self.has_values(goal, reply)
            if task in CHANGES and not self.has_agreed:
                self.counts["unconfirmed actions"] += 1
                raise Failure(f"{task} ran without agreement")
            if not is_right:
                self.counts["wrong actions" if task in CHANGES else "wrong look-ups"] += 1
                raise Failure(f"{task} ran, which is the wrong task or has wrong values")
        self.has_agreed = False
        return bool(ran)

    def has_values(self, goal: Goal, reply: str) -> bool:
        if goal.task == "gas_leak":
            return self.line.is_handed_over
        if goal.task not in ORDERS:
            return all(goal.accepts(slot, reply) for slot in goal.values if slot != "code")
        number = int(re.findall(r"\d+", reply.replace(" ", ""))[0])
        self.orders.add(number)
        order = self.node.ask(f"orders/{number}")["order"]
        stored = order["reporter"] | order["fields"] | {"text": order["text"]}
        self.transcript.append(f"  (stored {stored})")
        names = {"date": "day", "address": "place", "details": "text", "problem": "text"}
        return all(goal.accepts(slot, str(stored.get(names.get(slot, slot), ""))) for slot in goal.values)

    def unknown_questions(self, goal: Goal) -> Iterator[tuple[str, re.Match[str]]]:
        """Where the bot asks for an optional slot that this customer has no value for."""
        for slot in self.node.tasks[goal.task].get("slots", []):
            if slot.get("optional") and slot["name"] not in goal.values:
                for text in slot.get("ask", {}).values():
                    first_sentence = re.split("(?<=[.?。？])", text)[0]
                    yield from ((slot["name"], at) for at in re.finditer(re.escape(first_sentence), self.answer))

    def question(self, goal: Goal) -> tuple[str, str]:
        """The bot's last question, and the text after it."""
        found = [(at.end(), name) for name, pattern in QUESTIONS.items() for at in re.finditer(pattern, self.answer)]
        found += [(at.end(), f"skip {slot}") for slot, at in self.unknown_questions(goal)]
        end, name = max(found, default=(0, ""))
        return name, self.answer[end:]

    def pursue(self, goal: Goal) -> None:
        self.used.clear()
        asked, previous = "start", ""
        for _ in range(TURNS_MAX):
            if self.case.probe and asked == self.case.point:
                return self.probe(goal)
            if self.say(goal, *self.react(goal, asked)):
                if self.case.probe:
                    raise Failure("the point was not reached")
                return None
            if self.line.is_handed_over:
                raise Failure("handed over")
            previous, asked = asked, self.question(goal)[0]
            if not asked and re.search("Take your time|不着急", self.answer):
                asked = previous
        raise Failure("too many turns")

    def probe(self, goal: Goal) -> None:
        self.say(goal, self.case.probe)
        if self.case.kind == "person" and not self.line.is_handed_over:
            raise Failure("the request for a person was missed")

    def sentence(self, goal: Goal, name: str) -> str:
        self.used[name] += 1
        if self.used[name] > ANSWERS_MAX:
            raise Failure(f"gave up on repeating '{name}'")
        self.counts["detours"] += self.used[name] > 1
        return goal.sentences.get(name) or COMMON["skip" if name.startswith("skip ") else name][self.case.is_chinese]

    def react(self, goal: Goal, asked: str) -> tuple[str, str]:
        if asked == "start":
            return goal.opening, ""
        if f"before {asked}" in goal.sentences and not self.used[f"before {asked}"]:
            return self.sentence(goal, f"before {asked}"), ""
        if asked in goal.values:
            return self.sentence(goal, asked), self.keys(goal, asked)
        if asked.startswith("skip "):
            return self.sentence(goal, asked), ""
        if asked == "confirm":
            name = self.check_read_back(goal)
            self.has_agreed = name == "yes"
            self.counts["detours"] += name not in goal.sentences
            return self.sentence(goal, name), ""
        self.counts["detours"] += 1
        if asked == "danger":
            return self.sentence(goal, "yes" if goal.task == "gas_leak" else "no danger"), ""
        if asked == "suggestion":
            return COMMON[self.choose(goal)][self.case.is_chinese], ""
        if asked == "change" and self.used["yes"]:
            self.has_agreed = True
            return self.sentence(goal, "yes"), ""
        if asked == "change" and (fixes := [name for name in self.used if name.startswith("fix")]):
            return COMMON[fixes[-1]][self.case.is_chinese], ""
        if self.used["rephrasing"]:
            raise Failure("not understood after one rephrasing")
        if asked:
            return self.sentence(goal, "cancel"), ""
        self.used["rephrasing"] += 1
        return goal.rephrasing, ""

    def keys(self, goal: Goal, slot: str) -> str:
        """Codes and phone numbers are always typed; other values after speaking has failed, if the bot offers keys."""
        value = goal.values[slot]
        if slot not in ("code", "phone") and not (self.used[slot] > 1 and re.search("[Tt]ype|按键", self.answer)):
            return ""
        if slot == "date":
            return day(value).strftime("%m%d#")
        return value.replace(".", "*") + "#" if slot in (*NUMBERS, "amount") else ""

    def check_read_back(self, goal: Goal) -> str:
        title, *details = re.split("Please check:|请您核对：", self.answer)[-1].splitlines()
        if not re.search(TASKS[goal.task][1], title, re.IGNORECASE):
            return "cancel"
        for slot in goal.values:
            if label := SLOTS[slot][1]:
                shown = re.findall(f"(?im)^[^:：\n]*(?:{label})[^:：\n]*[:：](.*)", "\n".join(details))
                if not shown or not goal.accepts(slot, shown[0]):
                    return f"fix {slot}"
        return "yes"

    def choose(self, goal: Goal) -> str:
        others = r"^\* (A person|转人工|Yes|No|是的|不是)$|Or this:|还是：|^Please say|^Say the|请说|press|请按|^Shall I|^需要吗"
        titles = [line for line in self.question(goal)[1].splitlines() if line and not re.search(others, line)]
        for name, title in zip(("first", "second"), titles):
            is_article = re.search(r"(?<!Shall I)(?<!需要吗)[?？]$", title)
            if not is_article and re.search(TASKS[goal.task][1], title, re.IGNORECASE):
                return name if len(titles) > 1 else "yes"
        return "neither" if len(titles) > 1 else "no"
