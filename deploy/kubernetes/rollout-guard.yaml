# Holds the rollout of a Leasehold StatefulSet while a member is down: kubectl apply -f rollout-guard.yaml
#
# It needs Kubernetes 1.30, and serves all namespaces. It only affects StatefulSets with the label below. Leave it in
# place when you delete a cluster: if it is created again, it may not work until the API server restarts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: leasehold-rollout-guard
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
  name: leasehold-rollout-guard
spec:
  policyName: leasehold-rollout-guard
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels:
        leasehold.io/rollout-guard: hold
    parameterNotFoundAction: Allow
