#!/usr/bin/env python3
"""Ends a test run: lists each failure with its reason and the command that runs it alone, and counts the tests.

Usage: tests/summary.py REPORTS [FAILED_STAGE…]. REPORTS is a folder with a JUnit file for each stage that writes one.
"""

import doctest
import shlex
import sys
from pathlib import Path
from xml.etree import ElementTree

REASON_LINES = 8
REASON_COLUMNS = 240


def failed(case: ElementTree.Element) -> bool:
    """Whether a test failed, crashed or ran out of time.

    >>> [failed(ElementTree.fromstring(f"<testcase>{it}</testcase>")) for it in ["", "<skipped/>", "<failure/>", "<error/>"]]
    [False, False, True, True]
    """
    return case.find("failure") is not None or case.find("error") is not None


def alone(stage: str, case: ElementTree.Element) -> str:
    """The command for one test. A browser test needs the tests before it in its file.

    >>> alone("rust", ElementTree.Element("testcase", classname="tandem::nodes", name="hold::it_holds"))
    "tests/run rust -E 'binary_id(=tandem::nodes) & test(=hold::it_holds)'"
    >>> alone("browser", ElementTree.Element("testcase", classname="chat.test.ts", name="a visitor writes"))
    'tests/run browser e2e/chat.test.ts  # a visitor writes'
    """
    group, name = case.attrib["classname"], case.attrib["name"]
    if stage in {"rust", "computing"}:
        return shlex.join(["tests/run", "rust", "-E", f"binary_id(={group}) & test(={name})"])
    return f"tests/run {stage} e2e/{group}  # {name}"


def reason(case: ElementTree.Element) -> str:
    """The start of a failure's text, as shell comments. A CI service may keep only the end of a long log.

    >>> print(reason(ElementTree.fromstring("<testcase><failure>left: 1&#10;stack backtrace:&#10;0: main</failure></testcase>")))
    <BLANKLINE>
        # left: 1
    """
    found = [*case.iter("failure"), *case.iter("error")]
    text = "\n".join(it.text or it.get("message", "") for it in found).split("stack backtrace:")[0]
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return "".join(f"\n    # {line[:REASON_COLUMNS]}" for line in lines[:REASON_LINES])


def main(reports: Path, failed_stages: list[str]) -> int:
    cases = {file.stem: list(ElementTree.parse(file).iter("testcase")) for file in reports.glob("*.xml")}
    failures = []
    for stage in failed_stages:
        failures += [alone(stage, case) + reason(case) for case in cases.get(stage, []) if failed(case)] or [f"tests/run {stage}"]
    ran = [case for stage in cases.values() for case in stage if case.find("skipped") is None]
    if failures:
        print("These failed. To run each alone:", *failures, sep="\n  ")
    if cases or failures:
        print(f"{sum(not failed(case) for case in ran)} passed, {len(failures)} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(doctest.testmod().failed or main(Path(sys.argv[1]), sys.argv[2:]))
