# redislab explore sentinel endpoint=master down-after-milliseconds=5000 failover-timeout=10000 --speed 10 -- python rq_worker.py
"""An RQ worker reconnects after a lost connection, but ignores all commands from then on (rq/rq#1836).

The error ends the thread that holds the subscription. With --fixed, that thread pauses and tries again.
"""
import json
import os
import threading
import time

from redis import Redis, RedisError
from rq import SimpleWorker
from rq.command import send_command

from harness import FIXED, SPEED, lab, sleep


class Worker(SimpleWorker):
    max_connection_wait_time = 5 / SPEED

    def _install_signal_handlers(self):
        pass  # only the main thread can do this

    def handle_payload(self, message):
        super().handle_payload(message)
        if json.loads(message["data"])["after_faults"]:
            recovered.set()


class FixedWorker(Worker):
    def subscribe(self):
        self.pubsub = self.connection.pubsub()
        self.pubsub.subscribe(**{self.pubsub_channel_name: self.handle_payload})
        # The next read after an error reconnects and subscribes again.
        self.pubsub_thread = self.pubsub.run_in_thread(0.2, daemon=True, exception_handler=lambda *_: sleep(1))


def connect():
    return Redis.from_url(os.environ["REDIS_URL"], socket_timeout=10 / SPEED)


def supervise():
    """Restarts the worker when it quits, as systemd would. It quits after timeouts and error replies such as OOM."""
    global worker
    kind, starts = FixedWorker if FIXED else Worker, 0
    while True:
        starts += 1
        try:
            # With this TTL, BLPOP waits for 5 seconds, which is less than the socket timeout.
            worker = kind(["default"], f"worker-{starts}", connection=connect(), default_worker_ttl=20)
            worker.work(logging_level="WARNING")
        except Exception as error:
            print(f"worker: {error!r}")
        if worker and worker.pubsub_thread:
            worker.pubsub_thread.stop()
        sleep(1)


def send(after_faults):
    """Tells the worker to abort its job, which is harmless while it is idle."""
    try:
        if worker:
            send_command(redis, worker.name, "kill-horse", after_faults=after_faults)
    except RedisError as error:
        print(f"send: {error!r}")
    sleep(1)


redis, worker, recovered = connect(), None, threading.Event()
threading.Thread(target=supervise, daemon=True).start()

end = time.monotonic() + 12 / SPEED
while time.monotonic() < end:
    send(after_faults=False)

lab("recovers commands 10s")
while not recovered.is_set():
    send(after_faults=True)
lab("works commands")
os._exit(0)  # doesn't wait for the worker's threads
