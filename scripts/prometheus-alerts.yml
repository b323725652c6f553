# SPDX-License-Identifier: GPL-2.0-only
# Prometheus alert rules for the metrics of cmirrorctl(8). Add this file to rule_files.
groups:
  - name: cmirror
    rules:
      - alert: CmirrorDaemonDown
        expr: cmirror_up == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "cmirrord does not answer on {{ $labels.instance }}"
          description: "Start cmirrord before the other nodes have this node fenced."

      - alert: CmirrorMetricsStale
        expr: time() - cmirror_collected_timestamp_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The cmirror metrics of {{ $labels.instance }} are out of date"
          description: "Check cmirror-metrics.timer. The other alerts depend on it."

      - alert: CmirrorNoQuorum
        expr: cmirror_quorate == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: "Writes wait. Start more nodes, or repair the cluster network."

      - alert: CmirrorFencingOff
        expr: cmirror_fencing == 0 and on (job, instance) cmirror_mirror_members > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Fencing is off on {{ $labels.instance }}"
          description: "A node that hangs can corrupt data. Enable fencing in dlm.conf."

      - alert: CmirrorMirrorFailed
        expr: cmirror_mirror_health{health=~"leg-failed|log-failed|cut-off"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mirror }} is {{ $labels.health }}"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorMirrorStopped
        expr: cmirror_mirror_health{health="stopped"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mirror }} is suspended on {{ $labels.instance }}"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorCommitWaiting
        expr: cmirror_mirror_commit_waiting == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A change of the legs of {{ $labels.mirror }} is not committed"
          description: "Writes may be waiting. cmirrorctl status names the node that is needed."

      - alert: CmirrorLegDiverged
        expr: cmirror_mirror_leg_state{state="diverged"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.leg }} of {{ $labels.mirror }} was written on its own"
          description: "It stays offline until you overwrite it. Save what you need from it first."

      - alert: CmirrorLegOffline
        expr: cmirror_mirror_leg_state{state="offline"} == 1
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.leg }} of {{ $labels.mirror }} is still offline"
          description: "Run cmirrorctl leg online when the maintenance is over."

      - alert: CmirrorLegFlapping
        expr: changes(cmirror_mirror_leg_state{state="failed"}[1h]) >= 6
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.leg }} of {{ $labels.mirror }} keeps failing"
          description: "Check its paths. cmirrorctl leg offline keeps it out in the meantime."

      - alert: CmirrorLogCopyFailed
        expr: cmirror_mirror_log_copy_state{state="failed"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A log copy of {{ $labels.mirror }} has failed"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorNodeAwaitsFencing
        expr: cmirror_mirror_health{health="node-lost"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "A node that ran {{ $labels.mirror }} is neither back nor fenced"
          description: "Check dlm_tool status and the fence agent."

      - alert: CmirrorRecoveryWaiting
        expr: cmirror_mirror_recovery_wait_cause{cause!~"paused|leg-failed"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The recovery of {{ $labels.mirror }} waits ({{ $labels.cause }})"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorResyncPaused
        expr: cmirror_mirror_resync_paused == 1
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "The resync of {{ $labels.mirror }} is still paused"
          description: "A pause also prevents recovery. Run cmirrorctl resync resume."

      - alert: CmirrorSnapshotFilling
        expr: cmirror_snapshot_health{health="filling"} == 1
        labels:
          severity: warning
        annotations:
          summary: "The snapshot {{ $labels.snapshot }} is at least 80% full"
          description: "Extend it with lvextend. A full snapshot becomes invalid."

      - alert: CmirrorSnapshotFailed
        expr: cmirror_snapshot_health{health=~"no-server|store-failed|invalid|unknown"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The health of the snapshot {{ $labels.snapshot }} is {{ $labels.health }}"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorScrubFoundDamage
        expr: cmirror_alarm{kind="scrub"} == 1
        labels:
          severity: critical
        annotations:
          summary: "A scrub has found differing legs or bad sectors in {{ $labels.lv }}"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorScrubOverdue
        expr: time() - cmirror_scrub_finished_timestamp_seconds > 40 * 86400
        for: 7d
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mirror }} has no recent scrub"
          description: "Check cmirror-scrub.timer, and run cmirrorctl scrub status."

      - alert: CmirrorScrubPartial
        expr: cmirror_scrub_skipped_bytes > 0
        for: 10d
        labels:
          severity: warning
        annotations:
          summary: "Scrubs keep skipping regions of {{ $labels.mirror }}"
          description: "Activate the mirror, wait until it is in sync, and scrub it again."

      - alert: CmirrorInactiveStale
        expr: cmirror_alarm{kind="inactive-stale"} == 1
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.lv }} still has a stale leg"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."

      - alert: CmirrorAlarm
        expr: cmirror_alarm{kind!~"scrub|inactive-stale"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.lv }} has the alarm {{ $labels.kind }}"
          description: "Run cmirrorctl status on {{ $labels.instance }} for the remedy."
