"""Draws intents, examples and test sentences from public sets, which their makers labelled.

The folder has clones of three repositories on GitHub:

    PolyAI-LDN/task-specific-datasets    Banking77
    OnionWang/SMP2019-ECDT-NLU           SMP2017
    CLUEbenchmark/DataCLUE               CIC
"""

import csv
import json
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from random import Random
from zipfile import ZipFile

INTENTS, EXAMPLES, DRAWS = 30, 10, 3
TESTS_OF_INTENTS, TESTS_OF_OTHERS = 500, 100
# An intent is drawn only if it has this many sentences, so that some are left for testing.
SENTENCES_MIN = 15

Labelled = list[tuple[str, str]]


@dataclass
class Draw:
    set: str
    classes: list[list[str]]
    # The index of the class, or None for a sentence of an intent that was not drawn.
    tests: list[tuple[int | None, str]]

    @property
    def is_chinese(self) -> bool:
        return self.set != "Banking77"


def banking77(folder: Path, is_tuning: bool) -> tuple[Labelled, Labelled]:
    def read(split: str) -> Labelled:
        with (folder / f"task-specific-datasets/banking_data/{split}.csv").open(newline="") as file:
            return [(row["category"], row["text"]) for row in csv.DictReader(file)]

    return read("train"), read("train" if is_tuning else "test")


def smp2017(folder: Path, is_tuning: bool) -> tuple[Labelled, Labelled]:
    """`chat` is its class for everything else, so it gives no examples."""

    def read(split: str) -> Labelled:
        with ZipFile(folder / "SMP2019-ECDT-NLU/dataSet/往年数据.zip") as archive:
            names = sorted(name for name in archive.namelist() if name.startswith(f"Task1data/{split}/{split}_"))
            texts = {Path(name).stem.split("_")[1]: archive.read(name).decode("utf-8-sig") for name in names}
        return [(label, line) for label, text in texts.items() for line in text.splitlines()]

    return [of for of in read("train") if of[0] != "chat"], read("develop" if is_tuning else "test")


def cic(folder: Path, is_tuning: bool) -> tuple[Labelled, Labelled]:
    """Its makers put wrong labels into `train`, so figures of the tuning half are lower."""
    file = folder / "DataCLUE/datasets/raw_cic" / ("train.json" if is_tuning else "test_public.json")
    rows = [(row["label"], row["sentence"]) for row in map(json.loads, file.read_text().splitlines())]
    return rows, rows


# Each gives the sentences from which examples are drawn, and those from which tests are.
SETS: dict[str, Callable[[Path, bool], tuple[Labelled, Labelled]]] = {
    "Banking77": banking77,
    "SMP2017": smp2017,
    "CIC": cic,
}


def tidy(rows: Labelled) -> Labelled:
    return list(dict.fromkeys((label, " ".join(text.split())) for label, text in rows if text.strip()))


def draw(name: str, examples: Labelled, tests: Labelled, random: Random) -> Draw:
    by_label = defaultdict(list)
    for label, text in examples:
        by_label[label].append(text)
    labels = random.sample([label for label, texts in by_label.items() if len(texts) >= SENTENCES_MIN], INTENTS)
    classes = [random.sample(by_label[label], EXAMPLES) for label in labels]
    taught = {text for texts in classes for text in texts}
    unseen = [(labels.index(label) if label in labels else None, text) for label, text in tests if text not in taught]
    random.shuffle(unseen)
    own, others = [of for of in unseen if of[0] is not None], [of for of in unseen if of[0] is None]
    return Draw(name, classes, own[:TESTS_OF_INTENTS] + others[:TESTS_OF_OTHERS])


def draws(folder: Path, half: str) -> list[Draw]:
    found = []
    for name, read in SETS.items():
        examples, tests = map(tidy, read(folder, half == "tuning"))
        found += [draw(name, examples, tests, Random(f"{name} {half} {seed}")) for seed in range(DRAWS)]
    return found
