{{- if .Values.nodes.enabled }}
{{- $name := include "rollcall.name" . }}
{{- $selector := include "rollcall.nodeSelector" . }}
{{- $replicas := int .Values.replicas }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}

{{- /* A member whose pod is gone keeps its vote, so fewer pods can cost the majority. */}}
{{- $running := dig "spec" "replicas" 0 $set | int }}
{{- if and (gt $running $replicas) (ne $running (int .Values.shrinkFrom)) }}
{{- fail (printf "%d nodes run, but replicas is %d. Set replicas=%d to keep them. To shrink the cluster, first remove the surplus members, and then set shrinkFrom=%d." $running $replicas $running $running) }}
{{- end }}

{{- $pod := include "rollcall.nodePod" . }}
{{- $podMetadata := include "rollcall.podMetadata" (list . $selector) | fromYaml }}
{{- $hash := list $podMetadata (fromYaml $pod) | toJson | sha256sum | trunc 16 }}
{{- include "rollcall.checkRollout" (dict "root" . "set" $set "hash" $hash) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rollcall.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $selector }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "rollcall.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}-nodes
  # ROLLCALL_JOIN has one entry for each.
  replicas: {{ $replicas }}
  # A new catalog needs all nodes, and an existing one needs most of them.
  podManagementPolicy: Parallel
  {{- /* No updateStrategy: an operator sets it to OnDelete during a repair, and an upgrade must keep that. */}}
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      {{- dict "annotations" (dict "rollcall/template-hash" $hash) | mergeOverwrite $podMetadata | toYaml | nindent 6 }}
    spec:
      {{- $pod | nindent 6 }}
  # Kubernetes refuses every change of these, also of their labels.
  volumeClaimTemplates:
    {{- range $claim := list "data" "backups" }}
    {{- $storage := get $.Values.storage $claim }}
    - metadata: { name: {{ $claim }} }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ $storage.size }} }
    {{- end }}
{{- end }}
