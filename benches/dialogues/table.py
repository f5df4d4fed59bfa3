"""The table that the benchmark prints."""

from collections.abc import Iterable

Row = tuple[str, str]


def count(results: Iterable[bool]) -> str:
    every = list(results)
    return f"{sum(every)} of {len(every)}"


def percent(results: Iterable[bool]) -> str:
    every = list(results)
    return f"{100 * sum(every) / len(every):.1f} % ({count(every)})" if every else "no cases"


def show(heading: str, rows: list[Row]) -> None:
    print(f"| {heading} | result |\n|---|---|")
    for measure, result in rows:
        print(f"| {measure} | {result} |")
