# A master, two replicas and three sentinels on the machines of a Docker swarm; see stack.yml for images and machines.
#
#   docker stack deploy --resolve-image never -c docker/stack-sentinel.yml redislab-sentinel
#   docker run -it --rm --network redislab-sentinel_default redislab-node redis-cli -h sentinel-1 -p 26379 sentinel get-master-addr-by-name mymaster
#
# The data nodes are known by their names. The sentinels know each other by address, because a name leads to a task only when it is
# healthy, and a sentinel is healthy only when it knows the others. The first start writes the configuration files, a failover changes
# them, and the next start reads them. So the last master stays master.
version: "3.8"

x-service: &service
  image: ${REDISLAB_IMAGE:-redislab-node}
  volumes: ["data:/data"]
  stop_grace_period: 1m
  deploy:
    replicas: 3
    endpoint_mode: dnsrr
    placement: {max_replicas_per_node: "${REDISLAB_PER_MACHINE:-0}"}
    restart_policy: {delay: 15s} # by then there is another master: one that came back empty at once would empty its replicas

services:
  node:
    <<: *service
    hostname: "node-{{.Task.Slot}}"
    command: [redis.conf]
    healthcheck: {interval: 1s}
    environment:
      REDISLAB_CONF: |
        replica-announce-ip node-{{.Task.Slot}}
        appendonly yes
        {{if ne .Task.Slot "1"}}replicaof node-1 6379{{end}}
  sentinel:
    <<: *service
    hostname: "sentinel-{{.Task.Slot}}"
    command: [sentinel.conf, --sentinel]
    healthcheck: {test: [CMD, /redislab-node, --ready, --replicas, "2", --sentinels, "3"], interval: 1s, start_period: 5m}
    environment:
      REDISLAB_CONF: |
        sentinel resolve-hostnames yes
        sentinel announce-hostnames yes
        sentinel monitor mymaster node-1 6379 2
        sentinel down-after-milliseconds mymaster 5000
        sentinel failover-timeout mymaster 10000

networks:
  default: {attachable: true}

volumes:
  data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
