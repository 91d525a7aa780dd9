apiVersion: apps/v1
kind: Deployment
metadata: {name: redislab-keeper}
spec:
  template:
    spec:
      containers:
        - name: keeper
          env:
            - {name: REDISLAB_CONF_REQUIREPASS, valueFrom: {secretKeyRef: {optional: false}}}
