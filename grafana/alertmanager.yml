# Who is told what Prometheus finds, and how often: one cause, one page.
#
# Fill in the receivers at the end, then: prometheus-alertmanager --config.file=grafana/alertmanager.yml
# Try them: amtool alert add TandemNodeMissed node=0 severity=page --alertmanager.url=http://127.0.0.1:9093

route:
  receiver: tickets
  # What several nodes say of one thing is one message. `name` is the alarm's, `cluster` a label of yours if one
  # Prometheus watches several.
  group_by: [cluster, alertname, name, queue]
  # Long enough to see what an alert follows from.
  group_wait: 10s
  group_interval: 1m
  repeat_interval: 24h
  routes:
    - matchers: ['severity = "page"']
      receiver: on-call
      repeat_interval: 4h

inhibit_rules:
  # A node that is cut off alarms it itself, and is missed by the others.
  - source_matchers: ['alertname =~ "TandemNodeMissed|TandemNoMajority|TandemNobodyAnswers"']
    target_matchers: ['alertname = "TandemAlarmNow"', 'name =~ "lease-lost|address-missing"']
    equal: [cluster]
  # Nodes seldom fail in the same instant: the first is reported as lost just before the second takes the majority with it.
  - source_matchers: ['alertname = "TandemNoMajority"']
    target_matchers: ['alertname = "TandemNodeMissed"']
    equal: [cluster]
  # It starts again and again, and is lost each time.
  - source_matchers: ['alertname = "TandemNodeRestarts"']
    target_matchers: ['alertname = "TandemNodesMissedOften"']
    equal: [cluster]
  # What is left of a cluster is slow, behind, and refuses calls. Nobody needs a ticket for it beside the page.
  - source_matchers: ['alertname =~ "TandemNodeMissed|TandemNoMajority|TandemNobodyAnswers|TandemFencingFails"']
    target_matchers:
      - 'alertname =~ "TandemNodeUnscraped|TandemLeaderChanges|TandemBeatsLate|TandemCommitsSlow|TandemCommandsNotCommitted|TandemReplicaBehind|TandemCallsRefused|TandemAlarmSoon"'
    equal: [cluster]
  # A node that was stopped and forgotten has its ticket.
  - source_matchers: ['alertname = "TandemAlarmSoon"', 'name = "node-stopped"']
    target_matchers: ['alertname = "TandemNodeUnscraped"']
    equal: [cluster]
  - source_matchers: ['alertname = "TandemAlarmNow"', 'name =~ "overload|calls-full|disk-low"']
    target_matchers: ['alertname =~ "TandemCallsRefused|TandemTasksLate|TandemPortsLow|TandemDiskSmall"']
    equal: [cluster, instance]
  - source_matchers: ['alertname = "TandemDiskFills"']
    target_matchers: ['alertname = "TandemDiskSmall"']
    equal: [cluster, instance]
  - source_matchers: ['alertname = "TandemNobodyServesQueue"']
    target_matchers: ['alertname =~ "TandemCallersWait|TandemCallersAbandon"']
    equal: [cluster, queue]

# Fill in: until then nobody is told anything.
receivers:
  - name: on-call
    # webhook_configs: [{ url: "https://pager.example.com/hook" }]
    # pagerduty_configs: [{ routing_key: "…" }]
    # email_configs: [{ to: on-call@example.com, from: tandem@example.com, smarthost: "mail.example.com:587" }]
  - name: tickets
    # email_configs: [{ to: operators@example.com, from: tandem@example.com, smarthost: "mail.example.com:587" }]
