# Three masters, 10.77.3.11 to .13, share the slots; .14 to .16 are their replicas: redis-cli -c -h 10.77.3.11 set k v
# The service "create" makes the cluster at the first start, and ends when it is ready; later it finds the cluster there.
# Wait until all nodes are healthy before you kill a master: until then, its replica may not get the votes.
#
# "build path … does not exist" or "pull access denied" means that the image is missing: run `make image` at the top of the repository.
# "Pool overlaps" means that the subnet is taken: put REDISLAB_NET=10.99.3 into .env here. `docker/up cluster` does both for you.
x-node: &node
  image: redislab-node
  build: {context: ../../bin, dockerfile: ../docker/Dockerfile, target: node, args: [BASE]}
  command: [--cluster-enabled, "yes", --cluster-node-timeout, "5000", --repl-diskless-sync-delay, "0"]
  healthcheck: {test: [CMD, /redislab-node, --ready, --replicas, "1"], interval: 2s}

services:
  node-1:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.11"}}
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.12"}}
    volumes: ["node-2:/data"]
  node-3:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.13"}}
    volumes: ["node-3:/data"]
  node-4:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.14"}}
    volumes: ["node-4:/data"]
  node-5:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.15"}}
    volumes: ["node-5:/data"]
  node-6:
    <<: *node
    networks: {lab: {ipv4_address: "${REDISLAB_NET:-10.77.3}.16"}}
    volumes: ["node-6:/data"]
  create:
    <<: *node
    command:
      - --create-cluster
      - "1" # replica for each master
      - ${REDISLAB_NET:-10.77.3}.11:6379
      - ${REDISLAB_NET:-10.77.3}.12:6379
      - ${REDISLAB_NET:-10.77.3}.13:6379
      - ${REDISLAB_NET:-10.77.3}.14:6379
      - ${REDISLAB_NET:-10.77.3}.15:6379
      - ${REDISLAB_NET:-10.77.3}.16:6379
    healthcheck: {disable: true}
    tmpfs: [/data]
    networks: [lab]
    depends_on: [node-1, node-2, node-3, node-4, node-5, node-6]

networks:
  lab: {ipam: {config: [{subnet: "${REDISLAB_NET:-10.77.3}.0/24"}]}}

volumes: {node-1: , node-2: , node-3: , node-4: , node-5: , node-6: }
