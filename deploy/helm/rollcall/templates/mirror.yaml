{{- if .Values.mirror.enabled }}
{{- $mirror := .Values.mirror }}
{{- $selector := include "rollcall.partSelector" (list . "mirror") }}
{{- $cluster := required "Set mirror.name to a name for this Kubernetes cluster. Two clusters must not share it." $mirror.name }}
{{- if ne (empty $mirror.export) (empty $mirror.into) }}
{{- fail "Set both mirror.export and mirror.into, or neither." }}
{{- end }}
{{- $args := list "mirror" "kubernetes" (print "--name=" $cluster) }}
{{- /* The image of an earlier release would refuse the option. */}}
{{- $hasReadyFile := not (regexMatch "^v?0\\.[0-5]\\." .Values.image.tag) }}
{{- if $hasReadyFile }}{{ $args = append $args "--ready-file=/run/rollcall/ready" }}{{ end }}
{{- with $mirror.namespaces }}{{ $args = append $args (print "--namespace=" (join "," .)) }}{{ end }}
{{- with $mirror.export }}{{ $args = concat $args (list (print "--export=" (join "," .)) (print "--into=" $mirror.into)) }}{{ end }}
{{- $args = concat $args (default list $mirror.args) -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rollcall.metadata" (list . "-mirror") | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rollcall.metadata" (list . "-mirror") | nindent 2 }}
spec:
  # All replicas work at once, and write the same copies.
  replicas: {{ int $mirror.replicas }}
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      {{- include "rollcall.podMetadata" (list . $selector) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "rollcall.name" . }}-mirror
      # Kubernetes waits five minutes before it replaces the pods of a lost machine. By then, the
      # copies of a single mirror would have lapsed.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ $selector }}
      {{- include "rollcall.commandPod" (dict "root" . "args" $args "resources" $mirror.resources "tokenSecret" $mirror.tokenSecret "hasReadyFile" $hasReadyFile) | nindent 6 }}
{{- end }}
