# The addresses of eu are those of HAProxy. The test names each database with --postgres.
trust: trust
regions:
  - {name: us, listen: 0.0.0.0, router: "main:8081", http: "main:8101", nats: "main:4201", postgres: "postgres://main/us"}
  - {name: eu, listen: 0.0.0.0, router: "main:8082", http: "main:8102", nats: "main:4202", postgres: "postgres://main/eu"}
  - {name: ap, listen: 0.0.0.0, router: "main:8083", http: "main:8103", nats: "main:4203", postgres: "postgres://main/ap"}
rtt: {us-eu: 80ms, us-ap: 150ms, eu-ap: 120ms}
pins: {"pinned:": eu}
