{{/* The defaults of the members' pods that values may override. */}}

{{- define "leasehold.affinity" -}}
podAntiAffinity:
  {{- if eq .Values.antiAffinity "required" }}
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels:
          {{- include "leasehold.selector" . | nindent 10 }}
  {{- end }}
  preferredDuringSchedulingIgnoredDuringExecution:
    {{- if eq .Values.antiAffinity "preferred" }}
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "leasehold.selector" . | nindent 12 }}
    {{- end }}
    - weight: 50
      podAffinityTerm:
        topologyKey: topology.kubernetes.io/zone
        labelSelector:
          matchLabels:
            {{- include "leasehold.selector" . | nindent 12 }}
{{- end -}}

{{- define "leasehold.probes" -}}
# Readiness requires a leader and a read confirmed by a quorum. Liveness requires neither, so that Kubernetes
# does not restart the surviving members when quorum is lost.
startupProbe:
  httpGet:
    path: /livez
    port: metrics
  periodSeconds: 2
  failureThreshold: 150
livenessProbe:
  httpGet:
    path: /livez
    port: metrics
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet:
    path: /readyz
    port: metrics
  periodSeconds: 5
  timeoutSeconds: 4
  failureThreshold: 2
{{- end -}}
