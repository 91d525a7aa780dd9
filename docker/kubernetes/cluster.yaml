# A Redis Cluster on Kubernetes 1.27 or later: three shards, each a master and a replica.
#
#   kubectl apply -f docker/kubernetes/cluster.yaml
#   kubectl run redis-cli -it --rm --restart=Never -l redislab-client=true --image=redis:7.0 -- redis-cli -c -h shard-1-0.redislab
#
# README.md says how to bring the image there, how to set a password, and what to do before you apply this over an older version.
# This file is the files of base/ in one piece: `go test -update` writes it anew.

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
---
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
---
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
---
# Of all nodes only one is taken away at a time, when machines are emptied.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: redislab, labels: {app: redislab}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: redislab}}
---
# A StatefulSet for each shard. They are in a List so that they can share the description of a pod.
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: shard-1, labels: {app: redislab, shard: "1"}}
    spec:
      replicas: 2
      serviceName: redislab
      podManagementPolicy: Parallel
      updateStrategy: {type: RollingUpdate} # one pod of each shard at a time; a master hands over first
      selector: {matchLabels: {app: redislab, shard: "1"}}
      template:
        metadata: {labels: {app: redislab, shard: "1"}}
        spec: &pod
          terminationGracePeriodSeconds: 90 # up to 40 s to hand over, and then to save the data
          automountServiceAccountToken: false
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
              image: redislab-node:v0.3.0
              imagePullPolicy: IfNotPresent
              envFrom: [{configMapRef: {name: redislab}}]
              env:
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: REDISLAB_CONF_CLUSTER_ANNOUNCE_HOSTNAME, value: $(POD_NAME).redislab}
                # Without this Secret there is no password, unless the ConfigMap has one.
                - {name: REDISLAB_CONF_REQUIREPASS, valueFrom: {secretKeyRef: {name: redislab, key: password, optional: true}}}
                - {name: REDISLAB_CONF_MASTERAUTH, valueFrom: {secretKeyRef: {name: redislab, key: password, optional: true}}}
                # Half of the memory limit. The rest is for what maxmemory doesn't count: garbage, snapshots and the buffers of replicas.
                - {name: REDISLAB_CONF_MAXMEMORY, value: 256mb}
              resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}
              ports: [{name: redis, containerPort: 6379}, {name: bus, containerPort: 16379}]
              lifecycle: {preStop: {exec: {command: [/redislab-node, --hand-over]}}}
              # An update goes on when the new pod is ready: in sync, and so able to take over. The delay lets DNS caches forget the pod's
              # old address before clients are sent to it. minReadySeconds can't do that: many versions ignore it with Parallel.
              readinessProbe:
                exec: {command: [/redislab-node, --ready, --replicas, "1"]}
                initialDelaySeconds: 30
                periodSeconds: 5
                timeoutSeconds: 4
              livenessProbe: {tcpSocket: {port: redis}, periodSeconds: 10, failureThreshold: 6}
              volumeMounts: [{name: data, mountPath: /data}]
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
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
      updateStrategy: {type: RollingUpdate}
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
      updateStrategy: {type: RollingUpdate}
      selector: {matchLabels: {app: redislab, shard: "3"}}
      template: {metadata: {labels: {app: redislab, shard: "3"}}, spec: *pod}
      volumeClaimTemplates: *claims
---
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
