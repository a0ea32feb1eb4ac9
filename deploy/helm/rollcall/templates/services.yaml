{{- if .Values.nodes.enabled }}
{{- $service := .Values.service }}
{{- $nodePort := int $service.nodePort }}
{{- if and $nodePort (eq $service.type "ClusterIP") }}
{{- fail "service.nodePort needs the service.type NodePort or LoadBalancer." }}
{{- end }}
{{- if and $service.externalTrafficPolicy (eq $service.type "ClusterIP") }}
{{- fail "service.externalTrafficPolicy needs the service.type NodePort or LoadBalancer." }}
{{- end -}}
# For clients: leads to the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "rollcall.metadata" (list . "") | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if ne $service.type "ClusterIP" }}
  type: {{ $service.type }}
  {{- end }}
  {{- with $service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{ include "rollcall.nodeSelector" . }}
  ports:
    - { name: https, port: 7070, targetPort: https{{ if $nodePort }}, nodePort: {{ $nodePort }}{{ end }} }
    # For nacosGrpc. Keep it 1000 above the first, also in a node port or a load balancer.
    - { name: nacos-grpc, port: 8070, targetPort: nacos-grpc{{ if and $nodePort .Values.nacos.enabled }}, nodePort: {{ add $nodePort 1000 }}{{ end }} }
---
# Gives each node a name that survives a change of its IP address.
apiVersion: v1
kind: Service
metadata:
  {{- include "rollcall.metadata" (list . "-nodes" (dict "app.kubernetes.io/component" "nodes")) | nindent 2 }}
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ include "rollcall.nodeSelector" . }}
  ports:
    - { name: https, port: 7070, targetPort: https }
    - { name: raft, port: 7071, targetPort: raft }
    - { name: nacos-grpc, port: 8070, targetPort: nacos-grpc }
{{- if .Values.dns.enabled }}
---
# For CoreDNS. Queries carry no token, so they do not share a Service that may be public.
apiVersion: v1
kind: Service
metadata:
  {{- include "rollcall.metadata" (list . "-dns") | nindent 2 }}
spec:
  {{- with .Values.dns.clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector: {{ include "rollcall.nodeSelector" . }}
  # The pods do not name these ports: a patch merges two ports of a container that have one number.
  ports:
    - { name: dns, port: 8600, targetPort: 8600, protocol: UDP }
    - { name: dns-tcp, port: 8600, targetPort: 8600, protocol: TCP }
{{- end }}
{{- end }}
