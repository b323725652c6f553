# SPDX-License-Identifier: GPL-2.0-only
# Prometheus alert rules for the metrics of cmirrorctl(8). Add this file to rule_files.
groups:
  - name: cmirror
    rules:
      - alert: CmirrorCritical
        expr: cmirror_problems{severity="critical"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster has a critical problem: {{ $labels.kind }}"
          description: "Run cmirrorctl cluster on {{ $labels.instance }} for the remedy."

      - alert: CmirrorUnknown
        expr: cmirror_problems{severity="unknown"} > 0
        for: 5m
        labels:
          severity: unknown
        annotations:
          summary: "The state of the cluster is unknown: {{ $labels.kind }}"
          description: "Run cmirrorctl cluster on {{ $labels.instance }} for the remedy."

      - alert: CmirrorWarning
        expr: cmirror_problems{severity="warning", class!="routine"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The cluster has a problem: {{ $labels.kind }}"
          description: "Run cmirrorctl cluster on {{ $labels.instance }} for the remedy."

      - alert: CmirrorRoutineOverdue
        expr: cmirror_problems{severity="warning", class="routine"} > 0
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "Maintenance or a copy has not ended: {{ $labels.kind }}"
          description: "Run cmirrorctl cluster on {{ $labels.instance }} for the remedy."

      # These need a history, or detect that the metrics themselves are missing.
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

      - alert: CmirrorLegFlapping
        expr: changes(cmirror_mirror_leg_state{state="failed"}[1h]) >= 6
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.leg }} of {{ $labels.mirror }} keeps failing"
          description: "Check its paths. cmirrorctl leg offline keeps it out in the meantime."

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
