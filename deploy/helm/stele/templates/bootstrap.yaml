{{- /*
A rollback creates an old revision's Job again, but does not repeat the hooks of its installation or upgrade. So the
Job acts only with a permit, a ConfigMap that one hook creates and that any later operation deletes. It also
expires, because a controller or a restore of the namespace may create the Job again. Without a history there are
no such hooks, and the permit is the value bootstrapUntil.
*/ -}}
{{- $name := printf "%s-bootstrap" (include "stele.name" .) -}}
{{- $bootstraps := include "stele.bootstraps" . -}}
{{- $hasHistory := include "stele.hasHistory" . -}}
{{- $key := printf "revision-%d" (int .Release.Revision) -}}
{{- if $hasHistory }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "bootstrap") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback,pre-delete{{ if not $bootstraps }},pre-install,pre-upgrade{{ end }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if $bootstraps }}
{{- $job := dict "root" . "command" "bootstrap" "args" (list "--listen-url=http://0.0.0.0:2379" "--require-permit") }}
{{- if $hasHistory }}
{{- $job = set $job "env" (list (include "stele.optionalVariable" (list "STELE_BOOTSTRAP_PERMIT" $name $key) | fromYaml)) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "bootstrap") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation
data:
  {{ $key }}: until-{{ now | dateModify "+30m" | unixEpoch }}
{{- else }}
{{- $job = set $job "env" (list (dict "name" "STELE_BOOTSTRAP_PERMIT" "value" (include "stele.permitUntil" .))) }}
{{- end }}
{{- $pod := include "stele.jobPod" $job }}
---
# Not a hook: with --wait, Helm would run it only after the members are ready.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job's pod cannot change, so another pod needs another name.
  name: {{ $name }}-{{ sha256sum $pod | trunc 6 }}
  {{- include "stele.jobMetadata" (list . dict "bootstrap") | nindent 2 }}
spec:
  # A second pod would not know whether the first has used the permit.
  backoffLimit: 0
  template: {{- $pod | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "bootstrap") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "stele.ownSelector" (list . "bootstrap") | nindent 4 }}
  ports:
    - {name: reports, port: 2379, protocol: TCP}
{{- end }}
