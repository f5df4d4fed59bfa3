"""A fresh node with one solution."""

import json
import os
import re
import subprocess
import time
import tomllib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.client import HTTPConnection
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypeVar

from cases import Case

T = TypeVar("T")


def wait(what: str, find: Callable[[], T | None], seconds: float = 30, pause_max: float = 0.1) -> T:
    """The pause doubles up to its maximum, because asking costs the node time."""
    deadline, pause = time.monotonic() + seconds, 0.05
    while not (found := find()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {seconds} s for {what}")
        time.sleep(pause)
        pause = min(2 * pause, pause_max)
    return found


def request(method: str, path: str, authorization: str = "", body: object = None, retries: int = 60) -> Any:
    connection = HTTPConnection("127.0.0.1:8080", timeout=60)
    headers = {"Content-Type": "application/json"} | ({"Authorization": authorization} if authorization else {})
    connection.request(method, f"/api/v1/{path}", None if body is None else json.dumps(body), headers)
    answer = connection.getresponse()
    text = answer.read().decode()
    if answer.status == 503 and retries:
        time.sleep(0.5)
        return request(method, path, authorization, body, retries - 1)
    if answer.status >= 300:
        raise RuntimeError(f"{method} {path}: {answer.status} {text}")
    return json.loads(text or "null")


def log_in() -> str:
    try:
        return str(request("POST", "login", body={"user": "admin", "password": "admin"})["token"])
    except ConnectionRefusedError:
        return ""


class Node:
    def __init__(self, log: Path) -> None:
        self.log = log
        self.token = log_in()
        self.flow: str = wait("the flow", lambda: self.ask("configuration")["flows"].get("main"))
        self.tasks: dict[str, Any] = tomllib.loads(self.flow)["tasks"]

    def ask(self, path: str, method: str = "GET", body: object = None) -> Any:
        return request(method, path, f"Bearer {self.token}", body)

    def tries(self, *lines: str, flow: str = "") -> Any:
        """The last turn of a test chat with the solution's flow, or with a draft."""
        return self.ask("flows/try/chat", "POST", {"text": flow or self.flow, "lines": lines})["turns"][-1]

    def warm_up(self, sentence: str, by_embedding: bool, flow: str = "") -> None:
        """A bot is trained at its first turn, and learns its embeddings in the background after that."""

        def is_ready() -> bool:
            why = self.tries(sentence, flow=flow)["why"]
            if by_embedding and "by_embedding" not in why:
                raise RuntimeError("this program uses no embedding: add --no-embedding")
            return not by_embedding or bool(why["by_embedding"])

        wait("the bot's embeddings", is_ready, 300, pause_max=0.5)

    def orders(self) -> set[int]:
        return {order["number"] for order in self.ask("orders?limit=100")["items"]}

    def turn_micros(self) -> list[int]:
        return [int(of) for of in re.findall(r"tandem_bot_turn.*micros=(\d+)", self.log.read_text())]

    def prepare(self, solution: str, cases: list[Case]) -> None:
        if solution in ("etc", "hotline"):
            wait("the course, which follows the last article", lambda: self.ask("learning")["courses"], 120)
        if solution == "hotline":
            for _ in range(3):
                self.ask("orders", "POST", {"type": "complaint", "text": "An earlier complaint"})
        if solution == "car":
            for case in cases:
                contacts = [{"channel": "phone", "address": case.phone}]
                # No case asks for the home city, so taking the default never passes.
                driver = {"name": "Driver", "contacts": contacts, "fields": {"city": "028", "share": "sample"}}
                self.ask(f"customers/{0xD000 + case.line:016x}", "PUT", driver)


@contextmanager
def started(program: Path, solution: str, folder: Path, ready: str) -> Iterator[Node]:
    log = folder / "node.log"
    environment = {**os.environ, "TANDEM_LOG": "info,tandem_bot_turn=debug,tandem_node::actors::call::performer=trace"}
    command = [str(program), "run", "--solution", solution]
    with log.open("w") as out, subprocess.Popen(command, cwd=folder, env=environment, stdout=out, stderr=out) as process:
        try:
            wait("the node", lambda: process.poll() is not None or (ready in log.read_text() and log_in()), 120)
            if process.poll() is not None:
                raise RuntimeError(log.read_text())
            yield Node(log)
        finally:
            process.kill()


@contextmanager
def running(program: Path, solution: str, cases: list[Case], models: Path | None, is_voice: bool) -> Iterator[Node]:
    with TemporaryDirectory() as name:
        folder = Path(name)
        with started(program, solution, folder, "has agreed on a version") as node:
            node.prepare(solution, cases)
            if not models:
                yield node
                return
        # The first start has written the configuration.
        config = folder / f"tandem-{solution}/node.toml"
        config.write_text(f"{config.read_text()}\n[speech]\nmodels = '{models}'\n")
        with started(program, solution, folder, "the speech process is ready" if is_voice else "") as node:
            yield node
