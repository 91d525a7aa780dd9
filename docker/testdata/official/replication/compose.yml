# A master with a mounted configuration file, and two replicas.
services:
  master:
    image: ${REDIS_IMAGE:-redis:7}
    command: ["redis-server", "/usr/local/etc/redis/redis.conf"]
    volumes:
      - ./redis.conf:/usr/local/etc/redis/redis.conf:ro
      - master:/data
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 1s
      retries: 60

  replica-1:
    image: ${REDIS_IMAGE:-redis:7}
    command: --replicaof master 6379
    depends_on: [master]
    healthcheck: &synced
      test: redis-cli info replication | grep -q master_link_status:up || exit 1
      interval: 1s
      retries: 60

  replica-2:
    image: ${REDIS_IMAGE:-redis:7}
    command:
      - bash
      - -c
      - |
        until [ "$$(redis-cli -h master ping)" = PONG ]; do sleep 0.5; done
        exec docker-entrypoint.sh redis-server --slaveof master 6379 --replica-announce-ip "$$(hostname -i)"
    depends_on: [master]
    healthcheck: *synced

volumes:
  master:
