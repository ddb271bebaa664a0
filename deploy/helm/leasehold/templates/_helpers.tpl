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

{{/* The user that the containers run as, and their restrictions. */}}
{{- define "leasehold.podSecurityContext" -}}
runAsNonRoot: true
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- define "leasehold.securityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop:
    - ALL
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

{{/* Not empty if members replace themselves. Release 0.2 would reject the setting, even as false. */}}
{{- define "leasehold.replacesMembers" -}}
{{- $setting := dig "auto-replace-member" true .Values.settings | toString | lower -}}
{{- if not (has $setting (list "true" "false")) }}{{ fail "settings.auto-replace-member must be true or false" }}{{ end -}}
{{- if and (eq $setting "true") (not (hasPrefix "0.2." (toString .Values.image.tag))) }}true{{ end -}}
{{- end -}}

{{/* The value rolloutGuard, as far as this Kubernetes supports it. With --reuse-values, it may be missing. */}}
{{- define "leasehold.rolloutGuard" -}}
{{- $guard := .Values.rolloutGuard | default "hold" -}}
{{ ternary "check" $guard (and (eq $guard "hold") (semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version)) }}
{{- end -}}

{{/*
The pod of a job that runs leasectl, up to the script, which the caller appends.
Takes a list: the root context, the job's purpose, its restart policy, and the host to connect to.
*/}}
{{- define "leasehold.jobPod" -}}
{{- $purpose := index . 1 -}}
{{- $restartPolicy := index . 2 -}}
{{- $host := index . 3 -}}
{{- with first . -}}
metadata:
  labels:
    app.kubernetes.io/component: {{ $purpose }}
spec:
  restartPolicy: {{ $restartPolicy }}
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- include "leasehold.podSecurityContext" . | nindent 4 }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- if .Values.auth.enabled }}
    - name: password
      secret:
        secretName: {{ required "auth.rootPasswordSecret: name a secret with the key password" .Values.auth.rootPasswordSecret }}
    {{- end }}
    {{- if .Values.tls.enabled }}
    - name: tls
      secret:
        secretName: {{ include "leasehold.tlsSecret" . }}
        defaultMode: 0440
    {{- end }}
  containers:
    - name: {{ $purpose }}
      image: {{ include "leasehold.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      env:
        - name: LEASECTL_ENDPOINTS
          value: {{ include "leasehold.scheme" . }}://{{ $host }}:2379
        {{- include "leasehold.leasectlTls" . | nindent 8 }}
      securityContext:
        {{- include "leasehold.securityContext" . | nindent 8 }}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
        {{- if .Values.auth.enabled }}
        - name: password
          mountPath: /password
        {{- end }}
        {{- if .Values.tls.enabled }}
        - name: tls
          mountPath: /tls/client
        {{- end }}
      command:
        - sh
        - -euc
{{- end -}}
{{- end -}}
