# A cache in a namespace of its own, with an image from your registry, more memory, and a required password.
#
#   kubectl create namespace cache
#   kubectl -n cache create secret generic redislab --from-literal=password="$(openssl rand -hex 24)"
#   kubectl apply -k docker/kubernetes/overlays/example
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: cache
resources: [../../base]

images:
  - name: redislab-node
    newName: registry.example.com/platform/redislab-node
    newTag: v0.3.0 # or, in its place, digest: sha256:…

patches:
  - path: config.yaml
  - path: keeper.yaml
  - path: nodes.yaml
    target: {kind: StatefulSet, labelSelector: app=redislab}
