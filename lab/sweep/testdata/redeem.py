"""Redeems 30 points with redis-py. With the argument "once", a retry can't redeem them again."""

import os
import sys

import redis

ONCE = 'if redis.call("SET", KEYS[2], 1, "NX") then redis.call("DECRBY", KEYS[1], 30) end'


def addresses(variable: str) -> list[tuple[str, int]]:
    pairs = (address.split(":") for address in os.environ[variable].split(","))
    return [(host, int(port)) for host, port in pairs]


def connect() -> "redis.Redis | redis.RedisCluster":
    if "REDIS_SENTINELS" in os.environ:
        sentinels = redis.Sentinel(addresses("REDIS_SENTINELS"), socket_timeout=5)
        return sentinels.master_for(os.environ["REDIS_MASTER_NAME"])
    if len(addresses("REDIS_NODES")) > 1:
        return redis.RedisCluster.from_url(os.environ["REDIS_URL"], socket_timeout=5)
    return redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=5)


def redeem() -> None:
    if sys.argv[1] == "once":
        connect().eval(ONCE, 2, "{ann}points", "{ann}order")
    else:
        connect().decrby("{ann}points", 30)


try:
    redeem()
except redis.ConnectionError:
    redeem()
