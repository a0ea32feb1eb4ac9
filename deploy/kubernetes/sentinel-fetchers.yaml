# Fetchers for the metrics of Sentinel's machines, in the namespace of rollcall.yaml. They need its
# ConfigMap "rollcall", and the Secret "sentinel-fetchers": docs/reference/deploy.md has the commands.

apiVersion: apps/v1
kind: Deployment
metadata:
  name: sentinel-fetchers
  labels: { app.kubernetes.io/name: sentinel-fetchers }
spec:
  # No replicas: the scaler sets them, and "kubectl apply" would reset its number.
  selector:
    matchLabels: { app.kubernetes.io/name: sentinel-fetchers }
  template:
    metadata:
      labels: { app.kubernetes.io/name: sentinel-fetchers }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # More than the 10 s that the command may take to stop.
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: rollcall
          image: registry.example.org/rollcall:0.5.0
          args:
            - sentinel
            - fetch
            - --single
            - --remote-write
            - http://prometheus.example.org:9090/api/v1/write
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - { name: ROLLCALL_SERVER, value: 'https://rollcall.$(NAMESPACE).svc:7070' }
            - { name: ROLLCALL_CA, value: /etc/rollcall/ca.crt }
            - { name: ROLLCALL_TOKEN_FILE, value: /etc/rollcall/token }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/rollcall, readOnly: true }
      volumes:
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: { name: rollcall, items: [{ key: ca.crt, path: ca.crt }] }
              - secret: { name: sentinel-fetchers }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sentinel-scaler
  labels: { app.kubernetes.io/name: sentinel-scaler }
---
# It can set the number of fetchers, and can neither read nor change their pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: sentinel-scaler
  labels: { app.kubernetes.io/name: sentinel-scaler }
rules:
  - apiGroups: [apps]
    resources: [deployments/scale]
    resourceNames: [sentinel-fetchers]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: sentinel-scaler
  labels: { app.kubernetes.io/name: sentinel-scaler }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: sentinel-scaler }
subjects:
  - { kind: ServiceAccount, name: sentinel-scaler }
---
# Passes the number of fetchers that the group wants to their Deployment. It exits, and is restarted,
# until the first fetcher has created the group.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sentinel-scaler
  labels: { app.kubernetes.io/name: sentinel-scaler }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: sentinel-scaler }
  template:
    metadata:
      labels: { app.kubernetes.io/name: sentinel-scaler }
    spec:
      serviceAccountName: sentinel-scaler
      enableServiceLinks: false
      # More than the 10 s that the command may take to stop.
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: rollcall
          image: registry.example.org/rollcall:0.5.0
          args:
            - group
            - scale
            - sentinel-fetchers
            - --run-timeout=30s
            - --
            # The image has no kubectl.
            - node
            - --eval
            - |
              const { readFileSync } = require('node:fs')
              const read = (name) => readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/' + name, 'utf8')
              require('node:https').request({
                host: process.env.KUBERNETES_SERVICE_HOST,
                port: process.env.KUBERNETES_SERVICE_PORT,
                ca: read('ca.crt'),
                method: 'PATCH',
                path: '/apis/apps/v1/namespaces/' + process.env.NAMESPACE + '/deployments/sentinel-fetchers/scale',
                headers: { authorization: 'Bearer ' + read('token'), 'content-type': 'application/merge-patch+json' },
              }, (answer) => {
                if (answer.statusCode === 200) return answer.resume()
                process.exitCode = 1
                answer.pipe(process.stderr)
              }).end(JSON.stringify({ spec: { replicas: Number(process.argv[1]) } }))
            - '{desired}'
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - { name: ROLLCALL_SERVER, value: 'https://rollcall.$(NAMESPACE).svc:7070' }
            - { name: ROLLCALL_CA, value: /etc/rollcall/ca.crt }
            - { name: ROLLCALL_TOKEN_FILE, value: /etc/rollcall/token }
          resources:
            requests: { cpu: 10m, memory: 256Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/rollcall, readOnly: true }
      volumes:
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: { name: rollcall, items: [{ key: ca.crt, path: ca.crt }] }
              - secret: { name: sentinel-fetchers }
