{{/* Takes a list of the root context, the Job's own annotations, and its command. */}}
{{- define "stele.jobMetadata" -}}
{{- $root := first . -}}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- toYaml (merge (include "stele.labels" . | fromYaml) (default dict $root.Values.jobLabels)) | nindent 2 }}
{{- $annotations := merge (dict) (index . 1) (default dict $root.Values.jobAnnotations) }}
{{- with $annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/*
Takes a dictionary: root (the context), command (of `stele cluster`), and its args and env as lists. With isHook, the
Secrets are optional: a hook runs before those that the same upgrade or Argo CD sync creates.
*/}}
{{- define "stele.jobPod" -}}
{{- $values := .root.Values -}}
{{- $tls := $values.tls.client -}}
{{- $certificate := and $tls.secretName $tls.requireCertificates -}}
{{- $secrets := dict "client" $tls.secretName "peer" $values.tls.peer.secretName -}}
{{- if $certificate -}}
{{- $secrets = set $secrets "admin" (default $tls.secretName $values.admin.certificateSecretName) -}}
{{- end -}}
{{- $selector := include "stele.ownSelector" (list .root .command) | fromYaml -}}
metadata:
  labels: {{- toYaml (merge $selector (default dict $values.jobLabels) (default dict $values.podLabels)) | nindent 4 }}
  {{- with merge (dict) (default dict $values.jobAnnotations) (default dict $values.podAnnotations) }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "stele.pod" .root | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: {{ .command }}
      args:
        - --replicas={{ $values.replicas }}
        {{- toYaml .args | nindent 8 }}
        {{- if $values.tls.peer.secretName }}
        - --peer-cert-file=/etc/stele/peer/tls.crt
        - --peer-key-file=/etc/stele/peer/tls.key
        - --peer-trusted-ca-file=/etc/stele/peer/ca.crt
        {{- end }}
      {{- include "stele.container" (list .root .command) | nindent 6 }}
        {{- /* All pods that the value allows, so that the Job finds the read replicas to remove. */}}
        - {name: STELE_REPLICA_ROSTER, value: {{ include "stele.replicaRoster" (list .root 16) | quote }}}
        - {name: STELE_READ_REPLICAS, value: {{ include "stele.readReplicas" .root | quote }}}
        {{- with .env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if $tls.secretName }}
        - {name: STELECTL_CACERT, value: /etc/stele/client/ca.crt}
        {{- end }}
        {{- if $certificate }}
        - {name: STELECTL_CERT, value: /etc/stele/admin/tls.crt}
        - {name: STELECTL_KEY, value: /etc/stele/admin/tls.key}
        {{- end }}
        {{- with $values.admin.passwordSecretName }}
        - name: STELECTL_USER
          valueFrom:
            secretKeyRef: {name: {{ quote . }}, key: username{{ if $.isHook }}, optional: true{{ end }}}
        - name: STELECTL_PASSWORD
          valueFrom:
            secretKeyRef: {name: {{ quote . }}, key: password{{ if $.isHook }}, optional: true{{ end }}}
        {{- end }}
      resources: {{- toYaml $values.jobResources | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - {name: {{ $volume }}, mountPath: /etc/stele/{{ $volume }}, readOnly: true}
        {{- end }}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- range $volume, $secret := $secrets }}
    {{- if $secret }}
    {{- include "stele.secretVolume" (list $volume $secret) | nindent 4 }}
        {{- if $.isHook }}
        optional: true
        {{- end }}
    {{- end }}
    {{- end }}
{{- end }}

{{/* A variable that is unset if its key is missing. Takes a list of its name, the ConfigMap's, and the key. */}}
{{- define "stele.optionalVariable" -}}
name: {{ index . 0 }}
valueFrom:
  configMapKeyRef: {name: {{ index . 1 | quote }}, key: {{ index . 2 }}, optional: true}
{{- end }}
