# A Redis Cluster on Kubernetes 1.27 or later: three shards, each a master and a replica.
#
#   kubectl apply -f docker/kubernetes/cluster.yaml
#   kubectl run redis-cli -it --rm --restart=Never --image=redis:7.0 -- redis-cli -c -h shard-1-0.redislab
#
# `make image` builds the image redislab-node; push it to a registry of yours and write its name there here. ../HOSTS.md says what
# is different from one machine.
apiVersion: v1
kind: List
items:
  # shard-1-0.redislab, and so on: names that lead to the pods, wherever they are. Nodes have to meet before they are ready.
  - apiVersion: v1
    kind: Service
    metadata: {name: redislab, labels: {app: redislab}}
    spec:
      clusterIP: None
      publishNotReadyAddresses: true
      selector: {app: redislab}
      ports:
        - {name: redis, port: 6379, targetPort: redis}
        - {name: bus, port: 16379, targetPort: bus}

  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: redislab, labels: {app: redislab}}
    data:
      REDISLAB_CONF_CLUSTER_ENABLED: "yes"
      REDISLAB_CONF_CLUSTER_PREFERRED_ENDPOINT_TYPE: hostname
      REDISLAB_CONF_CLUSTER_NODE_TIMEOUT: "5000"
      REDISLAB_CONF_CLUSTER_ALLOW_REPLICA_MIGRATION: "no" # a replica stays in its shard, and so away from its master's machine
      REDISLAB_CONF_APPENDONLY: "yes"

  # Of all nodes only one is taken away at a time, when machines are emptied.
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: redislab, labels: {app: redislab}}
    spec:
      maxUnavailable: 1
      selector: {matchLabels: {app: redislab}}

  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: shard-1, labels: {app: redislab, shard: "1"}}
    spec:
      replicas: 2
      serviceName: redislab
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete} # else the masters of all shards would restart at once: delete pods one by one, replicas first
      selector: {matchLabels: {app: redislab, shard: "1"}}
      template:
        metadata: {labels: {app: redislab, shard: "1"}}
        spec: &pod
          terminationGracePeriodSeconds: 60 # to save the data
          securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
          topologySpreadConstraints:
            # The two nodes of a shard are never on one machine where there are several that can take them,
            - topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: DoNotSchedule
              maxSkew: 1
              nodeTaintsPolicy: Honor
              labelSelector: {matchLabels: {app: redislab}}
              matchLabelKeys: [shard]
            # and in different zones if possible.
            - topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: ScheduleAnyway
              maxSkew: 1
              labelSelector: {matchLabels: {app: redislab}}
              matchLabelKeys: [shard]
          # Nodes of different shards keep apart as well as they can: a machine with most of the masters takes the majority with it.
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: redislab}}}
          containers:
            - name: node
              image: &image redislab-node
              imagePullPolicy: IfNotPresent
              envFrom: &conf [{configMapRef: {name: redislab}}]
              env:
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: REDISLAB_CONF_CLUSTER_ANNOUNCE_HOSTNAME, value: $(POD_NAME).redislab}
              ports: [{name: redis, containerPort: 6379}, {name: bus, containerPort: 16379}]
              # A node that loads its data, or a copy of its master's, is alive but not ready.
              readinessProbe: {exec: {command: [/redislab-node, --health]}, periodSeconds: 5, timeoutSeconds: 4}
              livenessProbe: {tcpSocket: {port: redis}, periodSeconds: 10, failureThreshold: 6}
              volumeMounts: [{name: data, mountPath: /data}]
              resources: {requests: {cpu: 100m, memory: 128Mi}}
              securityContext: &locked {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeClaimTemplates: &claims
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}

  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: shard-2, labels: {app: redislab, shard: "2"}}
    spec:
      replicas: 2
      serviceName: redislab
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete}
      selector: {matchLabels: {app: redislab, shard: "2"}}
      template: {metadata: {labels: {app: redislab, shard: "2"}}, spec: *pod}
      volumeClaimTemplates: *claims

  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: shard-3, labels: {app: redislab, shard: "3"}}
    spec:
      replicas: 2
      serviceName: redislab
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete}
      selector: {matchLabels: {app: redislab, shard: "3"}}
      template: {metadata: {labels: {app: redislab, shard: "3"}}, spec: *pod}
      volumeClaimTemplates: *claims

  # Makes the cluster, and introduces nodes again that have lost each other: each start gives them another address.
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: redislab-keeper, labels: {app: redislab-keeper}}
    spec:
      replicas: 1
      selector: {matchLabels: {app: redislab-keeper}}
      template:
        metadata: {labels: {app: redislab-keeper}}
        spec:
          securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: keeper
              image: *image
              imagePullPolicy: IfNotPresent
              envFrom: *conf # for a password
              args:
                - --keep-cluster
                - "1"
                - shard-1-0.redislab:6379
                - shard-2-0.redislab:6379
                - shard-3-0.redislab:6379
                - shard-1-1.redislab:6379
                - shard-2-1.redislab:6379
                - shard-3-1.redislab:6379
              resources: {requests: {cpu: 10m, memory: 32Mi}}
              securityContext: *locked
