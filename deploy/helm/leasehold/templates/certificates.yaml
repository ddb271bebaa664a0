{{- if and .Values.tls.enabled .Values.tls.issuerRef.name }}
{{- $name := include "leasehold.fullname" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-tls
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  issuerRef:
    {{- toYaml .Values.tls.issuerRef | nindent 4 }}
  commonName: {{ $name }}
  dnsNames:
    {{- $hosts := list $name (printf "%s-client" $name) }}
    {{- range $i := until (int .Values.replicas) }}
    {{- $hosts = append $hosts (printf "%s-%d.%s" $name $i $name) }}
    {{- end }}
    {{- range $host := $hosts }}
    - {{ $host | quote }}
    - {{ printf "%s.%s" $host $.Release.Namespace | quote }}
    - {{ printf "%s.%s.svc" $host $.Release.Namespace | quote }}
    - {{ printf "%s.%s.svc.cluster.local" $host $.Release.Namespace | quote }}
    {{- end }}
  # Members use it as both server and client certificate, and leasectl in their containers as its client certificate.
  usages:
    - server auth
    - client auth
{{- end }}
