{{- if .Values.auth.enabled }}
{{- $name := include "leasehold.fullname" . }}
apiVersion: batch/v1
kind: Job
metadata:
  # Jobs are immutable, so each revision of the release gets its own.
  name: {{ $name }}-auth-{{ .Release.Revision }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  backoffLimit: 10
  template:
    {{- include "leasehold.jobPod" (list . "auth" "OnFailure" (printf "%s-client" $name)) | nindent 4 }}
            # Safe to rerun: skips the user if it exists, and exits if authentication is already enabled.
            - |
              enabled() { leasectl auth status | grep -q "Status: true"; }
              if enabled; then exit 0; fi
              leasectl user list | grep -qx root || leasectl user add root --interactive=false </password/password
              leasectl auth enable
              enabled
{{- end }}
