{{/*
"helm upgrade --reuse-values" ignores this chart's values.yaml. So each value that an older chart lacks may be missing,
and has its default in the templates.
*/}}

{{- define "leasehold.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 50 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "leasehold.selector" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "leasehold.labels" -}}
{{ include "leasehold.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end -}}

{{- define "leasehold.image" -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}

{{- define "leasehold.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end -}}

{{/* The secret with the server certificate for client connections. */}}
{{- define "leasehold.tlsSecret" -}}
{{- if .Values.tls.issuerRef.name -}}
{{ include "leasehold.fullname" . }}-tls
{{- else -}}
{{ required "tls.secretName: name a secret with tls.crt, tls.key and ca.crt, or set tls.issuerRef" .Values.tls.secretName }}
{{- end -}}
{{- end -}}

{{- define "leasehold.peerTlsSecret" -}}
{{ .Values.tls.peer.secretName | default (include "leasehold.tlsSecret" .) }}
{{- end -}}

{{/* Lists every member by its DNS name in the headless service. */}}
{{- define "leasehold.initialCluster" -}}
{{- $name := include "leasehold.fullname" . -}}
{{- $scheme := include "leasehold.scheme" . -}}
{{- $members := list -}}
{{- range $i := until (int .Values.replicas) -}}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $name $i $scheme $name $i $name) -}}
{{- end -}}
{{ join "," $members }}
{{- end -}}

{{/* Takes a list of two maps, and lets each field of the second replace that of the first, even with false or 0. */}}
{{- define "leasehold.override" -}}
{{- $result := first . -}}
{{- range $field, $value := last . }}{{ $_ := set $result $field $value }}{{ end -}}
{{ toYaml $result }}
{{- end -}}

{{- define "leasehold.podSecurityContext" -}}
{{- $defaults := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" -}}
{{- $_ := set $defaults "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if not .Values.openShift -}}
{{- $defaults = merge $defaults (dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532) -}}
{{- end -}}
{{ include "leasehold.override" (list $defaults .Values.podSecurityContext) }}
{{- end -}}

{{- define "leasehold.securityContext" -}}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true -}}
{{- $_ := set $defaults "capabilities" (dict "drop" (list "ALL")) -}}
{{ include "leasehold.override" (list $defaults .Values.securityContext) }}
{{- end -}}

{{/* Renders labels of the user's, and rejects those by which services and policies select pods. */}}
{{- define "leasehold.podLabels" -}}
{{- range $label, $value := . }}
{{- if or (has $label (list "app.kubernetes.io/name" "app.kubernetes.io/instance")) (hasPrefix "leasehold.io/" $label) }}
{{- fail (printf "podLabels: the chart sets %s itself" $label) }}
{{- end }}
{{ $label | quote }}: {{ $value | quote }}
{{- end }}
{{- end -}}

{{/* The TLS variables that leasectl needs to connect to members from a container. */}}
{{- define "leasehold.leasectlTls" -}}
{{- if .Values.tls.enabled -}}
- name: LEASECTL_CACERT
  value: /tls/client/ca.crt
{{- if .Values.tls.clientCertAuth }}
- name: LEASECTL_CERT
  value: /tls/client/tls.crt
- name: LEASECTL_KEY
  value: /tls/client/tls.key
{{- end }}
{{- end -}}
{{- end -}}

{{/* Not empty if members replace themselves. */}}
{{- define "leasehold.replacesMembers" -}}
{{- $setting := dig "auto-replace-member" true .Values.settings | toString | lower -}}
{{- if not (has $setting (list "true" "false")) }}{{ fail "settings.auto-replace-member must be true or false" }}{{ end -}}
{{- if eq $setting "true" }}true{{ end -}}
{{- end -}}

{{/*
The text of a setting, given its name and value. Helm reads each number of a values file as a float, and would print a
large one with an exponent. With --set, a fraction arrives as a string.
*/}}
{{- define "leasehold.settingValue" -}}
{{- $setting := first . -}}
{{- $value := last . -}}
{{- $isNumber := kindIs "float64" $value -}}
{{- $isFraction := and $isNumber (ne (floor $value) (float64 $value)) -}}
{{- if or $isFraction (and (eq $setting "auto-compaction-retention") (not $isNumber) (regexMatch `^\d*\.\d+$` (toString $value))) -}}
{{- fail (printf "settings.%s: %v is not a whole number. Write a whole number, or use a smaller unit, such as 30m for half an hour or 512MiB for half a GiB" $setting $value) -}}
{{- end -}}
{{- ternary (int64 $value) $value $isNumber -}}
{{- end -}}

{{/* The value rolloutGuard, as far as this Kubernetes supports it. With --reuse-values, it may be missing. */}}
{{- define "leasehold.rolloutGuard" -}}
{{- $guard := .Values.rolloutGuard | default "hold" -}}
{{ ternary "check" $guard (and (eq $guard "hold") (semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version)) }}
{{- end -}}

{{/* Reads a variable of the members. Takes a list: an installed StatefulSet, and the variable's name. */}}
{{- define "leasehold.installedVariable" -}}
{{- $value := "" -}}
{{- range (first (first .).spec.template.spec.containers).env -}}
{{- if eq .name (last $) }}{{ $value = .value | default "" }}{{ end -}}
{{- end -}}
{{ $value }}
{{- end -}}

{{/* The value clusterToken, or else the installed token. While volumes grow, the pods have no StatefulSet. */}}
{{- define "leasehold.clusterToken" -}}
{{- $token := .Values.clusterToken -}}
{{- if and (not $token) .Release.IsUpgrade -}}
{{- $name := include "leasehold.fullname" . -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $token = include "leasehold.installedVariable" (list . "LEASEHOLD_INITIAL_CLUSTER_TOKEN") -}}
{{- else -}}
{{- $token = include "leasehold.firstPodsToken" . -}}
{{- end -}}
{{- end -}}
{{- $advice := printf "For a new cluster, choose a unique one: --set clusterToken=%s.%s" .Release.Name .Release.Namespace -}}
{{ required (print "clusterToken is required. " $advice "\nA cluster that has data must keep its token, which is \"kubernetes\" if you have never set one.") $token }}
{{- end -}}

{{/* Empty if pod 0 does not exist. */}}
{{- define "leasehold.firstPodsToken" -}}
{{- with lookup "v1" "Pod" .Release.Namespace (print (include "leasehold.fullname" .) "-0") -}}
{{ include "leasehold.installedVariable" (list (dict "spec" (dict "template" .)) "LEASEHOLD_INITIAL_CLUSTER_TOKEN") }}
{{- end -}}
{{- end -}}

{{- define "leasehold.mode" -}}
{{ .Values.mode | default "running" }}
{{- end -}}

{{- define "leasehold.servicePort" -}}
{{ (.Values.service).port | default 2379 }}
{{- end -}}

{{/* Empty for the namespace's default account. */}}
{{- define "leasehold.serviceAccount" -}}
{{- with .Values.serviceAccount -}}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "leasehold.fullname" $ }}{{ end -}}
{{- end -}}
{{- end -}}
