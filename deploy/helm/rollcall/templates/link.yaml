{{- /* "helm upgrade --reuse-values" from an earlier chart has no such key. */}}
{{- $link := default dict .Values.link }}
{{- if and .Values.nodes.enabled $link.enabled }}
{{- $nodePort := int $link.nodePort }}
{{- range $index := until (int .Values.replicas) }}
{{- $node := printf "%s-%d" (include "rollcall.name" $) $index }}
---
# For the nodes of other sites. Two nodes talk over one connection in each direction, so an address
# that leads to any node would not do.
apiVersion: v1
kind: Service
metadata:
  {{- include "rollcall.metadata" (list $ (printf "-%d" $index)) | nindent 2 }}
  {{- with $link.annotations }}
  annotations:
    {{- toYaml . | replace "{node}" $node | nindent 4 }}
  {{- end }}
spec:
  type: {{ default "LoadBalancer" $link.type }}
  # Otherwise callers would get an address of this cluster, and the rights that the access file gives it.
  externalTrafficPolicy: Local
  # A starting node waits for the instances of the other sites before it is ready.
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $node }} }
  ports:
    - { name: https, port: 7070, targetPort: https{{ if $nodePort }}, nodePort: {{ add $nodePort $index }}{{ end }} }
{{- end }}
{{- end }}
