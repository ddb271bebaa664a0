{{- if .Values.networkPolicy.enabled }}
{{- range $list := list "clients" "scrapers" }}
{{- if and (hasKey $.Values.networkPolicy $list) (not (kindIs "slice" (get $.Values.networkPolicy $list))) }}
{{- fail (printf "networkPolicy.%s has no value. List the allowed sources, write \"%s: []\" to allow none, or remove the key to allow all" $list $list) }}
{{- end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "leasehold.fullname" . }}-peers
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "leasehold.selector" . | nindent 6 }}
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "leasehold.selector" . | nindent 14 }}
      ports:
        - port: peer
        - port: client
        - port: metrics
    - from:
        - podSelector:
            matchLabels:
              {{- include "leasehold.jobSelector" . | nindent 14 }}
      ports:
        - port: client
    {{- range $port, $sources := dict "client" .Values.networkPolicy.clients "metrics" .Values.networkPolicy.scrapers }}
    {{- /* An empty list gets no rule, because a rule with an empty "from" admits every source. */}}
    {{- if not (kindIs "slice" $sources) }}
    - ports:
        - port: {{ $port }}
    {{- else if $sources }}
    - from:
        {{- toYaml $sources | nindent 8 }}
      ports:
        - port: {{ $port }}
    {{- end }}
    {{- end }}
{{- else if or (kindIs "slice" .Values.networkPolicy.clients) (kindIs "slice" .Values.networkPolicy.scrapers) }}
{{- fail "networkPolicy.clients and networkPolicy.scrapers need networkPolicy.enabled=true" }}
{{- end }}
