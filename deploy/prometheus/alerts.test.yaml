# "promtool test rules alerts.test.yaml". Each alert has a case in which it fires, and a similar
# one in which it does not.
rule_files: [alerts.yaml]
tests:
  - name: RollcallDown fires
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '0x60'
      - series: up{job="rollcall", instance="n2"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall }
            exp_annotations:
              summary: Prometheus reaches no node of Rollcall.
              description: The page "Targets" of Prometheus shows the reason. Check the nodes, the certificate and the token.

  - name: RollcallDown is quiet
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '0x60'
      - series: up{job="rollcall", instance="n2"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDown

  - name: RollcallNodeDown fires
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: Prometheus does not reach n1.
              description: Check that the node runs and that its port is open to Prometheus, or correct the target.

  - name: RollcallNodeDown is quiet
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '1x25 0x3 1x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeDown

  - name: RollcallNodeLost fires
    interval: 1m
    input_series:
      - series: rollcall_members{job="rollcall", instance="n1"}
        values: '3x60'
      - series: rollcall_members_alive{job="rollcall", instance="n1"}
        values: '2x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeLost
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall }
            exp_annotations:
              summary: rollcall has a node whose heartbeats do not reach all other nodes.
              description: The node may be stopped, frozen or cut off. Run "rollcall doctor", which asks every member, and says whether to open a port, or to start or remove the node.

  - name: RollcallNodeLost is quiet
    interval: 1m
    input_series:
      - series: rollcall_members{job="rollcall", instance="n1"}
        values: '3x60'
      - series: rollcall_members_alive{job="rollcall", instance="n1"}
        values: '3x26 2x3'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeLost

  - name: RollcallQuorumLost fires
    interval: 1m
    input_series:
      - series: rollcall_catalog_broken{job="rollcall", instance="n1"}
        values: '1x60'
      - series: rollcall_catalog_broken{job="rollcall", instance="n2"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallQuorumLost
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall }
            exp_annotations:
              summary: No node of rollcall can write to the catalog.
              description: Keys, leases and locks fail; service discovery continues. Check that the nodes run and that their raft ports are open. "rollcall doctor" names the cause.

  - name: RollcallQuorumLost is quiet
    interval: 1m
    input_series:
      - series: rollcall_catalog_broken{job="rollcall", instance="n1"}
        values: '1x60'
      - series: rollcall_catalog_broken{job="rollcall", instance="n2"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallQuorumLost

  - name: RollcallCatalogUnavailable fires
    interval: 1m
    input_series:
      - series: rollcall_catalog_broken{job="rollcall", instance="n1"}
        values: '1x60'
      - series: rollcall_catalog_broken{job="rollcall", instance="n2"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogUnavailable
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 cannot write to the catalog, but other nodes can.
              description: Run "rollcall doctor" against this node.

  - name: RollcallCatalogUnavailable is quiet
    interval: 1m
    input_series:
      - series: rollcall_catalog_broken{job="rollcall", instance="n1"}
        values: '1x60'
      - series: rollcall_catalog_broken{job="rollcall", instance="n2"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogUnavailable

  - name: RollcallMemberDown fires
    interval: 1m
    input_series:
      - series: rollcall_member_running{job="rollcall", instance="n1"}
        values: '0x60'
      - series: rollcall_member_configured{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The etcd of n1 does not run.
              description: The node uses the other members, but one more failure may stop the catalog. "rollcall doctor" names the cause.

  - name: RollcallMemberDown is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_running{job="rollcall", instance="n1"}
        values: '0x60'
      - series: rollcall_member_configured{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberDown

  - name: RollcallNodeIsolated fires
    interval: 1m
    input_series:
      - series: rollcall_minority{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeIsolated
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 reaches fewer than half of the nodes.
              description: It serves the last known instances, and removes none for two hours. Check the other nodes and the network.

  - name: RollcallNodeIsolated is quiet
    interval: 1m
    input_series:
      - series: rollcall_minority{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeIsolated

  - name: RollcallPeerLags fires
    interval: 1m
    input_series:
      - series: rollcall_peer_lag_seconds{job="rollcall", instance="n1", peer="n2"}
        values: '20x60'
      - series: rollcall_peer_silence_seconds{job="rollcall", instance="n1", peer="n2"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPeerLags
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1, peer: n2 }
            exp_annotations:
              summary: n2 does not acknowledge the changes of n1.
              description: Check the load of that node, and the network.

  - name: RollcallPeerLags is quiet
    interval: 1m
    input_series:
      - series: rollcall_peer_lag_seconds{job="rollcall", instance="n1", peer="n2"}
        values: '20x60'
      - series: rollcall_peer_silence_seconds{job="rollcall", instance="n1", peer="n2"}
        values: '20x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPeerLags

  - name: RollcallZoneUnreachable fires
    interval: 1m
    input_series:
      - series: rollcall_zone_reachable{job="rollcall", instance="n1", zone="west"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallZoneUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, zone: west }
            exp_annotations:
              summary: rollcall receives no changes of the site west.
              description: It serves the last known instances of that site. Check its nodes and the network.

  - name: RollcallZoneUnreachable is quiet
    interval: 1m
    input_series:
      - series: rollcall_zone_reachable{job="rollcall", instance="n1", zone="west"}
        values: '0x60'
      - series: rollcall_zone_reachable{job="rollcall", instance="n2", zone="west"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallZoneUnreachable

  - name: RollcallMirrorStalled fires
    interval: 1m
    input_series:
      - series: rollcall_risks{job="rollcall", instance="n1", check="mirrors"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 2m
        alertname: RollcallMirrorStalled
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall }
            exp_annotations:
              summary: A mirror of rollcall has stopped or fails, so its copies may be outdated.
              description: Run "rollcall doctor", which names the mirror and its problem.

  - name: RollcallMirrorStalled is quiet
    interval: 1m
    input_series:
      - series: rollcall_risks{job="rollcall", instance="n1", check="mirrors"}
        values: '0x60'
      - series: rollcall_risks{job="rollcall", instance="n1", check="disk"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMirrorStalled

  - name: RollcallNodeStalled fires
    interval: 1m
    input_series:
      - series: rollcall_self_fences_total{job="rollcall", instance="n1"}
        values: '0x25 1x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeStalled
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 stalled for more than 5 seconds.
              description: Check its machine for swapping, pauses and limits of the CPU.

  - name: RollcallNodeStalled is quiet
    interval: 1m
    input_series:
      - series: rollcall_self_fences_total{job="rollcall", instance="n1"}
        values: '0x5 1x50'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallNodeStalled

  - name: RollcallProtectionActive fires
    interval: 1m
    input_series:
      - series: rollcall_protected_services{job="rollcall", instance="n1"}
        values: '2x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallProtectionActive
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall }
            exp_annotations:
              summary: rollcall keeps instances whose renewals are missing.
              description: Too many have missed their deadline at once, so clients may get dead addresses. "rollcall services" shows which are protected.

  - name: RollcallProtectionActive is quiet
    interval: 1m
    input_series:
      - series: rollcall_protected_services{job="rollcall", instance="n1"}
        values: '0x27 2x2'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallProtectionActive

  - name: RollcallShardsFail fires
    interval: 1m
    input_series:
      - series: rollcall_group_failing_shards{job="rollcall", instance="n1", group="fetchers"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallShardsFail
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, group: fetchers }
            exp_annotations:
              summary: Work of the group fetchers fails.
              description: '"rollcall group get GROUP" shows the errors.'

  - name: RollcallShardsFail is quiet
    interval: 1m
    input_series:
      - series: rollcall_group_failing_shards{job="rollcall", instance="n1", group="fetchers"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallShardsFail

  - name: RollcallFetchersMissing fires
    interval: 1m
    input_series:
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n1", group="sentinel-fetchers"}
        values: '3x60'
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n2", group="sentinel-fetchers"}
        values: '3x60'
    alert_rule_test:
      - eval_time: 6m
        alertname: RollcallFetchersMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, group: sentinel-fetchers }
            exp_annotations:
              summary: Sentinel machines of the group sentinel-fetchers have no fetcher.
              description: Their metrics are not stored, so charts show too few calls. Start "rollcall sentinel fetch"; "rollcall group get GROUP" shows the fetchers. If you no longer need them, delete the group.

  - name: RollcallFetchersMissing is quiet
    interval: 1m
    input_series:
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n1", group="sentinel-fetchers"}
        values: '0x60'
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n2", group="sentinel-fetchers"}
        values: '3x60'
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n1", group="sentinel-fetchers-pay"}
        values: '0x26 3x3 0x30'
      - series: rollcall_group_unassigned_shards{job="rollcall", instance="n1", group="reports"}
        values: '3x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallFetchersMissing

  - name: RollcallCertificateExpiresSoon fires
    interval: 1m
    input_series:
      - series: rollcall_tls_certificate_expiry_timestamp_seconds{job="rollcall", instance="n1", file="tls-cert"}
        values: '864000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCertificateExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1, file: tls-cert }
            exp_annotations:
              summary: The certificate of tls-cert on n1 expires within 14 days.
              description: Replace the file; the node needs no restart.

  - name: RollcallCertificateExpiresSoon is quiet
    interval: 1m
    input_series:
      - series: rollcall_tls_certificate_expiry_timestamp_seconds{job="rollcall", instance="n1", file="tls-cert"}
        values: '1296000x60'
      - series: rollcall_tls_certificate_expiry_timestamp_seconds{job="rollcall", instance="n2", file="tls-cert"}
        values: '86400x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCertificateExpiresSoon

  - name: RollcallTokenExpiresSoon fires
    interval: 1m
    input_series:
      - series: rollcall_token_expiry_timestamp_seconds{job="rollcall", instance="n1", principal="pay"}
        values: '864000x60'
      - series: rollcall_token_expiry_timestamp_seconds{job="rollcall", instance="n2", principal="pay"}
        values: '864000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallTokenExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, principal: pay }
            exp_annotations:
              summary: A token of pay expires within 14 days, or has expired.
              description: Replace it, and remove it when "rollcall access tokens" shows no more use.

  - name: RollcallTokenExpiresSoon is quiet
    interval: 1m
    input_series:
      - series: rollcall_token_expiry_timestamp_seconds{job="rollcall", instance="n1", principal="pay"}
        values: '1296000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallTokenExpiresSoon

  - name: RollcallCertificateExpires fires
    interval: 1m
    input_series:
      - series: rollcall_tls_certificate_expiry_timestamp_seconds{job="rollcall", instance="n1", file="tls-cert"}
        values: '86400x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCertificateExpires
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1, file: tls-cert }
            exp_annotations:
              summary: The certificate of tls-cert on n1 expires within two days, or has expired.
              description: Replace the file; the node needs no restart.

  - name: RollcallCertificateExpires is quiet
    interval: 1m
    input_series:
      - series: rollcall_tls_certificate_expiry_timestamp_seconds{job="rollcall", instance="n1", file="tls-cert"}
        values: '864000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCertificateExpires

  - name: RollcallFileUnusable fires
    interval: 1m
    input_series:
      - series: rollcall_file_problems{job="rollcall", instance="n1", file="access"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallFileUnusable
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1, file: access }
            exp_annotations:
              summary: n1 cannot use its access file.
              description: The node uses the last good version, so revoked tokens may still work, and it could not start again. Its log names the problem.

  - name: RollcallFileUnusable is quiet
    interval: 1m
    input_series:
      - series: rollcall_file_problems{job="rollcall", instance="n1", file="tls"}
        values: '0x28 1x1'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallFileUnusable

  - name: RollcallChecksImpaired fires
    interval: 1m
    input_series:
      - series: rollcall_checker_faults_total{job="rollcall", instance="n1", cause="resolver"}
        values: '0+6x60'
      - series: rollcall_checks_total{job="rollcall", instance="n1", outcome="skipped"}
        values: '0+6x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallChecksImpaired
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 cannot run all of its health checks.
              description: Its resolver fails, or it lacks sockets, so the status of persistent instances may be outdated. Its log names the cause.

  - name: RollcallChecksImpaired is quiet
    interval: 1m
    input_series:
      - series: rollcall_checker_faults_total{job="rollcall", instance="n1", cause="resolver"}
        values: '0x25 6x10'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallChecksImpaired

  - name: RollcallBackupOld fires
    interval: 1m
    input_series:
      - series: rollcall_backup_last_success_timestamp_seconds{job="rollcall", instance="n1"}
        values: '60x60'
      - series: rollcall_backup_interval_seconds{job="rollcall", instance="n1"}
        values: '300x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 has no backup from its last two intervals.
              description: Its log names the reason. Check the space and the permissions of --backup-dir.

  - name: RollcallBackupOld is quiet
    interval: 1m
    input_series:
      - series: rollcall_backup_last_success_timestamp_seconds{job="rollcall", instance="n1"}
        values: '0+60x60'
      - series: rollcall_backup_interval_seconds{job="rollcall", instance="n1"}
        values: '300x60'
      - series: rollcall_backup_last_success_timestamp_seconds{job="rollcall", instance="n2"}
        values: '0x60'
      - series: rollcall_backup_interval_seconds{job="rollcall", instance="n2"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallBackupOld

  - name: RollcallBackupFails fires
    interval: 1m
    input_series:
      - series: rollcall_backup_failures_total{job="rollcall", instance="n1"}
        values: '0x5 1x50'
      - series: rollcall_backup_last_success_timestamp_seconds{job="rollcall", instance="n1"}
        values: '0x60'
      - series: rollcall_backup_interval_seconds{job="rollcall", instance="n1"}
        values: '300x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallBackupFails
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The backup of n1 has failed.
              description: Its log names the reason.

  - name: RollcallBackupFails is quiet
    interval: 1m
    input_series:
      - series: rollcall_backup_failures_total{job="rollcall", instance="n1"}
        values: '0x5 1x50'
      - series: rollcall_backup_last_success_timestamp_seconds{job="rollcall", instance="n1"}
        values: '0+60x60'
      - series: rollcall_backup_interval_seconds{job="rollcall", instance="n1"}
        values: '300x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallBackupFails

  - name: RollcallRequestsRefused fires
    interval: 1m
    input_series:
      - series: rollcall_access_refusals_total{job="rollcall", instance="n1"}
        values: '0+12x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallRequestsRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall }
            exp_annotations:
              summary: rollcall keeps refusing requests.
              description: A client has a wrong token or lacks a right. The audit log names its address and its principal.

  - name: RollcallRequestsRefused is quiet
    interval: 1m
    input_series:
      - series: rollcall_access_refusals_total{job="rollcall", instance="n1"}
        values: '0x27 500x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallRequestsRefused

  - name: RollcallPrincipalFills fires
    interval: 1m
    input_series:
      - series: rollcall_principal_use{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '95x60'
      - series: rollcall_principal_limit{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPrincipalFills
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, principal: pay, limit: instances }
            exp_annotations:
              summary: pay uses more than 90 % of its limit instances.
              description: Ask its team to remove what it does not need, or raise the limit in the access file.

  - name: RollcallPrincipalFills is quiet
    interval: 1m
    input_series:
      - series: rollcall_principal_use{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '85x60'
      - series: rollcall_principal_limit{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPrincipalFills

  - name: RollcallPrincipalLimited fires
    interval: 1m
    input_series:
      - series: rollcall_principal_refusals_total{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '0+2x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPrincipalLimited
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, principal: pay, limit: instances }
            exp_annotations:
              summary: The limit instances keeps refusing pay.
              description: The log names the address of the client. Stop a program that runs in a loop, or raise the limit in the access file.

  - name: RollcallPrincipalLimited is quiet
    interval: 1m
    input_series:
      - series: rollcall_principal_refusals_total{job="rollcall", instance="n1", principal="pay", limit="instances"}
        values: '0x27 500x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPrincipalLimited

  - name: RollcallPeersRefused fires
    interval: 1m
    input_series:
      - series: rollcall_peer_refusals_total{job="rollcall", instance="n1", reason="wrong_secret"}
        values: '0+30x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPeersRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1, reason: wrong_secret }
            exp_annotations:
              summary: n1 keeps refusing another node (wrong_secret).
              description: Its log has the address. Check the cluster secret, the id and the release of that node.

  - name: RollcallPeersRefused is quiet
    interval: 1m
    input_series:
      - series: rollcall_peer_refusals_total{job="rollcall", instance="n1", reason="wrong_secret"}
        values: '0x27 1x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallPeersRefused

  - name: RollcallAuditIncomplete fires
    interval: 1m
    input_series:
      - series: rollcall_audit_dropped_total{job="rollcall", instance="n1"}
        values: '0x25 9x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallAuditIncomplete
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: Lines are missing in the audit log of n1.
              description: Check the space, the speed and the permissions of its disk.

  - name: RollcallAuditIncomplete is quiet
    interval: 1m
    input_series:
      - series: rollcall_audit_dropped_total{job="rollcall", instance="n1"}
        values: '9x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallAuditIncomplete

  - name: RollcallDiskFills fires
    interval: 1m
    input_series:
      - series: rollcall_disk_free_bytes{job="rollcall", instance="n1"}
        values: '2000000000x60'
      - series: rollcall_disk_size_bytes{job="rollcall", instance="n1"}
        values: '20000000000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDiskFills
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: Less than 15 % of the data disk of n1 is free.
              description: Free some space, or enlarge the disk.

  - name: RollcallDiskFills is quiet
    interval: 1m
    input_series:
      - series: rollcall_disk_free_bytes{job="rollcall", instance="n1"}
        values: '4000000000x60'
      - series: rollcall_disk_size_bytes{job="rollcall", instance="n1"}
        values: '20000000000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDiskFills

  - name: RollcallDiskFull fires
    interval: 1m
    input_series:
      - series: rollcall_disk_free_bytes{job="rollcall", instance="n1"}
        values: '100000000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1 }
            exp_annotations:
              summary: Less than 512 MiB of the data disk of n1 are free.
              description: The member of the catalog stops when the disk is full. Free some space, or enlarge the disk.

  - name: RollcallDiskFull is quiet
    interval: 1m
    input_series:
      - series: rollcall_disk_free_bytes{job="rollcall", instance="n1"}
        values: '2000000000x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDiskFull

  - name: RollcallMemoryFills fires
    interval: 1m
    input_series:
      - series: rollcall_memory_stored_bytes{job="rollcall", instance="n1"}
        values: '41x60'
      - series: rollcall_memory_live_bytes{job="rollcall", instance="n1"}
        values: '45x60'
      - series: rollcall_memory_limit_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemoryFills
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 uses more than 40 % of its memory limit.
              description: From 50 % on, the cluster refuses new keys. Look for a leak, or give the nodes more memory.

  - name: RollcallMemoryFills fires for a node of 0.5.0
    interval: 1m
    input_series:
      - series: rollcall_memory_live_bytes{job="rollcall", instance="n1"}
        values: '41x60'
      - series: rollcall_memory_limit_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemoryFills
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: n1 uses more than 40 % of its memory limit.
              description: From 50 % on, the cluster refuses new keys. Look for a leak, or give the nodes more memory.

  - name: RollcallMemoryFills is quiet
    interval: 1m
    input_series:
      - series: rollcall_memory_stored_bytes{job="rollcall", instance="n1"}
        values: '39x60'
      - series: rollcall_memory_live_bytes{job="rollcall", instance="n1"}
        values: '80x60'
      - series: rollcall_memory_limit_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemoryFills

  - name: RollcallMemberMemoryHigh fires
    interval: 1m
    input_series:
      - series: rollcall_member_memory_bytes{job="rollcall", instance="n1"}
        values: '130x60'
      - series: rollcall_member_memory_limit_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberMemoryHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The etcd of n1 uses more than its share of the memory.
              description: The container or machine may run out of memory. Give it more, or make programs write smaller values or less often.

  - name: RollcallMemberMemoryHigh is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_memory_bytes{job="rollcall", instance="n1"}
        values: '120x60'
      - series: rollcall_member_memory_limit_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberMemoryHigh

  - name: RollcallMemoryFull fires
    interval: 1m
    input_series:
      - series: rollcall_memory_full{job="rollcall", instance="n1", growth="data"}
        values: '1x60'
      - series: rollcall_memory_full{job="rollcall", instance="n2", growth="data"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemoryFull
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, growth: data }
            exp_annotations:
              summary: rollcall refuses new data for lack of memory.
              description: Run "rollcall doctor", which names the node, and says what fills it and what helps.

  - name: RollcallMemoryFull is quiet
    interval: 1m
    input_series:
      - series: rollcall_memory_full{job="rollcall", instance="n1", growth="data"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemoryFull

  - name: RollcallCatalogFills fires
    interval: 1m
    input_series:
      - series: rollcall_member_database_bytes{job="rollcall", instance="n1"}
        values: '90x60'
      - series: rollcall_member_quota_bytes{job="rollcall", instance="n1"}
        values: '100x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogFills
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The database of n1 uses more than 80 % of its quota.
              description: 'Delete keys, or rewrite them less often: the database keeps an hour of history.'

  - name: RollcallCatalogFills is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_database_bytes{job="rollcall", instance="n1"}
        values: '0x60'
      - series: rollcall_member_quota_bytes{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogFills

  - name: RollcallMemberDamaged fires
    interval: 1m
    input_series:
      - series: rollcall_member_damaged{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberDamaged
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The database of the member on n1 is damaged.
              description: The node has stopped its member, and uses the others. Check its disk, and that the other nodes accept writes. Then stop the node, move the folder "member" out of its data folder, and start the node.

  - name: RollcallMemberDamaged is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_damaged{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMemberDamaged

  - name: RollcallMembersDiffer fires
    interval: 1m
    input_series:
      - series: rollcall_member_disputed{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMembersDiffer
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1 }
            exp_annotations:
              summary: The database of the member on n1 differs from another member.
              description: No majority shows which is damaged, so reads and backups may be wrong. Start all stopped members, and open their raft ports. If the alert stays, "rollcall doctor" says what to do.

  - name: RollcallMembersDiffer is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_disputed{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallMembersDiffer

  - name: RollcallCatalogAlarm fires
    interval: 1m
    input_series:
      - series: rollcall_member_alarms{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogAlarm
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall }
            exp_annotations:
              summary: The database of rollcall is full.
              description: Writes fail. "rollcall doctor" says what to do.

  - name: RollcallCatalogAlarm is quiet
    interval: 1m
    input_series:
      - series: rollcall_member_alarms{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallCatalogAlarm

  - name: RollcallAuditIncomplete fires after a restart that has lost lines
    interval: 1m
    input_series:
      - series: rollcall_audit_dropped_total{job="rollcall", instance="n1"}
        values: '0x22 stale _ _ 46x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallAuditIncomplete
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1 }
            exp_annotations:
              summary: Lines are missing in the audit log of n1.
              description: Check the space, the speed and the permissions of its disk.

  - name: RollcallRisk fires
    interval: 1m
    input_series:
      - series: rollcall_risks{job="rollcall", instance="n1", check="access"}
        values: '1x60'
      - series: rollcall_risks{job="rollcall", instance="n1", check="disk"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallRisk
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall, instance: n1, check: access }
            exp_annotations:
              summary: The check "access" finds a risk on n1.
              description: Run "rollcall doctor" against this node. It prints each risk with its remedy.

  - name: RollcallRisk is quiet
    interval: 1m
    input_series:
      - series: rollcall_risks{job="rollcall", instance="n1", check="versions"}
        values: '0x20 1x10 0x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallRisk

  - name: RollcallDataLost fires
    interval: 1m
    input_series:
      - series: rollcall_backup_lost_records{job="rollcall", instance="n1", file="/backups/a.ndjson"}
        values: '1204x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDataLost
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: n1, file: /backups/a.ndjson }
            exp_annotations:
              summary: rollcall has lost its catalog. The last backup with data is /backups/a.ndjson.
              description: First check that the nodes use the right data folders, since the data may still be there. Otherwise restore this file of n1 with "rollcall restore", not the newest one. If the loss is intended, move it and the older backups out of the folder.

  - name: RollcallDataLost is quiet
    interval: 1m
    input_series:
      - series: rollcall_backup_lost_records{job="rollcall", instance="n1", file="/backups/a.ndjson"}
        values: '1204x27 stale'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDataLost

  - name: RollcallServiceDown fires once for three nodes, of which one has the consumer, and ends
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '4x59 0x19 4x20'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '4x59 0x19 4x20'
      - series: rollcall_service_instances{job="rollcall-services", instance="n3", env="prod", service="web", state="up"}
        values: '4x59 0x19 4x20'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n2", env="prod", service="web"}
        values: '0x100'
    alert_rule_test:
      - eval_time: 63m
        alertname: RollcallServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has no instance up.
              description: '"rollcall explain SERVICE" says why, and "rollcall consumers SERVICE" who is affected.'
      - eval_time: 75m
        alertname: RollcallServiceHalved
      - eval_time: 81m
        alertname: RollcallServiceDown

  - name: RollcallServiceDown fires through a restart that loses the consumers
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x9 0x9 stale _x2 0x60'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x19 stale'
    alert_rule_test:
      - eval_time: 22m
        alertname: RollcallServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has no instance up.
              description: '"rollcall explain SERVICE" says why, and "rollcall consumers SERVICE" who is affected.'
      - eval_time: 40m
        alertname: RollcallServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has no instance up.
              description: '"rollcall explain SERVICE" says why, and "rollcall consumers SERVICE" who is affected.'
      - eval_time: 82m
        alertname: RollcallServiceDown

  - name: RollcallServiceDown fires although a stopped node has last counted instances
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x9 stale'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '2x9 0x20'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x9 stale'
    alert_rule_test:
      - eval_time: 13m
        alertname: RollcallServiceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has no instance up.
              description: '"rollcall explain SERVICE" says why, and "rollcall consumers SERVICE" who is affected.'

  - name: RollcallServiceDown is quiet while the only instance is replaced
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '1x9 0 0 1x20'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 11m
        alertname: RollcallServiceDown
      - eval_time: 12m
        alertname: RollcallServiceDown

  - name: RollcallServiceDown is quiet without a consumer
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x9 0x30'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '2x9 0x30'
      - series: rollcall_service_instances{job="rollcall-services", instance="n3", env="prod", service="web", state="up"}
        values: '2x9 0x30'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallServiceDown

  - name: RollcallServiceDown is quiet an hour after the last use
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x69 0x30'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0+60x100'
    alert_rule_test:
      - eval_time: 75m
        alertname: RollcallServiceDown

  - name: RollcallServiceDown is quiet while one node starts, and counts nothing or too little
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x9 stale _ 0x3 2x20'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '2x40'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 15m
        alertname: RollcallServiceDown

  - name: RollcallServiceHalved fires once for three nodes, until the number is usual
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '10x69 5x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '10x69 5x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n3", env="prod", service="web", state="up"}
        values: '10x69 5x60'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 79m
        alertname: RollcallServiceHalved
      - eval_time: 81m
        alertname: RollcallServiceHalved
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has lost at least half of its instances.
              description: '"rollcall explain SERVICE --since 1h" says why. If the new number is intended, the alert ends within 30 minutes.'
      - eval_time: 105m
        alertname: RollcallServiceHalved
        exp_alerts:
          - exp_labels: { severity: warning, job: rollcall-services, env: prod, service: web }
            exp_annotations:
              summary: web in prod is in use, and has lost at least half of its instances.
              description: '"rollcall explain SERVICE --since 1h" says why. If the new number is intended, the alert ends within 30 minutes.'
      - eval_time: 81m
        alertname: RollcallServiceDown
      - eval_time: 112m
        alertname: RollcallServiceHalved

  - name: RollcallServiceHalved is quiet for less than half
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '10x69 6x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '10x69 6x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n3", env="prod", service="web", state="up"}
        values: '10x69 6x60'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 85m
        alertname: RollcallServiceHalved

  - name: RollcallServiceHalved is quiet while two instances are replaced in turn
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '2x69 1x7 2x30'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 77m
        alertname: RollcallServiceHalved
      - eval_time: 81m
        alertname: RollcallServiceHalved

  - name: RollcallServiceHalved is quiet after a deployment that doubled the instances
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '4x69 8x19 4x60'
      - series: rollcall_service_idle_seconds{job="rollcall-services", instance="n1", env="prod", service="web"}
        values: '0x150'
    alert_rule_test:
      - eval_time: 102m
        alertname: RollcallServiceHalved
      - eval_time: 115m
        alertname: RollcallServiceHalved

  - name: RollcallServiceHalved is quiet without a consumer
    interval: 1m
    input_series:
      - series: rollcall_service_instances{job="rollcall-services", instance="n1", env="prod", service="web", state="up"}
        values: '10x69 5x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n2", env="prod", service="web", state="up"}
        values: '10x69 5x60'
      - series: rollcall_service_instances{job="rollcall-services", instance="n3", env="prod", service="web", state="up"}
        values: '10x69 5x60'
    alert_rule_test:
      - eval_time: 85m
        alertname: RollcallServiceHalved

  - name: RollcallDown fires for the job of services if only its scrapes fail
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '1x60'
      - series: up{job="rollcall-services", instance="n1"}
        values: '0x60'
      - series: rollcall_minority{job="rollcall", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall-services }
            exp_annotations:
              summary: Prometheus reaches no node of Rollcall.
              description: The page "Targets" of Prometheus shows the reason. Check the nodes, the certificate and the token.
      - eval_time: 30m
        alertname: RollcallNodeDown

  - name: RollcallDown fires once if both jobs fail
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '0x60'
      - series: up{job="rollcall-services", instance="n1"}
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall }
            exp_annotations:
              summary: Prometheus reaches no node of Rollcall.
              description: The page "Targets" of Prometheus shows the reason. Check the nodes, the certificate and the token.

  - name: RollcallDown is quiet for an isolated node, which gives no counts
    interval: 1m
    input_series:
      - series: up{job="rollcall", instance="n1"}
        values: '1x60'
      - series: up{job="rollcall-services", instance="n1"}
        values: '0x60'
      - series: rollcall_minority{job="rollcall", instance="n1"}
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: RollcallDown
