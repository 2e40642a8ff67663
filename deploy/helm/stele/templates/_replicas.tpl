{{/* With --reuse-values, an upgrade from an older chart lacks the value. */}}
{{- define "stele.readReplicas" -}}{{ int (default 0 .Values.readReplicas) }}{{- end }}

{{- define "stele.replicaDomain" -}}
{{ include "stele.name" . }}-replica-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes a list of the root context and a number of pods. */}}
{{- define "stele.replicaRoster" -}}
{{- $root := first . -}}
{{- range $i := until (int (last .)) -}}
{{- $pod := printf "%s-replica-%d" (include "stele.name" $root) $i -}}
{{ if $i }},{{ end }}{{ $pod }}={{ include "stele.peerScheme" $root }}://{{ $pod }}.{{ include "stele.replicaDomain" $root }}:2380
{{- end -}}
{{- end }}

{{/*
A member's pod with its own label and address. No quorum needs it, so it stops without waiting. The voters write the
backup, so it gets neither that nor its key and credentials.
*/}}
{{- define "stele.replicaPod" -}}
{{- $args := list -}}
{{- range .Values.extraArgs -}}
{{- if not (regexMatch "^--backup-[^=]*=" .) }}{{ $args = append $args . }}{{ end -}}
{{- end -}}
{{- $values := merge (dict "backup" (dict "s3" dict) "extraArgs" $args) (omit .Values "backup" "extraArgs") -}}
{{- $pod := include "stele.memberPod" (dict "Values" $values "Release" .Release "Chart" .Chart "Template" .Template)
  | replace "app.kubernetes.io/component: member" "app.kubernetes.io/component: replica"
  | replace (printf "$(POD_NAME).%s" (include "stele.domain" .)) (printf "$(POD_NAME).%s" (include "stele.replicaDomain" .))
  | fromYaml -}}
{{- $_ := unset (first $pod.spec.containers) "lifecycle" -}}
{{- toYaml $pod -}}
{{- end }}
