# Of all nodes only one is taken away at a time, when machines are emptied.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: redislab, labels: {app: redislab}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: redislab}}
