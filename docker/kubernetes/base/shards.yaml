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
