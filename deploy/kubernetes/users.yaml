# Adds the first users and enables auth; does nothing if auth is already enabled. A client certificate identifies its
# user. The secret leasehold-root holds the certificate of root, which has all permissions. The user app can read and
# write the keys under app/.
#
# Every client with a certificate has all permissions until this job has run, so wait for it:
#
#   kubectl wait --for=condition=complete --timeout=5m job/leasehold-users
#
# A job is immutable. Before you apply another version: kubectl delete --ignore-not-found job/leasehold-users
apiVersion: batch/v1
kind: Job
metadata:
  name: leasehold-users
spec:
  backoffLimit: 20
  template:
    metadata:
      labels:
        # Must differ from the members' labels, or the services would route clients to this pod.
        app.kubernetes.io/component: leasehold-users
        leasehold.io/client: "true"
    spec:
      restartPolicy: OnFailure
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: users
          image: leasehold:0.7.0
          command:
            - sh
            - -euc
            - |
              status=$(leasectl auth status)
              case $status in *"Status: true"*) exit 0 ;; esac
              users=$(leasectl user list)
              for user in root app; do
                echo "$users" | grep -qx $user || leasectl user add $user --no-password
              done
              leasectl role list | grep -qx app || leasectl role add app
              leasectl role grant-permission app readwrite app/ --prefix
              leasectl user grant-role app app
              leasectl auth enable
          env:
            - name: LEASECTL_ENDPOINTS
              value: https://leasehold-client:2379
            - name: LEASECTL_CACERT
              value: /tls/ca.crt
            - name: LEASECTL_CERT
              value: /tls/tls.crt
            - name: LEASECTL_KEY
              value: /tls/tls.key
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              cpu: "1"
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: tls
              mountPath: /tls
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
        - name: tls
          secret:
            secretName: leasehold-root
            defaultMode: 0440
