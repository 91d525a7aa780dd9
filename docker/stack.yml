# A Redis Cluster on the machines of a Docker swarm: three shards, each a master and a replica.
#
#   make image                                                              # on each machine, or REDISLAB_IMAGE from a registry
#   docker stack deploy --resolve-image never -c docker/stack.yml redislab
#   docker service ls                                                       # the cluster is ready when the keeper has 1/1
#   docker run -it --rm --network redislab_default redislab-node redis-cli -c -h shard-1-1
#
# The two nodes of a shard are one service: the swarm puts them on different machines as long as it has several.
# REDISLAB_PER_MACHINE=1 lets a node rather wait than join the other one; REDISLAB_PASSWORD sets a password. Nodes announce names, as
# each start gives them another address; the keeper makes the cluster and introduces nodes again that have lost each other. HOSTS.md
# says more.
version: "3.8"

x-environment: &environment
  REDISLAB_CONF_REQUIREPASS: ${REDISLAB_PASSWORD:-}
  REDISLAB_CONF_MASTERAUTH: ${REDISLAB_PASSWORD:-}

x-shard: &shard
  image: &image ${REDISLAB_IMAGE:-redislab-node}
  command: [--cluster-enabled, "yes", --cluster-preferred-endpoint-type, hostname, --cluster-node-timeout, "5000",
    --cluster-allow-replica-migration, "no", --appendonly, "yes"]
  volumes: ["data:/data"]
  healthcheck: {interval: 1s} # a name leads to a task only when it is healthy
  stop_grace_period: 1m # to save the data
  deploy:
    replicas: 2
    endpoint_mode: dnsrr
    placement: {max_replicas_per_node: "${REDISLAB_PER_MACHINE:-0}"}
    restart_policy: {delay: 15s} # by then the replica has taken over: it has all data, the disk may lack the last second
    update_config: {delay: 30s}

services:
  shard-1:
    <<: *shard
    hostname: &name-1 "shard-1-{{.Task.Slot}}"
    environment: {<<: *environment, REDISLAB_CONF_CLUSTER_ANNOUNCE_HOSTNAME: *name-1}
  shard-2:
    <<: *shard
    hostname: &name-2 "shard-2-{{.Task.Slot}}"
    environment: {<<: *environment, REDISLAB_CONF_CLUSTER_ANNOUNCE_HOSTNAME: *name-2}
  shard-3:
    <<: *shard
    hostname: &name-3 "shard-3-{{.Task.Slot}}"
    environment: {<<: *environment, REDISLAB_CONF_CLUSTER_ANNOUNCE_HOSTNAME: *name-3}
  keeper:
    image: *image
    environment: *environment
    command: [--keep-cluster, "1", "shard-1-1:6379", "shard-2-1:6379", "shard-3-1:6379", "shard-1-2:6379", "shard-2-2:6379", "shard-3-2:6379"]
    volumes: [{type: tmpfs, target: /data}] # it keeps nothing
    healthcheck: {test: [CMD, /redislab-node, --ready], interval: 1s, start_period: 5m} # healthy once a master may die

networks:
  default: {attachable: true}

volumes:
  data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
