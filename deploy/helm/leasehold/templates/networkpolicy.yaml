{{- if .Values.networkPolicy.enabled }}
{{- $name := print (include "leasehold.fullname" .) "-peers" }}
{{- $clients := .Values.networkPolicy.clients }}
{{- $scrapers := .Values.networkPolicy.scrapers }}
{{- if kindIs "invalid" $clients }}
{{- fail (join "\n" (list
  "networkPolicy.clients must say who may connect to the client port. List the sources, write \"clients: []\" to allow none, or \"clients: all\"."
  "For the pods of this namespace: --set-json 'networkPolicy.clients=[{\"podSelector\": {}}]'"
  "If Prometheus scrapes the members, also set networkPolicy.scrapers. See docs/run/kubernetes.md.")) }}
{{- end }}
{{- if kindIs "invalid" $scrapers }}
{{- $mayBeScraped := .Values.serviceMonitor.enabled }}
{{- with and .Release.IsUpgrade (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name) }}
{{- range .spec.ingress }}
{{- if and (not .from) (contains "metrics" (toJson .ports)) }}{{ $mayBeScraped = true }}{{ end }}
{{- end }}
{{- end }}
{{- if $mayBeScraped }}
{{- fail "networkPolicy.scrapers must say who may connect to the metrics port, or Prometheus cannot scrape the members. List the sources, write \"scrapers: []\" to allow none, or \"scrapers: all\"" }}
{{- end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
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
    {{- range $port, $sources := dict "client" $clients "metrics" $scrapers }}
    {{- /* An empty list gets no rule, because a rule with an empty "from" admits every source. */}}
    {{- if eq (toString $sources) "all" }}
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
