# Settings of the member on this machine. As shipped, they run a single-member cluster for local clients only.
# leasehold-server --help lists all settings; leasehold-server --config-file FILE --check-config validates them.

# For a cluster, give each member its own name and all members the same initial-cluster. Set these before the first
# start, which binds the data directory to that cluster.
name: n1
#initial-cluster: n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380

# The listen URLs for clients and for other members. In a cluster, use this machine's own address. Without TLS, any
# client that can reach these ports can read and change everything; security.md in the documentation has the TLS
# settings.
listen-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380

# Metrics and health.
listen-metrics-urls: http://127.0.0.1:2381

data-dir: /var/lib/leasehold/member
