{{- /* A rolling update must not begin or end maintenance: members would run while others' data is replaced. */}}
{{- $mode := include "leasehold.mode" . }}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "leasehold.fullname" .)) }}
{{- $installed := dig "metadata" "annotations" "leasehold.io/mode" "running" . }}
{{- $pods := max .spec.replicas (dig "status" "replicas" 0 .) }}
{{- if and (ne $mode "stopped") (ne $mode $installed) (gt $pods 0) }}
{{- fail (printf "mode=%s needs all pods to be gone: upgrade with --set mode=stopped first, and wait for that" $mode) }}
{{- end }}
{{- end }}
