{{- $name := include "leasehold.fullname" . }}
{{- $wanted := int .Values.replicas }}
{{- $installed := $wanted }}
{{- $account := "" }}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- /* Not spec.replicas: "kubectl scale" changes that without changing the members. */}}
{{- with include "leasehold.installedVariable" (list . "LEASEHOLD_INITIAL_CLUSTER") }}
{{- $installed = len (splitList "," .) }}
{{- end }}
{{- /* The job runs before this upgrade creates an account. */}}
{{- $account = .spec.template.spec.serviceAccountName | default "default" }}
{{- end }}
{{- if ne $installed $wanted }}
{{- if ne (include "leasehold.mode" .) "running" }}
{{- fail "replicas can change only while the members run" }}
{{- end }}
{{- $added := untilStep $installed $wanted 1 }}
{{- $removed := untilStep $wanted $installed 1 }}
{{- if and $added (not (include "leasehold.replacesMembers" .)) (ne (dig "initial-cluster-state" "" .Values.settings) "existing") }}
{{- fail "without auto-replace-member, new members would bootstrap a cluster of their own: add --set settings.initial-cluster-state=existing" }}
{{- end }}
{{- $leftOver := list }}
{{- range $i := $added }}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $i) }}
{{- $leftOver = append $leftOver .metadata.name }}
{{- end }}
{{- end }}
{{- with $leftOver }}
{{- fail (printf "a new member needs an empty volume. Delete those of the former members, then upgrade again: kubectl -n %s delete pvc %s" $.Release.Namespace (join " " .)) }}
{{- end }}
# Changes the members before the StatefulSet changes. If it fails, so does the upgrade, which can be repeated.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-resize
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  # Shorter than Helm's default timeout, so that no member is removed after the upgrade has failed.
  activeDeadlineSeconds: 240
  template:
    {{- include "leasehold.jobPod" (dict "root" . "purpose" "resize" "endpoint" (print $name ":2379") "serviceAccount" $account) | nindent 4 }}
            - |
              export LEASECTL_COMMAND_TIMEOUT=30s
              {{- include "leasehold.logIn" . | nindent 14 }}
              members=$(leasectl member list)
              id_of() { echo "$members" | grep -F "//$1.{{ $name }}:2380" | cut -d, -f1; }
              {{- range $i := $added }}
              {{- $member := printf "%s-%d" $name $i }}
              [ -n "$(id_of {{ $member }})" ] ||
                leasectl member add {{ $member }} --peer-urls={{ include "leasehold.scheme" $ }}://{{ $member }}.{{ $name }}:2380
              {{- end }}
              {{- range $i := reverse $removed }}
              for id in $(id_of {{ $name }}-{{ $i }}); do leasectl member remove "$id"; done
              {{- end }}
{{- end }}
