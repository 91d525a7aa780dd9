# redislab drill sentinel -- python redis_py.py [--fixed]
# redislab drill cluster -- python redis_py.py --cluster [--fixed]
"""Counts visits, listens for the new counts, and waits for jobs, until it is killed."""
import logging
import os
import random
import sys
import threading
import time

from redis import Redis, RedisCluster, Sentinel
from redis.cluster import ClusterNode

CLUSTER = "--cluster" in sys.argv
FIXED = "--fixed" in sys.argv
# By default, redis-py waits forever. The timeout must be longer than BLPOP's, and than the gaps between messages.
OPTIONS = {"socket_timeout": 3} if FIXED else {}


def addresses(variable):
    pairs = (address.split(":") for address in os.environ[variable].split(","))
    return [(host, int(port)) for host, port in pairs]


def connect():
    if CLUSTER:
        nodes = [ClusterNode(*node) for node in addresses("REDIS_NODES")]
        if FIXED:
            random.shuffle(nodes)  # the client trusts the first slot map, even that of an isolated node
        return RedisCluster(startup_nodes=nodes, **OPTIONS)
    if "REDIS_SENTINELS" in os.environ:
        return Sentinel(addresses("REDIS_SENTINELS"), **OPTIONS).master_for(os.environ["REDIS_MASTER_NAME"])
    return Redis.from_url(os.environ["REDIS_URL"], **OPTIONS)


def write(redis):
    redis.publish("{shop}:news", redis.incr("{shop}:visits"))
    time.sleep(0.2)


def listen(redis):
    with redis.pubsub() as subscription:
        subscription.subscribe("{shop}:news")
        for _ in subscription.listen():
            pass


def take_job(redis):
    redis.blpop("{shop}:jobs", 2)


def repeat(step):
    redis = None
    while True:
        try:
            redis = redis or connect()
            if FIXED and "REDIS_SENTINELS" in os.environ:
                # A former master may still answer, and the pool asks the sentinels only when it connects.
                redis.connection_pool.get_master_address()
            step(redis)
        except Exception as error:  # not all cluster errors are RedisErrors
            print(f"{step.__name__}: {error!r}", file=sys.stderr)
            if FIXED and CLUSTER:
                redis = None  # redis-py 4.3 can't reload the slot map once its first node has failed
            time.sleep(0.5)


logging.disable()  # the cluster client logs a traceback for every attempt
for step in (listen, take_job):
    threading.Thread(target=repeat, args=(step,), daemon=True).start()
repeat(write)
