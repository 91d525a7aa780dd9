# Directives of redis.conf. Pods read them when they start. maxmemory is next to the memory limit, and the password is in a Secret.
apiVersion: v1
kind: ConfigMap
metadata: {name: redislab, labels: {app: redislab}}
data:
  REDISLAB_CONF_CLUSTER_ENABLED: "yes"
  REDISLAB_CONF_CLUSTER_PREFERRED_ENDPOINT_TYPE: hostname
  REDISLAB_CONF_CLUSTER_NODE_TIMEOUT: "5000"
  REDISLAB_CONF_CLUSTER_ALLOW_REPLICA_MIGRATION: "no" # a replica stays in its shard, and so away from its master's machine
  REDISLAB_CONF_APPENDONLY: "yes"
  REDISLAB_CONF_CLIENT_OUTPUT_BUFFER_LIMIT: replica 64mb 0 0 # Redis's 256mb would take all the room above maxmemory
