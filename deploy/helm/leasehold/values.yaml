# The number of members: 3, 5, or 1 for a trial. "helm upgrade" adds or removes members when it changes.
replicas: 3

# running: the members run normally.
# stopped: there are no pods.
# maintenance: the pods mount their volumes but start no member.
# Switch to stopped before and after maintenance. See docs/run/backup-kubernetes.md.
mode: running

# "helm upgrade --reuse-values" ignores the values of a failed revision. So after a failure, the chart rejects an
# upgrade that would stop the members or drop auth.enabled. To allow that upgrade, set this to the number of the failed
# revision. See docs/run/kubernetes.md.
dropFailedValues: 0

nameOverride: ""
fullnameOverride: ""

image:
  repository: leasehold
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Distinguishes clusters that can reach each other, so make it unique, as in RELEASE.NAMESPACE. It is required, except
# that "helm upgrade" keeps the installed token. Change it only during a restore, together with mode: maintenance.
clusterToken: ""

# Additional member settings, named as in docs/reference/configuration.md, such as quota-backend-bytes: 4GiB.
settings: {}
# Options for the members' JVMs. They do not apply to leasectl.
javaOptions: ""

tls:
  # Enables TLS for client and peer connections. Metrics and probes stay plaintext, for use inside the cluster.
  # To enable TLS on a running release, you also need settings.tls-migration: see docs/run/kubernetes.md.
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
  # To get the certificate from cert-manager, give the issuer's name and kind, and for an external issuer its group.
  # That certificate is used instead of tls.secretName, and also for peers unless tls.peer.secretName is set.
  issuerRef: {}

auth:
  # Runs a hook that adds the user root and enables authentication. The client port is open until the hook has run.
  # Setting it back to false does not disable authentication.
  enabled: false
  # A secret that has root's password under the key "password".
  rootPasswordSecret: ""
  # The token type, as in etcd's --auth-token. Mount JWT keys with volumes and volumeMounts.
  token: ""

persistence:
  # Use a local or otherwise fast disk: every write waits for an fsync on a majority of members.
  storageClassName: ""
  size: 8Gi

backup:
  # Saves backups with a CronJob.
  enabled: false
  # The PersistentVolumeClaim for the backups. You create it, so it outlives the release.
  existingClaim: ""
  schedule: "0 * * * *"
  # How many backups to keep.
  keep: 24
  # Renders a pod from which you can copy backups. Use it with "helm template --show-only templates/backupreader.yaml".
  reader: false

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

# How to keep a rollout from restarting a member while another member is down.
# hold: an admission policy pauses the rollout. You need cluster-wide permissions to create the policy. Before
#   Kubernetes 1.30, hold behaves like check.
# check: "helm upgrade" fails if a member is down when the upgrade begins.
# none: rollouts are not guarded.
rolloutGuard: hold

# Seconds for which a restarted member must stay ready before a rollout restarts the next one. Keep it at least as long
# as your clients cache DNS answers, which is 30 seconds in a JVM.
minReadySeconds: 30

# required: never schedule two members on one node, where they would fail together.
# preferred: share a node only if there is no alternative.
antiAffinity: required

# Seconds to wait before stopping a member, so that new connections are no longer routed to it.
preStopSeconds: 3
# Must exceed preStopSeconds plus the 15 s that a leader may take to transfer leadership.
terminationGracePeriodSeconds: 30

serviceMonitor:
  # Creates a ServiceMonitor for the Prometheus operator.
  enabled: false
  interval: 15s
  labels: {}

networkPolicy:
  # Allows only members to connect to the peer port. The release's members and jobs always reach the client port.
  enabled: true
  # Other sources for the client port (clients, required) and for the metrics port (scrapers, by default none). Each
  # value is a list in the format of a NetworkPolicy's "from". An empty list allows no other source. The word "all"
  # allows every source, and no other policy can restrict that.
  # clients:
  #   - podSelector: {matchLabels: {app: billing}}
  # scrapers:
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

# The Service that clients connect to, named NAME-client.
service:
  # By default ClusterIP.
  type: ""
  port: 2379
  annotations: {}

# The service account of members and jobs. It needs no permissions, because they do not call the Kubernetes API.
serviceAccount:
  create: false
  name: ""
  annotations: {}
  # Mounts the account's token in the members' pods.
  automount: false

# Security contexts of members and jobs. Each field that you set overrides its default. The defaults meet the restricted
# Pod Security Standard: user, group and fsGroup 65532, a read-only root file system, and no capabilities.
podSecurityContext: {}
securityContext: {}
# Omits the default user, group and fsGroup, so that the platform can assign them.
openShift: false

# For members and jobs.
podLabels: {}
nodeSelector: {}
tolerations: []

# For members only.
podAnnotations: {}
priorityClassName: ""
# A podAntiAffinity here replaces the one that antiAffinity selects.
affinity: {}
topologySpreadConstraints: []
extraEnv: []
volumes: []
volumeMounts: []
# Each field that you set, such as failureThreshold, overrides that field of the chart's probe. If you set exec, grpc or
# tcpSocket, it replaces the probe's httpGet.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

# The jobs that enable authentication, change the members and save backups.
jobs:
  # By default, requests of 100m and 256Mi, and limits of 1 CPU and 512Mi. A value here replaces all four.
  resources: {}
  podLabels: {}
  podAnnotations: {}
  # Jobs use the members' nodeSelector and tolerations unless you set them here.
  # nodeSelector: {}
  # tolerations: []
