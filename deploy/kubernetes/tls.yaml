# A patch that enables mutual TLS. Members reload an updated secret without a restart.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: leasehold
spec:
  template:
    spec:
      containers:
        - name: leasehold
          env:
            # Must come first: $(POD_NAME) expands only in variables that are defined after it.
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: LEASEHOLD_LISTEN_CLIENT_URLS
              value: https://0.0.0.0:2379
            - name: LEASEHOLD_LISTEN_PEER_URLS
              value: https://0.0.0.0:2380
            - name: LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS
              value: https://$(POD_NAME).leasehold:2380
            - name: LEASEHOLD_ADVERTISE_CLIENT_URLS
              value: https://$(POD_NAME).leasehold.$(POD_NAMESPACE).svc:2379
            - name: LEASEHOLD_INITIAL_CLUSTER
              value: leasehold-0=https://leasehold-0.leasehold:2380,leasehold-1=https://leasehold-1.leasehold:2380,leasehold-2=https://leasehold-2.leasehold:2380
            - name: LEASEHOLD_CERT_FILE
              value: /tls/tls.crt
            - name: LEASEHOLD_KEY_FILE
              value: /tls/tls.key
            - name: LEASEHOLD_TRUSTED_CA_FILE
              value: /tls/ca.crt
            - name: LEASEHOLD_PEER_CERT_FILE
              value: /tls/tls.crt
            - name: LEASEHOLD_PEER_KEY_FILE
              value: /tls/tls.key
            - name: LEASEHOLD_PEER_TRUSTED_CA_FILE
              value: /tls/ca.crt
            # The CA also signs client certificates, which must not be accepted on the peer port.
            - name: LEASEHOLD_PEER_CERT_ALLOWED_CN
              value: leasehold
          volumeMounts:
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: leasehold-tls
            defaultMode: 0440
