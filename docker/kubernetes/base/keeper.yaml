# Makes the cluster, and introduces nodes again that have lost each other: each start gives them another address.
apiVersion: apps/v1
kind: Deployment
metadata: {name: redislab-keeper, labels: {app: redislab-keeper}}
spec:
  replicas: 1
  selector: {matchLabels: {app: redislab-keeper}}
  template:
    metadata: {labels: {app: redislab-keeper}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: keeper
          image: redislab-node:v0.3.0
          imagePullPolicy: IfNotPresent
          envFrom: [{configMapRef: {name: redislab}}]
          env:
            - {name: REDISLAB_CONF_REQUIREPASS, valueFrom: {secretKeyRef: {name: redislab, key: password, optional: true}}}
          args:
            - --keep-cluster
            - "1"
            - shard-1-0.redislab:6379
            - shard-2-0.redislab:6379
            - shard-3-0.redislab:6379
            - shard-1-1.redislab:6379
            - shard-2-1.redislab:6379
            - shard-3-1.redislab:6379
          readinessProbe: {exec: {command: [/redislab-node, --ready]}, periodSeconds: 5, timeoutSeconds: 4}
          resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 64Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
