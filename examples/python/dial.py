"""Click-to-call from a server: `python dial.py AGENT NUMBER`. See docs/integrate/click-to-call.md."""

import os
import sys
import uuid

import tandem


def dial(agent: str, number: str) -> str:
    """Rings the agent's phone and then the number. Returns the call's id."""
    configuration = tandem.Configuration(host=os.environ["TANDEM_URL"], access_token=os.environ["TANDEM_API_KEY"])
    commands = tandem.CommandsApi(tandem.ApiClient(configuration, "Tandem-Act-As", agent))
    frame = tandem.CommandFrame(id=str(uuid.uuid4()), command=tandem.Do(tandem.DoDial(do="dial", to=number)))
    return commands.send_command(frame).to_dict()["result"]["call"]


if __name__ == "__main__":
    try:
        print(dial(sys.argv[1], sys.argv[2]))
    except tandem.ApiException as error:
        sys.exit(error.body)
