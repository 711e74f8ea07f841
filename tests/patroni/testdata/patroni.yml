# The configuration of the members db1, db2 and db3. Each also gets PATRONI_NAME, PATRONI_RESTAPI_CONNECT_ADDRESS,
# PATRONI_POSTGRESQL_CONNECT_ADDRESS and PATRONI_POSTGRESQL_DATA_DIR from its environment.
#
# This file is for a private test network. Production needs secret passwords, TLS, and three members of etcd.
scope: eu

etcd3:
  host: main:2379

restapi:
  listen: 0.0.0.0:8008

bootstrap:
  dcs:
    # Each commit waits for a standby, and only that standby can be promoted. Without the strict mode, a primary that
    # has no standby acknowledges writes alone. With it, a third member is needed to write while one is down.
    synchronous_mode: true
    synchronous_mode_strict: true

    # A lost primary is replaced after ttl seconds. These values keep the test short; the defaults are 30, 10 and 10.
    ttl: 8
    loop_wait: 1
    retry_timeout: 3

    postgresql:
      use_pg_rewind: true
      parameters:
        # A new primary commits nothing until a standby has connected to it. The default is 5 s.
        wal_retrieve_retry_interval: 500ms
  initdb:
    - encoding: UTF8
    - locale: C

postgresql:
  listen: 0.0.0.0:5432
  authentication:
    superuser: {username: postgres, password: test}
    replication: {username: replicator, password: test}
  pg_hba:
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
  basebackup:
    checkpoint: fast
  parameters:
    # The members share a file system, so their sockets and shared memory must not collide.
    unix_socket_directories: ""
    dynamic_shared_memory_type: mmap

watchdog:
  mode: "off"
