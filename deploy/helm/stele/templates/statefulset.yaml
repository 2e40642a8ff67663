{{- $name := include "stele.name" . -}}
# The number of members is not in the pod template, so that changing it restarts no pod. The other keys tell the
# next upgrade or rollback what it changes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "member") | nindent 4 }}
data:
  replicas: {{ quote .Values.replicas }}
  replicaRoster: {{ include "stele.replicaRoster" (list . (include "stele.readReplicas" .)) | quote }}
  podTemplate: {{ include "stele.memberPodHash" . | quote }}
  bootstrap: {{ .Values.bootstrap }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "member") | nindent 4 }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.replicas }}
  # No member is ready without a quorum. Updates still take one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "stele.selector" (list . "member") | nindent 6 }}
  template: {{- include "stele.memberPod" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
