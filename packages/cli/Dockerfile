# The image of every Flotilla process: one executable, `flotilla`.
# Where no registry can be reached, BASE_IMAGE may be any Debian with Node.js and npm in it.
ARG BASE_IMAGE=node:24.11.1-bookworm-slim

FROM ${BASE_IMAGE} AS build
# The commit that /version reports; the build context has no .git.
ARG GIT_COMMIT
WORKDIR /opt/flotilla
COPY package.json pnpm-lock.yaml pnpm-workspace.yaml tsconfig.base.json ./
COPY scripts scripts
COPY packages packages
RUN export CI=true && scripts/build && scripts/pnpm install --prod --frozen-lockfile --offline --silent && rm -rf .tools

FROM ${BASE_IMAGE}
# Nodes run containers with runc, and route and filter with the others.
RUN apt-get update && apt-get install -y --no-install-recommends runc iproute2 nftables conntrack && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/flotilla /opt/flotilla
RUN ln -s /opt/flotilla/scripts/flotilla /usr/local/bin/flotilla
ENV NODE_ENV=production FLOTILLA_STATE_DIR=/var/lib/flotilla
ENTRYPOINT ["flotilla"]
