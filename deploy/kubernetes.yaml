# One ledger on a volume, for Kubernetes 1.30 or later. docs/operations/team.md has the steps. In short:
#
#   converge-ledger keygen --admin-token -o admin.token
#   converge-ledger keygen --key-file ledger.key
#   kubectl create secret generic converge-ledger --from-file=admin.token --from-file=ledger.key
#   kubectl apply -f deploy/kubernetes.yaml
#
# Keep one replica: a second one would be a separate ledger behind the same Service.
#
# For a cluster of three nodes, see docs/operations/cluster.md.
# For several servers, keep the ledger in PostgreSQL (docs/operations/postgres.md), and change this:
#   - Make the StatefulSet a Deployment, without serviceName and volumeClaimTemplates, and raise replicas.
#   - Add a volume named data, with "emptyDir: {}".
#   - Add the database's password to the Secret, as the file password.
#   - Set CONVERGE_LEDGER_STORE to the database's address, and CONVERGE_LEDGER_STORE_PASSWORD_FILE to /secrets/password.
# The probes stay: a server that waits for its database is alive and not ready.
apiVersion: v1
kind: Service
metadata:
  name: converge-ledger
  labels:
    app.kubernetes.io/name: converge-ledger
spec:
  selector:
    app.kubernetes.io/name: converge-ledger
  ports:
    - name: http
      port: 8080
      targetPort: http
    - name: grpc
      port: 50051
      targetPort: grpc
      appProtocol: kubernetes.io/h2c
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: converge-ledger
  labels:
    app.kubernetes.io/name: converge-ledger
spec:
  serviceName: converge-ledger
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: converge-ledger
  template:
    metadata:
      labels:
        app.kubernetes.io/name: converge-ledger
    spec:
      automountServiceAccountToken: false
      # The Service's variables would begin with CONVERGE_LEDGER_, as settings do.
      enableServiceLinks: false
      # The sleep of preStop, and the server's stop, which takes at most 2 s more than --drain-ms: 8 s by default.
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: ledger
          # No image is published. Build deploy/Dockerfile, push it to your registry, and put its name here.
          image: converge-ledger:local
          args: [serve]
          env:
            - name: CONVERGE_LEDGER_AUTH
              value: always
            - name: CONVERGE_LEDGER_ADMIN_TOKEN_FILE
              value: /secrets/admin.token
            # Without this, the only copy of the signing key would be on the volume, and the image has no tool to copy it.
            - name: CONVERGE_LEDGER_KEY_FILE
              value: /secrets/ledger.key
          ports:
            - name: http
              containerPort: 8080
            - name: grpc
              containerPort: 50051
          # Up to 10 minutes, for a start that upgrades a large ledger. With TLS, give all three probes "scheme: HTTPS".
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # After SIGTERM the server refuses connections at once, so the Service must drop the pod first.
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            # The server sizes its caches and buffers by this limit.
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secrets
              mountPath: /secrets
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: secrets
          secret:
            secretName: converge-ledger
            defaultMode: 0o440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
