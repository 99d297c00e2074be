# Three nodes of the image that the Containerfile builds, for Kubernetes 1.28 or later. docs/installing.md explains the settings.
# Create the Secret balsa-tls first, as that page shows.
# After a change of the pod template, replace the pods with "sh rollout.sh balsa".
apiVersion: v1
kind: ConfigMap
metadata: { name: balsa }
data:
  node.conf: |
    balsa {
      cluster.name = balsa
      cluster.members = [
        { id = 1, address = "balsa-1.balsa:9001" }
        { id = 2, address = "balsa-2.balsa:9001" }
        { id = 3, address = "balsa-3.balsa:9001" }
      ]
      node.id = ${NODE_ID}
      journal.directory = "/var/lib/balsa/data"
      admin { address = "0.0.0.0", port = 9187 }

      # The Redis port. A client needs a certificate, or a user with a password: see docs/redis/redis.md.
      server { address = "0.0.0.0", port = 6379 }

      security {
        mode = require
        certificate = "/etc/balsa-tls/member.pem"
        key = "/etc/balsa-tls/member.key"
        authorities = "/etc/balsa-authorities/ca.pem"
      }
    }
---
apiVersion: v1
kind: Service
metadata: { name: balsa }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: balsa }
  ports:
    - { name: raft, port: 9001, protocol: UDP }
    - { name: redis, port: 6379 }
    - { name: admin, port: 9187 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: balsa }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: balsa } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: balsa }
spec:
  serviceName: balsa
  replicas: 3
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  # RollingUpdate can stop a member while another is down. The null removes its settings from an existing StatefulSet.
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  selector: { matchLabels: { app: balsa } }
  template:
    metadata: { labels: { app: balsa } }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: balsa } }
      containers:
        - name: balsa
          # Replace this with the name and tag in your registry.
          image: registry.example/balsa:1
          # Raise these for your state and load: see docs/sizing.md.
          resources: { requests: { cpu: "1", memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - name: NODE_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
          # No liveness or startup probe: a restart would repeat the migration or restore that exceeded its limit.
          readinessProbe:
            httpGet: { path: /readyz, port: 9187 }
            timeoutSeconds: 3
            periodSeconds: 1
            failureThreshold: 2
          volumeMounts:
            - { name: data, mountPath: /var/lib/balsa }
            - { name: config, mountPath: /etc/balsa }
            - { name: authorities, mountPath: /etc/balsa-authorities }
            # Only this member's two files. Kubernetes does not update them in a running pod.
            - { name: tls, mountPath: /etc/balsa-tls/member.pem, subPathExpr: member-$(NODE_ID).pem, readOnly: true }
            - { name: tls, mountPath: /etc/balsa-tls/member.key, subPathExpr: member-$(NODE_ID).key, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
      volumes:
        - { name: config, configMap: { name: balsa } }
        - { name: authorities, secret: { secretName: balsa-tls, items: [{ key: ca.pem, path: ca.pem }] } }
        - { name: tls, secret: { secretName: balsa-tls, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 256Mi } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
