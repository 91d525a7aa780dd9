# shard-1-0.redislab, and so on: names that lead to the pods, wherever they are. Nodes have to meet before they are ready.
apiVersion: v1
kind: Service
metadata: {name: redislab, labels: {app: redislab}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redislab}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    - {name: bus, port: 16379, targetPort: bus}
