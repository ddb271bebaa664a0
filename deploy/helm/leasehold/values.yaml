# The number of members: 3, 5, or 1 for a trial. "helm upgrade" adds or removes members when it changes.
replicas: 3

# running; stopped, without pods; or maintenance, in which the pods mount their volumes but start no member. Maintenance
# begins and ends with stopped. See docs/run/backup-kubernetes.md.
mode: running

# After a failed revision, "helm upgrade" refuses to stop the members or to drop auth.enabled, unless this is that
# revision's number. See docs/run/kubernetes.md.
dropFailedValues: 0

nameOverride: ""
fullnameOverride: ""

image:
  repository: leasehold
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Distinguishes clusters that can reach each other. It changes only in a restore, together with mode: maintenance.
clusterToken: kubernetes

# Additional member settings, named as in docs/reference/configuration.md, such as quota-backend-bytes: 4GiB.
settings: {}
# Options for the members' JVMs. They do not apply to leasectl.
javaOptions: ""

tls:
  # Enables TLS for client and peer connections. Metrics and probes stay plaintext, for use inside the cluster.
  # A running release also needs settings.tls-migration: see docs/run/kubernetes.md.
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
  # A cert-manager issuer: its name, its kind, and for an external issuer its group. It issues one certificate, which
  # replaces tls.secretName and is the default for tls.peer.secretName.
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
  # Renders a pod from which to copy backups; for "helm template --show-only templates/backupreader.yaml".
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
  # Allows only members to connect to the peer port. The release's members and jobs always reach the client port.
  enabled: true
  # Who else may reach the client port and the metrics port, as entries of a NetworkPolicy's "from". An empty list
  # admits nobody else. Without a list, the port is open to all sources, and no other policy can restrict it.
  # clients:
  #   - podSelector: {matchLabels: {app: billing}}
  # scrapers:
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}

# The service NAME-client.
service:
  # By default ClusterIP.
  type: ""
  port: 2379
  annotations: {}

# For members and jobs. They do not call the API of Kubernetes.
serviceAccount:
  create: false
  name: ""
  annotations: {}
  # Mounts the account's token in the members' pods.
  automount: false

# For members and jobs. Each field replaces that field of the defaults, which meet the restricted Pod Security Standard:
# user, group and fsGroup 65532, a read-only root file system, and no capabilities.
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
# Each field, such as failureThreshold, replaces that field of the chart's probe. An exec, grpc or tcpSocket replaces
# its httpGet.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

# The jobs that enable authentication, change the members and save backups.
jobs:
  # By default, requests of 100m and 256Mi, and limits of 1 CPU and 512Mi. A value here replaces all four.
  resources: {}
  podLabels: {}
  podAnnotations: {}
  # By default those of the members.
  # nodeSelector: {}
  # tolerations: []
