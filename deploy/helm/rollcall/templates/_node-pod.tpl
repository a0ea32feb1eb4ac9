{{/* The spec of the pod of a node. */}}
{{- define "rollcall.nodePod" -}}
{{- $name := include "rollcall.name" . }}
{{- $selector := include "rollcall.nodeSelector" . }}
{{- $join := list }}
{{- range until (int .Values.replicas) }}
{{- $join = append $join (printf "%s-%d.%s-nodes.$(NAMESPACE).svc:7070" $name . $name) }}
{{- end }}
{{- $env := dict "ROLLCALL_JOIN" (join "," $join) }}
{{- with (default dict .Values.link).peers }}{{ $_ := set $env "ROLLCALL_PEERS" (join "," .) }}{{ end }}
{{- if .Values.dns.enabled }}{{ $_ := set $env "ROLLCALL_DNS" "0.0.0.0:8600" }}{{ end }}
{{- if .Values.nacos.enabled }}{{ $_ := set $env "ROLLCALL_NACOS_GRPC" "0.0.0.0:8070" }}{{ end }}
{{- range $key, $value := .Values.env }}
{{- /* "toString" would write a large number with an exponent. */}}
{{- $_ := set $env $key (ternary $value (toJson $value) (kindIs "string" $value)) }}
{{- end -}}
automountServiceAccountToken: false
{{- include "rollcall.pod" . | nindent 0 }}
# More than stopDelay and 10 s.
terminationGracePeriodSeconds: 30
# A volume stays in the zone of its first pod.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{ $selector }}
affinity:
  podAntiAffinity:
    # Two nodes on one machine would take the majority with them.
    {{- if eq .Values.antiAffinity "preferred" }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{ $selector }}
    {{- else }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{ $selector }}
    {{- end }}
containers:
  - {{ include "rollcall.container" . | indent 4 | trim }}
    args: [server, --config, /etc/rollcall/rollcall.yaml]
    env:
      - name: NAMESPACE
        valueFrom:
          fieldRef: { fieldPath: metadata.namespace }
      {{- range $key, $value := $env }}
      - name: {{ quote $key }}
        value: {{ quote $value }}
      {{- end }}
    envFrom:
      - secretRef: { name: {{ quote .Values.existing.clusterSecret }} }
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
      {{- toYaml .Values.resources | nindent 6 }}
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
        - configMap: { name: {{ quote .Values.existing.configMap }} }
        - secret: { name: {{ quote .Values.existing.tlsSecret }} }
  - name: tmp
    emptyDir: { medium: Memory, sizeLimit: 64Mi }
{{- end -}}
