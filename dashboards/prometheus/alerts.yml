# What should wake somebody (critical) or be looked at in working hours (warning). Each alert
# has a section in docs/runbook.md, and its tests in alerts_test.yml.
groups:
  - name: fast
    rules:
      - alert: PangeaSlowWrites
        expr: histogram_quantile(0.99, sum by (region, le) (rate(pangea_request_seconds_bucket{kind="write",class!="handle"}[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Of the local writes in {{ $labels.region }}, 1 % take {{ $value | humanizeDuration }} and more.
          runbook: docs/runbook.md#pangeaslowwrites

  - name: behind
    rules:
      - alert: PangeaBehind
        expr: pangea_lag_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} is {{ $value | humanizeDuration }} behind the log of {{ $labels.origin }}."
          runbook: docs/runbook.md#pangeabehind
      - alert: PangeaLinkCut
        expr: pangea_applier_link_up == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} has no connection to the stream of {{ $labels.peer }}."
          runbook: docs/runbook.md#pangealinkcut
      - alert: PangeaBlocked
        expr: pangea_blocked_seconds > 30
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: In {{ $labels.region }} the log of {{ $labels.origin }} has waited for {{ $labels.on }} for {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md#pangeablocked
      - alert: PangeaMergeStalled
        expr: pangea_merge_stalled > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} cannot merge the writes of other regions; pangea status has the error of Postgres."
          runbook: docs/runbook.md#pangeamergestalled
      - alert: PangeaNotPublished
        expr: pangea_log_head_entries + 1 - pangea_shipper_next_seq > 100
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} has {{ $value }} entries that are not in its stream."
          runbook: docs/runbook.md#pangeanotpublished

  - name: converge
    rules:
      - alert: PangeaDiverged
        # Each digest gets its region's vector as a label, so that only those of one vector are
        # compared. The label is made here: stored, each vector would be a series of its own.
        expr: |
          max by (class) (count by (class, vector) (count_values by (class, vector) ("digest",
            pangea_digest * on (region) group_left (vector) count_values by (region) ("vector", pangea_digest_vector)
          ))) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Regions that have applied the same entries hold {{ $value }} different states of class {{ $labels.class }}.
          runbook: docs/runbook.md#pangeadiverged
      - alert: PangeaForeignHistory
        expr: |
          sum by (region, peer) (increase(pangea_applier_forks_total[10m])) > 0
          or sum by (region, peer) (increase(pangea_applier_undecodable_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} reads entries of {{ $labels.peer }} that conflict with its stored history, or that it cannot decode."
          runbook: docs/runbook.md#pangeaforeignhistory
      - alert: PangeaLogStopped
        expr: |
          max by (region, peer) (pangea_applier_stopped) == 1
          or max by (region, origin) (pangea_relay_stopped) == 1
          or max by (region, origin) (pangea_writer_stopped) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} does not follow the log of {{ $labels.peer }}{{ $labels.origin }} any more."
          runbook: docs/runbook.md#pangealogstopped
      - alert: PangeaResets
        expr: sum by (region, peer) (increase(pangea_applier_resets_total[5m])) > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} began to read the log of {{ $labels.peer }} again {{ $value | humanize }} times in 5 minutes."
          runbook: docs/runbook.md#pangearesets
      - alert: PangeaStreamRebuilt
        expr: sum by (region, cause) (increase(pangea_shipper_rebuilds_total{cause!="absent"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} rebuilt its stream from the outbox: {{ $labels.cause }}."
          runbook: docs/runbook.md#pangeastreamrebuilt
      - alert: PangeaTopologyDiffers
        expr: pangea_topology_differs > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} and a peer have different topology files."
          runbook: docs/runbook.md#pangeatopologydiffers
      - alert: PangeaPinUnlisted
        expr: pangea_pins_unlisted > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} honours a pin that its topology file lacks."
          runbook: docs/runbook.md#pangeapinunlisted
      - alert: PangeaClockOff
        expr: abs(pangea_peer_clock_offset_seconds) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The clocks of {{ $labels.region }} and {{ $labels.peer }} differ by {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md#pangeaclockoff

  - name: survive
    rules:
      - alert: PangeaRegionDown
        expr: up{job="region"} == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: The process of region {{ $labels.region }} does not respond.
          runbook: docs/runbook.md#pangearegiondown
      - alert: PangeaRouterDown
        expr: up{job="router"} == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: The router near {{ $labels.region }} does not respond.
          runbook: docs/runbook.md#pangearouterdown
      - alert: PangeaNotReady
        expr: pangea_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} is running, but serves no clients."
          runbook: docs/runbook.md#pangeanotready
      - alert: PangeaShedsLoad
        expr: sum by (region, problem) (rate(pangea_problems_total{problem=~"busy|unavailable"}[1m])) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.region }} refuses {{ $value | humanize }} requests per second: {{ $labels.problem }}.'
          runbook: docs/runbook.md#pangeashedsload
      - alert: PangeaHandlesUndecided
        expr: pangea_handles_decided == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.region }} is not the leader for any handle.'
          runbook: docs/runbook.md#pangeahandlesundecided
      - alert: PangeaOutcomesUnknown
        expr: sum by (region, problem) (rate(pangea_problems_total{problem=~"unknown-outcome|not-acknowledged"}[1m])) > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.region }} does not know the outcome of {{ $value | humanize }} writes per second: {{ $labels.problem }}.'
          runbook: docs/runbook.md#pangeaoutcomesunknown
      - alert: PangeaSeedFails
        expr: increase(pangea_seed_joins_total{result="failed"}[10m]) > 2
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} has failed to install a peer's snapshot {{ $value | humanize }} times."
          runbook: docs/runbook.md#pangeaseedfails
      - alert: PangeaLoopStuck
        expr: count by (region) (pangea_loop_stuck == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Background work of {{ $labels.region }} hangs or keeps failing; pangea status names it."
          runbook: docs/runbook.md#pangealoopstuck
      - alert: PangeaStockFrozen
        expr: pangea_stock_frozen_units > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.region }} knows of frozen stock, which no region sells until it is released."
          runbook: docs/runbook.md#pangeastockfrozen
      - alert: PangeaStandbysAsynchronous
        expr: pangea_database_standbys_asynchronous > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No standby of the database of {{ $labels.region }} is synchronous, so a failover can lose writes."
          runbook: docs/runbook.md#pangeastandbysasynchronous
      - alert: PangeaWritesLost
        # A process may count a loss before its first scrape, which increase() does not see.
        expr: |
          increase(pangea_writes_lost_total[1h]) > 0 and pangea_writes_lost_total > 0
          or pangea_writes_lost_total > 0 and time() - process_start_time_seconds < 3600
        labels: {severity: critical}
        annotations:
          summary: A failover or restore of the database of {{ $labels.region }} has lost acknowledged writes.
          runbook: docs/runbook.md#pangeawriteslost
      - alert: PangeaDatabaseReadOnly
        expr: pangea_database_read_only > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.region }} is read-only, and writes are refused."
          runbook: docs/runbook.md#pangeadatabasereadonly
      - alert: PangeaDatabaseRefusesConnections
        expr: pangea_database_refuses_connections > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} cannot open new connections to its database."
          runbook: docs/runbook.md#pangeadatabaserefusesconnections

  - name: last
    rules:
      - alert: PangeaDiskFull
        expr: pangea_writer_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: The database of {{ $labels.region }} has no disk space left, and writes are refused.
          runbook: docs/runbook.md#pangeadiskfull
      - alert: PangeaSpaceRunsOut
        expr: pangea_space_runs_out_seconds < 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: In {{ $labels.region }}, {{ $labels.store }} reaches its limit in {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md#pangeaspacerunsout
      - alert: PangeaGarbageStays
        expr: pangea_gc_oldest_seconds{task!="erasures_aging"} > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: In {{ $labels.region }}, garbage collection of {{ $labels.task }} is {{ $value | humanizeDuration }} behind.
          runbook: docs/runbook.md#pangeagarbagestays
      - alert: PangeaPeerDeregistered
        expr: pangea_peer_registered == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.region }} no longer keeps its logs for {{ $labels.peer }}, which must install a snapshot."
          runbook: docs/runbook.md#pangeapeerderegistered
      - alert: PangeaCredentialsInvalid
        expr: pangea_credential_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.job }} of {{ $labels.region }} has an invalid certificate or file of credentials."
          runbook: docs/runbook.md#pangeacredentialsinvalid
      - alert: PangeaCertificateExpires
        expr: (pangea_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400 unless pangea_certificate_due_timestamp_seconds > time()
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The certificate of the {{ $labels.job }} of {{ $labels.region }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md#pangeacertificateexpires
