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

{{/* These two take a list of the root context and the component. */}}
{{- define "stele.selector" -}}
app.kubernetes.io/name: stele
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "stele.labels" -}}
{{ include "stele.selector" . }}
app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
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

{{/* Takes a list of the root context and a script's name. It ends with `env`, which the caller continues. */}}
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
command:
  - bash
  - -c
  - |
    {{- $root.Files.Get "scripts/common.sh" | nindent 4 }}
    {{- $root.Files.Get (printf "scripts/%s.sh" (last .)) | trim | nindent 4 }}
  - {{ last . }}
env:
  - name: CLUSTER_NAME
    value: {{ include "stele.name" $root | quote }}
  - name: CLUSTER_DOMAIN
    value: {{ include "stele.domain" $root }}
  - name: PEER_SCHEME
    value: {{ include "stele.peerScheme" $root }}
{{- end }}

{{/* Takes a list of the volume's name and the Secret's. */}}
{{- define "stele.secretVolume" -}}
- name: {{ first . }}
  secret:
    secretName: {{ last . | quote }}
    defaultMode: 288 # 0440
{{- end }}
