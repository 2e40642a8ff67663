{{/* Takes a list of the root context and the Job's command. */}}
{{- define "stele.jobPod" -}}
{{- $root := first . -}}
{{- $tls := $root.Values.tls.client -}}
{{- $certificate := and $tls.secretName $tls.requireCertificates -}}
metadata:
  labels: {{- include "stele.selector" . | nindent 4 }}
spec:
  {{- include "stele.pod" $root | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: {{ last . }}
      args: [{{ last . }}]
      {{- include "stele.container" (list $root "job") | nindent 6 }}
        - name: CLIENT_SCHEME
          value: {{ include "stele.clientScheme" $root }}
        - name: REPLICAS
          value: {{ quote $root.Values.replicas }}
        # The hook runs before Helm updates the ConfigMap.
        - name: OLD_REPLICAS
          valueFrom:
            configMapKeyRef: {name: {{ include "stele.name" $root }}, key: replicas, optional: true}
        {{- if $tls.secretName }}
        - {name: STELECTL_CACERT, value: /etc/stele/client/ca.crt}
        {{- end }}
        {{- if $certificate }}
        - {name: STELECTL_CERT, value: /etc/stele/admin/tls.crt}
        - {name: STELECTL_KEY, value: /etc/stele/admin/tls.key}
        {{- end }}
        {{- with $root.Values.admin.passwordSecretName }}
        - name: STELECTL_USER
          valueFrom:
            secretKeyRef: {name: {{ quote . }}, key: username}
        - name: STELECTL_PASSWORD
          valueFrom:
            secretKeyRef: {name: {{ quote . }}, key: password}
        {{- end }}
      resources: {{- toYaml $root.Values.jobResources | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $tls.secretName }}
        - {name: client, mountPath: /etc/stele/client, readOnly: true}
        {{- end }}
        {{- if $certificate }}
        - {name: admin, mountPath: /etc/stele/admin, readOnly: true}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- if $tls.secretName }}
    {{- include "stele.secretVolume" (list "client" $tls.secretName) | nindent 4 }}
    {{- end }}
    {{- if $certificate }}
    {{- include "stele.secretVolume" (list "admin" (default $tls.secretName $root.Values.admin.certificateSecretName)) | nindent 4 }}
    {{- end }}
{{- end -}}

apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "stele.name" . }}-resize
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "resize") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template: {{- include "stele.jobPod" (list . "resize") | nindent 4 }}
{{- if or (eq .Values.bootstrap "always") (and (eq .Values.bootstrap "install") .Release.IsInstall) }}
{{- $pod := include "stele.jobPod" (list . "bootstrap") }}
---
# Not a hook: with --wait, Helm would run it only after the members are ready.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job's pod cannot change, so another pod needs another name.
  name: {{ include "stele.name" . }}-bootstrap-{{ sha256sum $pod | trunc 6 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "bootstrap") | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stele.name" . }}-bootstrap
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list . "bootstrap") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "stele.selector" (list . "bootstrap") | nindent 4 }}
  ports:
    - {name: reports, port: 2379, protocol: TCP}
{{- end }}
