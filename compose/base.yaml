# Settings shared by the containers of each kind. These services are only extended, never run.
services:

  part:   # all containers
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "5"}
    # Each health check starts a process. At 5 s intervals, the checks used a third of a processor.
    healthcheck: {start_interval: 2s, start_period: 1m, interval: 1m, timeout: 3s, retries: 3}

  program:   # a program of Pangea
    extends: {service: part}
    image: pangea:local   # only the service links builds it, because concurrent builds would conflict
    pull_policy: never
    environment: {PANGEA_NAMED_HOSTS: "true"}
    user: "65532:65532"
    volumes: ["../topology.yaml:/etc/pangea/topology.yaml:ro"]
    stop_grace_period: 35s

  postgres:
    extends: {service: part}
    image: postgres:17
    user: "999:999"   # postgres, in that image
    command:
      - postgres
      - -cconfig_file=/etc/postgresql/postgresql.conf
      - -clisten_addresses=*
      - -cmax_connections=60
      - -cwal_compression=lz4
      - -cdefault_toast_compression=lz4
    environment:
      POSTGRES_USER: pangea
      POSTGRES_DB: pangea
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
      POSTGRES_INITDB_ARGS: --encoding=UTF8 --locale=C --auth-host=scram-sha-256
    volumes: ["../local/postgres/tuning.conf:/etc/postgresql/postgresql.conf:ro"]
    tmpfs: ["/tmp", "/var/run/postgresql:uid=999,gid=999,mode=0775"]
    shm_size: 128m
    stop_signal: SIGINT   # Postgres's fast shutdown
    stop_grace_period: 60s
    healthcheck:
      # Check over TCP: the temporary server that initializes a cluster listens only on the socket.
      test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, pangea]
    deploy: {resources: {limits: {cpus: "2", memory: 2g, pids: 200}}}

  region:
    extends: {service: program}
    command: [/region]
    volumes: ["../.pangea/clock:/etc/pangea/clock:ro"]   # the clock skew files that chaos writes
    environment:
      PANGEA_DATA: /var/lib/pangea
      PANGEA_POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
      PANGEA_LOG_LEVEL: ${PANGEA_LOG_LEVEL:-info}
      PANGEA_CACHE_SIZE: ${PANGEA_CACHE_SIZE:-16MiB}   # three regions share this machine
      GOGC: "300"
      GOMEMLIMIT: 1700MiB
    healthcheck:
      test: [CMD, /region, -check]
      start_period: 10m   # a region may have to install a large snapshot and catch up
    deploy: {resources: {limits: {cpus: "2", memory: 2g, pids: 200}}}

  router:
    extends: {service: program}
    command: [/router]
    environment: {PANGEA_LOG_LEVEL: "${PANGEA_LOG_LEVEL:-info}", GOGC: "300", GOMEMLIMIT: 1700MiB}
    healthcheck: {test: [CMD, /router, -check]}
    deploy: {resources: {limits: {cpus: "2", memory: 2g, pids: 200}}}
