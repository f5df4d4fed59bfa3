"""A customer on a SIP call. The node hears real audio, and the customer reads the node's prompts from its trace log."""

import re
import socket
import struct
import time
from collections import deque
from functools import partial
from threading import Thread
from typing import Any

from cases import Case
from node import Node, wait
from voices import clip

SIP = ("127.0.0.1", 5060)
FRAME_BYTES = 160
SHORT_SENTENCE_BYTES = 2 * 8000
PAUSE_SECONDS = 1.3
PCMU, EVENT, MARKER = 0, 101, 0x80
# G.711 codes of less than about 1 % of full scale.
QUIET = bytes(code for code in range(256) if code & 0x7F >= 0x60)


def bound() -> socket.socket:
    udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    udp.bind(("127.0.0.1", 0))
    udp.settimeout(10)
    return udp


def wait_for_voice(node: Node, seconds: float = 3600) -> None:
    """Waits until the flows' prompts and the bot's lines are rendered. It needs models with voices."""
    for line in ("the flows' prompts are rendered", "the bot's lines are rendered"):
        wait(line, partial(is_logged, node, line), seconds)


def is_logged(node: Node, line: str) -> bool:
    return line in node.log.read_text(errors="replace")


def espeak_prompts(node: Node) -> int:
    """The prompts that callers have heard in espeak-ng although the node has a natural voice."""
    return node.log.read_text(errors="replace").count("a prompt is not heard in the natural voice")


class Call:
    def __init__(self, node: Node, case: Case, delays: list[float]) -> None:
        self.node, self.case, self.delays = node, case, delays
        self.sip, self.rtp = bound(), bound()
        self.outgoing: deque[tuple[int, bytes]] = deque()
        self.sounds: list[float] = []
        self.last_sound = 0.0
        self.seen = 0
        self.is_open, self.is_handed_over = True, False
        number = {"etc": 95022, "hotline": 12328, "utility": 1000, "car": 1000 + case.is_chinese}[case.solution]
        self.uri = f"sip:{number}@127.0.0.1"
        self.to = f"<{self.uri}>"
        port = self.invite()
        Thread(target=self.send_audio, args=[port], daemon=True).start()
        Thread(target=self.receive_audio, daemon=True).start()
        self.id = wait("the call", self.view)["id"]
        self.listen(0)
        if case.solution != "car" and case.is_chinese == (case.solution == "utility"):
            self.say("", keys="8")

    def signal(self, method: str, sequence: int, body: str = "") -> None:
        here = f"127.0.0.1:{self.sip.getsockname()[1]}"
        message = (
            f"{method} {self.uri} SIP/2.0\r\nVia: SIP/2.0/UDP {here};branch=z9hG4bK{method}{self.case.line}\r\n"
            f"From: <sip:{self.case.phone}@{here}>;tag=1\r\nTo: {self.to}\r\nCall-ID: {self.case.line}@bench\r\n"
            f"CSeq: {sequence} {method}\r\nContact: <sip:{here}>\r\nMax-Forwards: 70\r\n"
            f"Content-Type: application/sdp\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        )
        self.sip.sendto(message.encode(), SIP)

    def invite(self) -> int:
        offer = (
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n"
            f"m=audio {self.rtp.getsockname()[1]} RTP/AVP {PCMU} {EVENT}\r\na=rtpmap:{EVENT} telephone-event/8000\r\n"
        )
        self.signal("INVITE", 1, offer)
        while not (answer := self.sip.recv(9000).decode()).startswith("SIP/2.0 200"):
            if not answer.startswith("SIP/2.0 1"):
                raise RuntimeError(answer)
        self.to = re.findall(r"\nTo: (.*)\r", answer)[0]
        self.signal("ACK", 1)
        return int(re.findall(r"m=audio (\d+)", answer)[0])

    def send_audio(self, port: int) -> None:
        began, count, stamp = time.monotonic(), 0, 0
        while self.is_open:
            kind, payload = self.outgoing.popleft() if self.outgoing else (PCMU, b"")
            # All packets of a key carry the timestamp of its first.
            if kind != EVENT:
                stamp = count * FRAME_BYTES
            if kind == PCMU:
                payload = payload.ljust(FRAME_BYTES, b"\xff")
                if payload.strip(QUIET):
                    self.last_sound = time.monotonic()
            self.rtp.sendto(struct.pack("!BBHII", 0x80, kind, count & 0xFFFF, stamp, 1) + payload, (SIP[0], port))
            count += 1
            time.sleep(max(0, began + count * 0.02 - time.monotonic()))

    def receive_audio(self) -> None:
        self.rtp.settimeout(None)
        while self.is_open:
            packet = self.rtp.recv(2000)
            if packet[1] & ~MARKER == PCMU and packet[12:].strip(QUIET):
                self.sounds.append(time.monotonic())

    def view(self) -> Any:
        return next((of for of in self.node.ask("calls")["items"] if self.case.phone[3:] in str(of["caller"])), {})

    def prompts(self) -> list[str]:
        lines = self.node.log.read_text(errors="replace").splitlines()
        own = "".join(line for line in lines if f"plays call={self.id} " in line)
        return re.findall(r'text: "((?:[^"\\]|\\.)*)"', own)

    def is_rendering(self) -> bool:
        """Whether a silence is only the wait for the rest of a turn."""
        log = self.node.log.read_text(errors="replace")
        states = re.findall(rf"(?:plays|has audio) call={self.id} (is_partial=false)?", log)
        return bool(states) and not states[-1]

    def listen(self, since: float) -> str:
        """Waits until the bot has spoken and paused, and returns its words."""
        wait("an answer", lambda: self.sounds and self.sounds[-1] > since)
        for _ in range(360):
            was_rendering = self.is_rendering()
            time.sleep(0.5)
            self.is_handed_over = bool(self.view().get("queue"))
            has_paused = time.monotonic() - self.sounds[-1] > PAUSE_SECONDS
            if self.is_handed_over or has_paused and not was_rendering and not self.is_rendering():
                new = self.prompts()[self.seen :]
                self.seen += len(new)
                return "\n".join(new)
        raise TimeoutError("the bot does not pause")

    def press(self, key: str) -> None:
        for at in range(8):
            event = struct.pack("!BBH", "0123456789*#".index(key), 0x8A if at >= 5 else 10, min(at + 1, 6) * FRAME_BYTES)
            self.outgoing.append((EVENT if at else EVENT | MARKER, event))
        self.outgoing.extend([(PCMU, b"")] * 5)

    def say(self, text: str, keys: str = "") -> str:
        before = self.view().get("variables", {}).get("dialogue", "")
        audio = b"" if keys else clip(self.case, text).read_bytes()
        began = time.monotonic()
        for key in keys:
            self.press(key)
        self.outgoing.extend((PCMU, audio[at : at + FRAME_BYTES]) for at in range(0, len(audio), FRAME_BYTES))
        wait("the sentence's end", lambda: not self.outgoing)
        answer = self.listen(time.monotonic())
        if keys:
            return f"(typed {keys})\n{answer}"
        # A negative delay means that the bot interrupted the caller.
        delay = next(at for at in self.sounds if at > began) - self.last_sound
        if len(audio) <= SHORT_SENTENCE_BYTES and delay > 0:
            self.delays.append(delay)
        heard = self.view().get("variables", {}).get("dialogue", "").removeprefix(before).strip(" /")
        return f"(heard {heard!r}, answered after {delay * 1000:.0f} ms)\n{answer}"

    def close(self) -> None:
        self.signal("BYE", 2)
        self.is_open = False
