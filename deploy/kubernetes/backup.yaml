# A temporary pod with the first node's volume at /state, for backup and restore: see docs/guides/kubernetes.md.
# `kubectl cp` does not work on the nodes themselves, because their image has no tar.
apiVersion: v1
kind: Pod
metadata:
  name: wxkeeper-backup
spec:
  automountServiceAccountToken: false
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    seccompProfile: { type: RuntimeDefault }
  # Pods can share a ReadWriteOnce volume only on the same machine.
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: wxkeeper-0 } }
  containers:
    - name: backup
      image: busybox:1
      command: [sleep, "3600"]
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: state, mountPath: /state }
  volumes:
    - name: state
      persistentVolumeClaim: { claimName: state-wxkeeper-0 }
