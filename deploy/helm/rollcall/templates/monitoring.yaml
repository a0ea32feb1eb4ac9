{{- if .Values.serviceMonitor.enabled }}
{{- if not .Values.nodes.enabled }}
{{- fail "serviceMonitor.enabled needs nodes.enabled. Scrape other nodes as in prometheus/scrape.yaml." }}
{{- end }}
{{- $name := include "rollcall.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "rollcall.metadata" (list . "" .Values.serviceMonitor.labels) | nindent 2 }}
spec:
  # Only the headless Service, which also has the nodes that are not ready.
  selector:
    matchLabels: { app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/component: nodes }
  endpoints:
    {{- range $job := list "nodes" "services" }}
    - port: https
      scheme: https
      path: {{ eq $job "nodes" | ternary "/metrics" "/metrics/services" }}
      interval: {{ eq $job "nodes" | ternary "15s" "30s" }}
      # The operator gives each target a label "service", which would replace that of the metrics.
      honorLabels: true
      authorization:
        credentials: { name: {{ quote $.Values.serviceMonitor.tokenSecret }}, key: token }
      tlsConfig:
        # Prometheus connects to the address of the pod, which the certificate lacks.
        serverName: {{ include "rollcall.host" $ }}
        ca:
          configMap: { name: {{ quote $.Values.existing.configMap }}, key: ca.crt }
      relabelings:
        # The alerts tell clusters apart by the job, and recognize a job by its start and its end.
        - { action: replace, targetLabel: job, replacement: rollcall/{{ $.Release.Namespace }}/{{ $name }}-{{ $job }} }
        # Unlike the address, this name survives a restart.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
          replacement: ${1}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc:7070
    {{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "rollcall.metadata" (list . "" .Values.prometheusRule.labels) | nindent 2 }}
spec:
  {{- /* Helm does not evaluate a file, so the templates of Prometheus stay as they are. */}}
  {{- .Files.Get "files/alerts.yaml" | nindent 2 }}
{{- end }}
