# Three nodes behind one Service. Bring your own Redis (docs/reference/redis.md), and edit wxkeeper.yaml. No image is published:
# build it (docs/reference/install.md), push it to your registry, and set newName below. Put the AppSecret into a file
# named appsecret, then:
#
#   kubectl create secret generic wxkeeper --from-literal=cluster-secret="$(openssl rand -hex 32)" \
#     --from-file=appsecret --from-literal=metrics-key="$(openssl rand -hex 32)" \
#     --from-literal=admin-key="$(openssl rand -hex 32)"
#   kubectl apply --kustomize deploy/kubernetes
#
# To get the key for the console:
#   kubectl get secret wxkeeper --output 'go-template={{index .data "admin-key" | base64decode}}'
# Each node claims a volume of the default storage class.
# To change the namespace or the number of replicas, use this folder as the base of an overlay.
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
    newTag: 1.0.0-rc.1
