{{/* Selects the pods of this release's jobs. With the members' labels, the services would route clients to them. */}}
{{- define "leasehold.jobSelector" -}}
leasehold.io/job-of: {{ include "leasehold.fullname" . | quote }}
{{- end -}}

{{/* Has all four amounts, since a ResourceQuota rejects a pod that lacks one which it counts. */}}
{{- define "leasehold.jobResources" -}}
{{- $defaults := dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "cpu" "1" "memory" "512Mi") -}}
{{ (.Values.jobs).resources | default $defaults | toYaml }}
{{- end -}}

{{/* The line of a job's script that lets leasectl log in. */}}
{{- define "leasehold.logIn" -}}
{{- if .Values.auth.enabled -}}
export LEASECTL_USER=root LEASECTL_PASSWORD="$(cat /password/password)"
{{- end -}}
{{- end -}}

{{/*
The pod of a job that runs leasectl, up to the script, which the caller appends.
Takes a map:
  root            the root context
  purpose         names the container
  restartPolicy   by default Never
  endpoint        by default the service that leads to ready members
  serviceAccount  by default the members'
  backups         whether to mount the volume with the backups
  name            only for a pod without a job
*/}}
{{- define "leasehold.jobPod" -}}
{{- with .root -}}
{{- $jobs := .Values.jobs | default dict -}}
{{- $service := printf "%s-client:%s" (include "leasehold.fullname" .) (include "leasehold.servicePort" .) -}}
{{- $labels := dict "app.kubernetes.io/component" $.purpose -}}
{{- range $own := list .Values.podLabels $jobs.podLabels -}}
{{- $labels = include "leasehold.override" (list $labels $own) | fromYaml -}}
{{- end -}}
metadata:
  {{- with $.name }}
  name: {{ . }}
  {{- end }}
  labels:
    {{- include "leasehold.jobSelector" . | nindent 4 }}
    {{- include "leasehold.podLabels" $labels | trim | nindent 4 }}
  {{- with $jobs.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: {{ $.restartPolicy | default "Never" }}
  {{- with $.serviceAccount | default (include "leasehold.serviceAccount" .) }}
  serviceAccountName: {{ . | quote }}
  {{- end }}
  {{- range $field := list "nodeSelector" "tolerations" }}
  {{- with ternary $jobs $.root.Values (hasKey $jobs $field) | pluck $field | first }}
  {{ $field }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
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
    {{- if $.backups }}
    - name: backups
      persistentVolumeClaim:
        claimName: {{ required "backup.existingClaim: name a PersistentVolumeClaim for the backups" .Values.backup.existingClaim | quote }}
    {{- end }}
  containers:
    - name: {{ $.purpose }}
      image: {{ include "leasehold.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      env:
        - name: LEASECTL_ENDPOINTS
          value: {{ include "leasehold.scheme" . }}://{{ $.endpoint | default $service }}
        {{- include "leasehold.leasectlTls" . | nindent 8 }}
      resources:
        {{- include "leasehold.jobResources" . | nindent 8 }}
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
        {{- if $.backups }}
        - name: backups
          mountPath: /backups
        {{- end }}
      command:
        - sh
        - -euc
{{- end -}}
{{- end -}}
