{{/*
Gives rules to the account of a part. Takes a dict with root, part, purpose, rules and namespace;
without a namespace, the rules hold in the whole cluster. The name has the namespace of the release,
since releases of other namespaces may have the same name.
*/}}
{{- define "rollcall.rights" -}}
{{- $account := printf "%s-%s" (include "rollcall.name" .root) .part -}}
{{- $name := printf "%s:%s:%s" .root.Release.Namespace $account .purpose -}}
{{- $kind := ternary "ClusterRole" "Role" (empty .namespace) -}}
{{- $metadata := dict "name" $name "labels" (include "rollcall.nodeSelector" .root | fromYaml) -}}
{{- with .namespace }}{{ $_ := set $metadata "namespace" . }}{{ end -}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ quote $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .root.Release.Namespace }} }
{{- end -}}
