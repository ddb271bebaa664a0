{{- if (.Values.backup).enabled }}
{{- $name := include "leasehold.fullname" . }}
apiVersion: batch/v1
kind: CronJob
metadata:
  # The name of a CronJob has at most 52 characters.
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | default "0 * * * *" | quote }}
  suspend: {{ ne (include "leasehold.mode" .) "running" }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that cannot start must fail, or it would block all later backups.
      activeDeadlineSeconds: 1800
      template:
        {{- include "leasehold.jobPod" (dict "root" . "purpose" "backup" "backups" true) | nindent 8 }}
                - |
                  {{- include "leasehold.logIn" . | nindent 18 }}
                  cd /backups
                  # Deletes what interrupted jobs have left.
                  find . -maxdepth 1 -name '{{ $name }}-*.unverified*' -mmin +30 -delete
                  file={{ $name }}-$(date -u +%Y%m%dT%H%M%SZ).db
                  leasectl snapshot save "$file.unverified"
                  leasectl snapshot status "$file.unverified"
                  mv "$file.unverified" "$file"
                  ls -r {{ $name }}-????????T??????Z.db | tail -n +{{ .Values.backup.keep | default 24 | add1 }} | xargs -r rm
                  echo "Saved $file"
{{- end }}
