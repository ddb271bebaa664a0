{{/*
A failed revision stays applied, but "helm upgrade --reuse-values" starts from the last successful one. That must neither
leave the cluster open nor stop it. This renders the record of the two values concerned, and rejects such an upgrade.
*/}}
{{- define "leasehold.checkedValuesRecord" -}}
{{- $wanted := list -}}
{{- if .Values.auth.enabled }}{{ $wanted = append $wanted "auth.enabled=true" }}{{ end -}}
{{- if eq (include "leasehold.mode" .) "running" }}{{ $wanted = append $wanted "mode=running" }}{{ end -}}
{{- $last := sub .Release.Revision 1 | toString -}}
{{- if and .Release.IsUpgrade (ne $last (toString .Values.dropFailedValues)) -}}
  {{- $service := lookup "v1" "Service" .Release.Namespace (include "leasehold.fullname" .) -}}
  {{- range $value := dig "metadata" "annotations" "leasehold.io/values" "" $service | splitList "," | compact -}}
    {{- if not (has $value $wanted) -}}
      {{- $revision := lookup "v1" "Secret" $.Release.Namespace (printf "sh.helm.release.v1.%s.v%s" $.Release.Name $last) -}}
      {{- if ne (dig "metadata" "labels" "status" "deployed" $revision) "deployed" -}}
        {{- fail (join "\n" (list
          (printf "this upgrade would drop %s. Revision %s failed, and --reuse-values does not take its values." $value $last)
          (printf "To keep them, set them again. This shows them: helm get values %s -n %s --revision %s" $.Release.Name $.Release.Namespace $last)
          (printf "To go on without them, add --set dropFailedValues=%s" $last))) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{ join "," $wanted }}
{{- end -}}
