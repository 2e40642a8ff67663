{{- /* With --reuse-values, an upgrade from an older chart lacks the value. */ -}}
{{- $wanted := dig "enabled" "auto" (default dict .Values.networkPolicy) -}}
{{- $own := include "stele.ownSelector" (list . "member") | fromYaml -}}
{{- $peers := omit $own "app.kubernetes.io/component" -}}
{{- range $component := list "member" "replica" }}
{{- $name := printf "%s-%s-peer-port" (include "stele.name" $) $component }}
{{- if or (eq (toString $wanted) "true") (and (eq (toString $wanted) "auto") (not (include "stele.hasOtherPolicy" (list $ $component $name)))) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "stele.labels" (list $ "peer-port") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- toYaml (merge (dict "app.kubernetes.io/component" $component) $peers) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The members, the read replicas and the Jobs.
    - from:
        - podSelector:
            matchLabels: {{- toYaml $peers | nindent 14 }}
    # All but the peer port. The ranges are for sidecars, and not every network plugin knows them.
    - ports:
        - {port: 2379, protocol: TCP}
        - {port: 2381, protocol: TCP}
        - {port: 1, endPort: 2378, protocol: TCP}
        - {port: 2382, endPort: 65535, protocol: TCP}
{{- end }}
{{- end }}
