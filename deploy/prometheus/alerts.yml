# The durations are short, so that an experiment can fire an alert within a minute. Lengthen them for production.
groups:
  - name: lab
    rules:
      - alert: NodeDown
        expr: up == 0
        for: 15s
        annotations:
          action: Read the node's log and restart it. Do not stop another node until it is ready again.
      - alert: NodeNotReady
        expr: lab_not_ready == 1
        for: 15s
        annotations:
          action: Look up the label `reason` in docs/operations.md. The node's /ready has the details.
      - alert: LeaderFlapping # a rolling restart of five nodes can change the leader five times
        expr: max by (job) (increase(lab_leader_changes_total[1m])) > 6
        annotations:
          action: Look for a slow disk, a busy processor or packet loss. If there is none, raise the election timeout.
      # For an SLO of 99.9%: one hour has used 2% of the error budget of 30 days, and the errors continue.
      # ANCHOR: budget
      - alert: ErrorBudgetBurn
        expr: |
          sum by (job) (rate(lab_http_requests_total{route="/kv/{key}", code=~"5..|499"}[1h]))
            / sum by (job) (rate(lab_http_requests_total{route="/kv/{key}"}[1h])) > 0.0144
          and
          sum by (job) (rate(lab_http_requests_total{route="/kv/{key}", code=~"5..|499"}[5m]))
            / sum by (job) (rate(lab_http_requests_total{route="/kv/{key}"}[5m])) > 0.0144
        for: 2m
        # ANCHOR_END: budget
        annotations:
          action: Graph the errors by instance, and ask the failing nodes' /ready for the cause.
      # In the next two rules, `for` is longer than the rate's window, so a single slow write or error fires nothing.
      - alert: HighErrorRate # 499: the client gave up, which is normal only for a worker that stops during a long poll
        expr: |
          sum by (job) (rate(lab_http_requests_total{route=~"/(kv|queues|rooms)/.*", code=~"5..|499"}[15s])
              unless lab_http_requests_total{route="/queues/{queue}/leases", code="499"})
            / sum by (job) (rate(lab_http_requests_total{route=~"/(kv|queues|rooms)/.*"}[15s])) > 0.05
        for: 20s
        annotations:
          action: Read the `reason` in a failed response, and check whether a majority of the nodes is ready.
      - alert: SlowDisk
        expr: histogram_quantile(0.99, rate(lab_disk_sync_duration_seconds_bucket[15s])) > 0.1
        for: 20s
        annotations:
          action: Stop whatever else writes to this disk, or move the node to a faster disk.
      - alert: QueueBacklog # the age matters, because a long queue that moves quickly delays nobody
        expr: lab_queue_oldest_task_age_seconds > 20
        for: 10s
        annotations:
          action: Find the queue in /queues and check that its workers run. Add workers, or slow the producers down.
      - alert: StorageNearlyFull
        expr: lab_limit_used{limit=~".*_bytes"} / lab_limit_capacity > 0.8
        for: 10s
        annotations:
          action: Delete data or finish tasks before writes are rejected. See "Limits" in docs/operations.md.
      - alert: LimitNearlyReached # Raft's sessions are never closed, so they normally stay at their limit
        expr: lab_limit_used{limit!~".*_bytes|sessions"} / lab_limit_capacity > 0.9
        for: 15s
        annotations:
          action: Look up the label `limit` under "Limits" in the system's README.
