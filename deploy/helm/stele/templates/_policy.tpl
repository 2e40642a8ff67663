{{/*
Not empty if only the operator's policies restrict who reaches these pods. Policies add up, so the chart's could then
only let more in. Takes a list of the root context, the pods' component, and the name of the chart's policy.
*/}}
{{- define "stele.hasOtherPolicy" -}}
{{- $root := first . -}}
{{- $labels := merge (include "stele.ownSelector" (list $root (index . 1)) | fromYaml) $root.Values.podLabels -}}
{{- if not (lookup "networking.k8s.io/v1" "NetworkPolicy" $root.Release.Namespace (last .)) -}}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" $root.Release.Namespace "").items -}}
{{- if and (has "Ingress" .spec.policyTypes) (ne (dig "labels" "app.kubernetes.io/component" "" .metadata) "peer-port") -}}
{{- include "stele.selects" (list .spec.podSelector $labels) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Not empty if a label selector matches. Takes a list of the selector and the labels. */}}
{{- define "stele.selects" -}}
{{- $selector := default dict (first .) -}}
{{- $labels := last . -}}
{{- $matches := true -}}
{{- range $key, $value := $selector.matchLabels -}}
{{- $matches = and $matches (hasKey $labels $key) (eq (get $labels $key) $value) -}}
{{- end -}}
{{- range $selector.matchExpressions -}}
{{- $isMet := and (hasKey $labels .key) (or (not .values) (has (get $labels .key) .values)) -}}
{{- $matches = and $matches (eq $isMet (has .operator (list "In" "Exists"))) -}}
{{- end -}}
{{- if $matches }}true{{ end -}}
{{- end }}
