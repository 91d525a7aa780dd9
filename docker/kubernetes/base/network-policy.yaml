# Who may connect to the nodes. All of these pods are in the nodes' namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: redislab, labels: {app: redislab}}
spec:
  podSelector: {matchLabels: {app: redislab}}
  policyTypes: [Ingress]
  ingress:
    # The bus has no password, so it is for the nodes alone. They also need the clients' port, to replicate and to hand over.
    - from: [{podSelector: {matchLabels: {app: redislab}}}]
      ports: [{port: 16379}, {port: 6379}]
    - from:
        - podSelector: {matchLabels: {redislab-client: "true"}}
        - podSelector: {matchLabels: {app: redislab-keeper}}
      ports: [{port: 6379}]
