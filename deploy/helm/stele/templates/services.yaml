{{- include "stele.checkSiblings" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stele.name" . }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "peers") | nindent 4 }}
spec:
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "stele.ownSelector" (list . "member") | nindent 4 }}
  ports:
    - {name: client, port: 2379, protocol: TCP}
    - {name: peer, port: 2380, protocol: TCP}
    - {name: peer-udp, port: 2380, protocol: UDP}
    - {name: metrics, port: 2381, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stele.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "clients") | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "stele.ownSelector" (list . "member") | nindent 4 }}
  ports:
    - {name: client, port: 2379, protocol: TCP}
