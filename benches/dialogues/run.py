"""Measures how well the solutions' bots understand. Run it under tests/isolate, as `make bench-dialogues` does."""

import argparse
import json
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median, quantiles

import alarms
import intents
import questions
import sets
from call import espeak_prompts, wait_for_voice
from cases import Case, read
from dialogues import Dialogues
from node import Node, running
from table import Row, show
from voices import CACHE, synthesise

PARTS = ["intents", "questions", "alarms", "writing", "voice"]
SOLUTIONS = ["etc", "hotline", "utility", "car"]
WARM_UP = ["Where can I read about your prices?", "请问在哪里可以了解收费标准？"]


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: Path(path).resolve())
    parser.add_argument("--half", choices=["tuning", "held-out"], default="tuning")
    parser.add_argument("--only", choices=PARTS, nargs="+", default=PARTS, help="the parts to run")
    parser.add_argument("--sets", type=Path, help="a folder with the public sets of intents, which sets.py names")
    parser.add_argument("--lines", type=int, nargs="+", help="only the dialogues on these lines of the file")
    parser.add_argument("--at-once", type=int, default=6, help="callers at the same time")
    parser.add_argument("--models", type=Path, default=CACHE / "tandem-speech", help="the node's speech models")
    parser.add_argument("--no-embedding", action="store_true", help="give the node no models, except for calls")
    parser.add_argument("--voices", type=Path, default=CACHE / "tandem-speech-voices", help="models for the callers")
    parser.add_argument("--transcripts", type=Path, help="a file for the missed sentences, and for all dialogues")
    return parser.parse_args()


def has(models: Path, part: str) -> bool:
    file = models / "installed.json"
    return file.exists() and json.loads(file.read_text()).get(part) not in (None, False, "none")


@contextmanager
def timed(what: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    print(f"{what}: {time.monotonic() - began:.0f} s", file=sys.stderr, flush=True)


class Benchmark:
    def __init__(self, given: argparse.Namespace) -> None:
        self.given = given
        self.by_embedding = has(given.models, "embedding") and not given.no_embedding
        self.cases = [of for of in read(given.half) if not given.lines or of.line in given.lines]
        self.transcripts: list[str] = []

    @contextmanager
    def node(self, solution: str, cases: list[Case], is_voice: bool = False) -> Iterator[Node]:
        models = self.given.models.resolve() if is_voice or self.by_embedding else None
        with running(self.given.program, solution, cases, models, is_voice) as node:
            for sentence in WARM_UP:
                node.warm_up(sentence, self.by_embedding)
            yield node

    def public_sets(self) -> list[Row]:
        if not self.given.sets:
            return [("best guess is right; right task started at once", "skipped without --sets")]
        draws = sets.draws(self.given.sets, self.given.half)
        # This solution has no articles that would compete with the intents.
        with timed("intents"), self.node("utility", []) as node:
            return intents.rows(node, draws, self.by_embedding)

    def in_writing(self) -> list[Row]:
        """One customer at a time, so that a turn does not wait for another."""
        half, parts, dialogues = self.given.half, self.given.only, Dialogues(is_voice=False, at_once=1)
        reactions, raised, micros = [], [], []
        for solution in SOLUTIONS:
            own = [of for of in self.cases if of.solution == solution and "writing" in parts]
            if not own and "alarms" not in parts and not ("questions" in parts and questions.about(solution, half)):
                continue
            with timed(f"{solution} in writing"), self.node(solution, own) as node:
                warm_up_turns = len(node.turn_micros())
                reactions += questions.ask(node, solution, half) if "questions" in parts else []
                raised += alarms.tell(node, solution, half) if "alarms" in parts else []
                dialogues.hold(node, own)
                micros += node.turn_micros()[warm_up_turns:]
        self.transcripts += questions.misses(reactions) + alarms.misses(raised) + dialogues.transcripts()
        rows = questions.rows(reactions) if reactions else []
        rows += alarms.rows(raised) if raised else []
        rows += dialogues.rows() if dialogues.customers else []
        if len(micros) > 1:
            p99 = quantiles(micros, n=100, method="inclusive")[-1]
            result = f"{median(micros) / 1000:.1f}; {p99 / 1000:.1f} ms of {len(micros)} turns"
            rows.append(("understanding a turn: median; p99", result))
        return rows

    def by_voice(self) -> list[Row]:
        if not has(self.given.models, "live") or not has(self.given.voices, "voices"):
            return [("tasks completed, by voice", "skipped without recognition in --models and voices in --voices")]
        cases, dialogues = [of for of in self.cases if of.has_voice], Dialogues(is_voice=True, at_once=self.given.at_once)
        synthesise(self.given.program, self.given.voices, cases)
        has_voice, in_espeak = has(self.given.models, "voices"), 0
        for solution in dict.fromkeys(of.solution for of in cases):
            own = [of for of in cases if of.solution == solution]
            with timed(f"{solution} by voice"), self.node(solution, own, is_voice=True) as node:
                if has_voice:
                    wait_for_voice(node)
                dialogues.hold(node, own)
                in_espeak += espeak_prompts(node)
        self.transcripts += dialogues.transcripts()
        heard = str(in_espeak) if has_voice else "skipped without voices in --models"
        return [*dialogues.rows(), ("prompts heard in espeak-ng", heard)]


def main() -> None:
    given = options()
    benchmark, rows = Benchmark(given), list[Row]()
    try:
        rows += benchmark.public_sets() if "intents" in given.only else []
        rows += benchmark.in_writing()
        rows += benchmark.by_voice() if "voice" in given.only else []
    finally:
        # What is measured already is not lost when a later part fails.
        show(f"{given.half} half, {'with' if benchmark.by_embedding else 'without'} the embedding", rows)
        if given.transcripts:
            given.transcripts.write_text("\n".join(benchmark.transcripts))


if __name__ == "__main__":
    main()
