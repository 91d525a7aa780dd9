# redislab up sentinel --speed 20 -- pytest, or just: pytest
import pytest
import redis


def connect(info):
    """Return a client that asks the sentinels for the master. info is lab.info, or the reply to "client NAME"."""
    timeout = max(1, 5 / info["speed"])  # 5 s on the lab's clock, but long enough for a busy machine
    sentinels = redis.Sentinel([(s["host"], s["port"]) for s in info["sentinels"]], socket_timeout=timeout)
    return sentinels.master_for(info["master_name"], decode_responses=True)


def test_killed_master(lab):
    db = connect(lab.info)
    db.rpush("orders", "tea")
    assert db.wait(2, 0) == 2  # both replicas have the order

    lab("kill master")
    new_master = lab("wait-failover")["answer"]

    db.rpush("orders", "milk")  # the same client finds the new master
    assert lab(f"@{new_master} LRANGE orders 0 -1")["answer"] == ["tea", "milk"]


def test_split_brain(lab):
    stale = connect(lab.info)
    stale.rpush("orders", "tea")
    assert stale.wait(2, 0) == 2

    lab("isolate master")  # from the other nodes, but not from clients
    lab("wait-failover")
    assert stale.rpush("orders", "milk") == 2  # both masters acknowledge a second order
    assert connect(lab.info).rpush("orders", "rice") == 2

    lab("settle")  # the old master becomes a replica, and loses its order
    assert connect(lab.info).lrange("orders", 0, -1) == ["tea", "rice"]


def test_lost_reply(lab):
    db = connect(lab.info)

    lab("lose-reply master incrby")
    with pytest.raises(redis.ConnectionError):
        db.incrby("balance", 10)

    assert db.incrby("balance", 10) == 20  # a retry pays twice


def test_cut_off_client(lab):
    east, west = connect(lab("client east")), connect(lab.info)
    assert east.set("lock", "east", nx=True, ex=2)

    lab("cut client-east *")
    with pytest.raises(redis.TimeoutError):
        east.get("lock")
    lab("wait 3s")  # on the lab's clock
    assert west.set("lock", "west", nx=True)

    lab("heal")
    assert east.get("lock") == "west"  # east lost the lock without releasing it
