# The shared services: the links between regions, one router per region, and monitoring.
services:

  # It is the one container in more than one region's network, with a name of its own in
  # each: links-us is where us dials, and nothing listens there that another region dials.
  toxiproxy:
    extends: {file: base.yaml, service: program}
    command: [/toxiproxy, -host, 0.0.0.0]
    environment: {LOG_LEVEL: info}
    networks:
      shared:
      us: {aliases: [links-us]}
      eu: {aliases: [links-eu]}
      ap: {aliases: [links-ap]}
    ports: ["127.0.0.1:8474:8474"]
    healthcheck: {test: [CMD, /toxiproxy, -check, -host, 127.0.0.1]}
    deploy: {resources: {limits: {cpus: "2", memory: 512m, pids: 200}}}

  # Toxiproxy loses its links when it restarts; this service recreates them.
  links:
    extends: {file: base.yaml, service: program}
    build: {context: .., dockerfile: compose/Dockerfile}
    pull_policy: build
    command: [/chaos, lay, -keep]
    depends_on: {toxiproxy: {condition: service_healthy}}
    networks: [shared]
    healthcheck: {test: [CMD, /chaos, lay]}
    deploy: {resources: {limits: {cpus: "0.5", memory: 128m, pids: 100}}}

  router-us:
    extends: {file: base.yaml, service: router}
    environment: {PANGEA_REGION: us}
    depends_on: {region-us: {condition: service_healthy}}
    networks: [us]
    ports: ["127.0.0.1:8081:8081"]

  router-eu:
    extends: {file: base.yaml, service: router}
    environment: {PANGEA_REGION: eu}
    depends_on: {region-eu: {condition: service_healthy}}
    networks: [eu]
    ports: ["127.0.0.1:8082:8082"]

  router-ap:
    extends: {file: base.yaml, service: router}
    environment: {PANGEA_REGION: ap}
    depends_on: {region-ap: {condition: service_healthy}}
    networks: [ap]
    ports: ["127.0.0.1:8083:8083"]

  # The routers' web console, in a container that can reach all regions. It carries no
  # client traffic.
  console:
    extends: {file: base.yaml, service: program}
    command: [/router, -console-only, ":8080"]
    depends_on: {toxiproxy: {condition: service_healthy}}
    networks: [shared, us, eu, ap]
    ports: ["127.0.0.1:8080:8080"]
    healthcheck: {test: [CMD, /router, -check, -console-only, "127.0.0.1:8080"]}
    deploy: {resources: {limits: {cpus: "1", memory: 256m, pids: 100}}}

  # Prometheus joins each region's network to scrape it, and forwards no traffic.
  prometheus:
    extends: {file: base.yaml, service: part}
    image: prom/prometheus:v3.5.0
    user: "65534:65534"   # nobody, in that image
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --storage.tsdb.retention.size=4GB
    networks: [shared, us, eu, ap]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../dashboards/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    tmpfs: [/tmp]
    healthcheck: {test: [CMD, promtool, query, instant, "http://127.0.0.1:9090", vector(1)]}
    deploy: {resources: {limits: {cpus: "1", memory: 1g, pids: 200}}}

  # Viewing needs no login; editing needs the password in secrets/grafana.
  grafana:
    extends: {file: base.yaml, service: part}
    profiles: [boards]
    image: grafana/grafana:12.1.1
    user: "472:0"   # grafana, in that image
    environment:
      PANGEA_BOARDS: /etc/pangea/boards
      PANGEA_PROMETHEUS: http://prometheus:9090
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
    depends_on: {prometheus: {condition: service_healthy}}
    networks: [shared]
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ../dashboards/provisioning:/etc/grafana/provisioning:ro
      - ../dashboards/grafana:/etc/pangea/boards:ro
      - grafana:/var/lib/grafana
    tmpfs: [/tmp]
    secrets: [grafana]
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"]}
    deploy: {resources: {limits: {cpus: "1", memory: 512m, pids: 200}}}

networks:
  shared:

volumes:
  prometheus:
  grafana:

secrets:
  grafana: {file: secrets/grafana}
