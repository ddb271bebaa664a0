{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "leasehold.fullname" . }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  # One member at a time, whatever the cluster size, so that the others keep quorum.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "leasehold.selector" . | nindent 6 }}
{{- end }}
