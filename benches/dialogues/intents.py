"""How well the bot, and the baseline, tell the intents of public sets apart."""

import json
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from itertools import groupby
from statistics import mean

import baseline
from node import Node
from sets import SETS, Draw
from table import Row

WRONG_SHARE_MAX = 0.03
FLOW = """language = "{written_in}"
start = "bot"
[steps.bot]
do = "bot"
text = "How can I help?"
tasks = NAMES
next = "end"
on_failure = "end"
[steps.done]
do = "reply"
text = "Done."
next = "bot"
[steps.end]
do = "hang_up"
"""

# For each measure, a share from each draw of each set.
Shares = dict[str, dict[str, list[float]]]


def flow_of(draw: Draw) -> str:
    """The tasks' titles are numbers, which tell the bot nothing more than the baseline knows."""
    text = FLOW.replace("NAMES", json.dumps([f"t{index}" for index in range(len(draw.classes))]))
    for index, examples in enumerate(draw.classes):
        listed = json.dumps(examples, ensure_ascii=False)
        text += f'[tasks.t{index}]\ntitle = "T{index}"\nconfirm = false\nstep = "done"\nexamples = {listed}\n'
    return text


def right_at_best_threshold(scored: list[tuple[float, bool]]) -> float:
    """The share that is right above the lowest threshold that lets at most 3 % of all sentences through wrongly."""
    right = wrong = 0
    for _, same_score in groupby(sorted(scored, reverse=True), key=lambda of: of[0]):
        results = [is_right for _, is_right in same_score]
        wrong += results.count(False)
        if wrong > WRONG_SHARE_MAX * len(scored):
            break
        right += results.count(True)
    return right / len(scored)


def ranking(draw: Draw, guesses: list[tuple[int, float]], who: str) -> dict[str, float]:
    pairs = zip(draw.tests, guesses, strict=True)
    scored = [(score, guess == label) for (label, _), (guess, score) in pairs if label is not None]
    return {
        f"best guess is right, {who}": mean(is_right for _, is_right in scored),
        f"right at the threshold that gives at most 3 % wrong, {who}": right_at_best_threshold(scored),
    }


def measure(node: Node, draw: Draw, by_embedding: bool) -> dict[str, float]:
    flow = flow_of(draw)
    node.warm_up(draw.tests[0][1], by_embedding, flow)
    guesses, started = [], []
    with ThreadPoolExecutor(2) as pool:
        explanations = list(pool.map(lambda test: node.tries(test[1], flow=flow)["why"], draw.tests))
    for (label, _), why in zip(draw.tests, explanations, strict=True):
        guesses.append(next(((int(of["task"][1:]), of["score"]) for of in why["tasks"]), (-1, 0.0)))
        started.append((label, int(why["task"][1:]) if "start" in why["commands"] else None))
    own = [(label, task) for label, task in started if label is not None]
    ranked = ranking(draw, guesses, "Tandem") | ranking(draw, baseline.guesses(draw), "TF-IDF")
    return dict(sorted(ranked.items(), key=lambda of: of[0].split(",")[0])) | {
        "right task started at once": mean(task == label for label, task in own),
        "wrong task started at once": mean(task not in (label, None) for label, task in own),
        "a task started for a sentence of another intent": mean(task is not None for of, task in started if of is None),
    }


def rows(node: Node, draws: list[Draw], by_embedding: bool) -> list[Row]:
    shares: Shares = defaultdict(lambda: defaultdict(list))
    for draw in draws:
        for name, share in measure(node, draw, by_embedding).items():
            shares[name][draw.set].append(share)
    return [
        (f"{name}: {'; '.join(SETS)}", "; ".join(f"{100 * mean(by_set[of]):.1f}" for of in SETS) + " %")
        for name, by_set in shares.items()
    ]
