{{/* The program of the scaler. Its arguments are the path of a Deployment, and the number of replicas. */}}
{{- define "rollcall.scale" -}}
const { readFileSync } = require('node:fs')
const { request } = require('node:https')

const [path, replicas] = process.argv.slice(1)
const read = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, 'utf8')
const options = {
  host: process.env.KUBERNETES_SERVICE_HOST,
  port: process.env.KUBERNETES_SERVICE_PORT,
  ca: read('ca.crt'),
  method: 'PATCH',
  path: `${path}/scale`,
  headers: { authorization: `Bearer ${read('token')}`, 'content-type': 'application/merge-patch+json' },
}
request(options, (answer) => {
  if (answer.statusCode === 200) return answer.resume()
  process.exitCode = 1
  answer.pipe(process.stderr)
}).end(JSON.stringify({ spec: { replicas: Number(replicas) } }))
{{- end }}

{{- if .Values.fetchers.enabled }}
{{- $fetchers := .Values.fetchers }}
{{- $name := include "rollcall.name" . }}
{{- $store := required "Set fetchers.remoteWrite to the URL to which the fetchers send their metrics." $fetchers.remoteWrite }}
{{- $selector := include "rollcall.partSelector" (list . "sentinel-fetchers") }}
{{- $args := concat (list "sentinel" "fetch" "--single" "--remote-write" $store) (default list $fetchers.args) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rollcall.metadata" (list . "-fetchers") | nindent 2 }}
spec:
  # No replicas: the scaler sets them, and an upgrade would reset its number.
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      {{- include "rollcall.podMetadata" (list . $selector) | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      {{- include "rollcall.commandPod" (dict "root" . "args" $args "resources" $fetchers.resources "tokenSecret" $fetchers.tokenSecret) | nindent 6 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rollcall.metadata" (list . "-scaler") | nindent 2 }}
{{- /* It can set the number of fetchers, and can neither read nor change their pods. */}}
{{- $rules := printf "[{ apiGroups: [apps], resources: [deployments/scale], resourceNames: [%s-fetchers], verbs: [patch] }]" $name | fromYamlArray }}
{{ include "rollcall.rights" (dict "root" . "part" "scaler" "purpose" "scale" "namespace" .Release.Namespace "rules" $rules) }}
---
{{- $selector = include "rollcall.partSelector" (list . "sentinel-scaler") }}
{{- $path := printf "/apis/apps/v1/namespaces/%s/deployments/%s-fetchers" .Release.Namespace $name }}
{{- $args = list "group" "scale" "sentinel-fetchers" "--run-timeout=30s" "--" "node" "--eval" (include "rollcall.scale" .) $path "{desired}" }}
{{- $resources := fromYaml "{ requests: { cpu: 10m, memory: 256Mi }, limits: { memory: 256Mi } }" }}
# Passes the number of fetchers that the group wants to their Deployment, without kubectl, which the
# image lacks. It exits, and is restarted, until the first fetcher has created the group.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rollcall.metadata" (list . "-scaler") | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      {{- include "rollcall.podMetadata" (list . $selector) | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}-scaler
      {{- include "rollcall.commandPod" (dict "root" . "args" $args "resources" $resources "tokenSecret" $fetchers.tokenSecret) | nindent 6 }}
{{- end }}
