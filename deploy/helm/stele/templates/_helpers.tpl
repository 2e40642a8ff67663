{{/* At most 40 characters, so that the names derived from it fit into a DNS label. */}}
{{- define "stele.name" -}}
{{- $name := ternary .Release.Name (printf "%s-stele" .Release.Name) (contains "stele" .Release.Name) -}}
{{- $name = default $name .Values.fullnameOverride -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,39}$" $name) -}}
{{- fail (printf "the name %q is not a DNS label of at most 40 characters: set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "stele.domain" -}}
{{ include "stele.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "stele.clientScheme" -}}{{ if .Values.tls.client.secretName }}https{{ else }}http{{ end }}{{- end }}
{{- define "stele.peerScheme" -}}{{ if .Values.tls.peer.secretName }}https{{ else }}http{{ end }}{{- end }}

{{/* These three take a list of the root context and the component. The first is the StatefulSet's, which cannot change. */}}
{{- define "stele.selector" -}}
app.kubernetes.io/name: stele
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Subcharts share the release's name, so one more label tells their clusters apart. */}}
{{- define "stele.ownSelector" -}}
{{ include "stele.selector" . }}
{{- if include "stele.isSubchart" (first .) }}
stele.io/cluster: {{ include "stele.name" (first .) | quote }}
{{- end }}
{{- end }}

{{- define "stele.labels" -}}
{{ include "stele.ownSelector" . }}
app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end }}

{{- define "stele.isSubchart" -}}{{ if contains "/charts/" .Template.BasePath }}true{{ end }}{{- end }}

{{/* Refuses subcharts that would share their pods. They meet in .Release, the one object that Helm gives to all. */}}
{{- define "stele.checkSiblings" -}}
{{- $name := include "stele.name" . -}}
{{- $all := default dict .Release.steleClusters -}}
{{- if hasKey $all $name -}}
{{- fail (printf "two Stele subcharts are named %q: give each its own fullnameOverride" $name) -}}
{{- end -}}
{{- $_ := set .Release "steleClusters" (set $all $name true) -}}
{{- end }}

{{/* What all pods have in common. Service links are off, because the server reads STELE_* variables as flags. */}}
{{- define "stele.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Takes a list of the root context and a command of `stele cluster`. It ends with `env`, which the caller continues. */}}
{{- define "stele.container" -}}
{{- $root := first . -}}
image: {{ printf "%s:%s" $root.Values.image.repository (default $root.Chart.AppVersion $root.Values.image.tag) | quote }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
command: [stele, cluster, {{ last . }}]
env:
  - name: STELE_ROSTER
    value: {{ include "stele.roster" $root | quote }}
{{- end }}

{{/* As many pods as `replicas` allows, so that changing it restarts none. */}}
{{- define "stele.roster" -}}
{{- range $i := until 7 -}}
{{- $pod := printf "%s-%d" (include "stele.name" $) $i -}}
{{ if $i }},{{ end }}{{ $pod }}={{ include "stele.peerScheme" $ }}://{{ $pod }}.{{ include "stele.domain" $ }}:2380
{{- end -}}
{{- end }}

{{/* Not empty if Helm talks to a cluster and keeps a history, unlike in `helm template` and Argo CD. */}}
{{- define "stele.hasHistory" -}}{{ if lookup "v1" "Service" .Release.Namespace "" }}true{{ end }}{{- end }}

{{/* Not empty if this revision may bootstrap. "always" counts once, so that a forgotten value does no harm. */}}
{{- define "stele.bootstraps" -}}
{{- $previous := dig "data" "bootstrap" "" (lookup "v1" "ConfigMap" .Release.Namespace (include "stele.name" .)) -}}
{{- if not (include "stele.hasHistory" .) -}}
{{ if and .Values.bootstrapUntil (ne .Values.bootstrap "never") }}true{{ end }}
{{- else if .Release.IsInstall -}}
{{ if ne .Values.bootstrap "never" }}true{{ end }}
{{- else if and (eq .Values.bootstrap "always") (ne $previous "always") -}}
true
{{- end -}}
{{- end }}

{{/* The permit of a rendering without a history. It expires, so that a forgotten value does no harm. */}}
{{- define "stele.permitUntil" -}}
{{- $until := mustToDate "2006-01-02T15:04:05Z07:00" .Values.bootstrapUntil | unixEpoch -}}
{{- if gt (int64 $until) (now | dateModify "+24h" | unixEpoch | int64) -}}
{{- fail "bootstrapUntil may be at most a day ahead: until then, a loss of all volumes can start an empty cluster" -}}
{{- end -}}
until-{{ $until }}
{{- end }}

{{/* Takes a list of the volume's name and the Secret's. */}}
{{- define "stele.secretVolume" -}}
- name: {{ first . }}
  secret:
    secretName: {{ last . | quote }}
    defaultMode: 288 # 0440
{{- end }}
