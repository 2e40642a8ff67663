{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "stele.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  {{- $labels := include "stele.labels" (list . "member") | fromYaml }}
  labels: {{- toYaml (merge $labels .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  # The headless service, which also lists the members that are not ready.
  selector:
    matchLabels: {{- include "stele.ownSelector" (list . "peers") | nindent 6 }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
