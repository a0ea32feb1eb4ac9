{{/*
Refuses an upgrade whose rollout would leave fewer than a majority of the pods ready. Takes a dict
with root, set (the StatefulSet in the cluster; empty without a cluster) and hash (of the new pod
template).

With the policy Parallel, the controller replaces pods from the highest number down. It waits for
each pod that it has replaced, but ignores pods with lower numbers that are not ready.
*/}}
{{- define "rollcall.checkRollout" -}}
{{- $name := include "rollcall.name" .root }}
{{- $namespace := .root.Release.Namespace }}
{{- $running := dig "spec" "replicas" 0 .set | int }}
{{- $isChanged := dig "spec" "template" "metadata" "annotations" "rollcall/template-hash" "" .set | ne .hash }}
{{- $isRolling := dig "spec" "updateStrategy" "type" "" .set | eq "RollingUpdate" }}
{{- $isDegraded := dig "status" "readyReplicas" 0 .set | int | gt $running }}
{{- if and $isChanged $isRolling $isDegraded }}
  {{- $partition := dig "spec" "updateStrategy" "rollingUpdate" "partition" 0 .set | int }}
  {{- /* The members of surplus pods were removed before the cluster shrinks. */}}
  {{- $voters := min $running .root.Values.replicas | int }}
  {{- $unready := list }}
  {{- $refusal := "" }}
  {{- range $ordinal := until $voters }}
    {{- $podName := printf "%s-%d" $name $ordinal }}
    {{- $pod := lookup "v1" "Pod" $namespace $podName }}
    {{- $isOutdated := dig "metadata" "annotations" "rollcall/template-hash" "" $pod | ne $.hash }}
    {{- $remaining := sub $voters (add1 (len $unready)) }}
    {{- if not (include "rollcall.isReady" $pod) }}
      {{- $unready = append $unready $podName }}
    {{- else if and $unready $isOutdated (ge $ordinal $partition) (le (mul 2 $remaining) $voters) }}
      {{- $refusal = printf "This upgrade would stop %s while %s %s not ready, which leaves %d of %d nodes and no majority." $podName (join " and " $unready) (len $unready | plural "is" "are") $remaining $voters }}
    {{- end }}
  {{- end }}
  {{- if $refusal }}
    {{- $steps := list
      (print $refusal " Upgrade when all pods are ready. If this upgrade is the repair, replace the broken pods first:")
      (print "  1. " (include "rollcall.setStrategy" (list .root "OnDelete")))
      "  2. Repeat this upgrade. It then stops no pod."
      (printf "  3. kubectl -n %s delete pod %s" $namespace (join " " $unready))
      (print "  4. When all pods are ready: " (include "rollcall.setStrategy" (list .root "RollingUpdate"))) }}
    {{- fail (join "\n" $steps) }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* Returns "true" for a pod that is ready and not terminating, and otherwise nothing. */}}
{{- define "rollcall.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) }}
  {{- range dig "status" "conditions" list . }}
    {{- if and (eq .type "Ready") (eq .status "True") }}true{{ end }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* The command that sets the update strategy of the StatefulSet; takes (list $ TYPE). */}}
{{- define "rollcall.setStrategy" -}}
{{- $root := first . -}}
kubectl -n {{ $root.Release.Namespace }} patch statefulset {{ include "rollcall.name" $root }} -p '{"spec":{"updateStrategy":{"type":"{{ last . }}","rollingUpdate":null}}}'
{{- end -}}
