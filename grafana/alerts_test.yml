# promtool test rules alerts_test.yml: what fires, and what does not. Each question is for everything that fires, so
# that no second rule says the same thing.

rule_files:
  - alerts.yml

evaluation_interval: 5s

tests:
  - name: A lost node is one page, however many others miss it
    interval: 5s
    input_series:
      - { series: 'tandem_node_missed{instance="a",node="3"}', values: "0x5 1x60 0x60" }
      - { series: 'tandem_node_missed{instance="b",node="3"}', values: "0x5 1x60 0x60" }
      - { series: 'tandem_node_missed{instance="a",node="1"}', values: "0x130" }
      - { series: 'tandem_nodes_missed_total{instance="a"}', values: "0x3 1x130" }
      - { series: 'up{job="tandem",instance="a"}', values: "1x130" }
      - { series: 'up{job="tandem",instance="c"}', values: "1x3 0x60 1x60" }
      - { series: 'tandem_raft_has_leader{instance="a"}', values: "1x130" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="a",le="0.4"}', values: "0+100x130" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="a",le="1.1"}', values: "0+100x130" }
    alert_rule_test:
      - eval_time: 20s
        alertname: TandemNodeMissed
        exp_alerts: []
      - eval_time: 35s
        alertname: TandemNodeMissed
        exp_alerts:
          - exp_labels: { severity: page, node: "3" }
            exp_annotations:
              summary: "Node 3 is lost"
              description: "The others have its calls. One more failure may stop the cluster."
              action: "Start the node again on its data directory, or repair its network."
              runbook_url: "docs/operate/runbook.md#node-missed"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="TandemNodeMissed"}', value: 1 }]
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 10m
        exp_samples: [{ labels: "{}", value: 0 }]

  - name: An upgrade of five nodes, one a minute, is nothing
    interval: 5s
    input_series:
      - { series: 'up{job="tandem",instance="a"}', values: "1x12 0x3 1x200" }
      - { series: 'up{job="tandem",instance="b"}', values: "1x24 0x3 1x200" }
      - { series: 'tandem_start_time_seconds{instance="a"}', values: "0x12 stale _x2 75x200" }
      - { series: 'tandem_start_time_seconds{instance="b"}', values: "0x24 stale _x2 135x200" }
      - { series: 'tandem_raft_has_leader{instance="a"}', values: "1x12 stale _x2 0 1x200" }
      - { series: 'tandem_raft_has_leader{instance="b"}', values: "1x24 stale _x2 0 1x200" }
      - { series: 'tandem_raft_leader_changes_total{instance="a"}', values: "1x12 stale _x2 0 2x60 4x200" }
      - { series: 'tandem_nodes_missed_total{instance="a"}', values: "0x12 stale _x2 0x200" }
      - { series: 'tandem_alarm{instance="a",name="node-stopped"}', values: "0x200" }
      - { series: 'tandem_node_missed{instance="a",node="2"}', values: "0x12 stale _x2 0x200" }
      - { series: 'tandem_calls_refused_total{instance="a",reason="draining"}', values: "0x9 5x3 stale _x2 0x200" }
      # Each of the others was away for some seconds once.
      - { series: 'tandem_beat_gap_seconds_bucket{instance="a",le="0.4"}', values: "0+100x200" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="a",le="1.1"}', values: "0+100x200" }
    promql_expr_test:
      - { expr: count(ALERTS) or vector(0), eval_time: 90s, exp_samples: [{ labels: "{}", value: 0 }] }
      - { expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 150s, exp_samples: [{ labels: "{}", value: 0 }] }
      - { expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 10m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: Without a majority, and without any answer
    interval: 5s
    input_series:
      # A node that is cut off knows no leader, and the others do.
      - { series: 'tandem_raft_has_leader{cluster="one",instance="a"}', values: "0x40" }
      - { series: 'tandem_raft_has_leader{cluster="one",instance="b"}', values: "1x40" }
      - { series: 'up{job="tandem",cluster="one",instance="a"}', values: "1x40" }
      - { series: 'tandem_raft_has_leader{cluster="two",instance="c"}', values: "1x10 0x30" }
      - { series: 'up{job="tandem",cluster="two",instance="c"}', values: "1x40" }
      - { series: 'up{job="tandem",cluster="three",instance="d"}', values: "1x10 0x30" }
      - { series: 'up{job="tandem",cluster="three",instance="e"}', values: "0x40" }
      # The machine that stands by has no leader, and need not.
      - { series: 'tandem_raft_has_leader{cluster="four",instance="f"}', values: "0x40" }
      - { series: 'tandem_shared_generation{cluster="four",instance="f"}', values: "3x40" }
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="TandemNoMajority",cluster="two"}', value: 1 }
          - { labels: '{alertname="TandemNobodyAnswers",cluster="three"}', value: 1 }

  - name: A node that Prometheus does not reach is a ticket, and the others say whether it is lost
    interval: 15s
    input_series:
      - { series: 'up{job="tandem",instance="a"}', values: "1x120" }
      - { series: 'up{job="tandem",instance="b"}', values: "1x4 0x120" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 20m, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: [{ labels: '{alertname="TandemNodeUnscraped",instance="b"}', value: 1 }]

  - name: A node that starts again and again pages, until it has been up for five minutes
    interval: 15s
    input_series:
      - { series: 'tandem_start_time_seconds{instance="a"}', values: "0x3 60x3 120x3 180x60" }
    promql_expr_test:
      - { expr: count(ALERTS) or vector(0), eval_time: 170s, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="TandemNodeRestarts"}', value: 1 }]
      - { expr: count(ALERTS) or vector(0), eval_time: 485s, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: Nodes that are missed for moments, again and again, page until it has been quiet for five minutes
    interval: 15s
    input_series:
      - { series: 'tandem_nodes_missed_total{instance="a"}', values: "0x10 1x7 2x7 3x7 4x80" }
      - { series: 'tandem_nodes_missed_total{instance="b"}', values: "0x10 1x7 2x7 3x7 4x80" }
    promql_expr_test:
      - { expr: count(ALERTS) or vector(0), eval_time: 8m, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="TandemNodesMissedOften"}', value: 1 }]
      - { expr: count(ALERTS) or vector(0), eval_time: 15m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: Two machines over one disk, of which one cannot be fenced, and one that has no standby
    interval: 5s
    input_series:
      - { series: 'tandem_shared_fencings_total{cluster="one",instance="b",result="failed"}', values: "0x4 0+1x60" }
      - { series: 'tandem_shared_active{cluster="one",instance="b"}', values: "0x70" }
      - { series: 'tandem_shared_generation{cluster="one",instance="b"}', values: "3x70" }
      - { series: 'tandem_shared_active{cluster="two",instance="c"}', values: "1x90" }
      - { series: 'tandem_shared_generation{cluster="two",instance="c"}', values: "3x90" }
      - { series: 'tandem_shared_active{cluster="two",instance="d"}', values: "0x10 stale" }
      - { series: 'tandem_shared_generation{cluster="two",instance="d"}', values: "3x10 stale" }
      - { series: 'tandem_shared_active{cluster="three",instance="e"}', values: "1x90" }
      - { series: 'tandem_shared_generation{cluster="three",instance="e"}', values: "3x90" }
      - { series: 'tandem_shared_active{cluster="three",instance="f"}', values: "0x90" }
      - { series: 'tandem_shared_generation{cluster="three",instance="f"}', values: "3x90" }
      # A node that shares nothing.
      - { series: 'tandem_shared_active{cluster="four",instance="g"}', values: "0x90" }
      - { series: 'tandem_shared_generation{cluster="four",instance="g"}', values: "0x90" }
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="TandemFencingFails",cluster="one"}', value: 1 }]
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing",cluster!="one"})
        eval_time: 450s
        exp_samples: [{ labels: '{alertname="TandemNoStandby",cluster="two"}', value: 1 }]

  - name: A cluster that is slow
    interval: 15s
    input_series:
      - { series: 'tandem_raft_leader_changes_total{instance="changes"}', values: "0+1x60" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="beats",le="0.4"}', values: "0+99x60" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="beats",le="1.1"}', values: "0+100x60" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="fast",le="0.1"}', values: "0+99x60" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="fast",le="0.4"}', values: "0+100x60" }
      - { series: 'tandem_fast_failover{instance="fast"}', values: "1x300" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="standard",le="0.1"}', values: "0+99x60" }
      - { series: 'tandem_beat_gap_seconds_bucket{instance="standard",le="0.4"}', values: "0+100x60" }
      - { series: 'tandem_fast_failover{instance="standard"}', values: "0x300" }
      - { series: 'tandem_commit_seconds_bucket{instance="commits",le="0.1"}', values: "0+90x60" }
      - { series: 'tandem_commit_seconds_bucket{instance="commits",le="1"}', values: "0+100x60" }
      - { series: 'tandem_commit_seconds_bucket{instance="commits",le="+Inf"}', values: "0+100x60" }
      # One slow command, as after a change of the leader.
      - { series: 'tandem_commit_seconds_bucket{instance="once",le="0.1"}', values: "0x10 0x50" }
      - { series: 'tandem_commit_seconds_bucket{instance="once",le="1"}', values: "0x10 1x50" }
      - { series: 'tandem_commit_seconds_bucket{instance="once",le="+Inf"}', values: "0x10 1x50" }
      - { series: 'tandem_proposals_total{instance="proposals",result="unknown"}', values: "0+5x60" }
      - { series: 'tandem_proposals_total{instance="proposals",result="applied"}', values: "0+5x60" }
      - { series: 'tandem_raft_committed_index{instance="behind"}', values: "20000x60" }
      - { series: 'tandem_raft_applied_index{instance="behind"}', values: "5x60" }
      - { series: 'tandem_files_damaged_total{instance="rotting"}', values: "0x10 1x50" }
      - { series: 'tandem_files_damaged_total{instance="sound"}', values: "1x60" }
    promql_expr_test:
      - expr: ALERTS{alertname="TandemFailoverDiffers"}
        eval_time: 65m
        exp_samples:
          - { labels: 'ALERTS{alertname="TandemFailoverDiffers",alertstate="firing",severity="ticket"}', value: 1 }
      - expr: count by (alertname, instance, severity) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="TandemLeaderChanges",instance="changes",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemBeatsLate",instance="beats",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemBeatsLate",instance="fast",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemCommitsSlow",instance="commits",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemCommandsNotCommitted",instance="proposals",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemReplicaBehind",instance="behind",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemFilesDamaged",instance="rotting",severity="ticket"}', value: 1 }

  - name: What a node alarms, also while it is started again
    interval: 5s
    input_series:
      - { series: 'tandem_alarm{instance="a",name="disk-low"}', values: "0x3 1x10 stale _x3 1x10 0x60" }
      - { series: 'tandem_alarm{instance="a",name="clock-off"}', values: "0x3 1x4 0x80" }
      # They have rules of their own.
      - { series: 'tandem_alarm{instance="a",name="node-missed"}', values: "1x90" }
      - { series: 'tandem_alarm{instance="a",name="no-leader"}', values: "1x90" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20s
        exp_samples:
          - { labels: 'ALERTS{alertname="TandemAlarmNow",alertstate="firing",instance="a",name="disk-low",severity="page"}', value: 1 }
          - { labels: 'ALERTS{alertname="TandemAlarmSoon",alertstate="firing",instance="a",name="clock-off",severity="ticket"}', value: 1 }
      - { expr: 'count(ALERTS{name="disk-low"})', eval_time: 75s, exp_samples: [{ labels: "{}", value: 1 }] }
      - { expr: 'count(ALERTS{name="disk-low"})', eval_time: 85s, exp_samples: [{ labels: "{}", value: 1 }] }
      - { expr: count(ALERTS) or vector(0), eval_time: 5m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: What happened once is told, and over after five minutes
    interval: 15s
    input_series:
      - { series: 'tandem_webhook_total{instance="a",result="failed"}', values: "0x4 1x60" }
      - { series: 'tandem_actor_restarts_total{instance="a",actor="call"}', values: "0x4 1x60" }
      - { series: 'tandem_invariant_violations_total{instance="a"}', values: "0x4 1x60" }
      - { series: 'tandem_calls_refused_total{instance="a",reason="overload"}', values: "0x4 5x60" }
      - { series: 'tandem_calls_refused_total{instance="a",reason="draining"}', values: "0x4 5x60" }
    promql_expr_test:
      - { expr: count(ALERTS) or vector(0), eval_time: 1m, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="TandemWebhookFails",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemActorRestarted",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemInvariantViolated",severity="page"}', value: 1 }
          - { labels: '{alertname="TandemCallsRefused",severity="ticket"}', value: 1 }
      - { expr: count(ALERTS) or vector(0), eval_time: 7m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: A disk is judged by an hour, and not by what a start writes
    interval: 1m
    input_series:
      # 100 GB, of which a start takes 5 GB in five minutes.
      - { series: 'tandem_disk_free_bytes{instance="starts"}', values: "100e9-1e9x5 95e9x100" }
      # 60 GB, and 0.25 GB a minute: full in less than four hours.
      - { series: 'tandem_disk_free_bytes{instance="fills"}', values: "60e9-25e7x105" }
      - { series: 'tandem_disk_free_bytes{instance="small"}', values: "1e9x105" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{ labels: '{alertname="TandemDiskSmall",instance="small"}', value: 1 }]
      - expr: count by (alertname, instance, severity) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="TandemDiskSmall",instance="small",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemDiskFills",instance="fills",severity="page"}', value: 1 }

  - name: A node near its limits
    interval: 5s
    input_series:
      - { series: 'tandem_media_ports_free{instance="ports"}', values: "40x60" }
      - { series: 'tandem_media_ports_used{instance="ports"}', values: "460x60" }
      - { series: 'tandem_media_ports_free{instance="witness"}', values: "0x60" }
      - { series: 'tandem_media_ports_used{instance="witness"}', values: "0x60" }
      - { series: 'tandem_task_delay_seconds{instance="tasks"}', values: "0.12x60" }
      - { series: 'tandem_task_delay_seconds{instance="busy"}', values: "0.12x8 0.01 0.12x8 0.01 0.12x8 0.01 0.12x8 0.01 0.12x8 0.01 0.12x8" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="TandemPortsLow",instance="ports"}', value: 1 }
          - { labels: '{alertname="TandemTasksLate",instance="tasks"}', value: 1 }

  - name: Each queue has agents of its own
    interval: 5s
    input_series:
      - { series: 'tandem_queue_waiting{instance="a",queue="sales"}', values: "2x90" }
      - { series: 'tandem_queue_available_agents{instance="a",queue="sales"}', values: "1x4 0x90" }
      - { series: 'tandem_queue_waiting{instance="b",queue="sales"}', values: "2x90" }
      - { series: 'tandem_queue_available_agents{instance="b",queue="sales"}', values: "1x4 0x90" }
      # They all talk, and come back.
      - { series: 'tandem_queue_waiting{instance="a",queue="support"}', values: "9x90" }
      - { series: 'tandem_queue_available_agents{instance="a",queue="support"}', values: "5x90" }
      # Nobody is there, and nobody calls.
      - { series: 'tandem_queue_waiting{instance="a",queue="night"}', values: "0x90" }
      - { series: 'tandem_queue_available_agents{instance="a",queue="night"}', values: "0x90" }
      - { series: 'tandem_agents{instance="a",state="talking"}', values: "5x90" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 2m, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="TandemNobodyServesQueue",queue="sales"}', value: 1 }]

  - name: Callers wait too long, and web services fail
    interval: 15s
    input_series:
      - { series: 'tandem_queue_longest_wait_seconds{instance="a",queue="sales"}', values: "0+15x80" }
      - { series: 'tandem_report_contacts{instance="a",queue="support",kind="call",measure="offered"}', values: "0+1x80" }
      - { series: 'tandem_report_ratio{instance="a",queue="support",kind="call",measure="abandoned-share"}', values: "0.5x80" }
      # One of two, at night.
      - { series: 'tandem_report_contacts{instance="a",queue="night",kind="call",measure="offered"}', values: "0x40 2x40" }
      - { series: 'tandem_report_ratio{instance="a",queue="night",kind="call",measure="abandoned-share"}', values: "0.5x80" }
      - { series: 'tandem_ivr_http_requests_total{instance="a",result="failed"}', values: "0+1x80" }
      - { series: 'tandem_ivr_http_requests_total{instance="a",result="ok"}', values: "0+4x80" }
      # One request, which failed.
      - { series: 'tandem_ivr_http_requests_total{instance="b",result="failed"}', values: "0x58 1x22" }
      - { series: 'tandem_ivr_http_requests_total{instance="b",result="ok"}', values: "0x80" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="TandemCallersWait"}) or vector(0)', eval_time: 290s, exp_samples: [{ labels: "{}", value: 0 }] }
      - expr: count by (alertname, instance, queue, severity) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="TandemCallersWait",queue="sales",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemCallersAbandon",queue="support",severity="ticket"}', value: 1 }
          - { labels: '{alertname="TandemWebServiceFails",instance="a",severity="ticket"}', value: 1 }

  - name: a chat that waits for five minutes is an alert, and a mail is not
    interval: 1m
    input_series:
      - { series: 'tandem_feature_longest_wait_seconds{cluster="c",feature="conversations",kind="chat"}', values: "0+60x10" }
      - { series: 'tandem_feature_longest_wait_seconds{cluster="c",feature="conversations",kind="mail"}', values: "0+60x10" }
    promql_expr_test:
      - expr: ALERTS{alertname="TandemConversationsWait"}
        eval_time: 7m
        exp_samples:
          - { labels: 'ALERTS{alertname="TandemConversationsWait",alertstate="firing",cluster="c",kind="chat",severity="ticket"}', value: 1 }
