# A highly available cluster with one container per host: three control planes, a load balancer and three nodes.
# Ports, volumes and upgrades are described in packages/docs/compose.md.
#
#   docker compose up -d
#   docker compose cp control-plane-1:/pki/admin-external.conf kubeconfig && kubectl --kubeconfig kubeconfig get nodes
#   curl http://127.0.0.1:30080/
#   docker compose exec control-plane-1 flotilla sign-in --kubeconfig /pki/admin.conf      # prints a link to the dashboard
x-flotilla: &flotilla
  image: flotilla:0.1.0
  # Built once, by the certificates service.
  pull_policy: never
  restart: unless-stopped
  # Reaps pods that outlive the kubelet that started them.
  init: true
  environment:
    FLOTILLA_PKI_DIR: /pki
    FLOTILLA_CONTROL_PLANES: control-plane-1=172.31.240.11,control-plane-2=172.31.240.12,control-plane-3=172.31.240.13
    FLOTILLA_NODES: node-1=172.31.240.21,node-2=172.31.240.22,node-3=172.31.240.23
    FLOTILLA_API_SERVER: 172.31.240.10:6443
    FLOTILLA_API_HOSTS: loadbalancer
    FLOTILLA_ADMIN_SERVER: https://127.0.0.1:${API_PORT:-6443}
    FLOTILLA_CLUSTER_DNS: 10.96.0.10
    FLOTILLA_CONTAINER_RUNTIME_ENDPOINT: builtin://
  # Long enough for pods to terminate gracefully.
  stop_grace_period: 1m
  # Checks the health endpoint of every process on the host.
  healthcheck:
    # Unlike the text output, JSON does not diagnose the whole cluster.
    test: [CMD, flotilla, status, -o, json]
    interval: 10s
    timeout: 30s
    retries: 3
    # `up` fails if a host is not healthy by then. It continues as soon as a check passes.
    start_period: 5m

x-control-plane: &control-plane
  <<: *flotilla
  depends_on:
    certificates:
      condition: service_completed_successfully

x-node: &node
  <<: *flotilla
  # Nodes create namespaces, mounts and routes for pods. Docker's seccomp profile denies pivot_root regardless of capabilities, and its
  # AppArmor profile denies all mounts.
  cap_add: [NET_ADMIN, SYS_ADMIN]
  security_opt: [seccomp=unconfined, apparmor=unconfined]
  sysctls: { net.ipv4.ip_forward: 1 }
  depends_on:
    loadbalancer:
      condition: service_healthy

services:
  # The only service that mounts all keys. It copies each host's own credentials to that host's volume.
  certificates:
    <<: *flotilla
    build:
      context: .
      dockerfile: packages/cli/Dockerfile
      args:
        BASE_IMAGE: ${BASE_IMAGE:-node:24.11.1-bookworm-slim}
    # An image from an older checkout has the same tag, but may not work with this file.
    pull_policy: build
    command: [certificates, --hosts-dir, /hosts]
    network_mode: none
    restart: "no"
    healthcheck:
      disable: true
    volumes:
      - pki:/pki
      - pki-control-plane-1:/hosts/control-plane-1
      - pki-control-plane-2:/hosts/control-plane-2
      - pki-control-plane-3:/hosts/control-plane-3
      - pki-loadbalancer:/hosts/loadbalancer
      - pki-node-1:/hosts/node-1
      - pki-node-2:/hosts/node-2
      - pki-node-3:/hosts/node-3

  control-plane-1:
    <<: *control-plane
    command: [host, control-plane-1]
    hostname: control-plane-1
    volumes: ["pki-control-plane-1:/pki:ro", "control-plane-1:/var/lib/flotilla"]
    networks: { hosts: { ipv4_address: 172.31.240.11 } }

  control-plane-2:
    <<: *control-plane
    command: [host, control-plane-2]
    hostname: control-plane-2
    volumes: ["pki-control-plane-2:/pki:ro", "control-plane-2:/var/lib/flotilla"]
    networks: { hosts: { ipv4_address: 172.31.240.12 } }

  control-plane-3:
    <<: *control-plane
    command: [host, control-plane-3]
    hostname: control-plane-3
    volumes: ["pki-control-plane-3:/pki:ro", "control-plane-3:/var/lib/flotilla"]
    networks: { hosts: { ipv4_address: 172.31.240.13 } }

  loadbalancer:
    <<: *flotilla
    command: [host, loadbalancer]
    hostname: loadbalancer
    depends_on:
      control-plane-1: { condition: service_started }
      control-plane-2: { condition: service_started }
      control-plane-3: { condition: service_started }
    volumes: ["pki-loadbalancer:/pki:ro"]
    ports:
      - "127.0.0.1:${API_PORT:-6443}:6443"
      - "127.0.0.1:${STATS_PORT:-8404}:8404"
      - "127.0.0.1:${DASHBOARD_PORT:-8480}:8480"
    networks: { hosts: { ipv4_address: 172.31.240.10 } }

  node-1:
    <<: *node
    command: [host, node-1]
    hostname: node-1
    volumes: ["pki-node-1:/pki:ro", "node-1:/var/lib/flotilla"]
    ports:
      - "127.0.0.1:${HELLO_PORT:-30080}:30080"
      - "127.0.0.1:${INGRESS_HTTP_PORT:-30081}:30081"
      - "127.0.0.1:${INGRESS_HTTPS_PORT:-30082}:30082"
    networks: { hosts: { ipv4_address: 172.31.240.21 } }

  node-2:
    <<: *node
    command: [host, node-2]
    hostname: node-2
    volumes: ["pki-node-2:/pki:ro", "node-2:/var/lib/flotilla"]
    networks: { hosts: { ipv4_address: 172.31.240.22 } }

  node-3:
    <<: *node
    command: [host, node-3]
    hostname: node-3
    volumes: ["pki-node-3:/pki:ro", "node-3:/var/lib/flotilla"]
    networks: { hosts: { ipv4_address: 172.31.240.23 } }

  # Applies the example once the nodes are healthy, as `scripts/up` does.
  example:
    <<: *flotilla
    command: [apply, --filename, /opt/flotilla/packages/examples/hello.yaml, --kubeconfig, /pki/admin.conf]
    restart: "no"
    healthcheck:
      disable: true
    depends_on:
      node-1: { condition: service_healthy }
      node-2: { condition: service_healthy }
      node-3: { condition: service_healthy }
    volumes: ["pki-control-plane-1:/pki:ro"]
    networks: [hosts]

networks:
  hosts:
    ipam:
      config:
        - subnet: 172.31.240.0/24

volumes:
  pki:
  pki-control-plane-1:
  pki-control-plane-2:
  pki-control-plane-3:
  pki-loadbalancer:
  pki-node-1:
  pki-node-2:
  pki-node-3:
  control-plane-1:
  control-plane-2:
  control-plane-3:
  node-1:
  node-2:
  node-3:
