apiVersion: apps/v1
kind: StatefulSet
metadata: {name: each-shard} # the target in kustomization.yaml decides, not this name
spec:
  template:
    spec:
      containers:
        - name: node
          env:
            # No node starts while the Secret is missing.
            - {name: REDISLAB_CONF_REQUIREPASS, valueFrom: {secretKeyRef: {optional: false}}}
            - {name: REDISLAB_CONF_MASTERAUTH, valueFrom: {secretKeyRef: {optional: false}}}
            - {name: REDISLAB_CONF_MAXMEMORY, value: 512mb}
          resources: {requests: {memory: 1Gi}, limits: {memory: 1Gi}}
  # A patch replaces this whole list. Kubernetes accepts it only before the first installation.
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}
