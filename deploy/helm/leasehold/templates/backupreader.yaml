{{- if (.Values.backup).reader }}
{{- $name := print (include "leasehold.fullname" .) "-backups" }}
# Gives "kubectl exec" access to the backups. It ends after an hour, since it may keep the volume from the backup job.
apiVersion: v1
kind: Pod
{{ include "leasehold.jobPod" (dict "root" . "purpose" "backup-reader" "backups" true "name" $name) }}
        - trap 'kill $!' TERM; sleep 3600 & wait
      workingDir: /backups
{{- end }}
