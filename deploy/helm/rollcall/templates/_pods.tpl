{{/* The metadata of a pod; takes (list $ SELECTOR). */}}
{{- define "rollcall.podMetadata" -}}
{{- $pods := (first .).Values.pods -}}
labels:
  {{- merge (fromYaml (last .)) (default dict $pods.labels) | toYaml | nindent 2 }}
{{- with $pods.annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* What the specs of all pods share. */}}
{{- define "rollcall.pod" -}}
# The variables for a Service named rollcall would look like options.
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key := list "securityContext" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values.pods $key }}
{{ toYaml (dict $key .) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* What all containers share. */}}
{{- define "rollcall.container" -}}
{{- $repository := required "Set image.repository to the registry and name under which you have pushed the image." .Values.image.repository -}}
name: rollcall
image: {{ printf "%s:%s" $repository (default .Chart.AppVersion .Values.image.tag) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end -}}

{{/*
The spec of a pod that runs a command against the nodes. Takes a dict with root, args, resources and
tokenSecret. With hasReadyFile, the pod is ready while the command touches /run/rollcall/ready.
*/}}
{{- define "rollcall.commandPod" -}}
{{- $values := .root.Values -}}
{{- if not (or $values.nodes.enabled $values.server) }}
{{- fail "Set server to the URLs of your nodes, since nodes.enabled is false." }}
{{- end -}}
{{ include "rollcall.pod" .root }}
# More than the 10 s that the command may take to stop.
terminationGracePeriodSeconds: 20
containers:
  - {{ include "rollcall.container" .root | indent 4 | trim }}
    args:
      {{- toYaml .args | nindent 6 }}
    env:
      - name: ROLLCALL_SERVER
        value: {{ $values.server | default (printf "https://%s:7070" (include "rollcall.host" .root)) | quote }}
      - { name: ROLLCALL_CA, value: /etc/rollcall/ca.crt }
      - { name: ROLLCALL_TOKEN_FILE, value: /etc/rollcall/token }
    {{- if .hasReadyFile }}
    # Stops a rollout at a pod that does not work. No liveness probe: a restart would not repair a side.
    readinessProbe:
      exec:
        command: [sh, -c, 'find /run/rollcall -name ready -mmin -2 | grep -q .']
      periodSeconds: 10
      timeoutSeconds: 5
    {{- end }}
    resources:
      {{- toYaml .resources | nindent 6 }}
    volumeMounts:
      - { name: config, mountPath: /etc/rollcall, readOnly: true }
      {{- if .hasReadyFile }}
      - { name: run, mountPath: /run/rollcall }
      {{- end }}
volumes:
  {{- if .hasReadyFile }}
  - name: run
    emptyDir: { medium: Memory, sizeLimit: 1Mi }
  {{- end }}
  - name: config
    projected:
      defaultMode: 288 # 0440
      sources:
        - configMap: { name: {{ quote $values.existing.configMap }}, items: [{ key: ca.crt, path: ca.crt }] }
        - secret: { name: {{ quote .tokenSecret }} }
{{- end -}}
