{{- /* A member does not start on data with another token, so the token changes only while the data can be replaced. */}}
{{- $name := include "leasehold.fullname" . }}
{{- $variable := "LEASEHOLD_INITIAL_CLUSTER_TOKEN" }}
{{- $wanted := get .Values.settings "initial-cluster-token" | default (include "leasehold.clusterToken" .) | toString }}
{{- range .Values.extraEnv }}
{{- if eq .name $variable }}{{ $wanted = .value | default "" }}{{ end }}
{{- end }}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- $installed := include "leasehold.installedVariable" (list . $variable) }}
{{- if and (ne $wanted $installed) (ne (include "leasehold.mode" $) "maintenance") }}
{{- /* A change that got stuck may be undone. Pod 0 is updated last, so it still has the token of the data. */}}
{{- if not (and $wanted (eq $wanted (include "leasehold.firstPodsToken" $))) }}
{{- fail (printf "members cannot start on their data with another clusterToken: keep %q. Only a restore changes the token, together with mode=maintenance (docs/run/backup-kubernetes.md)" $installed) }}
{{- end }}
{{- end }}
{{- end }}
