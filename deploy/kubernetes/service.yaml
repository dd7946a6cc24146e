# For callers: http://wxkeeper:2130. Routes to any ready node.
apiVersion: v1
kind: Service
metadata:
  name: wxkeeper
spec:
  selector: { app.kubernetes.io/name: wxkeeper }
  ports:
    - { name: http, port: 2130, targetPort: http }
---
# For the nodes themselves and Prometheus: one name per node, ready or not, such as wxkeeper-0.wxkeeper-nodes.
apiVersion: v1
kind: Service
metadata:
  name: wxkeeper-nodes
  labels: { app.kubernetes.io/component: nodes }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: wxkeeper }
  ports:
    - { name: http, port: 2130, targetPort: http }
---
# For WeChat's callbacks. Expose only this one to the internet, with an Ingress or `type: LoadBalancer`.
apiVersion: v1
kind: Service
metadata:
  name: wxkeeper-public
spec:
  selector: { app.kubernetes.io/name: wxkeeper }
  ports:
    - { name: public, port: 80, targetPort: public }
