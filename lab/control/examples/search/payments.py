"""Counts payments with INCR, and retries after an error. With --fixed, a retry changes nothing."""
import sys

from redis import RedisError

from harness import FIXED, lab, master, sleep

COUNT_ONCE = "if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('INCR', KEYS[1]) end"
PAYMENTS = 30


def count(redis, payment):
    for _ in range(2):
        try:
            return redis.eval(COUNT_ONCE, 2, "paid", "counted", payment) if FIXED else redis.incr("paid")
        except RedisError:
            sleep(0.2)


redis = master()
for payment in range(PAYMENTS):
    count(redis, payment)
    sleep(0.3)

lab("settle")
paid = int(master().get("paid") or 0)
if paid > PAYMENTS:
    sys.exit(f"counted {paid} payments, but there were only {PAYMENTS}")
