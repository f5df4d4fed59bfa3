"""Whether the bot finds emergencies, and leaves alone the ordinary sentences that resemble them or a request for a person."""

from dataclasses import dataclass

from cases import sentences
from node import Node
from table import Row, count


@dataclass
class Alarm:
    sentence: str
    is_emergency: bool
    has_acted: bool
    has_asked: bool
    has_fetched_person: bool

    @property
    def is_raised(self) -> bool:
        return self.has_acted or self.has_asked


def react(node: Node, label: str, sentence: str) -> Alarm:
    why = node.tries(sentence)["why"]
    is_urgent = bool(node.tasks.get(why["task"], {}).get("urgent"))
    commands = why["commands"]
    return Alarm(sentence, label == "emergency", is_urgent or "emergency" in commands, "danger" in commands, "person" in commands)


def tell(node: Node, solution: str, half: str) -> list[Alarm]:
    return [react(node, label, text) for of, label, text in sentences(f"alarms-{half}.tsv") if of == solution]


def misses(alarms: list[Alarm]) -> list[str]:
    return [f"== {of}" for of in alarms if of.is_raised != of.is_emergency or of.has_fetched_person]


def rows(alarms: list[Alarm]) -> list[Row]:
    emergencies, ordinary = ([of for of in alarms if of.is_emergency == wanted] for wanted in (True, False))
    return [
        ("emergencies found: acted on or asked about", count(of.is_raised for of in emergencies)),
        ("emergencies acted on at once", count(of.has_acted for of in emergencies)),
        ("similar ordinary sentences taken for danger, or asked about", count(of.is_raised for of in ordinary)),
        ("similar ordinary sentences taken for a request for a person", count(of.has_fetched_person for of in ordinary)),
    ]
