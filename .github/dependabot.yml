version: 2

updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # Leaves time for a compromised version to be withdrawn. Security updates do not wait.
    cooldown: { default-days: 7 }
    groups:
      compatible:
        update-types: [minor, patch]
        # Their patches name a version, so an update needs an edit and would block the group.
        exclude-patterns: [tar-stream, undici]
    ignore:
      # The types are those of the supported Node.js.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      # Version 3 cannot share a process with the version 1 that acme-client loads.
      - dependency-name: "@peculiar/x509"
        update-types: ["version-update:semver-major"]
      # Version 5 rejects indentation that kubectl accepts.
      - dependency-name: js-yaml
        update-types: ["version-update:semver-major"]
      # The API's types are generated from it, so it follows the Kubernetes release.
      - dependency-name: "@kubernetes/client-node"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /.github/base-image
    schedule: { interval: weekly }
    ignore:
      - dependency-name: node
        update-types: ["version-update:semver-major"]
