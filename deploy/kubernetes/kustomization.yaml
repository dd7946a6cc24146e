# Three nodes behind one Service. Bring your own Redis (docs/redis.md), edit wxkeeper.yaml, then:
#
#   kubectl create secret generic wxkeeper --from-literal=cluster-secret="$(openssl rand -hex 32)" \
#     --from-file=appsecret --from-literal=metrics-key="$(cat metrics-key)"
#   kubectl apply --kustomize deploy/kubernetes
#
# To change the image, the namespace or the number of replicas, use this folder as the base of an overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs: { app.kubernetes.io/name: wxkeeper }
resources:
  - statefulset.yaml
  - service.yaml
  - disruption.yaml
  - network.yaml
  # With the Prometheus operator:
  # - monitor.yaml
# The generated name includes a hash, so editing the file triggers a rolling update.
configMapGenerator:
  - name: wxkeeper
    files: [wxkeeper.yaml]
images:
  - name: wxkeeper
    newName: wxkeeper
    newTag: 0.1.0
