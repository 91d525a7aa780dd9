# The source of ../cluster.yaml. After a change here, run `go test -update` in the folder above.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service.yaml
  - config.yaml
  - network-policy.yaml
  - disruption-budget.yaml
  - shards.yaml
  - keeper.yaml
