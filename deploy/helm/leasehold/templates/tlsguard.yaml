{{- /* Says what the peer ports accept. Takes a list: the initial cluster, and the setting tls-migration. */}}
{{- define "leasehold.peerProtocol" -}}
{{- if has (last . | toString | lower) (list "true" "t" "1") }}both
{{- else if contains "https://" (first .) }}tls
{{- else }}plain
{{- end -}}
{{- end }}
{{- $name := include "leasehold.fullname" . }}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- if and (gt (int .spec.replicas) 1) (ne (include "leasehold.mode" $) "stopped") }}
{{- $members := include "leasehold.installedVariable" (list . "LEASEHOLD_INITIAL_CLUSTER") }}
{{- $migration := include "leasehold.installedVariable" (list . "LEASEHOLD_TLS_MIGRATION") }}
{{- $before := include "leasehold.peerProtocol" (list $members $migration) }}
{{- $after := include "leasehold.peerProtocol" (list (include "leasehold.initialCluster" $) (get $.Values.settings "tls-migration")) }}
{{- $change := print $before " to " $after }}
{{- $isRolledOut := eq (dig "status" "currentRevision" "" .) (dig "status" "updateRevision" "" .) }}
{{- /* A switch to TLS that got stuck may be undone. */}}
{{- if or (eq $change "plain to tls") (and (eq $change "tls to plain") $isRolledOut) }}
{{- fail "members with and without TLS cannot reach each other: first upgrade with --set tls.enabled=true --set settings.tls-migration=true (docs/run/kubernetes.md)" }}
{{- else if and (eq $change "both to tls") (not $isRolledOut) }}
{{- fail "keep settings.tls-migration until its rollout has finished" }}
{{- end }}
{{- end }}
{{- end }}
{{- if eq (include "leasehold.rolloutGuard" .) "hold" }}
{{- $policy := printf "tls.%s.%s" $name .Release.Namespace }}
# Rejects a direct switch of TLS where the chart cannot see the installed release: under "helm template" and Argo CD.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    objectSelector:
      matchLabels:
        leasehold.io/rollout-guard: hold
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets]
  matchConditions:
    - name: several-members-run
      expression: oldObject.spec.replicas > 1 && object.spec.replicas > 0
  variables:
    # What the peer ports accept, before and after the update.
    - name: change
      expression: >-
        [oldObject, object].map(set, set.spec.template.spec.containers[0].env).map(env,
          env.exists(it, it.name == 'LEASEHOLD_TLS_MIGRATION' && it.?value.orValue('').lowerAscii() in ['true', 't', '1'])
          ? 'both'
          : env.exists(it, it.name == 'LEASEHOLD_INITIAL_CLUSTER' && it.?value.orValue('').contains('https://'))
          ? 'tls' : 'plain')
    - name: isRolledOut
      expression: oldObject.status.?currentRevision == oldObject.status.?updateRevision
  validations:
    - expression: >-
        variables.change != ['plain', 'tls'] && !(variables.change == ['tls', 'plain'] && variables.isRolledOut)
      message: >-
        members with and without TLS cannot reach each other: first roll out TLS together with tls-migration
        (docs/run/kubernetes.md)
    - expression: variables.change != ['both', 'tls'] || variables.isRolledOut
      message: keep tls-migration until its rollout has finished
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    objectSelector:
      matchLabels:
        {{- include "leasehold.selector" . | nindent 8 }}
{{- end }}
