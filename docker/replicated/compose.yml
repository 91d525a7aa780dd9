# A master, 10.77.1.11, and a replica, 10.77.1.12: redis-cli -h 10.77.1.12 info replication
#
# "build path … does not exist" or "pull access denied" means that the image is missing: run `make image` at the top of the repository.
# "Pool overlaps" means that the subnet is taken: put REDISLAB_NET=10.99.1 into .env here. `docker/up replicated` does both for you.
x-node: &node
  image: redislab-node
  build: {context: ../../bin, dockerfile: ../docker/Dockerfile, target: node, args: [BASE]}
  healthcheck: {test: [CMD, /redislab-node, --ready, --replicas, "1"], interval: 2s}

services:
  node-1:
    <<: *node
    command: [--repl-diskless-sync-delay, "0"]
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.1}.11"}}
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    command: [--replicaof, "${REDISLAB_NET:-10.77.1}.11", "6379"]
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.1}.12"}}
    volumes: ["node-2:/data"]

networks:
  lab: {ipam: {config: [{subnet: "${REDISLAB_NET:-10.77.1}.0/24"}]}}

volumes:
  node-1:
  node-2:
