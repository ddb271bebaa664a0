{{- define "leasehold.authPod" -}}
{{ include "leasehold.jobPod" (dict "root" . "purpose" "auth" "restartPolicy" "OnFailure") }}
        # Safe to rerun: skips the user if it exists, and exits if authentication is already enabled.
        - |
          export LEASECTL_COMMAND_TIMEOUT=30s
          status=$(leasectl auth status)
          case $status in *"Status: true"*) exit 0 ;; esac
          users=$(leasectl user list)
          echo "$users" | grep -qx root || leasectl user add root --interactive=false </password/password
          leasectl auth enable
          leasectl auth status | grep "Status: true"
{{- end }}
{{- if and .Values.auth.enabled (eq (include "leasehold.mode" .) "running") }}
{{- $pod := include "leasehold.authPod" . }}
# As a hook, it fails the release unless authentication is on. It has no deadline, so that it still enables
# authentication if the members start after Helm's timeout.
apiVersion: batch/v1
kind: Job
metadata:
  # A job's pod is immutable, so another pod needs another name. A new token means a restore, which may lack the users.
  name: {{ include "leasehold.fullname" . }}-auth-{{ print $pod (include "leasehold.clusterToken" .) | sha256sum | trunc 7 }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
    app.kubernetes.io/component: auth
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  # "kubectl apply" deletes no jobs.
  ttlSecondsAfterFinished: 86400
  template:
    {{- $pod | nindent 4 }}
{{- end }}
