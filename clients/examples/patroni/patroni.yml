# Two PostgreSQL servers that Patroni keeps available through Leasehold. What differs between them is set by the script
# beside this file, in variables of the environment.
scope: example

bootstrap:
  dcs:
    # Seconds after which a replica takes over from a primary that died.
    ttl: 20
    loop_wait: 2
    # Seconds without an answer from the cluster after which a primary steps down. Twice this and loop_wait fit into ttl.
    retry_timeout: 8
    postgresql:
      use_pg_rewind: true
  initdb:
    - encoding: UTF8
    - data-checksums
  pg_hba:
    - host all all 127.0.0.1/32 md5
    - host replication replicator 127.0.0.1/32 md5

postgresql:
  parameters:
    # None, since the system's own directory may belong to another user. Clients connect over TCP.
    unix_socket_directories: ''
    max_connections: 20
    shared_buffers: 16MB
  authentication:
    superuser: {username: postgres, password: example}
    replication: {username: replicator, password: example}
    rewind: {username: rewinder, password: example}
