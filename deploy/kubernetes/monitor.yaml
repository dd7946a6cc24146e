# For the Prometheus operator. It authenticates as the client `prometheus` in wxkeeper.yaml.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: wxkeeper
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: wxkeeper, app.kubernetes.io/component: nodes }
  endpoints:
    - port: http
      path: /metrics
      interval: 15s
      authorization:
        credentials: { name: wxkeeper, key: metrics-key }
