# "npm run chart" copies this file from deploy/prometheus. Change it there.
# Alerts for Rollcall. Each job of Prometheus is one cluster; see scrape.yaml.
groups:
  - name: rollcall
    interval: 15s
    rules:
      - alert: RollcallDown
        # A job for services counts only where the node is well, as when its token lacks a right.
        expr: |
          max by (job) (up{job=~"rollcall.*", job!~".*-services"}) == 0
          or max by (job) (up{job=~"rollcall.*-services"} and on (instance) rollcall_minority == 0) == 0
          or absent(up{job=~"rollcall.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Prometheus reaches no node of Rollcall.
          description: The page "Targets" of Prometheus shows the reason. Check the nodes, the certificate and the token.

      - alert: RollcallNodeDown
        expr: up{job=~"rollcall.*", job!~".*-services"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Prometheus does not reach {{ $labels.instance }}.
          description: Check that the node runs and that its port is open to Prometheus, or correct the target.

      # To accept risks, list their checks as for "rollcall doctor --ignore": check!~"tls|catalog".
      - alert: RollcallRisk
        expr: rollcall_risks{check!~""} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The check "{{ $labels.check }}" finds a risk on {{ $labels.instance }}.
          description: Run "rollcall doctor" against this node. It prints each risk with its remedy.

      - alert: RollcallNodeLost
        expr: max by (job) (rollcall_members - rollcall_members_alive) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} has a node whose heartbeats do not reach all other nodes.'
          description: The node may be stopped, frozen or cut off. Run "rollcall doctor", which asks every member, and says whether to open a port, or to start or remove the node.

      - alert: RollcallQuorumLost
        expr: min by (job) (rollcall_catalog_broken) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node of {{ $labels.job }} can write to the catalog.
          description: Keys, leases and locks fail; service discovery continues. Check that the nodes run and that their raft ports are open. "rollcall doctor" names the cause.

      - alert: RollcallCatalogUnavailable
        expr: rollcall_catalog_broken == 1 and on (job) min by (job) (rollcall_catalog_broken) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot write to the catalog, but other nodes can.'
          description: Run "rollcall doctor" against this node.

      - alert: RollcallMemberDown
        expr: rollcall_member_running == 0 and rollcall_member_configured == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The etcd of {{ $labels.instance }} does not run.
          description: The node uses the other members, but one more failure may stop the catalog. "rollcall doctor" names the cause.

      - alert: RollcallNodeIsolated
        expr: rollcall_minority == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} reaches fewer than half of the nodes.'
          description: It serves the last known instances, and removes none for two hours. Check the other nodes and the network.

      - alert: RollcallPeerLags
        expr: rollcall_peer_lag_seconds > 10 and rollcall_peer_silence_seconds < 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.peer }} does not acknowledge the changes of {{ $labels.instance }}.'
          description: Check the load of that node, and the network.

      - alert: RollcallZoneUnreachable
        expr: max by (job, zone) (rollcall_zone_reachable) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} receives no changes of the site {{ $labels.zone }}.'
          description: It serves the last known instances of that site. Check its nodes and the network.

      - alert: RollcallMirrorStalled
        expr: max by (job) (rollcall_risks{check="mirrors"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A mirror of {{ $labels.job }} has stopped or fails, so its copies may be outdated.
          description: Run "rollcall doctor", which names the mirror and its problem.

      - alert: RollcallNodeStalled
        expr: increase(rollcall_self_fences_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} stalled for more than 5 seconds.'
          description: Check its machine for swapping, pauses and limits of the CPU.

      - alert: RollcallProtectionActive
        expr: max by (job) (rollcall_protected_services) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} keeps instances whose renewals are missing.'
          description: Too many have missed their deadline at once, so clients may get dead addresses. "rollcall services" shows which are protected.

      - alert: RollcallShardsFail
        expr: max by (job, group) (rollcall_group_failing_shards) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Work of the group {{ $labels.group }} fails.
          description: '"rollcall group get GROUP" shows the errors.'

      # If the group of your fetchers has another name, add that name to the pattern.
      - alert: RollcallFetchersMissing
        # All nodes must agree, since a node that is cut off may have outdated assignments.
        expr: min by (job, group) (rollcall_group_unassigned_shards{group=~"sentinel-fetchers.*"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Sentinel machines of the group {{ $labels.group }} have no fetcher.
          description: Their metrics are not stored, so charts show too few calls. Start "rollcall sentinel fetch"; "rollcall group get GROUP" shows the fetchers. If you no longer need them, delete the group.

      - alert: RollcallCertificateExpiresSoon
        expr: rollcall_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400 >= 2 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.file }} on {{ $labels.instance }} expires within 14 days.
          description: Replace the file; the node needs no restart.

      - alert: RollcallCertificateExpires
        expr: rollcall_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.file }} on {{ $labels.instance }} expires within two days, or has expired.
          description: Replace the file; the node needs no restart.

      - alert: RollcallTokenExpiresSoon
        expr: min by (job, principal) (rollcall_token_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A token of {{ $labels.principal }} expires within 14 days, or has expired.
          description: Replace it, and remove it when "rollcall access tokens" shows no more use.

      - alert: RollcallFileUnusable
        expr: rollcall_file_problems == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot use its {{ $labels.file }} file.'
          description: The node uses the last good version, so revoked tokens may still work, and it could not start again. Its log names the problem.

      - alert: RollcallDataLost
        expr: rollcall_backup_lost_records > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} has lost its catalog. The last backup with data is {{ $labels.file }}.'
          description: First check that the nodes use the right data folders, since the data may still be there. Otherwise restore this file of {{ $labels.instance }} with "rollcall restore", not the newest one. If the loss is intended, move it and the older backups out of the folder.

      - alert: RollcallChecksImpaired
        expr: sum without (cause) (rate(rollcall_checker_faults_total[5m])) > 0 or sum without (outcome) (rate(rollcall_checks_total{outcome="skipped"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot run all of its health checks.'
          description: Its resolver fails, or it lacks sockets, so the status of persistent instances may be outdated. Its log names the cause.

      - alert: RollcallBackupOld
        expr: time() - rollcall_backup_last_success_timestamp_seconds > 2 * (rollcall_backup_interval_seconds > 0)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no backup from its last two intervals.'
          description: Its log names the reason. Check the space and the permissions of --backup-dir.

      - alert: RollcallBackupFails
        expr: increase(rollcall_backup_failures_total[1h]) > 0 and time() - rollcall_backup_last_success_timestamp_seconds > rollcall_backup_interval_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The backup of {{ $labels.instance }} has failed.
          description: Its log names the reason.

      - alert: RollcallRequestsRefused
        expr: sum by (job) (rate(rollcall_access_refusals_total[5m])) > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} keeps refusing requests.'
          description: A client has a wrong token or lacks a right. The audit log names its address and its principal.

      - alert: RollcallPrincipalFills
        expr: max by (job, principal, limit) (rollcall_principal_use{limit!="writesPerSecond"} / rollcall_principal_limit) > 0.9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.principal }} uses more than 90 % of its limit {{ $labels.limit }}.'
          description: Ask its team to remove what it does not need, or raise the limit in the access file.

      - alert: RollcallPrincipalLimited
        expr: sum by (job, principal, limit) (rate(rollcall_principal_refusals_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The limit {{ $labels.limit }} keeps refusing {{ $labels.principal }}.
          description: The log names the address of the client. Stop a program that runs in a loop, or raise the limit in the access file.

      - alert: RollcallPeersRefused
        expr: sum by (job, instance, reason) (rate(rollcall_peer_refusals_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} keeps refusing another node ({{ $labels.reason }}).'
          description: Its log has the address. Check the cluster secret, the id and the release of that node.

      - alert: RollcallAuditIncomplete
        # A restart sets the counter to the number of lines that it has lost.
        expr: increase(rollcall_audit_dropped_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Lines are missing in the audit log of {{ $labels.instance }}.
          description: Check the space, the speed and the permissions of its disk.

      - alert: RollcallDiskFills
        expr: rollcall_disk_free_bytes < 0.15 * rollcall_disk_size_bytes and rollcall_disk_free_bytes >= 2 ^ 29
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Less than 15 % of the data disk of {{ $labels.instance }} is free.
          description: Free some space, or enlarge the disk.

      - alert: RollcallDiskFull
        expr: rollcall_disk_free_bytes < 2 ^ 29
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Less than 512 MiB of the data disk of {{ $labels.instance }} are free.
          description: The member of the catalog stops when the disk is full. Free some space, or enlarge the disk.

      - alert: RollcallMemoryFills
        # Nodes of 0.5.0 lack the first metric, and compare the second one with their limit.
        expr: (rollcall_memory_stored_bytes or rollcall_memory_live_bytes) > 0.4 * rollcall_memory_limit_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses more than 40 % of its memory limit.'
          description: From 50 % on, the cluster refuses new keys. Look for a leak, or give the nodes more memory.

      - alert: RollcallMemoryFull
        expr: max by (job, growth) (rollcall_memory_full) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} refuses new {{ $labels.growth }} for lack of memory.'
          description: Run "rollcall doctor", which names the node, and says what fills it and what helps.

      - alert: RollcallMemberMemoryHigh
        expr: rollcall_member_memory_bytes > 1.25 * rollcall_member_memory_limit_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The etcd of {{ $labels.instance }} uses more than its share of the memory.
          description: The container or machine may run out of memory. Give it more, or make programs write smaller values or less often.

      - alert: RollcallCatalogFills
        expr: rollcall_member_database_bytes > 0.8 * rollcall_member_quota_bytes
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The database of {{ $labels.instance }} uses more than 80 % of its quota.
          description: 'Delete keys, or rewrite them less often: the database keeps an hour of history.'

      - alert: RollcallMemberDamaged
        expr: rollcall_member_damaged == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The database of the member on {{ $labels.instance }} is damaged.
          description: The node has stopped its member, and uses the others. Check its disk, and that the other nodes accept writes. Then stop the node, move the folder "member" out of its data folder, and start the node.

      - alert: RollcallMembersDiffer
        expr: rollcall_member_disputed == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The database of the member on {{ $labels.instance }} differs from another member.
          description: No majority shows which is damaged, so reads and backups may be wrong. Start all stopped members, and open their raft ports. If the alert stays, "rollcall doctor" says what to do.

      - alert: RollcallCatalogAlarm
        expr: max by (job) (rollcall_member_alarms) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The database of {{ $labels.job }} is full.
          description: Writes fail. "rollcall doctor" says what to do.

  # For the job that scrapes /metrics/services.
  - name: rollcall-services
    interval: 30s
    rules:
      # All nodes list the same instances. A node that may lack some gives no counts.
      - record: rollcall:service_instances_up:max
        expr: max by (job, env, service) (rollcall_service_instances{state="up"})

      # A node forgets its consumers when it restarts, so the alerts look back in this series.
      - record: rollcall:service_last_use_timestamp_seconds:max
        expr: time() - min by (job, env, service) (rollcall_service_idle_seconds)

      - alert: RollcallServiceDown
        # The last count holds for five minutes, so that the alert outlasts a restart of all nodes.
        expr: |
          last_over_time(rollcall:service_instances_up:max[5m]) == 0
          and time() - max_over_time(rollcall:service_last_use_timestamp_seconds:max[1h]) < 3600
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} in {{ $labels.env }} is in use, and has no instance up.'
          description: '"rollcall explain SERVICE" says why, and "rollcall consumers SERVICE" who is affected.'

      - alert: RollcallServiceHalved
        # The usual number is a median, which the additional instances of a deployment do not raise.
        expr: |
          (last_over_time(rollcall:service_instances_up:max[5m]) > 0)
            <= quantile_over_time(0.5, rollcall:service_instances_up:max[1h] offset 10m) / 2
          and time() - max_over_time(rollcall:service_last_use_timestamp_seconds:max[1h]) < 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} in {{ $labels.env }} is in use, and has lost at least half of its instances.'
          description: '"rollcall explain SERVICE --since 1h" says why. If the new number is intended, the alert ends within 30 minutes.'
