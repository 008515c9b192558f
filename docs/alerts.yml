# Alert rules for Prometheus, for nodes that are scraped as the job "pyvnode". They fire on the warnings of "pyvnode doctor",
# which also says what to do. Damage to the ledger raises an alert once an audit has found it.
# No alert recounts ballots or books: schedule "pyvnode audit --recount" for that.
groups:
  - name: pyvnode
    rules:
      - alert: PyvnodeDown
        expr: up{job="pyvnode"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: the node does not answer"
          description: "On its machine, journalctl -u pyvnode says what happened and what to do."

      # Such as not-writing, own-log-forked, disk-full, cut-off, or cosigner-away when nothing more is confirmed.
      # A fork that fails the audit is frozen-log or alarm, until "pyvnode evidence acknowledge" ends the alert.
      - alert: PyvnodeFails
        expr: pyvnode_warnings{grave="yes"} > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.reason }}"
          description: "Something does not work until it is fixed. pyvnode doctor says what to do."

      # Such as alone, behind, a stranger's frozen-log, disk-low, clock, or cosigner-away when the others are enough.
      - alert: PyvnodeWarns
        expr: pyvnode_warnings{grave="no"} > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.reason }}"
          description: "pyvnode doctor says what to do."

      - alert: PyvnodeDiskFillsUp
        expr: predict_linear(pyvnode_ledger_free_bytes[1d], 7 * 86400) < 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: the disk will be full within a week"
          description: "Move other files off the disk, or the data directory to a larger one."
