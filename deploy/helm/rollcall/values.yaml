# Every node serves the manual: /ui/manual/docs/operate/containers.html has the steps, and
# /ui/manual/docs/reference/deploy.html describes each value.

image:
  # Required: no public registry has the image.
  repository: ''
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# The chart creates none of these, so that Helm stores no secret.
existing:
  # rollcall.yaml, access.yaml and ca.crt.
  configMap: rollcall
  # tls.crt and tls.key.
  tlsSecret: rollcall-tls
  # ROLLCALL_CLUSTER_SECRET. Each key becomes a variable of the nodes.
  clusterSecret: rollcall-cluster

nodes:
  # With false, the mirror and the fetchers use the nodes in "server".
  enabled: true
# The URLs of nodes outside this release, separated by commas.
server: ''

replicas: 3
# To lower "replicas", remove the surplus members, and enter the former number here.
shrinkFrom: 0
# "preferred" lets nodes share a machine, for a trial.
antiAffinity: required

# Kubernetes refuses to change these after the installation.
storage:
  data: { size: 20Gi, className: '' }
  backups: { size: 10Gi, className: '' }

# A node takes half of the memory as its limit, and leaves the rest to etcd and garbage. Raise
# etcdQuotaBytes together with it. No limit for the CPU: a throttled member causes elections.
resources:
  requests: { cpu: '1', memory: 2Gi }
  limits: { memory: 2Gi }

# Variables of the nodes, such as ROLLCALL_ZONE. They override the file, and those of the chart.
env: {}

service:
  type: ClusterIP
  annotations: {}
  # 0 lets Kubernetes choose. The port for Nacos is 1000 above this one.
  nodePort: 0
  # Set it to Local for NodePort and LoadBalancer, so that the nodes see the address of each client.
  externalTrafficPolicy: ''

# Links this release to the nodes of other sites.
link:
  # Gives each node a Service of its own, at which the other sites reach it.
  enabled: false
  type: LoadBalancer
  # "{node}" in a value becomes the name of the pod, such as rollcall-0.
  annotations: {}
  # The node port of the first node; the others follow. 0 lets Kubernetes choose.
  nodePort: 0
  # HOST:PORT of each node of the other sites.
  peers: []

dns:
  enabled: false
  # A free address of the cluster's range for Services. CoreDNS forwards to an address, and this one
  # survives a new installation.
  clusterIP: ''

nacos:
  enabled: false

mirror:
  enabled: false
  # Required: the name of this Kubernetes cluster. Two clusters must not share it.
  name: ''
  # Its key "token" may read and write services.
  tokenSecret: rollcall-mirror
  # The mirror may read only these. Default: all.
  namespaces: []
  # Lets it read the Nodes of Kubernetes, for "rollcall/address: node-ports".
  nodePorts: false
  # Names or patterns of Rollcall's services, and the only namespace in which it may write.
  export: []
  into: ''
  # Further options of the command.
  args: []
  replicas: 2
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 512Mi }

# Fetchers for the metrics of Sentinel's machines.
fetchers:
  enabled: false
  # Required, such as http://prometheus:9090/api/v1/write.
  remoteWrite: ''
  # With the key "token". All its keys appear in /etc/rollcall.
  tokenSecret: rollcall-fetchers
  args: []
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 512Mi }

# Both need the Prometheus Operator.
serviceMonitor:
  enabled: false
  # With the key "token".
  tokenSecret: rollcall-prometheus
  # Those by which your Prometheus selects it.
  labels: {}
prometheusRule:
  # The rules cover all clusters of a Prometheus, so enable them in one release.
  enabled: false
  labels: {}

# For all pods of the chart.
pods:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ''
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
