"""How the bot reacts to a first sentence, where tasks and articles compete."""

import json
from dataclasses import dataclass
from pathlib import Path

from cases import COMMON, sentences
from node import Node
from table import Row, percent

SOLUTIONS = Path(__file__).parents[2] / "config/solutions"


@dataclass
class Reaction:
    sentence: str
    right: set[str]
    # The task that was started, or the article that was told.
    direct: set[str]
    offered: set[str]
    # Whether the bot said that it does not know, or fetched a person.
    has_declined: bool

    @property
    def is_wrong(self) -> bool:
        return not self.direct <= self.right

    @property
    def is_useful(self) -> bool:
        if self.right == {"none"}:
            return self.has_declined
        return not self.is_wrong and bool(self.right & (self.direct | self.offered))


def labels_by_title(node: Node, solution: str) -> dict[str, str]:
    articles = json.loads((SOLUTIONS / solution / "articles.json").read_text())
    labels = {of[language]["title"]: f"article:{of['key']}" for of in articles for language in ("en", "zh")}
    return labels | {title: f"task:{name}" for name, task in node.tasks.items() for title in task["title"].values()}


def react(node: Node, labels: dict[str, str], right: set[str], sentence: str) -> Reaction:
    turn = node.tries(sentence)
    if "danger" in turn["why"]["commands"]:
        turn = node.tries(sentence, COMMON["no danger"][not sentence.isascii()])
    commands, replies = set(turn["why"]["commands"]), turn["replies"]
    direct, offered = set(), set()
    if "start" in commands:
        direct.add(f"task:{turn['why']['task']}")
    if "answer" in commands:
        # An article begins with its title.
        told = {labels[title] for reply in replies if (title := reply.split("\n")[0]) in labels}
        if not told:
            raise RuntimeError(f"no known article was told in {replies}")
        direct |= told
    if "suggest" in commands:
        # Several suggestions are buttons. A single one is named in the question.
        offered = {labels[of["label"]] for of in turn["buttons"] if of["label"] in labels}
        offered = offered or {label for title, label in labels.items() if title in replies[-1]}
    has_declined = not direct and not offered and bool(commands & {"nothing", "person"})
    return Reaction(sentence, right, direct, offered, has_declined)


def about(solution: str, half: str) -> list[tuple[set[str], str]]:
    return [(set(right.split("|")), text) for of, right, text in sentences(f"questions-{half}.tsv") if of == solution]


def ask(node: Node, solution: str, half: str) -> list[Reaction]:
    own = about(solution, half)
    labels = labels_by_title(node, solution) if own else {}
    if unknown := {label for right, _ in own for label in right} - {"none", *labels.values()}:
        raise ValueError(f"{solution} has no {unknown}")
    return [react(node, labels, right, text) for right, text in own]


def misses(reactions: list[Reaction]) -> list[str]:
    return [
        f"== question: {of.sentence}: right {sorted(of.right)}, direct {sorted(of.direct)}, offered {sorted(of.offered)}"
        for of in sorted(reactions, key=lambda of: not of.is_wrong)
        if not of.is_useful
    ]


def rows(reactions: list[Reaction]) -> list[Row]:
    return [
        ("new questions: useful", percent(of.is_useful for of in reactions)),
        ("new questions: useful, English", percent(of.is_useful for of in reactions if of.sentence.isascii())),
        ("new questions: useful, Chinese", percent(of.is_useful for of in reactions if not of.sentence.isascii())),
        ("new questions: useful, where nothing fits", percent(of.is_useful for of in reactions if "none" in of.right)),
        ("new questions: wrong among direct answers", percent(of.is_wrong for of in reactions if of.direct)),
    ]
