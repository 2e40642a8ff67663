{{- $count := int (include "stele.readReplicas" .) -}}
{{- if $count }}
{{- $name := printf "%s-replica" (include "stele.name" .) -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "peers") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "stele.ownSelector" (list . "replica") | nindent 4 }}
  ports:
    - {name: client, port: 2379, protocol: TCP}
    - {name: peer, port: 2380, protocol: TCP}
    - {name: peer-udp, port: 2380, protocol: UDP}
    - {name: metrics, port: 2381, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "replica") | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "stele.ownSelector" (list . "replica") | nindent 4 }}
  ports:
    - {name: client, port: 2379, protocol: TCP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "replica") | nindent 4 }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ $count }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "stele.ownSelector" (list . "replica") | nindent 6 }}
  template: {{- include "stele.replicaPod" . | nindent 4 }}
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
{{- end }}
