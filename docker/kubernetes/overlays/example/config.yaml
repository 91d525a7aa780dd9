apiVersion: v1
kind: ConfigMap
metadata: {name: redislab}
data:
  REDISLAB_CONF_MAXMEMORY_POLICY: allkeys-lru # a full node evicts keys, and doesn't refuse writes
