# A master, a replica and three sentinels. Each sentinel gets its configuration in another of the usual ways.
x-sentinel: &sentinel
  image: ${REDIS_IMAGE:-redis:7}
  depends_on:
    redis-replica:
      condition: service_healthy
  healthcheck:
    test: ["CMD-SHELL", "redis-cli -p 26379 ping | grep PONG"]
    interval: 1s
    retries: 60

services:
  redis-master:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --repl-diskless-sync-delay 0

  redis-replica:
    image: ${REDIS_IMAGE:-redis:7}
    command: sh -c 'redis-server --replicaof redis-master 6379; echo "the server has ended"'
    depends_on: [redis-master]
    healthcheck:
      test: ["CMD-SHELL", "redis-cli info replication | grep master_link_status:up"]
      interval: 1s
      retries: 60

  sentinel-1:
    <<: *sentinel
    command: >
      sh -c 'echo "port 26379" > /etc/sentinel.conf &&
      echo "sentinel monitor mymaster $$(getent hosts redis-master | cut -d" " -f1) 6379 2" >> /etc/sentinel.conf &&
      echo "sentinel down-after-milliseconds mymaster 2000\nsentinel failover-timeout mymaster 5000" >> /etc/sentinel.conf &&
      redis-sentinel /etc/sentinel.conf'

  sentinel-2:
    <<: *sentinel
    volumes:
      - ./sentinel.conf:/etc/redis/sentinel.conf.template:ro
    environment:
      QUORUM: 2
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        until getent hosts redis-master; do sleep 1; done
        ip=$$(getent hosts redis-master | awk '{ print $$1 }')
        cp /etc/redis/sentinel.conf.template /tmp/sentinel.conf
        sed -i "s/\$$MASTER_IP/$$ip/; s/\$$QUORUM/$$QUORUM/g" /tmp/sentinel.conf
        chown redis:redis /tmp/sentinel.conf
        exec docker-entrypoint.sh redis-server /tmp/sentinel.conf --sentinel

  sentinel-3:
    <<: *sentinel
    command:
      - bash
      - -c
      - |
        cat > sentinel.conf <<EOF
        sentinel announce-ip $$(hostname -i)
        sentinel monitor mymaster $$(getent ahostsv4 redis-master | head -n1 | awk '{print $$1}') 6379 2
        sentinel down-after-milliseconds mymaster 2000
        sentinel failover-timeout mymaster 5000
        EOF
        redis-sentinel sentinel.conf
