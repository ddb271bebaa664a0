{{- $name := include "leasehold.fullname" . }}
{{- $guard := include "leasehold.rolloutGuard" . }}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- /* Helm updates the StatefulSet before it creates the policy, so only an installed policy holds this rollout. */}}
{{- $isHeld := and (eq $guard "hold") (eq (dig "metadata" "labels" "leasehold.io/rollout-guard" "" .) "hold") }}
{{- $ready := int (dig "status" "readyReplicas" 0 .) }}
{{- if and (eq (include "leasehold.mode" $) "running") (ne $guard "none") (not $isHeld) (gt $ready 0) (lt $ready (int .spec.replicas)) }}
{{- fail (printf "only %d of %d members are ready, and restarting another may lose the quorum: repair the cluster first, or upgrade with --set rolloutGuard=none" $ready (int .spec.replicas)) }}
{{- end }}
{{- end }}
{{- if eq $guard "hold" }}
{{- $policy := printf "%s.%s" $name .Release.Namespace }}
# With podManagementPolicy: Parallel, the controller restarts a pod while one with a lower ordinal is down. This policy
# rejects that deletion, and the controller retries it. Helm keeps both objects: an API server that has lost its last
# such policy stops watching StatefulSets until it restarts. Without a labelled StatefulSet they have no effect.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  # An error in this policy must not block the deletion of other pods.
  failurePolicy: Ignore
  paramKind:
    apiVersion: apps/v1
    kind: StatefulSet
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [pods]
  matchConditions:
    - name: by-the-statefulset-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
    - name: isReadyMember
      expression: >-
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid) &&
        oldObject.status.?conditions.orValue([]).exists(it, it.type == 'Ready' && it.status == 'True')
  validations:
    - expression: >-
        !variables.isReadyMember || params.status.?availableReplicas.orValue(0) >= params.spec.replicas
      message: another member of Leasehold is not ready; the rollout continues once it is
    - expression: >-
        !variables.isReadyMember || params.spec.replicas == 0 ||
        int(oldObject.metadata.name.substring(size(params.metadata.name) + 1)) < params.spec.replicas
      message: this pod is still a member of Leasehold; run "leasectl member remove" with its name, or restore replicas
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- include "leasehold.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels:
        leasehold.io/rollout-guard: hold
    parameterNotFoundAction: Allow
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
{{- end }}
