# Three members in Kubernetes: kubectl apply -f rollout-guard.yaml -f leasehold.yaml
#
# Set the image to one that the cluster can pull. Set the storage class if the default is not a local or otherwise fast
# disk: every write waits for an fsync on a majority of members. Clients that resolve one DNS name to several members,
# as the Java client does, use leasehold:2379; all others use leasehold-client:2379. Give their pods the label
# leasehold.io/client: "true", or add them to the NetworkPolicy below.
#
# For five members, set replicas: 5 and list all five in LEASEHOLD_INITIAL_CLUSTER. In a running cluster, first add or
# remove the members with leasectl: see docs/run/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: leasehold
  labels:
    app.kubernetes.io/name: leasehold
spec:
  # Headless: each member gets its own DNS name, such as leasehold-0.leasehold, which stays the same when its IP address
  # changes.
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: leasehold
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
    - name: metrics
      port: 2381
      targetPort: metrics
---
apiVersion: v1
kind: Service
metadata:
  name: leasehold-client
  labels:
    app.kubernetes.io/name: leasehold
spec:
  selector:
    app.kubernetes.io/name: leasehold
  ports:
    - name: client
      port: 2379
      targetPort: client
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: leasehold
  labels:
    app.kubernetes.io/name: leasehold
spec:
  # One member at a time, whatever the cluster size, so that the others keep quorum.
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: leasehold
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: leasehold
  labels:
    app.kubernetes.io/name: leasehold
spec:
  # Without TLS, any client that can reach a port can use it. This policy admits the members, and to the client port
  # also the pods of this namespace that have the label leasehold.io/client: "true". Add rules for other clients, and
  # for Prometheus on the port metrics. kustomization.yaml adds TLS and users.
  podSelector:
    matchLabels:
      app.kubernetes.io/name: leasehold
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: leasehold
      ports:
        - port: peer
        - port: client
        - port: metrics
    - from:
        - podSelector:
            matchLabels:
              leasehold.io/client: "true"
      ports:
        - port: client
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: leasehold
  labels:
    app.kubernetes.io/name: leasehold
    # This label makes rollout-guard.yaml apply to the StatefulSet.
    leasehold.io/rollout-guard: hold
spec:
  serviceName: leasehold
  replicas: 3
  # Start all pods at once. A member is not ready without quorum, so an ordered start would never finish.
  podManagementPolicy: Parallel
  updateStrategy:
    # Update one member at a time, each after the previous one is ready.
    type: RollingUpdate
    rollingUpdate:
      # Without this field, a pod that is deleted while the rollout is held comes back with the old settings.
      partition: 0
  # A member must stay ready for this long before the next one is restarted. A JVM caches addresses for 30 seconds.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: leasehold
  template:
    metadata:
      labels:
        app.kubernetes.io/name: leasehold
        leasehold.io/member: "true"
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "2381"
    spec:
      # Service links would add LEASEHOLD_... variables, which the member rejects as unknown settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A member takes up to 15 s to transfer leadership and stop.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # Two members on one node would fail together.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: leasehold
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: leasehold
      containers:
        - name: leasehold
          image: leasehold:0.7.0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: LEASEHOLD_NAME
              value: $(POD_NAME)
            - name: LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS
              value: http://$(POD_NAME).leasehold:2380
            - name: LEASEHOLD_ADVERTISE_CLIENT_URLS
              value: http://$(POD_NAME).leasehold.$(POD_NAMESPACE).svc:2379
            - name: LEASEHOLD_INITIAL_CLUSTER
              value: leasehold-0=http://leasehold-0.leasehold:2380,leasehold-1=http://leasehold-1.leasehold:2380,leasehold-2=http://leasehold-2.leasehold:2380
            - name: LEASEHOLD_INITIAL_CLUSTER_TOKEN
              value: kubernetes
            - name: LEASEHOLD_AUTO_REPLACE_MEMBER
              value: "true"
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          # Readiness requires a leader and a read confirmed by a quorum. Liveness requires neither, so that Kubernetes
          # does not restart the surviving members when quorum is lost.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 4
            failureThreshold: 2
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              # No CPU limit, because a throttled leader looks like a paused one.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
