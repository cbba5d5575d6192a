# Every alert must fire for the job `bad`. The job `good` has only brief or harmless trouble, and must never fire one.
rule_files: [../../deploy/prometheus/alerts.yml]
evaluation_interval: 5s
tests:
  - interval: 5s
    input_series:
      - {series: 'up{job="bad"}', values: 1 0x23}
      - {series: 'up{job="good"}', values: 1 0 0 1x21}
      - {series: 'lab_not_ready{job="bad"}', values: 0 1x23}
      - {series: 'lab_not_ready{job="good"}', values: 0 1 1 0x21}
      - {series: 'lab_leader_changes_total{job="bad"}', values: 0+1x24}
      - {series: 'lab_leader_changes_total{job="good"}', values: 0+1x5 5x18}
      - {series: 'lab_http_requests_total{job="bad", route="/kv/{key}", code="204"}', values: 0+90x24}
      - {series: 'lab_http_requests_total{job="bad", route="/kv/{key}", code="503"}', values: 0+10x24}
      - {series: 'lab_http_requests_total{job="bad", route="/state", code="200"}', values: 0+900x24}
      - {series: 'lab_http_requests_total{job="good", route="/kv/{key}", code="404"}', values: 0+90x24}
      - {series: 'lab_http_requests_total{job="good", route="/kv/{key}", code="503"}', values: 0x5 99+1x18}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="bad", le="0.1"}', values: 0+9x24}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="bad", le="1"}', values: 0+10x24}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="bad", le="+Inf"}', values: 0+10x24}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="good", le="0.1"}', values: 0+1x24}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="good", le="1"}', values: 0+1x5 7+1x18}
      - {series: 'lab_disk_sync_duration_seconds_bucket{job="good", le="+Inf"}', values: 0+1x5 7+1x18}
      - {series: 'lab_queue_oldest_task_age_seconds{job="bad"}', values: 0+5x24}
      - {series: 'lab_queue_oldest_task_age_seconds{job="good"}', values: 0+5x5 3x18}
    promql_expr_test:
      - expr: max by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[2m]))
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="NodeDown", job="bad"}', value: 1}
          - {labels: '{alertname="NodeNotReady", job="bad"}', value: 1}
          - {labels: '{alertname="LeaderFlapping", job="bad"}', value: 1}
          - {labels: '{alertname="HighErrorRate", job="bad"}', value: 1}
          - {labels: '{alertname="SlowDisk", job="bad"}', value: 1}
          - {labels: '{alertname="QueueBacklog", job="bad"}', value: 1}
  - interval: 5s
    input_series:
      - {series: 'lab_limit_used{job="bad", limit="stored_bytes"}', values: 70+1x24}
      - {series: 'lab_limit_capacity{job="bad", limit="stored_bytes"}', values: 100x24}
      - {series: 'lab_limit_used{job="bad", limit="connections"}', values: 95x24}
      - {series: 'lab_limit_capacity{job="bad", limit="connections"}', values: 100x24}
      - {series: 'lab_limit_used{job="good", limit="stored_bytes"}', values: 75x24}
      - {series: 'lab_limit_capacity{job="good", limit="stored_bytes"}', values: 100x24}
      - {series: 'lab_limit_used{job="good", limit="connections"}', values: 85 100 100 85x21}
      - {series: 'lab_limit_capacity{job="good", limit="connections"}', values: 100x24}
      - {series: 'lab_limit_used{job="good", limit="sessions"}', values: 100x24}
      - {series: 'lab_limit_capacity{job="good", limit="sessions"}', values: 100x24}
      - {series: 'lab_http_requests_total{job="bad", route="/queues/{queue}/tasks", code="499"}', values: 0+10x24}
      - {series: 'lab_http_requests_total{job="good", route="/queues/{queue}/leases", code="499"}', values: 0+10x24}
    promql_expr_test:
      - expr: max by (alertname, job, limit) (max_over_time(ALERTS{alertstate="firing"}[2m]))
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="StorageNearlyFull", job="bad", limit="stored_bytes"}', value: 1}
          - {labels: '{alertname="LimitNearlyReached", job="bad", limit="connections"}', value: 1}
          - {labels: '{alertname="HighErrorRate", job="bad"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'lab_http_requests_total{job="bad", route="/kv/{key}", code="204"}', values: 0+100x60}
      - {series: 'lab_http_requests_total{job="bad", route="/kv/{key}", code="503"}', values: 0+1x60}
      - {series: 'lab_http_requests_total{job="bad", route="/kv/{key}", code="499"}', values: 0+1x60}
      - {series: 'lab_http_requests_total{job="brief", route="/kv/{key}", code="204"}', values: 0+100x60}
      - {series: 'lab_http_requests_total{job="brief", route="/kv/{key}", code="503"}', values: 0x55 10+10x4}
      - {series: 'lab_http_requests_total{job="over", route="/kv/{key}", code="204"}', values: 0+100x60}
      - {series: 'lab_http_requests_total{job="over", route="/kv/{key}", code="503"}', values: 0+10x50 500x9}
    promql_expr_test:
      - expr: max by (job) (ALERTS{alertname="ErrorBudgetBurn", alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="bad"}', value: 1}]
