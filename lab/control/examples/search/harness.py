"""What the services share: the lab's control API, its clock, and a client."""
import http.client
import json
import os
import sys
import time
from urllib.parse import urlsplit

from redis.sentinel import Sentinel

SPEED = float(os.environ["REDISLAB_SPEED"])
FIXED = "--fixed" in sys.argv


def lab(command):
    """Sends a command to the lab. A broken check is not an error here: the lab remembers it."""
    url = urlsplit(os.environ["REDISLAB_URL"])
    connection = http.client.HTTPConnection(url.netloc)
    connection.request("POST", url.path, command.encode())
    reply = json.load(connection.getresponse())
    if not reply["ok"] and reply["code"] != "check-failed":
        sys.exit(reply["error"])
    return reply


def sleep(seconds):
    """Sleeps on the lab's clock."""
    time.sleep(seconds / SPEED)


def master(name="app"):
    """Returns a client with addresses of its own, so that the search can cut it off alone."""
    sentinels = [(node["host"], node["port"]) for node in lab(f"client {name}")["sentinels"]]
    timeout = 2 / SPEED
    return Sentinel(sentinels, socket_timeout=timeout).master_for(os.environ["REDIS_MASTER_NAME"], socket_timeout=timeout)
