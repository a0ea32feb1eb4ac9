{{- define "rollcall.serviceRules" -}}
- { apiGroups: [''], resources: [services], verbs: [{{ . }}] }
- { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [{{ . }}] }
{{- end }}

{{- define "rollcall.readRules" -}}
{{ include "rollcall.serviceRules" "list, watch" }}
{{- if . }}
- { apiGroups: [''], resources: [namespaces], resourceNames: [{{ quote . }}], verbs: [get] }
{{- else }}
- { apiGroups: [''], resources: [namespaces], verbs: [list, watch] }
{{- end }}
{{- end }}

{{- if .Values.mirror.enabled }}
{{- $mirror := .Values.mirror }}
{{- $account := dict "root" . "part" "mirror" }}

{{- range $namespace := default (list "") $mirror.namespaces }}
{{- $rules := include "rollcall.readRules" $namespace | fromYamlArray }}
{{ include "rollcall.rights" (merge (dict "purpose" "read" "namespace" $namespace "rules" $rules) $account) }}
{{- end }}

{{- if $mirror.nodePorts }}
{{- $rules := fromYamlArray "[{ apiGroups: [''], resources: [nodes], verbs: [list, watch] }]" }}
{{ include "rollcall.rights" (merge (dict "purpose" "nodes" "rules" $rules) $account) }}
{{- end }}

{{- with $mirror.into }}
{{- $rules := include "rollcall.serviceRules" "list, watch, create, update, delete" | fromYamlArray }}
{{ include "rollcall.rights" (merge (dict "purpose" "export" "namespace" . "rules" $rules) $account) }}
{{- end }}
{{- end }}
