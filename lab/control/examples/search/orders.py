"""Confirms orders after a plain SET. With --fixed, it also waits until both replicas have them."""
from redis import RedisError

from harness import FIXED, lab, master, sleep


def place(redis, key):
    pipeline = redis.pipeline(transaction=False)  # WAIT must use the same connection as the write
    pipeline.set(key, "tea")
    if FIXED:
        pipeline.wait(2, 1000)
    replies = pipeline.execute()
    return not FIXED or replies[1] == 2


redis = master()
for number in range(30):
    try:
        if place(redis, f"order:{number}"):
            lab(f"acked order:{number}")
    except RedisError:
        pass  # fine: the customer sees that the order has failed
    sleep(0.3)
# When the program has ended, the lab recovers and looks for each acknowledged key.
