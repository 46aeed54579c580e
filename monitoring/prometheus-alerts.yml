# The label job names the application. Each rate's window is shorter than the rule's "for", so a burst does not fire.
groups:
  - name: reknit
    rules:
      # The state alone would mislead: a breaker is half-open during each trial, and stays open without calls.
      - alert: ReknitBreakerOpen
        expr: >
          sum by (job, instance, method) (rate(ft_circuitbreaker_calls_total{circuitBreakerResult=~"circuitBreakerOpen|failure"}[3m]))
          / sum by (job, instance, method) (rate(ft_circuitbreaker_calls_total[3m])) > 0.5
          and on (job, instance, method) (
            rate(ft_circuitbreaker_calls_total{circuitBreakerResult="circuitBreakerOpen"}[3m]) > 0
            or ft_circuitbreaker_state_current{state=~"open|halfOpen"} == 1
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: most calls of {{ $labels.method }} on {{ $labels.instance }} are rejected or fail"
      - alert: ReknitManyRetries
        expr: >
          sum by (job, method) (rate(ft_retry_retries_total[5m]))
          / sum by (job, method) (rate(ft_invocations_total[5m])) > 0.2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.method }} needs more than one retry per five calls"
      - alert: ReknitNoInstanceInUse
        expr: >
          ft_redundant_instances{state="inUse"} == 0
          and on (job, instance, method) (ft_redundant_instances{state="ejected"} > 0 or rate(ft_redundant_faults_total[3m]) > 0)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: all members of the pool {{ $labels.method }} on {{ $labels.instance }} keep failing"
      - alert: ReknitStoreEnded
        expr: ft_store_ended == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the store {{ $labels.store }} on {{ $labels.instance }} has failed, and saves nothing until a restart"
      - alert: ReknitStoreUnavailable
        expr: ft_store_unavailable == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the store {{ $labels.store }} on {{ $labels.instance }} rejects calls until its database is back"
      - alert: ReknitCheckpointsFail
        expr: increase(ft_store_checkpoints_total{result="failed"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: a checkpoint of the store {{ $labels.store }} on {{ $labels.instance }} has failed"
      # Leadership is claimed by a call, so it may be vacant between calls.
      - alert: ReknitNoLeader
        expr: >
          max by (job, method) (ft_leader_current) == 0
          and on (job, method) rate(ft_invocations_total[10m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.method }} is called, but has no leader"
      - alert: ReknitBackupsFail
        expr: >
          increase(ft_backup_runs_total{result="failed"}[1h]) > 0
          and on (job, instance, store) ft_backup_age > 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: backups of the store {{ $labels.store }} on {{ $labels.instance }} fail"
      - alert: ReknitBackupIsOld
        expr: ft_backup_age > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the store {{ $labels.store }} on {{ $labels.instance }} has had no backup for more than a day"
      - alert: ReknitOffSiteBackupIsOld
        expr: ft_backup_offsite_age > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the store {{ $labels.store }} on {{ $labels.instance }} has had no complete off-site backup for more than a day"
      - alert: ReknitNoQuorum
        expr: ft_cluster_quorum == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} reaches no majority of {{ $labels.store }}, and rejects calls"
      - alert: ReknitMemberUnhealthy
        expr: ft_cluster_healthy == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.instance }} does not apply the entries of {{ $labels.store }}"
      - alert: ReknitMemberUnreachable
        expr: max by (job, store) (ft_cluster_members{state="unreachable"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: a member of the cluster {{ $labels.store }} is unreachable"
      - alert: ReknitReplicaStopped
        expr: ft_cluster_stopped > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: replicas of {{ $labels.store }} have stopped on {{ $labels.instance }}"
      - alert: ReknitShippingLags
        # Micrometer exports seconds, and OpenTelemetry nanoseconds. Each dot of the pattern matches any separator.
        expr: ft_store_ship_lag_seconds > 60 or {__name__=~"ft.store.ship.lag.nanoseconds"} / 1e9 > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the standby site of the store {{ $labels.store }} on {{ $labels.instance }} lags by more than a minute"
      # All processes of a shared store report the same runs. A replay that frees a run by itself takes up to five minutes.
      - alert: ReknitRunsBlocked
        expr: max by (job, store, workflow) (max_over_time(ft_workflow_runs{state="blocked"}[2m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: runs of {{ $labels.workflow }} are blocked; reknit runs lists them, and show has the commands"
      - alert: ReknitRunsOverdue
        expr: max by (job, store) (ft_workflow_overdue_seconds or {__name__=~"ft.workflow.overdue.nanoseconds"} / 1e9) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: runs in the store {{ $labels.store }} are overdue: paused, not served, or in a backlog"
      - alert: ReknitQuorumMemberDown
        expr: min by (job, member) (ft_quorum_member_up) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the quorum member {{ $labels.member }} is unavailable"
