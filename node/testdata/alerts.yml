# For "promtool test rules": what has to be told when, and what not.
rule_files: [../../docs/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a node that goes down, and one that stays up
    interval: 1m
    input_series:
      - {series: 'up{job="pyvnode", instance="north"}', values: '1 0x10'}
      - {series: 'up{job="pyvnode", instance="south"}', values: '1x11'}
    alert_rule_test:
      - {alertname: PyvnodeDown, eval_time: 5m}
      - alertname: PyvnodeDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: pyvnode, instance: north}
            exp_annotations:
              summary: "north: the node does not answer"
              description: "On its machine, journalctl -u pyvnode says what happened and what to do."

  - name: what does not work is told soon, the rest when it lasts
    interval: 1m
    input_series:
      - {series: 'pyvnode_warnings{instance="north", reason="not-writing", grave="yes"}', values: '1x40'}
      - {series: 'pyvnode_warnings{instance="south", reason="not-writing", grave="yes"}', values: '1 stale'} # it had just started
      - {series: 'pyvnode_warnings{instance="north", reason="clock", grave="no"}', values: '1x40'}
    alert_rule_test:
      - alertname: PyvnodeFails
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, instance: north, reason: not-writing, grave: "yes"}
            exp_annotations:
              summary: "north: not-writing"
              description: "Something does not work until it is fixed. pyvnode doctor says what to do."
      - {alertname: PyvnodeWarns, eval_time: 29m}
      - alertname: PyvnodeWarns
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: north, reason: clock, grave: "no"}
            exp_annotations:
              summary: "north: clock"
              description: "pyvnode doctor says what to do."

  - name: a disk that loses a gigabyte an hour of a hundred, and one that loses nothing
    interval: 1m
    input_series:
      - {series: 'pyvnode_ledger_free_bytes{instance="north"}', values: '100e9-16e6x1440'}
      - {series: 'pyvnode_ledger_free_bytes{instance="south"}', values: '100e9x1440'}
    alert_rule_test:
      - alertname: PyvnodeDiskFillsUp
        eval_time: 24h
        exp_alerts:
          - exp_labels: {severity: warning, instance: north}
            exp_annotations:
              summary: "north: the disk will be full within a week"
              description: "Move other files off the disk, or the data directory to a larger one."
