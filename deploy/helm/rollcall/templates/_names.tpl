{{/*
The name of the StatefulSet, and the start of all other names. A release may have a name that a
Service cannot have, or one so long that the StatefulSet cannot label its pods. A hash then keeps
two shortened names apart.
*/}}
{{- define "rollcall.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-rollcall") (contains "rollcall" .Release.Name) -}}
{{- if regexMatch "^[a-z][-a-z0-9]{0,45}$" $name -}}
{{- $name -}}
{{- else -}}
rollcall-{{ .Release.Name | replace "." "-" | trunc 28 | trimAll "-" }}-{{ sha256sum .Release.Name | trunc 8 }}
{{- end -}}
{{- end -}}

{{/*
Selects the nodes. Kubernetes cannot change the selector of a StatefulSet, and existing ones have
only this label, so its value has to tell releases apart.
*/}}
{{- define "rollcall.nodeSelector" -}}
{ app.kubernetes.io/name: {{ include "rollcall.name" . }} }
{{- end -}}

{{/*
Selects the pods of another part; takes (list $ PART). No node has such a name, since it lacks
"rollcall".
*/}}
{{- define "rollcall.partSelector" -}}
{ app.kubernetes.io/name: {{ last . }}, app.kubernetes.io/part-of: {{ include "rollcall.name" (first .) }} }
{{- end -}}

{{/* The metadata of an object in the namespace of the release; takes (list $ SUFFIX [LABELS]). */}}
{{- define "rollcall.metadata" -}}
{{- $root := first . -}}
{{- $name := include "rollcall.name" $root -}}
name: {{ $name }}{{ index . 1 }}
namespace: {{ quote $root.Release.Namespace }}
labels:
  {{- $labels := dict "app.kubernetes.io/name" $name -}}
  {{- range slice . 2 }}{{ $labels = merge $labels (default dict .) }}{{ end }}
  {{- toYaml $labels | nindent 2 }}
{{- end -}}

{{/* The name of the Service for clients. The certificate of the nodes must have it. */}}
{{- define "rollcall.host" -}}
{{ include "rollcall.name" . }}.{{ .Release.Namespace }}.svc
{{- end -}}
