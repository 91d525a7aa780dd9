# Three masters, and a job that makes a cluster of them.
x-node: &node
  image: ${REDIS_IMAGE:-redis:7}
  command: redis-server --port 7000 --cluster-enabled yes --cluster-config-file nodes.conf --cluster-node-timeout 5000 --appendonly yes
  healthcheck:
    test: ["CMD", "redis-cli", "-p", "7000", "ping"]
    interval: 1s
    retries: 60

services:
  redis-1: *node
  redis-2: *node
  redis-3: *node

  create:
    image: ${REDIS_IMAGE:-redis:7}
    command: sh -c 'echo yes | redis-cli --cluster create redis-1:7000 redis-2:7000 redis-3:7000 --cluster-replicas 0'
    depends_on:
      redis-1: {condition: service_healthy}
      redis-2: {condition: service_healthy}
      redis-3: {condition: service_healthy}
