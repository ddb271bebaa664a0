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
---
# Rejects a direct switch of TLS, which would cut the first restarted member off from the others.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: leasehold-tls-guard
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
  name: leasehold-tls-guard
spec:
  policyName: leasehold-tls-guard
  validationActions: [Deny]
