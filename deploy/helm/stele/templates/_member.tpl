{{/* The template of the members' pods. */}}
{{- define "stele.memberPod" -}}
{{- $name := include "stele.name" . -}}
{{- $selector := include "stele.ownSelector" (list . "member") -}}
{{- $secrets := dict "client" .Values.tls.client.secretName "peer" .Values.tls.peer.secretName "backup-key" .Values.backup.keySecretName -}}
{{- /* With --reuse-values, an upgrade from an older chart lacks the newer defaults. */ -}}
{{- $stopWait := int (ternary .Values.stopWaitSeconds 300 (hasKey .Values "stopWaitSeconds")) -}}
metadata:
  labels: {{- toYaml (merge (fromYaml $selector) .Values.podLabels) | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "stele.pod" . | nindent 2 }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  terminationGracePeriodSeconds: {{ add $stopWait 60 }}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromYaml $selector)) }}
  {{- if .Values.affinity }}
  affinity: {{- toYaml .Values.affinity | nindent 4 }}
  {{- else if eq .Values.antiAffinity "required" }}
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution: {{- toYaml (list $term) | nindent 8 }}
  {{- else if eq .Values.antiAffinity "preferred" }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm: {{- toYaml $term | nindent 12 }}
  {{- end }}
  {{- with .Values.spreadKey }}
  topologySpreadConstraints:
    - topologyKey: {{ quote . }}
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{- $selector | nindent 10 }}
  {{- end }}
  containers:
    - name: stele
      {{- include "stele.container" (list . "start") | nindent 6 }}
        - name: POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        - name: STELE_REPLICAS
          valueFrom:
            configMapKeyRef: {name: {{ $name }}, key: replicas}
        - name: STELE_REPLICA_ROSTER
          valueFrom:
            configMapKeyRef: {name: {{ $name }}, key: replicaRoster, optional: true}
        - name: STELE_VOLUME
          value: /var/lib/stele
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.backup.s3.credentialsSecretName }}
      envFrom:
        - secretRef: {name: {{ quote . }}}
      {{- end }}
      args:
        - --bootstrap-url=http://{{ $name }}-bootstrap.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:2379
        - --
        {{- include "stele.flags" . | nindent 8 }}
      {{- if $stopWait }}
      # A StatefulSet of parallel pods restarts the next pod even if an earlier one has failed since the upgrade began.
      lifecycle:
        preStop:
          exec:
            command: [stele, cluster, wait-to-stop, --timeout={{ $stopWait }}s, --shutdown-after=30s]
      {{- end }}
      ports:
        - {name: client, containerPort: 2379, protocol: TCP}
        - {name: peer, containerPort: 2380, protocol: TCP}
        - {name: peer-udp, containerPort: 2380, protocol: UDP}
        - {name: metrics, containerPort: 2381, protocol: TCP}
      # The client port is closed during the warm-up, so the probes use the metrics port.
      startupProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: {{ div .Values.probes.startupSeconds 2 }}
        terminationGracePeriodSeconds: 5
      livenessProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: {{ div .Values.probes.livenessSeconds 10 }}
        # A hung member has no turn to wait for, and does not act on SIGTERM.
        terminationGracePeriodSeconds: 5
      # A pod that follows etcd stays in the Service, where clients wait for the take-over, and lets an update go on.
      readinessProbe:
        httpGet: {path: "/readyz?exclude=taken_over", port: metrics}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 3
      resources: {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/stele}
        - {name: tmp, mountPath: /tmp}
        - {name: shm, mountPath: /dev/shm}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - {name: {{ $volume }}, mountPath: /etc/stele/{{ $volume }}, readOnly: true}
        {{- end }}
        {{- end }}
        {{- if .Values.backup.claimName }}
        - {name: backup, mountPath: /var/backups/stele}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    - name: shm
      emptyDir: {medium: Memory, sizeLimit: 512Mi}
    {{- range $volume, $secret := $secrets }}
    {{- if $secret }}
    {{- include "stele.secretVolume" (list $volume $secret) | nindent 4 }}
    {{- end }}
    {{- end }}
    {{- with .Values.backup.claimName }}
    - name: backup
      persistentVolumeClaim: {claimName: {{ quote . }}}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* Changes whenever the pods have to restart. */}}
{{- define "stele.memberPodHash" -}}{{ include "stele.memberPod" . | sha256sum | trunc 16 }}{{- end }}
