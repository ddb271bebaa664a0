# The number of members: 3, 5, or 1 for a trial. "helm upgrade" adds or removes members when it changes.
replicas: 3

image:
  repository: leasehold
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Distinguishes clusters that can reach each other. Never change it after the first start.
clusterToken: kubernetes

# Additional member settings, named as in docs/reference/configuration.md, such as quota-backend-bytes: 4GiB.
settings: {}
# Options for the members' JVMs.
javaOptions: ""

tls:
  # Enables TLS for client and peer connections. Metrics and probes stay plaintext, for use inside the cluster.
  enabled: false
  # A secret with tls.crt, tls.key and ca.crt. For a release named leasehold, the certificate must cover the hosts
  # leasehold, leasehold-client, and for each member leasehold-0.leasehold and leasehold-0.leasehold.NAMESPACE.svc.
  secretName: ""
  # Requires clients to present a certificate signed by ca.crt.
  clientCertAuth: false
  peer:
    # The same kind of secret for peer connections; defaults to tls.secretName. Peers always present a certificate. If
    # this ca.crt also signs client certificates, set settings.peer-cert-allowed-cn to the peer certificate's common
    # name.
    secretName: ""
  # A cert-manager issuer: its name, and its kind (Issuer or ClusterIssuer). It issues one certificate, which replaces
  # tls.secretName and is the default for tls.peer.secretName.
  issuerRef: {}

auth:
  # Runs a job that adds the user root and enables authentication.
  enabled: false
  # A secret that has root's password under the key "password".
  rootPasswordSecret: ""
  # The token type, as in etcd's --auth-token.
  token: ""

persistence:
  # Use a local or otherwise fast disk: every write waits for an fsync on a majority of members.
  storageClassName: ""
  size: 8Gi

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    # The heap gets 40% of this. There is no CPU limit, because a throttled leader looks like a paused one.
    memory: 1Gi

# Limits evictions to one member at a time, so that the others keep quorum.
podDisruptionBudget:
  enabled: true

# What keeps a rollout from restarting a member while another is down.
# hold: an admission policy holds every rollout. Creating it takes cluster-wide rights. Below Kubernetes 1.30: check.
# check: "helm upgrade" fails if a member is down when it begins.
# none: nothing.
rolloutGuard: hold

# required: never schedule two members on one node, where they would fail together.
# preferred: share a node only if there is no alternative.
antiAffinity: required

# Seconds to wait before stopping a member, so that new connections are no longer routed to it.
preStopSeconds: 3
# Must exceed preStopSeconds plus the 15 s that a leader may take to transfer leadership.
terminationGracePeriodSeconds: 30

serviceMonitor:
  # For the Prometheus operator.
  enabled: false
  interval: 15s
  labels: {}

networkPolicy:
  # Allows only members to connect to the peer port. Restrict access to the client port yourself.
  enabled: true

podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
