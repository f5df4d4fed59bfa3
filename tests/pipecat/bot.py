"""A Pipecat bot that repeats what the caller says, and hands the call back at the first key.

Usage: bot.py HOST PORT. It prints a line once it listens, and ends when its input is closed.
"""

import os
import socket
import sys
import threading

import uvicorn
from fastapi import FastAPI, WebSocket
from pipecat.audio.utils import is_silence
from pipecat.frames.frames import (
    EndWorkerFrame,
    Frame,
    InputAudioRawFrame,
    InputDTMFFrame,
    OutputAudioRawFrame,
    OutputTransportMessageFrame,
)
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineParams, PipelineWorker
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.runner.utils import parse_telephony_websocket
from pipecat.serializers.twilio import TwilioFrameSerializer
from pipecat.transports.websocket.fastapi import FastAPIWebsocketParams, FastAPIWebsocketTransport
from pipecat.workers.runner import WorkerRunner

app = FastAPI()


class Parrot(FrameProcessor):
    def __init__(self, caller: str) -> None:
        super().__init__()
        self.data: dict[str, str] = {"caller": caller, "heard_speech": "false"}

    async def process_frame(self, frame: Frame, direction: FrameDirection) -> None:
        await super().process_frame(frame, direction)
        if isinstance(frame, InputAudioRawFrame):
            if not is_silence(frame.audio):
                self.data["heard_speech"] = "true"
                await self.push_frame(OutputAudioRawFrame(frame.audio, frame.sample_rate, frame.num_channels))
        elif isinstance(frame, InputDTMFFrame):
            data = self.data | {"key": frame.button.value}
            await self.push_frame(OutputTransportMessageFrame({"event": "data", "data": data}))
            await self.push_frame(EndWorkerFrame())
        else:
            await self.push_frame(frame, direction)


@app.websocket("/ws")
async def take_call(websocket: WebSocket) -> None:
    await websocket.accept()
    _, call = await parse_telephony_websocket(websocket)
    # Otherwise Pipecat ends the call through Twilio's REST API.
    serializer = TwilioFrameSerializer(call["stream_id"], params=TwilioFrameSerializer.InputParams(auto_hang_up=False))
    params = FastAPIWebsocketParams(audio_in_enabled=True, audio_out_enabled=True, serializer=serializer)
    transport = FastAPIWebsocketTransport(websocket, params)
    pipeline = Pipeline([transport.input(), Parrot(call["body"]["caller"]), transport.output()])
    rates = PipelineParams(audio_in_sample_rate=8000, audio_out_sample_rate=8000)
    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(PipelineWorker(pipeline, params=rates))
    await runner.run()


def end_with_input() -> None:
    sys.stdin.read()
    os._exit(0)


if __name__ == "__main__":
    listener = socket.create_server((sys.argv[1], int(sys.argv[2])))
    print("listening", flush=True)
    threading.Thread(target=end_with_input, daemon=True).start()
    uvicorn.Server(uvicorn.Config(app, log_level="warning")).run([listener])
