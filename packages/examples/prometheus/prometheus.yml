# Scrapes the control plane and nodes of the cluster that `up` starts without a name, and every annotated pod.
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
      # The API has the hosts' internal addresses. This machine reaches them at those of `flotilla status`.
      - &published-control-plane
        source_labels: [__address__]
        regex: '172\.31\.241\.1(\d):(\d+)'
        target_label: __address__
        replacement: "127.11.$1.1:$2"

  # Store members run on every control plane; controller managers and schedulers on the first two.
  - job_name: controller-manager
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - *published-control-plane
      - &first-two { source_labels: [__address__], regex: '127\.11\.[3-9]\.1:\d+', action: drop }
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10257" }

  - job_name: scheduler
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - *published-control-plane
      - *first-two
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10259" }

  - job_name: store
    kubernetes_sd_configs: [*api]
    relabel_configs:
      - *control-plane
      - *published-control-plane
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
    relabel_configs:
      - &published-node
        source_labels: [__address__, __meta_kubernetes_node_name]
        regex: '172\.31\.241\.\d+:(\d+);node-(\d+)'
        target_label: __address__
        replacement: "127.10.$2.1:$1"

  # Resource usage of nodes and containers.
  - job_name: usage
    scheme: https
    metrics_path: /metrics/resource
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: node }
    relabel_configs: [*published-node]

  - job_name: proxy
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: node }
    relabel_configs:
      - *published-node
      - { source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: "$1:10256" }

  # Pods with the annotation `prometheus.io/scrape: "true"`, on each port that they declare.
  # This machine has no route to pods, so the API server proxies the requests.
  - job_name: pods
    scheme: https
    authorization: *token
    tls_config: *ca
    kubernetes_sd_configs:
      - { api_server: "https://127.0.0.1:6443", authorization: *token, tls_config: *ca, role: pod }
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scrape], regex: "true", action: keep }
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }
      - { source_labels: [__address__], regex: '.*:\d+', action: keep }
      - { source_labels: [__address__], target_label: instance }
      - source_labels: [namespace, pod, __address__]
        regex: '(.*);(.*);.*:(\d+)'
        target_label: __metrics_path__
        replacement: /api/v1/namespaces/$1/pods/$2:$3/proxy/metrics
      - { target_label: __address__, replacement: "127.0.0.1:6443" }
