# The cluster for test_kubernetes.py: a tainted control-plane machine, two unequal workers and three disks.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata: { name: control-plane, labels: { kubernetes.io/hostname: control-plane } }
    spec: { taints: [{ key: node-role.kubernetes.io/control-plane, effect: NoSchedule }] }
    status: { capacity: { cpu: 2, memory: 4Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata: { name: small-worker, labels: { kubernetes.io/hostname: small-worker } }
    status: { capacity: { cpu: 1, memory: 2Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata: { name: large-worker, labels: { kubernetes.io/hostname: large-worker } }
    status: { capacity: { cpu: 32, memory: 64Gi, pods: 110 } }

  - &disk
    apiVersion: v1
    kind: PersistentVolume
    metadata: { generateName: disk- }
    spec: { capacity: { storage: 20Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /unused } }
  - *disk
  - *disk
