{{- $name := include "stele.name" . -}}
{{- $hook := dict
  "helm.sh/hook" "pre-upgrade,pre-rollback"
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
  "helm.sh/hook-output-log-policy" "hook-failed" -}}
{{- /* The hook runs before Helm updates the ConfigMap. */ -}}
{{- $env := list
  (include "stele.optionalVariable" (list "STELE_PREVIOUS_REPLICAS" $name "replicas") | fromYaml)
  (include "stele.optionalVariable" (list "STELE_PREVIOUS_SETTINGS" $name "podTemplate") | fromYaml) -}}
{{- $args := list (printf "--settings=%s" (include "stele.memberPodHash" .)) -}}
{{- $hasHistory := include "stele.hasHistory" . -}}
# With Helm, a Job that fails stays, with its log, until the next upgrade or rollback. `kubectl apply` knows no hooks:
# it runs a Job only under a new name, also when it returns to earlier values, and deletes none.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-resize{{ if not $hasHistory }}-{{ randAlphaNum 6 | lower }}{{ end }}
  {{- include "stele.jobMetadata" (list . $hook "resize") | nindent 2 }}
spec:
  backoffLimit: 0
  {{- if not $hasHistory }}
  ttlSecondsAfterFinished: 600
  {{- end }}
  template: {{- include "stele.jobPod" (dict "root" . "command" "resize" "args" $args "env" $env "isHook" true) | nindent 4 }}
