# Scrapes every process of a cluster that `up` started, and every pod that asks for it.
# Beside this file: `ca.crt` (the cluster's) and `token` (of the service account).
global:
  scrape_interval: 15s
scrape_configs:
  - job_name: apiserver
    scheme: https
    authorization: &token { credentials_file: token }
    tls_config: &ca { ca_file: ca.crt }
    kubernetes_sd_configs:
      - &api
        api_server: https://127.0.0.1:6443
        authorization: *token
        tls_config: *ca
        role: endpoints
        namespaces: { names: [default] }
    relabel_configs:
      - &control-plane
        source_labels: [__meta_kubernetes_service_name]
        regex: kubernetes
        action: keep

  # The other processes of the control plane run where the API servers do.
  - job_name: controller-manager
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10257" }

  - job_name: scheduler
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10259" }

  - job_name: store
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:2381" }

  - job_name: loadbalancer
    static_configs:
      - targets: ["127.0.0.1:8404"]

  - job_name: kubelet
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: node }

  # Resource usage of nodes and containers.
  - job_name: usage
    scheme: https
    metrics_path: /metrics/resource
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: node }

  - job_name: proxy
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: node }
    relabel_configs:
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10256" }

  # Pods with the annotation `prometheus.io/scrape: "true"`, on each port that they declare.
  - job_name: pods
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: pod }
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scrape], regex: "true", action: keep }
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }
