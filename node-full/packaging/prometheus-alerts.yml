# Alert rules for MedProof nodes. Scrape each node's /metrics in a job named "medproof".
groups:
  - name: medproof
    rules:
      - alert: MedProofDown
        expr: up{job="medproof"} == 0 or absent(up{job="medproof"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot reach the node. Run `medproof doctor` on its machine."
          summary_zh: "Prometheus 无法访问节点，请在节点服务器上运行 `medproof doctor`。"
      - alert: MedProofQuorumLost
        expr: medproof_quorum == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "Too few validators vote, so changes wait. `medproof status` names the missing ones."
          summary_zh: "参与表决的验证节点不足，暂时无法记账。请运行 `medproof status` 查看缺少哪些节点。"
      # The node applies the thresholds, so these two rules cover everything that `medproof status` reports.
      - alert: MedProofError
        expr: medproof_warning{severity="error"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.check }}: {{ $labels.code }}. `medproof status` gives the next step."
          summary_zh: "{{ $labels.check }}：{{ $labels.code }}。处理方法见 `medproof status`。"
      - alert: MedProofWarning
        expr: medproof_warning{severity="warning"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.check }}: {{ $labels.code }} {{ $labels.member }}. `medproof status` gives the next step."
          summary_zh: "{{ $labels.check }}：{{ $labels.code }} {{ $labels.member }}。处理方法见 `medproof status`。"
      - alert: MedProofDiskFillsUp
        expr: predict_linear(medproof_disk_free_bytes[6h], 3 * 86400) < 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "At this rate the ledger's disk is full within three days. Add space."
          summary_zh: "按当前速度，账本所在磁盘将在三天内写满，请扩容。"
      - alert: MedProofRequestsFail
        expr: >-
          sum by (instance) (rate(medproof_http_requests_total{status=~"5..", path!="/health/ready"}[5m]))
          / sum by (instance) (rate(medproof_http_requests_total[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 5 % of the requests fail. The node's log has their error codes."
          summary_zh: "超过 5% 的请求失败，错误代码见节点日志。"
