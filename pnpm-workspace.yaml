packages:
  - packages/*
  - packages/{addons,control-plane,lib,node,setup,test}/*
# No dependency may run an install script: classic-level and koffi ship prebuilt binaries.
onlyBuiltDependencies: []
ignoredBuiltDependencies: [classic-level, koffi, protobufjs]
# One package serves Linux on both architectures, so it needs their native addons wherever it is built.
supportedArchitectures:
  os: [linux, current]
  cpu: [x64, arm64, current]
# The import rule checker reads TypeScript through the compiler's JavaScript API, which ends with version 6.
packageExtensions:
  dependency-cruiser:
    dependencies:
      typescript: 6.0.3
# Lock files must not record download addresses.
lockfileIncludeTarballUrl: false
verifyDepsBeforeRun: false
patchedDependencies:
  # As Go's archive/tar: binary PAX values (file capabilities) stay intact, hard links have no data, nothing is read after the end marker.
  tar-stream@3.3.0: packages/node/images/patches/tar-stream.patch
  # Importing undici must not load Node.js's own copy of it too.
  # A connection that ends while a slow reader has paused the response must not crash the process.
  undici@7.30.2: packages/lib/http/patches/undici.patch
# The type generator only reads this package's files, and some of its dependencies need Node.js 22.
overrides:
  "@kubernetes/client-node@2>@types/node": "-"
  "@kubernetes/client-node@2>js-yaml": "-"
  "@kubernetes/client-node@2>socks-proxy-agent": "-"
  "@kubernetes/client-node@2>tar-fs": "-"
  "@kubernetes/client-node@2>undici": "-"
