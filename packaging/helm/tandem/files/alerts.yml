# Alert rules. severity "page" is urgent at night, too; "ticket" can wait until the morning.
#
# One cause, one page: what the nodes alarm themselves has no second rule here, and alertmanager.yml groups what
# several nodes say and holds back what follows from another alert. `runbook_url` is the section in docs/operate/runbook.md
# that says what to do; put the address of your copy before it. What is looked at over two minutes goes on when the
# node that says it is started again, instead of paging once more.

groups:
  - name: tandem-cluster
    rules:
      - alert: TandemNodeMissed
        # After 10 s, and not for a node that was drained and stopped.
        expr: max by (cluster, node) (max_over_time(tandem_node_missed[2m])) > 0
        labels: { severity: page }
        annotations:
          summary: "Node {{ $labels.node }} is lost"
          description: "The others have its calls. One more failure may stop the cluster."
          action: "Start the node again on its data directory, or repair its network."
          runbook_url: "docs/operate/runbook.md#node-missed"

      - alert: TandemNobodyAnswers
        expr: max by (cluster) (up{job="tandem"}) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "No node answers"
          description: "/metrics of no node could be read for a minute: either all are down, or Prometheus is cut off from them."
          action: "Call a number of yours. If nobody answers, start the nodes."
          runbook_url: "docs/operate/runbook.md#nobody-answers"

      - alert: TandemNoMajority
        # Of two machines over one disk the one that stands by never knows a leader.
        expr: max by (cluster) (tandem_raft_has_leader unless on (cluster, instance) tandem_shared_generation > 0) == 0
        for: 15s
        labels: { severity: page }
        annotations:
          summary: "The cluster has no majority: new calls are refused"
          description: "No node that answers has known a leader for 15 s. Conversations go on; nothing new is decided."
          action: "Start the nodes that are down, until more than half are up."
          runbook_url: "docs/operate/runbook.md#no-leader"

      - alert: TandemNodeUnscraped
        expr: up{job="tandem"} == 0
        for: 20m
        labels: { severity: ticket }
        annotations:
          summary: "Prometheus does not reach {{ $labels.instance }}"
          description: "Its /metrics could not be read for 20 minutes. If the node is up, its disk and load are not monitored."
          action: "Check the network between Prometheus and the node; remove a deleted node from prometheus.yml."
          runbook_url: "docs/operate/runbook.md#node-unscraped"

      - alert: TandemNodeRestarts
        # Three starts in a quarter of an hour, the last one in the last five minutes.
        expr: changes(tandem_start_time_seconds[15m]) > 2 and time() - tandem_start_time_seconds < 300
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} starts again and again"
          description: "It started {{ $value }} times in a quarter of an hour. Each time its calls have a gap."
          action: "The last lines of its log say why it ended. Drain it, or leave it stopped, until the cause is known."
          runbook_url: "docs/operate/runbook.md#node-restarts"

      - alert: TandemNodesMissedOften
        # An increase is extrapolated: three losses may show as 3.1.
        expr: >-
          max by (cluster) (increase(tandem_nodes_missed_total[30m])) > 3.5
          and max by (cluster) (increase(tandem_nodes_missed_total[5m])) > 0
        labels: { severity: page }
        annotations:
          summary: "Nodes are lost again and again"
          description: "{{ $value | humanize }} losses in half an hour. Each time calls have a gap."
          action: "See tandem_beat_gap_seconds: if beats of one node are late, check its machine and network; if all, the network between them. With fast failover, go back to standard."
          runbook_url: "docs/operate/runbook.md#node-restarts"

      - alert: TandemFencingFails
        expr: increase(tandem_shared_fencings_total{result="failed"}[2m]) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot fence the other machine and does not take over"
          description: "The active machine is silent, and its fencing failed {{ $value | humanize }} times in two minutes: no machine takes calls."
          action: "Power the other machine off by hand, then let [shared] fence_command succeed; the takeover follows within seconds."
          runbook_url: "docs/operate/runbook.md#fencing-fails"

      - alert: TandemNoStandby
        expr: sum by (cluster) (tandem_shared_active) > 0 unless count by (cluster) (tandem_shared_generation > 0) > 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The shared directory has no standby"
          description: "One machine is active and there is no standby: its loss would end the service."
          action: "Start the other machine with the same configuration and its own [shared] name."
          runbook_url: "docs/operate/runbook.md#no-standby"

      - alert: TandemLeaderChanges
        # A leader that goes counts twice: that there is none, and the next one.
        expr: increase(tandem_raft_leader_changes_total[10m]) > 8
        labels: { severity: ticket }
        annotations:
          summary: "The leader changes again and again"
          description: "{{ $labels.instance }} saw {{ $value | humanize }} changes in ten minutes. Each stops commits for a few hundred milliseconds."
          action: "Look for full processors, slow disks (tandem_log_sync_seconds) or a network that loses packets. A longer [cluster] election_ticks tolerates more."
          runbook_url: "docs/operate/runbook.md#cluster-slow"

      - alert: TandemBeatsLate
        # A longer gap is a lost node, or one that was started again.
        expr: >-
          sum by (cluster, instance) (increase(tandem_beat_gap_seconds_bucket{le="1.1"}[10m]))
          - sum by (cluster, instance) (increase(tandem_beat_gap_seconds_bucket{le="0.4"}[10m])) > 3
          or
          sum by (cluster, instance) (increase(tandem_beat_gap_seconds_bucket{le="0.4"}[10m]))
          - sum by (cluster, instance) (increase(tandem_beat_gap_seconds_bucket{le="0.1"}[10m])) > 3
          and on (cluster, instance) tandem_fast_failover == 1
        labels: { severity: ticket }
        annotations:
          summary: "Beats come late to {{ $labels.instance }}"
          description: "{{ $value | humanize }} gaps of more than 0.4 s in ten minutes, or of more than 0.1 s with fast failover. A node counts as lost after 0.85 s or 0.38 s."
          action: "Look for full processors and for a network that loses packets, before a healthy node counts as lost. With fast failover, go back to standard."
          runbook_url: "docs/operate/runbook.md#cluster-slow"

      - alert: TandemFailoverDiffers
        expr: min by (cluster) (tandem_fast_failover) != max by (cluster) (tandem_fast_failover)
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "Only some nodes have fast failover"
          description: "That is safe, but a failover may take the standard time."
          action: "Give all nodes the same [cluster] failover. tandem_fast_failover shows which have it."
          runbook_url: "docs/operate/runbook.md#failover-differs"

      - alert: TandemCommitsSlow
        expr: histogram_quantile(0.99, sum by (cluster, instance, le) (rate(tandem_commit_seconds_bucket[2m]))) > 0.2
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Commits are slow at {{ $labels.instance }}"
          description: "One command in a hundred takes {{ $value | humanizeDuration }} to commit. Callers hear it as silence before the answer."
          action: "Compare tandem_log_sync_seconds: if it is as slow, the disk is the cause; if not, the processor or the network between the nodes."
          runbook_url: "docs/operate/runbook.md#cluster-slow"

      - alert: TandemCommandsNotCommitted
        expr: sum by (cluster, instance, result) (rate(tandem_proposals_total{result!="applied"}[2m])) > 0.1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Commands are not committed at {{ $labels.instance }}"
          description: "{{ $value | humanize }} commands a second end as {{ $labels.result }}."
          action: "Look at tandem_proposals_waiting and tandem_commit_seconds, and at the network between the nodes."
          runbook_url: "docs/operate/runbook.md#cluster-slow"

      - alert: TandemFilesDamaged
        expr: increase(tandem_files_damaged_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Files were damaged at {{ $labels.instance }}"
          description: "Within the last hour, a recording or an attachment on this node did not match its checksum."
          action: "The node fetches a good copy by itself. Check its disk, which may be failing."
          runbook_url: "docs/operate/runbook.md#disk-failing"

      - alert: TandemReplicaBehind
        expr: tandem_raft_committed_index - tandem_raft_applied_index > 10000
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is behind"
          description: "{{ $value }} committed entries are not applied there: its desks see old states, and taking over its calls takes longer."
          action: "Look at the processor of that node. It catches up by itself when it has time."
          runbook_url: "docs/operate/runbook.md#node-lagging"

  - name: tandem-alarms
    # What a node alarms stands long enough already. node-missed, no-leader and the queues' alarms have rules of their own, for all nodes.
    rules:
      - alert: TandemAlarmNow
        expr: max by (cluster, instance, name) (max_over_time(tandem_alarm{name=~"lease-lost|address-missing|clock-jumped|disk-low|recordings-over-limit|disk-failing|files-lost|encryption-failing|records-damaged|records-differ|emergency-call|call-limit-reached|overload|calls-full|trunk-unreached|trunk-unregistered"}[2m])) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }}: alarm {{ $labels.name }}"
          description: "An urgent alarm is active at {{ $labels.instance }}."
          action: "`tandem ctl alarms` at that node says since when, and what to do."
          runbook_url: "docs/operate/runbook.md#{{ $labels.name }}"

      - alert: TandemAlarmSoon
        expr: max by (cluster, instance, name) (max_over_time(tandem_alarm{name=~"node-stopped|nodes-flapping|node-lagging|taken-over|clock-off|copies-waiting|compression-behind|object-store-failing|backup-overdue|backup-failed|api-key-expiring|certificate-expires|https-setup-needed|files-differ|history-stopped|archive-failing|records-large|holidays-unknown|orders-misdated|record-unprocessed|job-failing|endpoint-failing|erasure-pending|call-limit-warning|partner-unreached|channel-failing|campaign-stalled|campaign-abandons|list-source-failing|database-failing|credential-failing|speech-engine-failed"}[2m])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }}: alarm {{ $labels.name }}"
          description: "An alarm that can wait until the morning is active at {{ $labels.instance }}."
          action: "`tandem ctl alarms` at that node says since when, about which node, and what to do."
          runbook_url: "docs/operate/runbook.md#{{ $labels.name }}"

      - alert: TandemWebhookFails
        expr: sum by (cluster, instance) (increase(tandem_webhook_total{result=~"failed|dropped"}[5m])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot send alarms"
          description: "{{ $value | humanize }} messages to [alarms] webhook were given up in five minutes."
          action: "See in its log what the web service answers; `tandem ctl alarms` shows the active alarms."
          runbook_url: "docs/operate/runbook.md#webhook-fails"

  - name: tandem-faults
    rules:
      - alert: TandemInvariantViolated
        expr: increase(tandem_invariant_violations_total[5m]) > 0
        labels: { severity: page }
        annotations:
          summary: "The state contradicts itself"
          description: "{{ $labels.instance }} found the replicated state in contradiction to its invariants."
          action: "Keep the data directories of all nodes and their logs, which name the contradiction, and report it as a bug. Do not delete anything."
          runbook_url: "docs/operate/runbook.md#invariant-violated"

      - alert: TandemActorRestarted
        expr: sum by (cluster, instance, actor) (increase(tandem_actor_restarts_total[5m])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "An actor died at {{ $labels.instance }}"
          description: "{{ $value | humanize }} of kind {{ $labels.actor }} were started again in five minutes. The calls go on."
          action: "It is a bug: report the panic in the log."
          runbook_url: "docs/operate/runbook.md#actor-restarted"

  - name: tandem-capacity
    rules:
      - alert: TandemCallsRefused
        # What lasts is an alarm, which pages; this is what was over before.
        expr: sum by (cluster, instance, reason) (increase(tandem_calls_refused_total{reason!="draining"}[5m])) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refused calls: {{ $labels.reason }}"
          description: "{{ $value | humanize }} callers got 503 in five minutes."
          action: "calls_max: raise [limits] calls_max or add a node. unacknowledged: find the caller that never sends an ACK. overload: look at what takes the processor."
          runbook_url: "docs/operate/runbook.md#overload"

      - alert: TandemDiskFills
        # Only with nearly an hour to predict from.
        expr: >-
          predict_linear(tandem_disk_free_bytes[1h], 4 * 3600) < 0
          and tandem_disk_free_bytes offset 55m > 0
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full within four hours"
          description: "As it filled in the last hour. Below [limits] disk_free_mb_min new calls are refused."
          action: "Move old recordings away first. Never delete below replica/."
          runbook_url: "docs/operate/runbook.md#disk-low"

      - alert: TandemDiskSmall
        expr: tandem_disk_free_bytes < 2e9
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          description: "Below [limits] disk_free_mb_min new calls are refused."
          action: "Move old recordings away, or give the node a larger disk."
          runbook_url: "docs/operate/runbook.md#disk-low"

      - alert: TandemPortsLow
        expr: tandem_media_ports_free / (tandem_media_ports_free + tandem_media_ports_used) < 0.1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} runs out of RTP ports"
          description: "{{ $value | humanizePercentage }} of the port pairs are left."
          action: "Widen [media] rtp_port_min and rtp_port_max, or add a node."
          runbook_url: "docs/operate/runbook.md#calls-full"

      - alert: TandemTasksLate
        expr: min_over_time(tandem_task_delay_seconds[2m]) > 0.1
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is near its limit"
          description: "Tasks run {{ $value | humanizeDuration }} late; past 0.15 s calls are refused."
          action: "See what takes the processor; add a node if it is calls."
          runbook_url: "docs/operate/runbook.md#overload"

  - name: tandem-service
    rules:
      - alert: TandemNobodyServesQueue
        expr: >-
          max by (cluster, queue) (tandem_queue_waiting) > 0
          and max by (cluster, queue) (tandem_queue_available_agents) == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "Callers wait in {{ $labels.queue }} and no agent serves it"
          description: "{{ $value }} callers wait; every agent of this queue is logged out or not ready."
          action: "Agents whose phone did not answer are set not ready: look for a fault of the phones' network. Otherwise call in more agents."
          runbook_url: "docs/operate/runbook.md#nobody-serves-a-queue"

      - alert: TandemCallersWait
        expr: max by (cluster, queue) (tandem_queue_longest_wait_seconds) > 300
        labels: { severity: ticket }
        annotations:
          summary: "A caller in {{ $labels.queue }} has been waiting for five minutes"
          description: "The first caller has been waiting for {{ $value | humanizeDuration }}."
          action: "Call more agents to the queue; see tandem_agents for those who are not ready."
          runbook_url: "docs/operate/runbook.md#callers-wait"

      - alert: TandemConversationsWait
        expr: >-
          max by (cluster, kind) (tandem_feature_longest_wait_seconds{kind="chat"}) > 300
          or max by (cluster, kind) (tandem_feature_longest_wait_seconds{kind="mail"}) > 14400
        labels: { severity: ticket }
        annotations:
          summary: "A {{ $labels.kind }} has waited too long for an agent"
          description: "The oldest one has been waiting for {{ $value | humanizeDuration }}."
          action: "The live floor shows its queue. Set agents of that queue ready, raise their capacity, or move the conversations."
          runbook_url: "docs/operate/runbook.md#conversations-wait"

      - alert: TandemCallersAbandon
        expr: >-
          max by (cluster, queue) (tandem_report_ratio{kind="call",measure="abandoned-share"}) > 0.2
          and max by (cluster, queue) (tandem_report_contacts{kind="call",measure="offered"}) > 20
        labels: { severity: ticket }
        annotations:
          summary: "Callers of {{ $labels.queue }} hang up"
          description: "{{ $value | humanizePercentage }} of the callers of the last hour left before anybody answered."
          action: "Call more agents to the queue, or let it overflow earlier ([[queue]] wait_seconds_max)."
          runbook_url: "docs/operate/runbook.md#callers-wait"

      - alert: TandemWebServiceFails
        expr: >-
          sum by (cluster, instance) (rate(tandem_ivr_http_requests_total{result="failed"}[5m]))
          / sum by (cluster, instance) (rate(tandem_ivr_http_requests_total[5m])) > 0.1
          and sum by (cluster, instance) (increase(tandem_ivr_http_requests_total{result="failed"}[5m])) > 3
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "Flows take their fallbacks at {{ $labels.instance }}"
          description: "{{ $value | humanizePercentage }} of the requests of flows to web services fail."
          action: "The log names the host and the reason. Callers hear the fallback of the flow meanwhile."
          runbook_url: "docs/operate/runbook.md#web-service-fails"
