{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "stele.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "member") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "stele.ownSelector" (list . "member") | nindent 6 }}
{{- end }}
