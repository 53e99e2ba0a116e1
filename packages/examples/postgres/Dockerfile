FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql-17 patroni python3-kubernetes && rm -rf /var/lib/apt/lists/*
ENV PATH=/usr/lib/postgresql/17/bin:/usr/bin:/bin LANG=C.UTF-8
USER postgres
