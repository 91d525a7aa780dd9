"""Two workers number invoices under a lock. With --fixed, the invoice book checks a fencing token."""
import threading

from redis import RedisError

from harness import FIXED, lab, master, sleep


class Book:
    """Stands for a database outside Redis."""

    def __init__(self):
        self.mutex, self.last_number, self.last_token = threading.Lock(), 0, 0

    def next_number(self, token):
        with self.mutex:
            if FIXED and token <= self.last_token:
                return None
            self.last_token = token
            return self.last_number + 1

    def write(self, number, token):
        with self.mutex:
            if FIXED and token != self.last_token:
                return  # a later holder has been here
            self.last_number = number
        lab(f"ran invoice-{number}")


def price(redis):
    while True:
        try:
            return redis.get("price")
        except RedisError:
            sleep(0.5)


def work(name, book):
    redis = master(name)
    while not done.is_set():
        try:
            lock = redis.lock("book", timeout=2)  # Redis counts this time, so it is not scaled
            if lock.acquire(blocking=False):
                token = redis.incr("token")
                if number := book.next_number(token):
                    sleep(0.5)
                    price(redis)  # if this takes long, the lock expires
                    book.write(number, token)
                lock.release()
        except RedisError:
            pass
        sleep(0.2)


book, done = Book(), threading.Event()
for name in ("a", "b"):
    threading.Thread(target=work, args=(name, book)).start()
sleep(15)
done.set()
