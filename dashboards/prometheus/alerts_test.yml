# What each alert says, of whom, and that it says nothing of the healthy ones beside them,
# nor before its time: `promtool test rules alerts_test.yml`.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - {series: 'pangea_request_seconds_bucket{region="eu",class="profile",kind="write",le="0.1"}', values: '0+0x40'}
      - {series: 'pangea_request_seconds_bucket{region="eu",class="profile",kind="write",le="0.5"}', values: '0+100x40'}
      - {series: 'pangea_request_seconds_bucket{region="eu",class="profile",kind="write",le="+Inf"}', values: '0+100x40'}
      - {series: 'pangea_request_seconds_bucket{region="us",class="profile",kind="write",le="0.1"}', values: '0+100x40'}
      - {series: 'pangea_request_seconds_bucket{region="us",class="profile",kind="write",le="0.5"}', values: '0+100x40'}
      - {series: 'pangea_request_seconds_bucket{region="us",class="profile",kind="write",le="+Inf"}', values: '0+100x40'}
      - {series: 'pangea_request_seconds_bucket{region="us",class="handle",kind="write",le="0.5"}', values: '0+0x40'}
      - {series: 'pangea_request_seconds_bucket{region="us",class="handle",kind="write",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: PangeaSlowWrites, exp_alerts: []}
      - eval_time: 8m
        alertname: PangeaSlowWrites
        exp_alerts:
          - exp_labels: {severity: warning, region: eu}
            exp_annotations:
              summary: 'Of the local writes in eu, 1 % take 496ms and more.'
              runbook: docs/runbook.md#pangeaslowwrites
  - interval: 15s
    input_series:
      - {series: 'pangea_lag_seconds{region="ap",origin="us"}', values: '12x20'}
      - {series: 'pangea_lag_seconds{region="ap",origin="eu"}', values: '9x20'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaBehind, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaBehind
        exp_alerts:
          - exp_labels: {severity: warning, region: ap, origin: us}
            exp_annotations:
              summary: 'ap is 12s behind the log of us.'
              runbook: docs/runbook.md#pangeabehind
  - interval: 15s
    input_series:
      - {series: 'pangea_applier_link_up{region="ap",peer="us"}', values: '0x20'}
      - {series: 'pangea_applier_link_up{region="ap",peer="eu"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaLinkCut, exp_alerts: []}
      - eval_time: 1m
        alertname: PangeaLinkCut
        exp_alerts:
          - exp_labels: {severity: warning, region: ap, peer: us}
            exp_annotations:
              summary: 'ap has no connection to the stream of us.'
              runbook: docs/runbook.md#pangealinkcut
  - interval: 15s
    input_series:
      - {series: 'pangea_blocked_seconds{region="ap",origin="us",on="eu"}', values: '40x20'}
      - {series: 'pangea_blocked_seconds{region="eu",origin="us",on="ap"}', values: '2x20'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaBlocked, exp_alerts: []}
      - eval_time: 1m
        alertname: PangeaBlocked
        exp_alerts:
          - exp_labels: {severity: warning, region: ap, origin: us, on: eu}
            exp_annotations:
              summary: 'In ap the log of us has waited for eu for 40s.'
              runbook: docs/runbook.md#pangeablocked
  - interval: 15s
    input_series:
      - {series: 'pangea_log_head_entries{region="us"}', values: '500x20'}
      - {series: 'pangea_shipper_next_seq{region="us"}', values: '301x20'}
      - {series: 'pangea_log_head_entries{region="eu"}', values: '500x20'}
      - {series: 'pangea_shipper_next_seq{region="eu"}', values: '501x20'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaNotPublished, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaNotPublished
        exp_alerts:
          - exp_labels: {severity: warning, region: us}
            exp_annotations:
              summary: 'us has 200 entries that are not in its stream.'
              runbook: docs/runbook.md#pangeanotpublished
  - interval: 15s
    input_series:
      - {series: 'pangea_digest{region="us",class="tags"}', values: '7x20'}
      - {series: 'pangea_digest{region="eu",class="tags"}', values: '8x20'}
      - {series: 'pangea_digest{region="us",class="profile"}', values: '5x20'}
      - {series: 'pangea_digest{region="eu",class="profile"}', values: '5x20'}
      - {series: 'pangea_digest_vector{region="us"}', values: '3x20'}
      - {series: 'pangea_digest_vector{region="eu"}', values: '3x20'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaDiverged, exp_alerts: []}
      - eval_time: 1m
        alertname: PangeaDiverged
        exp_alerts:
          - exp_labels: {severity: critical, class: tags}
            exp_annotations:
              summary: 'Regions that have applied the same entries hold 2 different states of class tags.'
              runbook: docs/runbook.md#pangeadiverged
  - interval: 15s
    input_series:
      - {series: 'pangea_digest{region="us",class="tags"}', values: '7x20'}
      - {series: 'pangea_digest{region="eu",class="tags"}', values: '8x20'}
      - {series: 'pangea_digest_vector{region="us"}', values: '3x20'}
      - {series: 'pangea_digest_vector{region="eu"}', values: '4x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PangeaDiverged, exp_alerts: []}
  # Two diverged at one vector, and the third is behind. All bits of a digest count.
  - interval: 15s
    input_series:
      - {series: 'pangea_digest{region="us",class="tags"}', values: '4503599627370495x20'}
      - {series: 'pangea_digest{region="eu",class="tags"}', values: '4503599627370494x20'}
      - {series: 'pangea_digest{region="ap",class="tags"}', values: '6x20'}
      - {series: 'pangea_digest{region="us",class="profile"}', values: '5x20'}
      - {series: 'pangea_digest{region="eu",class="profile"}', values: '5x20'}
      - {series: 'pangea_digest{region="ap",class="profile"}', values: '6x20'}
      - {series: 'pangea_digest_vector{region="us"}', values: '4503599627370495x20'}
      - {series: 'pangea_digest_vector{region="eu"}', values: '4503599627370495x20'}
      - {series: 'pangea_digest_vector{region="ap"}', values: '4503599627370494x20'}
    alert_rule_test:
      - eval_time: 1m
        alertname: PangeaDiverged
        exp_alerts:
          - exp_labels: {severity: critical, class: tags}
            exp_annotations:
              summary: 'Regions that have applied the same entries hold 2 different states of class tags.'
              runbook: docs/runbook.md#pangeadiverged
  - interval: 15s
    input_series:
      - {series: 'pangea_applier_forks_total{region="us",peer="eu"}', values: '0x4 1x20'}
      - {series: 'pangea_applier_forks_total{region="us",peer="ap"}', values: '0x25'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaForeignHistory, exp_alerts: []}
      - eval_time: 3m
        alertname: PangeaForeignHistory
        exp_alerts:
          - exp_labels: {severity: critical, region: us, peer: eu}
            exp_annotations:
              summary: 'us reads entries of eu that conflict with its stored history, or that it cannot decode.'
              runbook: docs/runbook.md#pangeaforeignhistory
  - interval: 15s
    input_series:
      - {series: 'pangea_applier_stopped{region="us",peer="eu",cause="fork"}', values: '1x20'}
      - {series: 'pangea_applier_stopped{region="us",peer="ap",cause="fork"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaLogStopped, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaLogStopped
        exp_alerts:
          - exp_labels: {severity: critical, region: us, peer: eu}
            exp_annotations:
              summary: 'us does not follow the log of eu any more.'
              runbook: docs/runbook.md#pangealogstopped
  - interval: 15s
    input_series:
      - {series: 'pangea_relay_stopped{region="us",origin="eu.2",cause="undecodable"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: PangeaLogStopped
        exp_alerts:
          - exp_labels: {severity: critical, region: us, origin: eu.2}
            exp_annotations:
              summary: 'us does not follow the log of eu.2 any more.'
              runbook: docs/runbook.md#pangealogstopped
  - interval: 15s
    input_series:
      - {series: 'pangea_applier_resets_total{region="us",peer="eu",cause="link_lost"}', values: '0+3x40'}
      - {series: 'pangea_applier_resets_total{region="us",peer="ap",cause="link_lost"}', values: '0 1x40'}
    alert_rule_test:
      - eval_time: 6m
        alertname: PangeaResets
        exp_alerts:
          - exp_labels: {severity: warning, region: us, peer: eu}
            exp_annotations:
              summary: 'us began to read the log of eu again 60 times in 5 minutes.'
              runbook: docs/runbook.md#pangearesets
  - interval: 15s
    input_series:
      - {series: 'pangea_shipper_rebuilds_total{region="us",cause="damaged"}', values: '0x4 1x40'}
      - {series: 'pangea_shipper_rebuilds_total{region="us",cause="absent"}', values: '0x4 1x40'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaStreamRebuilt, exp_alerts: []}
      - eval_time: 3m
        alertname: PangeaStreamRebuilt
        exp_alerts:
          - exp_labels: {severity: warning, region: us, cause: damaged}
            exp_annotations:
              summary: 'us rebuilt its stream from the outbox: damaged.'
              runbook: docs/runbook.md#pangeastreamrebuilt
  - interval: 15s
    input_series:
      - {series: 'pangea_peer_clock_offset_seconds{region="us",peer="eu"}', values: '-2x20'}
      - {series: 'pangea_peer_clock_offset_seconds{region="us",peer="ap"}', values: '0.01x20'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaClockOff, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaClockOff
        exp_alerts:
          - exp_labels: {severity: warning, region: us, peer: eu}
            exp_annotations:
              summary: 'The clocks of us and eu differ by 2s.'
              runbook: docs/runbook.md#pangeaclockoff
  - interval: 15s
    input_series:
      - {series: 'up{job="region",region="eu"}', values: '0x20'}
      - {series: 'up{job="region",region="us"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 0s, alertname: PangeaRegionDown, exp_alerts: []}
      - eval_time: 1m
        alertname: PangeaRegionDown
        exp_alerts:
          - exp_labels: {severity: critical, job: region, region: eu}
            exp_annotations:
              summary: 'The process of region eu does not respond.'
              runbook: docs/runbook.md#pangearegiondown
  - interval: 15s
    input_series:
      - {series: 'up{job="router",region="eu"}', values: '0x20'}
      - {series: 'up{job="router",region="us"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 0s, alertname: PangeaRouterDown, exp_alerts: []}
      - eval_time: 1m
        alertname: PangeaRouterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: router, region: eu}
            exp_annotations:
              summary: 'The router near eu does not respond.'
              runbook: docs/runbook.md#pangearouterdown
  - interval: 15s
    input_series:
      - {series: 'pangea_ready{region="eu"}', values: '0x20'}
      - {series: 'pangea_ready{region="us"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaNotReady, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaNotReady
        exp_alerts:
          - exp_labels: {severity: critical, region: eu}
            exp_annotations:
              summary: 'eu is running, but serves no clients.'
              runbook: docs/runbook.md#pangeanotready
  - interval: 15s
    input_series:
      - {series: 'pangea_problems_total{region="eu",problem="busy"}', values: '0+60x20'}
      - {series: 'pangea_problems_total{region="eu",problem="not-caught-up"}', values: '0+60x20'}
      - {series: 'pangea_problems_total{region="us",problem="busy"}', values: '0+6x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: PangeaShedsLoad, exp_alerts: []}
      - eval_time: 3m
        alertname: PangeaShedsLoad
        exp_alerts:
          - exp_labels: {severity: critical, region: eu, problem: busy}
            exp_annotations:
              summary: 'eu refuses 4 requests per second: busy.'
              runbook: docs/runbook.md#pangeashedsload
  - interval: 15s
    input_series:
      - {series: 'pangea_problems_total{region="eu",problem="unknown-outcome"}', values: '0+15x20'}
      - {series: 'pangea_problems_total{region="us",problem="unknown-outcome"}', values: '0 1x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: PangeaOutcomesUnknown, exp_alerts: []}
      - eval_time: 3m
        alertname: PangeaOutcomesUnknown
        exp_alerts:
          - exp_labels: {severity: warning, region: eu, problem: unknown-outcome}
            exp_annotations:
              summary: 'eu does not know the outcome of 1 writes per second: unknown-outcome.'
              runbook: docs/runbook.md#pangeaoutcomesunknown
  - interval: 15s
    input_series:
      - {series: 'pangea_seed_joins_total{region="eu",result="failed"}', values: '0+1x40'}
      - {series: 'pangea_seed_joins_total{region="us",result="failed"}', values: '0 1x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: PangeaSeedFails
        exp_alerts:
          - exp_labels: {severity: critical, region: eu, result: failed}
            exp_annotations:
              summary: 'eu has failed to install a peer''s snapshot 40 times.'
              runbook: docs/runbook.md#pangeaseedfails
  - interval: 15s
    input_series:
      - {series: 'pangea_writer_disk_full{region="eu"}', values: '0x4 1x20'}
      - {series: 'pangea_writer_disk_full{region="us"}', values: '0x24'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaDiskFull, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, region: eu}
            exp_annotations:
              summary: 'The database of eu has no disk space left, and writes are refused.'
              runbook: docs/runbook.md#pangeadiskfull
  - interval: 15s
    input_series:
      - {series: 'pangea_space_runs_out_seconds{region="eu",store="outbox"}', values: '7200x60'}
      - {series: 'pangea_space_runs_out_seconds{region="eu",store="stream"}', values: '864000x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PangeaSpaceRunsOut, exp_alerts: []}
      - eval_time: 12m
        alertname: PangeaSpaceRunsOut
        exp_alerts:
          - exp_labels: {severity: warning, region: eu, store: outbox}
            exp_annotations:
              summary: 'In eu, outbox reaches its limit in 2h 0m 0s.'
              runbook: docs/runbook.md#pangeaspacerunsout
  - interval: 15s
    input_series:
      - {series: 'pangea_handles_decided{region="us"}', values: '0x20'}
      - {series: 'pangea_handles_decided{region="eu"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: PangeaHandlesUndecided, exp_alerts: []}
      - eval_time: 3m
        alertname: PangeaHandlesUndecided
        exp_alerts:
          - exp_labels: {severity: critical, region: us}
            exp_annotations:
              summary: 'us is not the leader for any handle.'
              runbook: docs/runbook.md#pangeahandlesundecided
  - interval: 15s
    input_series:
      - {series: 'pangea_peer_registered{region="us",peer="eu"}', values: '0x20'}
      - {series: 'pangea_peer_registered{region="us",peer="ap"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 30s, alertname: PangeaPeerDeregistered, exp_alerts: []}
      - eval_time: 2m
        alertname: PangeaPeerDeregistered
        exp_alerts:
          - exp_labels: {severity: critical, region: us, peer: eu}
            exp_annotations:
              summary: 'us no longer keeps its logs for eu, which must install a snapshot.'
              runbook: docs/runbook.md#pangeapeerderegistered
  - interval: 15s
    input_series:
      - {series: 'pangea_certificate_expiry_timestamp_seconds{job="region",region="us"}', values: '90120x300'}
      - {series: 'pangea_certificate_expiry_timestamp_seconds{job="router",region="us"}', values: '8640000x300'}
      - {series: 'pangea_certificate_expiry_timestamp_seconds{job="region",region="eu"}', values: '0x300'}
      - {series: 'pangea_certificate_expiry_timestamp_seconds{job="region",region="ap"}', values: '86400x300'}
      - {series: 'pangea_certificate_due_timestamp_seconds{job="region",region="ap"}', values: '57600x300'}
    alert_rule_test:
      - eval_time: 62m
        alertname: PangeaCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: us}
            exp_annotations:
              summary: 'The certificate of the region of us expires in 1d 0h 0m 0s.'
              runbook: docs/runbook.md#pangeacertificateexpires
  - interval: 1m
    input_series:
      - {series: 'pangea_gc_oldest_seconds{region="us",task="expired"}', values: '7200x20'}
      - {series: 'pangea_gc_oldest_seconds{region="us",task="tombstones"}', values: '20x20'}
      - {series: 'pangea_gc_oldest_seconds{region="us",task="erasures_aging"}', values: '7200x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: PangeaGarbageStays, exp_alerts: []}
      - eval_time: 12m
        alertname: PangeaGarbageStays
        exp_alerts:
          - exp_labels: {severity: warning, region: us, task: expired}
            exp_annotations:
              summary: 'In us, garbage collection of expired is 2h 0m 0s behind.'
              runbook: docs/runbook.md#pangeagarbagestays
  - interval: 15s
    input_series:
      - {series: 'pangea_merge_stalled{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_merge_stalled{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaMergeStalled, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaMergeStalled
        exp_alerts:
          - exp_labels: {severity: critical, job: region, region: eu}
            exp_annotations:
              summary: 'eu cannot merge the writes of other regions; pangea status has the error of Postgres.'
              runbook: docs/runbook.md#pangeamergestalled
  - interval: 15s
    input_series:
      - {series: 'pangea_topology_differs{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_topology_differs{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaTopologyDiffers, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaTopologyDiffers
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: eu}
            exp_annotations:
              summary: 'eu and a peer have different topology files.'
              runbook: docs/runbook.md#pangeatopologydiffers
  - interval: 15s
    input_series:
      - {series: 'pangea_pins_unlisted{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_pins_unlisted{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaPinUnlisted, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaPinUnlisted
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: eu}
            exp_annotations:
              summary: 'eu honours a pin that its topology file lacks.'
              runbook: docs/runbook.md#pangeapinunlisted
  - interval: 15s
    input_series:
      - {series: 'pangea_credential_problems{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_credential_problems{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 15s, alertname: PangeaCredentialsInvalid, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaCredentialsInvalid
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: eu}
            exp_annotations:
              summary: 'The region of eu has an invalid certificate or file of credentials.'
              runbook: docs/runbook.md#pangeacredentialsinvalid
  - interval: 15s
    input_series:
      - {series: 'pangea_loop_stuck{job="region",region="eu",loop="shipper"}', values: '1x40'}
      - {series: 'pangea_loop_stuck{job="region",region="us",loop="shipper"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 45s, alertname: PangeaLoopStuck, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaLoopStuck
        exp_alerts:
          - exp_labels: {severity: warning, region: eu}
            exp_annotations:
              summary: 'Background work of eu hangs or keeps failing; pangea status names it.'
              runbook: docs/runbook.md#pangealoopstuck
  - interval: 15s
    input_series:
      - {series: 'pangea_stock_frozen_units{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_stock_frozen_units{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 45s, alertname: PangeaStockFrozen, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaStockFrozen
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: eu}
            exp_annotations:
              summary: 'eu knows of frozen stock, which no region sells until it is released.'
              runbook: docs/runbook.md#pangeastockfrozen
  - interval: 15s
    input_series:
      - {series: 'pangea_database_standbys_asynchronous{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_database_standbys_asynchronous{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 45s, alertname: PangeaStandbysAsynchronous, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaStandbysAsynchronous
        exp_alerts:
          - exp_labels: {severity: warning, job: region, region: eu}
            exp_annotations:
              summary: 'No standby of the database of eu is synchronous, so a failover can lose writes.'
              runbook: docs/runbook.md#pangeastandbysasynchronous
  - interval: 15s
    input_series:
      - {series: 'pangea_database_read_only{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_database_read_only{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 45s, alertname: PangeaDatabaseReadOnly, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaDatabaseReadOnly
        exp_alerts:
          - exp_labels: {severity: critical, job: region, region: eu}
            exp_annotations:
              summary: 'The database of eu is read-only, and writes are refused.'
              runbook: docs/runbook.md#pangeadatabasereadonly
  - interval: 15s
    input_series:
      - {series: 'pangea_database_refuses_connections{job="region",region="eu"}', values: '1x40'}
      - {series: 'pangea_database_refuses_connections{job="region",region="us"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 45s, alertname: PangeaDatabaseRefusesConnections, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaDatabaseRefusesConnections
        exp_alerts:
          - exp_labels: {severity: critical, job: region, region: eu}
            exp_annotations:
              summary: 'eu cannot open new connections to its database.'
              runbook: docs/runbook.md#pangeadatabaserefusesconnections
  - interval: 1m
    input_series:
      - {series: 'pangea_writes_lost_total{job="region",region="eu"}', values: '0x3 52x80'}
      - {series: 'pangea_writes_lost_total{job="region",region="ap"}', values: '_x4 7x80'}
      - {series: 'process_start_time_seconds{job="region",region="ap"}', values: '_x4 230x80'}
      - {series: 'pangea_writes_lost_total{job="region",region="us"}', values: '0x80'}
    alert_rule_test:
      - {eval_time: 2m, alertname: PangeaWritesLost, exp_alerts: []}
      - {eval_time: 70m, alertname: PangeaWritesLost, exp_alerts: []}
      - eval_time: 6m
        alertname: PangeaWritesLost
        exp_alerts:
          - exp_labels: {severity: critical, job: region, region: eu}
            exp_annotations:
              summary: 'A failover or restore of the database of eu has lost acknowledged writes.'
              runbook: docs/runbook.md#pangeawriteslost
          - exp_labels: {severity: critical, job: region, region: ap}
            exp_annotations:
              summary: 'A failover or restore of the database of ap has lost acknowledged writes.'
              runbook: docs/runbook.md#pangeawriteslost
