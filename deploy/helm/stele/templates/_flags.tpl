{{/* The server's flags, as a YAML list. `stele cluster start` adds the data directory and how to find the cluster. */}}
{{- define "stele.flags" -}}
{{- $client := include "stele.clientScheme" . -}}
{{- $peer := include "stele.peerScheme" . -}}
- --name=$(POD_NAME)
- --initial-cluster-token={{ include "stele.domain" . }}
- --listen-client-urls={{ $client }}://0.0.0.0:2379
- --advertise-client-urls={{ $client }}://$(POD_NAME).{{ include "stele.domain" . }}:2379
- --listen-peer-urls={{ $peer }}://0.0.0.0:2380
- --listen-metrics-urls=http://0.0.0.0:2381
{{- /* All new members are added at once, before their pods exist. */}}
- --max-learners=6
{{- if .Values.tls.client.secretName }}
- --cert-file=/etc/stele/client/tls.crt
- --key-file=/etc/stele/client/tls.key
{{- if .Values.tls.client.requireCertificates }}
- --trusted-ca-file=/etc/stele/client/ca.crt
- --client-cert-auth
{{- end }}
{{- end }}
{{- if .Values.tls.peer.secretName }}
- --peer-cert-file=/etc/stele/peer/tls.crt
- --peer-key-file=/etc/stele/peer/tls.key
- --peer-trusted-ca-file=/etc/stele/peer/ca.crt
- --peer-skip-client-san-verification
{{- with .Values.tls.peer.allowedCN }}
- {{ printf "--peer-cert-allowed-cn=%s" . | quote }}
{{- end }}
{{- end }}
{{- with .Values.backup }}
{{- if and .s3.url .claimName }}
{{- fail "set either backup.s3.url or backup.claimName" }}
{{- else if and (not .s3.url) (or .s3.endpoint .s3.credentialsSecretName) }}
{{- fail "backup.s3 needs backup.s3.url" }}
{{- else if or .s3.url .claimName }}
- {{ printf "--backup-dir=%s" (default (printf "/var/backups/stele/%s" (include "stele.name" $)) .s3.url) | quote }}
- --backup-interval={{ .interval }}
- --backup-snapshot-interval={{ .snapshotInterval }}
- --backup-retention={{ .retention }}
- --backup-retention-count={{ int .retentionCount }}
- --backup-compress={{ .compress }}
{{- with .s3.endpoint }}
- {{ printf "--backup-s3-endpoint=%s" . | quote }}
{{- end }}
{{- if .keySecretName }}
- --backup-key-file=/etc/stele/backup-key/backup.key
{{- end }}
{{- else if .keySecretName }}
{{- fail "backup.keySecretName needs backup.s3.url or backup.claimName" }}
{{- end }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if regexMatch "^--(name|data-dir|initial-.*|discovery-.*|force-new-cluster)(=|$)" . }}
{{- fail (printf "extraArgs cannot have %s: the chart decides how a member finds its cluster" .) }}
{{- end }}
- {{ quote . }}
{{- end }}
{{- end }}
