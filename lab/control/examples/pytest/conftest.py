import json
import os
import subprocess
import urllib.error
import urllib.request

import pytest

http = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # a proxy must not see the secret


class Lab:
    def __init__(self, url):
        self.url = url
        with http.open(url) as response:
            self.info = json.load(response)  # addresses, speed and so on

    def __call__(self, command):
        """Run a command and return its reply. Skip the test if the backend lacks the command."""
        try:
            response = http.open(self.url, command.encode())
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            reply = json.load(response)
        if reply.get("code") == "unsupported":
            pytest.skip(reply["error"])
        assert reply["ok"], f"{command}: {reply['error']}"
        return reply


@pytest.fixture(scope="session")
def running_lab():
    if "REDISLAB_URL" in os.environ:  # redislab up ... -- pytest
        yield Lab(os.environ["REDISLAB_URL"])
        return
    command = ["redislab", "up", "sentinel", "--speed", "20", "--fixture"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            yield Lab(json.loads(process.stdout.readline())["url"])
        finally:
            process.terminate()


@pytest.fixture
def lab(running_lab):
    running_lab("reset")
    return running_lab
