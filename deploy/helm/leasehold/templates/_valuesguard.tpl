{{/*
A failed revision stays applied, but "helm upgrade --reuse-values" starts from the last successful one. Templates cannot
read the values of other revisions, so each revision records digests of its values on the headless service.
*/}}

{{/* Adds a digest of each value to a map, by its path. Takes a list: that map, the prefix of the paths, and values. */}}
{{- define "leasehold.addDigests" -}}
{{- range $key, $value := last . -}}
  {{- $path := print (index $ 1) $key -}}
  {{- if kindIs "map" $value -}}
    {{- include "leasehold.addDigests" (list (first $) (print $path ".") $value) -}}
  {{- else if not (kindIs "invalid" $value) -}}
    {{- $_ := set (first $) $path (toJson $value | sha256sum | trunc 8) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The last successful revision. Empty if there is none: Helm then reuses the values of the failed revision. */}}
{{- define "leasehold.successfulRevision" -}}
{{- $found := "" -}}
{{- range $revision := untilStep (sub .Release.Revision 1 | int) 0 -1 -}}
  {{- if not $found -}}
    {{- $secret := lookup "v1" "Secret" $.Release.Namespace (printf "sh.helm.release.v1.%s.v%d" $.Release.Name $revision) -}}
    {{- if eq (dig "metadata" "labels" "status" "" $secret) "deployed" }}{{ $found = $revision }}{{ end -}}
  {{- end -}}
{{- end -}}
{{ $found }}
{{- end -}}

{{/*
Lists the applied values that return to those of the last successful revision. If those are unknown, it lists all
applied values that change. Takes a map of digests: applied, wanted and successful.
*/}}
{{- define "leasehold.droppedValues" -}}
{{- $dropped := list -}}
{{- range $path := keys .applied .successful | uniq | sortAlpha -}}
  {{- $wanted := get $.wanted $path -}}
  {{- if and (ne $wanted (get $.applied $path)) (or (not $.successful) (eq $wanted (get $.successful $path))) -}}
    {{- $dropped = append $dropped $path -}}
  {{- end -}}
{{- end -}}
{{ join ", " $dropped }}
{{- end -}}

{{/* Renders the record of this revision, and rejects an upgrade that drops values of a failed revision. */}}
{{- define "leasehold.checkedValuesRecord" -}}
{{- $wanted := dict -}}
{{- include "leasehold.addDigests" (list $wanted "" (omit .Values "global" "dropFailedValues")) -}}
{{- $successful := dict -}}
{{- $drop := toString .Values.dropFailedValues -}}
{{- $service := and .Release.IsUpgrade (ne $drop "always") (lookup "v1" "Service" .Release.Namespace (include "leasehold.fullname" .)) -}}
{{- with dig "metadata" "annotations" "leasehold.io/values" "{}" ($service | default dict) | fromJson -}}
  {{- $appliedRevision := int .revision -}}
  {{- $lastRevision := sub $.Release.Revision 1 | int -}}
  {{- $successfulRevision := include "leasehold.successfulRevision" $ | int -}}
  {{- if has $successfulRevision (list $lastRevision $appliedRevision) -}}
    {{- $successful = .applied -}}
  {{- else if $successfulRevision -}}
    {{- /* A rollback applies an old record, which says nothing about the last successful revision. */ -}}
    {{- if gt $appliedRevision $successfulRevision }}{{ $successful = .successful }}{{ end -}}
    {{- $dropped := include "leasehold.droppedValues" (dict "applied" .applied "wanted" $wanted "successful" $successful) -}}
    {{- if and $dropped (ne $drop (toString $lastRevision)) -}}
      {{- fail (join "\n" (list
        (printf "revision %d failed, and this upgrade would drop values that are already applied: %s." $lastRevision $dropped)
        (printf "--reuse-values takes only the values of revision %d, the last successful one." $successfulRevision)
        (printf "To keep the applied values, set them again. This shows them: helm get values %s -n %s --revision %d" $.Release.Name $.Release.Namespace $appliedRevision)
        (printf "To drop them, add --set dropFailedValues=%d" $lastRevision))) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{ dict "revision" .Release.Revision "applied" $wanted "successful" $successful | toJson }}
{{- end -}}
