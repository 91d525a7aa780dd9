import json
import os
import urllib.error
import urllib.request

from redis.sentinel import Sentinel


def ctl(command):
    try:
        with urllib.request.urlopen(os.environ["REDISLAB_URL"], command.encode()) as response:
            return json.load(response)["answer"]
    except urllib.error.HTTPError as refusal:
        raise AssertionError(json.load(refusal)["error"]) from None


def test_an_order_survives_a_failover():
    sentinels = [addr.split(":") for addr in os.environ["REDIS_SENTINELS"].split(",")]
    db = Sentinel([(host, int(port)) for host, port in sentinels]).master_for(os.environ["REDIS_MASTER_NAME"])
    db.set("order:1", "tea")
    assert db.wait(2, 0) == 2  # both replicas have the order

    old_master = ctl("find master")
    ctl("kill master")
    assert ctl("wait-failover") != old_master

    assert db.get("order:1") == b"tea"
