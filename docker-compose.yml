# A highly available cluster with one container per host: three control planes, a load balancer and three nodes.
# `docker compose up` starts it and prints how to use it. The settings are described in packages/docs/try/cluster-in-docker.md.
x-flotilla: &flotilla # Each project builds its own, so that a build in one checkout does not replace the cluster of another.
  image: flotilla:0.11.0-compose-${COMPOSE_PROJECT_NAME}
  # The certificates service builds the image if it is missing. A build at every `up` would need the network, and with the
  # containerd image store it would give the image a new ID, which replaces every host.
  pull_policy: never
  # Reaps pods that outlive the kubelet that started them.
  init: true
  environment: &environment
    FLOTILLA_COMPOSE: "true"
    FLOTILLA_COMPOSE_PROJECT: ${COMPOSE_PROJECT_NAME}
    FLOTILLA_LOGS: ${CLUSTER_LOGS:-summary}
    FLOTILLA_PKI_DIR: /pki
    FLOTILLA_CONTROL_PLANES: >-
      control-plane-1=${SUBNET_PREFIX:-172.31.240}.11,
      control-plane-2=${SUBNET_PREFIX:-172.31.240}.12,
      control-plane-3=${SUBNET_PREFIX:-172.31.240}.13
    FLOTILLA_NODES: >-
      node-1=${SUBNET_PREFIX:-172.31.240}.21,
      node-2=${SUBNET_PREFIX:-172.31.240}.22,
      node-3=${SUBNET_PREFIX:-172.31.240}.23
    FLOTILLA_SPARE_NODES: >-
      node-4=${SUBNET_PREFIX:-172.31.240}.24,
      node-5=${SUBNET_PREFIX:-172.31.240}.25,
      node-6=${SUBNET_PREFIX:-172.31.240}.26
    FLOTILLA_HIGH_AVAILABILITY: ${HIGH_AVAILABILITY:-1}
    FLOTILLA_COMPONENT_ARGS: ${COMPONENT_ARGS:-}
    FLOTILLA_REGISTRIES_FILE: ${REGISTRIES_FILE:-}
    FLOTILLA_API_SERVER: ${SUBNET_PREFIX:-172.31.240}.10:6443
    FLOTILLA_API_HOSTS: loadbalancer
    FLOTILLA_ADMIN_SERVER: https://127.0.0.1:${API_PORT:-6443}
    FLOTILLA_DASHBOARD_URL: http://127.0.0.1:${DASHBOARD_PORT:-8480}
    FLOTILLA_PUBLISHED_NODE_PORTS: ${NODE_PORTS:-30000-30019}
    FLOTILLA_PUBLISHED_INGRESS_PORTS: ${INGRESS_HTTP_PORT:-30081}:${INGRESS_HTTPS_PORT:-30082}
    FLOTILLA_CLUSTER_DNS: 10.96.0.10
    FLOTILLA_CONTAINER_RUNTIME_ENDPOINT: builtin://

# For the services that compare the image with the checkout.
x-checkout: &checkout ".:/checkout:ro"
x-checks-image: &checks-image
  <<: *flotilla
  environment:
    <<: *environment
    FLOTILLA_CHECK_IMAGE: ${CHECK_IMAGE:-1}
    FLOTILLA_BASE_IMAGE: ${BASE_IMAGE:-}
  # SELinux would deny reading the checkout.
  security_opt: [label=disable]

x-host: &host
  <<: *flotilla
  restart: unless-stopped
  # Docker does not rotate logs by default.
  logging: { driver: json-file, options: { max-size: 16m, max-file: "2" } }
  # Long enough for pods to terminate gracefully.
  stop_grace_period: 1m
  tmpfs: [/run/flotilla-health]
  healthcheck:
    # The supervisor keeps this file while every process on the host is healthy.
    # The check waits for it, so that a start does not lose the time until the next check.
    test: [CMD, timeout, "10", sh, -c, "until test -e /run/flotilla-health/healthy; do sleep 0.2; done"]
    interval: 5s
    retries: 2
    # `up` fails if a host is not healthy by then. It continues as soon as a check passes.
    start_period: 10m

# The manifests that control planes apply. Without MANIFESTS_DIR, this is an empty volume.
x-manifests: &manifests "${MANIFESTS_DIR:-manifests}:/var/lib/flotilla/manifests:ro"
# The files that flags and the registries file name.
x-config: &config "${CONFIG_DIR:-config}:/etc/flotilla:ro"
# For hostPath volumes.
x-shared: &shared "${SHARED_DIR:-shared}:/shared"

# With HIGH_AVAILABILITY=0, these hosts get no container.
x-redundant: &redundant
  deploy: { replicas: "${HIGH_AVAILABILITY:-1}" }

x-control-plane: &control-plane
  <<: *host
  # For the routes to pods, and the network faults of `flotilla lab`.
  cap_add: [NET_ADMIN]
  depends_on:
    certificates: { condition: service_completed_successfully }

x-node: &node
  <<: *host
  # Nodes create namespaces, mounts and routes for pods. Docker's seccomp profile denies pivot_root regardless of capabilities, and its
  # AppArmor profile denies all mounts.
  cap_add:
    - NET_ADMIN
    - SYS_ADMIN
    # To enter a container that runs as another user: exec, probes, hooks and `kubectl debug`.
    - SYS_PTRACE
    # For pods that ask for them, as databases do.
    - IPC_LOCK
    - SYS_NICE
    # Docker grants these by default, but Podman does not.
    - AUDIT_WRITE
    - MKNOD
    - NET_RAW
    - SYS_CHROOT
  security_opt: [seccomp=unconfined, apparmor=unconfined]
  sysctls: { net.ipv4.ip_forward: 1 }
  # Nodes stop first, so that their pods terminate while the API is up.
  depends_on: [loadbalancer]

services:
  # Fails if the checkout has changed since the image was built: run `docker compose up --build` then.
  # It is a service of its own because `up -d` prints only the name of a service that fails.
  image-matches-checkout:
    <<: *checks-image
    command: [check-image, /checkout]
    network_mode: none
    volumes: [*checkout]

  # The only service that mounts all keys. It copies each host's own credentials to that host's volume.
  certificates:
    <<: *flotilla
    build: &build
      context: .
      dockerfile: packages/cli/Dockerfile
      args: [BASE_IMAGE]
    depends_on:
      image-matches-checkout: { condition: service_completed_successfully }
    command: [certificates, --hosts-dir, /hosts]
    network_mode: none
    volumes:
      - *config
      - pki:/pki
      - pki-control-plane-1:/hosts/control-plane-1
      - pki-control-plane-2:/hosts/control-plane-2
      - pki-control-plane-3:/hosts/control-plane-3
      - pki-loadbalancer:/hosts/loadbalancer
      - pki-node-1:/hosts/node-1
      - pki-node-2:/hosts/node-2
      - pki-node-3:/hosts/node-3
      - pki-node-4:/hosts/node-4
      - pki-node-5:/hosts/node-5
      - pki-node-6:/hosts/node-6

  control-plane-1:
    <<: *control-plane
    command: [host, control-plane-1]
    hostname: control-plane-1
    volumes: ["pki-control-plane-1:/pki:ro", "control-plane-1:/var/lib/flotilla", *config, *manifests]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.11" } }

  control-plane-2:
    <<: [*control-plane, *redundant]
    command: [host, control-plane-2]
    hostname: control-plane-2
    volumes: ["pki-control-plane-2:/pki:ro", "control-plane-2:/var/lib/flotilla", *config, *manifests]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.12" } }

  control-plane-3:
    <<: [*control-plane, *redundant]
    command: [host, control-plane-3]
    hostname: control-plane-3
    volumes: ["pki-control-plane-3:/pki:ro", "control-plane-3:/var/lib/flotilla", *config, *manifests]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.13" } }

  # Publishes every port, so that none depends on a single control plane or node.
  loadbalancer:
    <<: *host
    command: [host, loadbalancer]
    hostname: loadbalancer
    depends_on: [control-plane-1, control-plane-2, control-plane-3]
    volumes: ["pki-loadbalancer:/pki:ro", *config]
    ports:
      - "127.0.0.1:${API_PORT:-6443}:6443"
      - "127.0.0.1:${STATS_PORT:-8404}:8404"
      - "127.0.0.1:${DASHBOARD_PORT:-8480}:8480"
      - "127.0.0.1:${HELLO_PORT:-30080}:30080"
      - "127.0.0.1:${INGRESS_HTTP_PORT:-30081}:30081"
      - "127.0.0.1:${INGRESS_HTTPS_PORT:-30082}:30082"
      - "127.0.0.1:${NODE_PORTS:-30000-30019}:${NODE_PORTS:-30000-30019}"
      - "127.0.0.1:${LOAD_BALANCER_PORTS:-8800-8804}:${LOAD_BALANCER_PORTS:-8800-8804}"
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.10" } }

  node-1:
    <<: *node
    command: [host, node-1]
    hostname: node-1
    volumes: ["pki-node-1:/pki:ro", "node-1:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.21" } }

  node-2:
    <<: [*node, *redundant]
    command: [host, node-2]
    hostname: node-2
    volumes: ["pki-node-2:/pki:ro", "node-2:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.22" } }

  node-3:
    <<: [*node, *redundant]
    command: [host, node-3]
    hostname: node-3
    volumes: ["pki-node-3:/pki:ro", "node-3:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.23" } }

  # Spare nodes. To add one, write COMPOSE_PROFILES=node-4 in .env.
  node-4:
    <<: *node
    profiles: [node-4]
    command: [host, node-4]
    hostname: node-4
    volumes: ["pki-node-4:/pki:ro", "node-4:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.24" } }

  node-5:
    <<: *node
    profiles: [node-5]
    command: [host, node-5]
    hostname: node-5
    volumes: ["pki-node-5:/pki:ro", "node-5:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.25" } }

  node-6:
    <<: *node
    profiles: [node-6]
    command: [host, node-6]
    hostname: node-6
    volumes: ["pki-node-6:/pki:ro", "node-6:/var/lib/flotilla", *config, *shared]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.26" } }

  # Creates the example in a new cluster, and prints the summary.
  example:
    <<: *flotilla
    command:
      - welcome
      - --kubeconfig=/pki/admin.conf
      - --example-url=http://127.0.0.1:${HELLO_PORT:-30080}/
      - --dashboard-url=http://127.0.0.1:${DASHBOARD_PORT:-8480}
    depends_on: [node-1, node-2, node-3]
    volumes: ["pki-control-plane-1:/pki:ro"]
    networks: [hosts]

  # A registry for your own images. To add it, write COMPOSE_PROFILES=registry in .env.
  registry:
    <<: *flotilla
    profiles: [registry]
    restart: unless-stopped
    # Connections to a published port come from the network's gateway, or from Docker Desktop's. Pods may not push.
    command:
      - registry
      - --kubeconfig=/pki/admin.conf
      - --bind-address=0.0.0.0
      - --port=${REGISTRY_PORT:-5001}
      - --allowed-clients=${REGISTRY_CLIENTS:-${SUBNET_PREFIX:-172.31.240}.1,192.168.65.1}
    depends_on: [loadbalancer]
    volumes: ["pki-control-plane-1:/pki:ro"]
    ports: ["127.0.0.1:${REGISTRY_PORT:-5001}:${REGISTRY_PORT:-5001}"]
    networks: { hosts: { ipv4_address: "${SUBNET_PREFIX:-172.31.240}.9" } }

  # Runs only on request: `docker compose run --rm -v "$HOME/.kube:/kube" kubeconfig merge` adds the cluster's context.
  kubeconfig:
    <<: *flotilla
    profiles: [kubeconfig]
    entrypoint: [flotilla, kubeconfig]
    environment:
      FLOTILLA_KUBECONFIG_FROM: /pki/admin-external.conf
      FLOTILLA_KUBECONFIG_FILE: /kube/config
      FLOTILLA_KUBECONFIG_CONTEXT: compose-${COMPOSE_PROJECT_NAME}
    network_mode: none
    volumes: ["pki-control-plane-1:/pki:ro"]

  # Runs only on request: `docker compose run --rm restore BACKUP` fills the volumes of a new cluster from a backup.
  restore:
    <<: *checks-image
    profiles: [restore]
    build: *build
    # It checks the image itself, because `run` starts a service's dependencies before it builds the service's image.
    entrypoint:
      - sh
      - -c
      - flotilla check-image /checkout && exec flotilla backup restore "$$@"
      - restore
      - --other-state-dirs=/hosts/control-plane-2,/hosts/control-plane-3
    volumes:
      - *checkout
      - pki:/pki
      - control-plane-1:/var/lib/flotilla
      - control-plane-2:/hosts/control-plane-2
      - control-plane-3:/hosts/control-plane-3
    networks: [hosts]

  # Has no container. `up --wait` takes the exit of a service for a failure unless another service waits for that exit.
  ready:
    <<: *flotilla
    deploy: { replicas: 0 }
    network_mode: none
    depends_on:
      example: { condition: service_completed_successfully }

networks:
  hosts:
    ipam:
      config:
        - subnet: ${SUBNET_PREFIX:-172.31.240}.0/24

volumes:
  config:
  manifests:
  shared:
  pki:
  pki-control-plane-1:
  pki-control-plane-2:
  pki-control-plane-3:
  pki-loadbalancer:
  pki-node-1:
  pki-node-2:
  pki-node-3:
  pki-node-4:
  pki-node-5:
  pki-node-6:
  control-plane-1:
  control-plane-2:
  control-plane-3:
  node-1:
  node-2:
  node-3:
  node-4:
  node-5:
  node-6:
