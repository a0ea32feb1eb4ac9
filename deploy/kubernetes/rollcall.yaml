# Three nodes, in any namespace. Enter your image below. The manual has the commands that create the
# ConfigMap "rollcall" and the Secrets "rollcall-cluster" and "rollcall-tls". Every node serves that
# page at /ui/manual/docs/operate/containers.html.
#
# "npm run chart" generates this file from helm/rollcall. Hash of both: 0b307cd07c1f9f5b
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rollcall
  labels:
    app.kubernetes.io/name: rollcall
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: rollcall }
---
# For clients: leads to the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: rollcall
  labels:
    app.kubernetes.io/name: rollcall
spec:
  selector: { app.kubernetes.io/name: rollcall }
  ports:
    - { name: https, port: 7070, targetPort: https }
    # For nacosGrpc. Keep it 1000 above the first, also in a node port or a load balancer.
    - { name: nacos-grpc, port: 8070, targetPort: nacos-grpc }
---
# Gives each node a name that survives a change of its IP address.
apiVersion: v1
kind: Service
metadata:
  name: rollcall-nodes
  labels:
    app.kubernetes.io/component: nodes
    app.kubernetes.io/name: rollcall
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: rollcall }
  ports:
    - { name: https, port: 7070, targetPort: https }
    - { name: raft, port: 7071, targetPort: raft }
    - { name: nacos-grpc, port: 8070, targetPort: nacos-grpc }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rollcall
  labels:
    app.kubernetes.io/name: rollcall
spec:
  serviceName: rollcall-nodes
  # ROLLCALL_JOIN has one entry for each.
  replicas: 3
  # A new catalog needs all nodes, and an existing one needs most of them.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: rollcall }
  template:
    metadata:
      annotations:
        rollcall/template-hash: 7abdf8d921884e19
      labels:
        app.kubernetes.io/name: rollcall
    spec:
      automountServiceAccountToken: false
      # The variables for a Service named rollcall would look like options.
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      # More than stopDelay and 10 s.
      terminationGracePeriodSeconds: 30
      # A volume stays in the zone of its first pod.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: rollcall }
      affinity:
        podAntiAffinity:
          # Two nodes on one machine would take the majority with them.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: rollcall }
      containers:
        - name: rollcall
          image: "registry.example.org/rollcall:0.9.0"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          args: [server, --config, /etc/rollcall/rollcall.yaml]
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - name: "ROLLCALL_JOIN"
              value: "rollcall-0.rollcall-nodes.$(NAMESPACE).svc:7070,rollcall-1.rollcall-nodes.$(NAMESPACE).svc:7070,rollcall-2.rollcall-nodes.$(NAMESPACE).svc:7070"
          envFrom:
            - secretRef: { name: "rollcall-cluster" }
          ports:
            - { name: https, containerPort: 7070 }
            - { name: raft, containerPort: 7071 }
            - { name: nacos-grpc, containerPort: 8070 }
          startupProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          # Stops a rollout at the first pod whose member has not rejoined. Unlike ?catalog=1, it
          # passes without a majority, which service discovery does not need.
          readinessProbe:
            httpGet: { path: '/readyz?rollout=1', port: https, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # The node takes half of the memory as its limit, and leaves the rest to etcd and garbage.
          # A limit for the CPU would throttle its member, and cause elections.
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          volumeMounts:
            # No subPath: such files would never be updated.
            - { name: config, mountPath: /etc/rollcall, readOnly: true }
            - { name: data, mountPath: /var/lib/rollcall }
            - { name: backups, mountPath: /var/backups/rollcall }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: { name: "rollcall" }
              - secret: { name: "rollcall-tls" }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
  # Kubernetes refuses every change of these, also of their labels.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
    - metadata: { name: backups }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
