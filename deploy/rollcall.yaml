# The configuration of a node, the same on all nodes: with systemd, Compose and Kubernetes.
# The cluster secret (ROLLCALL_CLUSTER_SECRET) and the list of nodes (ROLLCALL_JOIN) come from the
# environment. The id of a node is the name of its machine, by which it finds itself in that list.
http: 0.0.0.0:7070
raft: 0.0.0.0:7071
data: /var/lib/rollcall
# 2 GiB, for nodes with 2 GiB of memory. They hold up to 512 MiB of keys; the rest is for etcd's
# history and for a restore. Raise it together with the memory.
etcdQuotaBytes: 2147483648

# For the clients of Nacos 2 and later. They add 1000 to the port that they are given.
# nacosGrpc: 0.0.0.0:8070

# The node reads these files again when they change.
access: /etc/rollcall/access.yaml
tlsCert: /etc/rollcall/tls.crt
tlsKey: /etc/rollcall/tls.key
# Identifies clients by their certificates too.
# tlsClientCa: /etc/rollcall/ca.crt

# After SIGTERM, /readyz fails, and the node serves on until load balancers have noticed. The stop
# then takes up to 10 s more, and the unit, Compose and Kubernetes wait for 30 s.
stopDelay: 10s

# The backups of one week. Under systemd, another folder must be in ReadWritePaths= of the unit.
backupDir: /var/backups/rollcall
backupEvery: 6h
backupKeep: 28
