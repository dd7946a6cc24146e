apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: wxkeeper
spec:
  serviceName: wxkeeper-nodes
  replicas: 3
  # Pods start together, but are still updated one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: wxkeeper }
  template:
    metadata:
      labels: { app.kubernetes.io/name: wxkeeper }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than node.drain and a call to WeChat together.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        # Makes the volume for node.state writable, once, and leaves the node's private files alone afterwards.
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector: { matchLabels: { app.kubernetes.io/name: wxkeeper } }
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: wxkeeper } }
      containers:
        - name: wxkeeper
          image: wxkeeper
          args: [serve, --log-format, json, --config, /etc/wxkeeper/wxkeeper.yaml]
          env:
            - name: WXKEEPER_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # With IPv6: http://[$(POD_IP)]:2130, and in wxkeeper.yaml listen: "[::]:2130"
            - name: WXKEEPER_ADVERTISE
              value: http://$(POD_IP):2130
          ports:
            - { name: http, containerPort: 2130 }
            - { name: public, containerPort: 2180 }
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 1
            failureThreshold: 60
          # Independent of Redis and WeChat, since a restart would fix neither.
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 2
            failureThreshold: 3
          # A degraded node leaves the Services within 20 seconds only if this runs at least every 2 seconds.
          # Do not use /readyz?strict: a Redis outage would then remove every node.
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            failureThreshold: 2
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: configuration, mountPath: /etc/wxkeeper, readOnly: true }
            - { name: secrets, mountPath: /run/secrets/wxkeeper, readOnly: true }
            - { name: state, mountPath: /var/lib/wxkeeper }
            - { name: uploads, mountPath: /var/tmp }
      volumes:
        # The gateway buffers large uploads here.
        - name: uploads
          emptyDir: {}
        - name: configuration
          configMap: { name: wxkeeper }
        - name: secrets
          secret: { secretName: wxkeeper, defaultMode: 0400 }
  # The image's node.state: the apps and clients that were added at run time, and undelivered callbacks.
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
