# Never built. Dependabot reads only literal image names, and packages/cli/Dockerfile takes its base from an argument.
# After an update of this line, a test fails until NODE_VERSION in that file is the same.
FROM node:26.15.1-trixie-slim
