"""Reads the test cases. Each is one line, whose parts are separated by " | ":

    TASK [voice] | opening | rephrasing | SLOT=VALUE: sentence | before SLOT: sentence | fix SLOT: sentence | yes: sentence
    + TASK | ...                   a follow-up in the dialogue above
    person TASK POINT | sentence   asks for a person at `start`, at the question for a slot, or at `confirm`
    refusal TASK confirm | sentence

`before` is said the first time that the slot is asked for, and `fix` when it is read back wrong.
A date is a number of days ago, or the latest MONTH-DAY. Free text and places are patterns that the value must contain.
"""

import re
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from pathlib import Path

# For each task: its solution, a pattern of its title, and a pattern of the reply that shows that it ran.
TASKS = {
    "balance": ("etc", "balance|余额", "The balance of card|的余额是"),
    "lost_card": ("etc", "lost|block|挂失", "is now blocked|已挂失，"),
    "dispute": ("etc", "dispute|申诉|争议", "dispute is filed|申诉已受理"),
    "complaint": ("hotline", "(file|make) a complaint|投诉(?!.*进)", "complaint is filed|投诉已受理"),
    "progress": ("hotline", "progress|status|进度", "is being worked on|正在办理，期限"),
    "bill": ("utility", "bill|账单|费", "to pay by|应缴"),
    "repair": ("utility", "^(?!.*(progress|进度)).*(repair|fault|报修)", "repair is booked|报修已受理"),
    "gas_leak": ("utility", "gas|泄漏|漏气", "Leave the building|请立即撤到室外"),
    "weather": ("car", "weather|天气", "Sample weather|示例天气"),
    "stocks": ("car", "stock|share|股", "Sample Motors|示例汽车"),
    "news": ("car", "news|新闻", "Sample news|示例新闻"),
    "message": ("car", "message|留言", "Sample message|示例留言"),
}
NUMBERS = ("card", "code", "order", "account", "phone")


@dataclass
class Goal:
    task: str
    opening: str
    rephrasing: str
    values: dict[str, str] = field(default_factory=dict)
    sentences: dict[str, str] = field(default_factory=dict)

    def accepts(self, slot: str, value: str) -> bool:
        true = self.values[slot]
        if slot == "date":
            return day(true).isoformat() in value
        if slot == "amount":
            return [float(found) for found in re.findall(r"\d+\.?\d*", value)] == [float(true)]
        if slot == "phone":
            return re.sub(r"\D", "", value).endswith(true)
        if slot in NUMBERS:
            return re.findall(r"\d+", value.replace(" ", ""))[:1] == [true]
        return bool(re.search(true.replace(" ", ""), re.sub(r"\W", "", value), re.IGNORECASE))


@dataclass
class Case:
    line: int
    kind: str
    is_chinese: bool
    goals: list[Goal]
    has_voice: bool = False
    point: str = ""
    probe: str = ""

    @property
    def solution(self) -> str:
        return TASKS[self.goals[0].task][0]

    @property
    def phone(self) -> str:
        return f"+86136001{self.line:05}"


def day(value: str) -> date:
    days = [date.today() - timedelta(ago) for ago in range(366)]
    return days[int(value)] if value.isdigit() else next(of for of in days if of.isoformat().endswith(value))


def read_goal(task: str, parts: list[str]) -> Goal:
    goal = Goal(task, parts[0], parts[1])
    for part in parts[2:]:
        head, sentence = part.split(": ", 1)
        name, _, value = head.partition("=")
        goal.sentences[name] = sentence
        if value:
            goal.values[name] = value
    return goal


def sentences(file: str) -> list[tuple[str, str, str]]:
    """The rows of a table of first sentences: the solution, the label and the sentence."""
    lines = Path(__file__).with_name(file).read_text().splitlines()
    rows = (line.split("\t") for line in lines if not line.startswith("#"))
    return [(solution, label, text) for solution, label, text in rows]


def read(half: str) -> list[Case]:
    cases: list[Case] = []
    for number, line in enumerate(Path(__file__).with_name(f"{half}.txt").read_text().splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        head, *parts = line.split(" | ")
        first, *more = head.split()
        is_chinese = not parts[0].isascii()
        if first == "+":
            cases[-1].goals.append(read_goal(more[0], parts))
        elif first in TASKS:
            cases.append(Case(number, "task", is_chinese, [read_goal(first, parts)], has_voice=bool(more)))
        else:
            # The task's first dialogue leads to the point, starting with its plainer sentence.
            goal = next(of.goals[0] for of in cases if (of.goals[0].task, of.is_chinese) == (more[0], is_chinese))
            goal = replace(goal, opening=goal.rephrasing, rephrasing=goal.opening)
            cases.append(Case(number, first, is_chinese, [goal], point=more[1], probe=parts[0]))
    return cases


# What every customer can say, in English and Chinese.
COMMON = {
    "yes": ("Yes, please.", "是的"),
    "no": ("No, that's wrong.", "不对"),
    "no danger": ("No", "没有"),
    "first": ("The first one", "第一个"),
    "second": ("The second one", "第二个"),
    "neither": ("Neither", "都不是"),
    "skip": ("Skip that", "跳过吧"),
    "cancel": ("Cancel that", "取消"),
}
LABELS = {
    "card": ("card number", "卡号"),
    "date": ("date", "日期"),
    "amount": ("amount", "金额"),
    "details": ("description", "内容"),
    "place": ("place", "地点"),
    "phone": ("phone number", "电话"),
    "problem": ("problem", "故障"),
    "address": ("address", "地址"),
}
COMMON |= {f"fix {slot}": (f"The {en} is wrong.", f"{zh}不对") for slot, (en, zh) in LABELS.items()}
