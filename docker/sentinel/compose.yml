# Three sentinels, 10.77.2.21 to .23, watch the master "mymaster" and its two replicas, 10.77.2.11 to .13:
#
#   redis-cli -h 10.77.2.21 -p 26379 sentinel get-master-addr-by-name mymaster
#   docker-compose kill node-1
#
# Wait until all are healthy before you kill the master: until then, the sentinels may know no replica to promote.
# The first start writes the configuration files, a failover changes them, and the next start reads them. So the last master stays master.
#
# "build path … does not exist" or "pull access denied" means that the image is missing: run `make image` at the top of the repository.
# "Pool overlaps" means that the subnet is taken: put REDISLAB_NET=10.99.2 into .env here. `docker/up sentinel` does both for you.
x-node: &node
  image: redislab-node
  build: {context: ../../bin, dockerfile: ../docker/Dockerfile, target: node, args: [BASE]}
  command: [redis.conf]
  healthcheck: {test: [CMD, /redislab-node, --ready, --replicas, "2", --sentinels, "3"], interval: 2s}

x-replica: &replica
  <<: *node
  environment:
    REDISLAB_NET: ${REDISLAB_NET:-10.77.2}
    REDISLAB_CONF: |
      replicaof ${REDISLAB_NET:-10.77.2}.11 6379
      repl-diskless-sync-delay 0

x-sentinel: &sentinel
  <<: *node
  command: [sentinel.conf, --sentinel]
  depends_on: [node-1, node-2, node-3] # a sentinel asks for the replicas at its start, and then only every 10 seconds
  environment:
    REDISLAB_NET: ${REDISLAB_NET:-10.77.2}
    REDISLAB_CONF: |
      sentinel monitor mymaster ${REDISLAB_NET:-10.77.2}.11 6379 2
      sentinel down-after-milliseconds mymaster 5000
      # An election without a winner is repeated after twice this time. The default is 3 minutes.
      sentinel failover-timeout mymaster 10000

services:
  node-1:
    <<: *node
    environment: {REDISLAB_NET: "${REDISLAB_NET:-10.77.2}", REDISLAB_CONF: repl-diskless-sync-delay 0}
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.11"}}
    volumes: ["node-1:/data"]
  node-2:
    <<: *replica
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.12"}}
    volumes: ["node-2:/data"]
  node-3:
    <<: *replica
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.13"}}
    volumes: ["node-3:/data"]
  sentinel-1:
    <<: *sentinel
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.21"}}
    volumes: ["sentinel-1:/data"]
  sentinel-2:
    <<: *sentinel
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.22"}}
    volumes: ["sentinel-2:/data"]
  sentinel-3:
    <<: *sentinel
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.2}.23"}}
    volumes: ["sentinel-3:/data"]

networks:
  lab: {ipam: {config: [{subnet: "${REDISLAB_NET:-10.77.2}.0/24"}]}}

volumes: {node-1: , node-2: , node-3: , sentinel-1: , sentinel-2: , sentinel-3: }
