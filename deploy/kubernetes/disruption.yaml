# Evict at most one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: wxkeeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: wxkeeper }
