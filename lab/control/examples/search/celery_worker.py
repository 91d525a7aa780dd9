# redislab explore sentinel --speed 10 -- python celery_worker.py
"""A Celery worker waits forever for a master that has gone silent (celery/celery#6348).

With --fixed, the worker has socket timeouts, and reconnects when the regular tasks stop arriving.
"""
import logging
import os
import threading
import time

import kombu.utils.functional
from celery import Celery, bootsteps
from kombu.asynchronous import set_event_loop

from harness import FIXED, SPEED, lab, sleep

logging.basicConfig(level=logging.WARNING)
TIMEOUTS = {"socket_timeout": 3 / SPEED, "socket_connect_timeout": 3 / SPEED}
kombu.utils.functional.sleep = sleep  # puts the pauses between reconnects on the lab's clock

app = Celery(broker=[f"sentinel://{address}" for address in os.environ["REDIS_SENTINELS"].split(",")])
app.set_default()  # for the worker's thread
app.conf.broker_transport_options = {"master_name": os.environ["REDIS_MASTER_NAME"]}
app.conf.worker_enable_remote_control = False
started, alive, recovered = threading.Event(), threading.Event(), threading.Event()


@app.task
def tick(after_faults):
    alive.set()
    if after_faults:
        recovered.set()


class Watchdog(bootsteps.StartStopStep):
    """Reconnects after five seconds without a task. Socket timeouts don't cover the worker's wait for BRPOP."""

    requires = ("celery.worker.consumer.tasks:Tasks",)
    timer = None

    def start(self, consumer):
        if self.timer:
            self.timer.cancel()
        self.timer = consumer.timer.call_repeatedly(5 / SPEED, self.check)

    def check(self):
        if not alive.is_set():
            raise ConnectionError("no task has arrived")
        alive.clear()


def supervise():
    """Restarts the worker when it quits, as systemd would. It quits after error replies such as OOM."""
    while True:
        set_event_loop(None)
        try:
            worker = app.WorkController(pool="solo", without_mingle=True, without_gossip=True, without_heartbeat=True)
            started.set()
            worker.start()
        except Exception as error:
            print(f"worker: {error!r}")
        sleep(1)


def send(after_faults):
    """Sends a task on a new connection with timeouts, so that only the worker can get stuck."""
    try:
        with app.connection_for_write(transport_options={**TIMEOUTS, "max_retries": 0}) as connection:
            tick.apply_async([after_faults], connection=connection, retry=False)
    except Exception as error:
        print(f"send: {error!r}")
    sleep(1)


if FIXED:
    app.conf.broker_transport_options.update(TIMEOUTS)
    app.steps["consumer"].add(Watchdog)
threading.Thread(target=supervise, daemon=True).start()
started.wait()

end = time.monotonic() + 12 / SPEED
while time.monotonic() < end:
    send(after_faults=False)

lab("recovers tasks 10s")
while not recovered.is_set():
    send(after_faults=True)
lab("works tasks")
os._exit(0)  # Celery's exit handlers could wait for a dead node
