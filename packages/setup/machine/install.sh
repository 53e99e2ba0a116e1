#!/bin/sh
# Installs or upgrades Flotilla from a release archive. Each version has its own directory, and
# PREFIX/bin/flotilla links to the current one.
set -eu

# `scripts/pnpm dist` fills these in.
checksums=''
url=''

usage='Usage: install.sh [OPTION...] [init|join FLAG... | upgrade plan | upgrade apply FLAG...]
  --archive FILE    the archive (default: the one beside this script, or a download)
  --sha256 DIGEST   its checksum (default: the one in this script)
  --url URL         the directory to download the archive from
  --prefix DIR      where to install (default: /usr/local)
  --with LIST       the features whose programs to install: backups,wireguard (the default), one of them, or none
  --skip-packages   only name the missing system packages
  --only STEP       prepare: only prepare the system; unpack: only install the archive'

say() { echo "[install] $*" || true; } # a lost terminal must not stop a rollback
fail() { echo "Error: $*" >&2; exit 1; }
has() { command -v "$1" >/dev/null; }
wants() { case ",$features," in *",$1,"*) ;; *) return 1 ;; esac; }

obtain_archive() {
  case $(uname -sm) in
    'Linux x86_64') arch=amd64 ;;
    'Linux aarch64') arch=arm64 ;;
    *) fail "Flotilla runs on Linux on x86-64 or arm64, not on $(uname -sm)" ;;
  esac
  listed=$(echo "$checksums" | grep -e "-linux-$arch.tar.gz\$" || true)
  name=${listed##* }
  sha256=${sha256:-${listed%% *}}
  [ -n "$sha256" ] || fail "this script lists no archive for $arch; pass --archive and --sha256"
  if [ -z "$archive" ] && [ -f "$(dirname "$0")/$name" ]; then archive=$(dirname "$0")/$name; fi
  # curl and wget read only some spellings of the proxy variables. As elsewhere in Flotilla, uppercase wins.
  export http_proxy="${HTTP_PROXY:-${http_proxy:-}}" https_proxy="${HTTPS_PROXY:-${https_proxy:-}}" no_proxy="${NO_PROXY:-${no_proxy:-}}"
  # The copy stays, for `create cluster`.
  copy=$staging/archive.tar.gz
  if [ -n "$archive" ]; then cp -- "$archive" "$copy"
  elif [ -z "$url" ]; then fail "$name is not beside this script; copy it there, or pass --url"
  elif has curl; then curl -fsSL --retry 3 -o "$copy" "$url/$name"
  else wget -q -O "$copy" "$url/$name"
  fi || fail "cannot get ${archive:-$url/$name}; nothing was changed"
  [ "$(sha256sum <"$copy")" = "$sha256  -" ] ||
    fail "${archive:-$url/$name} has the wrong checksum: it is damaged, or not this release for $arch; nothing was changed"
}

unpack() {
  has tar || fail 'tar is missing; install it and try again. Nothing was changed'
  tar -xzf "$copy" --strip-components=1 --no-same-owner -C "$staging" || fail 'cannot unpack the archive; nothing was changed'
  # Node.js needs libatomic, which minimal systems lack.
  case $("$staging/node/bin/node" --version 2>&1 || true) in *libatomic.so*) missing=" $libatomic"; install_missing '' 9>&- ;; esac
  "$staging/bin/flotilla" version >/dev/null ||
    fail "the archive does not run on this $arch host, which needs glibc 2.28, libatomic and libstdc++; install what is missing and try again. Flotilla was not changed"
  # Files below lib/ get a library's SELinux type, with which systemd would run Node.js in its own confined domain.
  if selinuxenabled 2>/dev/null; then
    chcon -t bin_t "$staging/node/bin/node" || say 'Warning: failed to give Node.js the SELinux type bin_t; the service may not start'
  fi
  mkdir -p "$staging/packages/cli/bundle/compile-cache" # Flotilla fills it, which makes later starts a fifth cheaper
  sync -f "$staging"
  mv "$staging" "$target"
}

# Runs an apt command, and repeats it while another program holds one of apt's locks, as cloud-init and apt-daily do after a boot.
# apt itself can wait only for dpkg's lock, and only its text tells a held lock from other failures.
when_apt_is_free() {
  until apt_errors=$(LC_ALL=C "$@" 2>&1 >/dev/null); do
    case $apt_errors in *'Could not get lock'*) ;; *) echo "$apt_errors" >&2; return 1 ;; esac
    [ "$waited" -lt "$lock_seconds" ] || { echo "$apt_errors" >&2; return 1; }
    [ $((waited % 60)) -ne 0 ] || say "Waiting up to $((lock_seconds - waited)) s for another program to finish using apt"
    sleep 3
    waited=$((waited + 3))
  done
  [ -z "$apt_errors" ] || echo "$apt_errors" >&2
}

install_with_apt() {
  [ -n "$updated" ] || when_apt_is_free timeout 120 apt-get update -qq || true # the lists that exist may suffice
  updated=1
  # Ubuntu's needrestart would restart services, and "create cluster" runs this on all control planes at once.
  when_apt_is_free env NEEDRESTART_SUSPEND=1 DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends --no-remove "$@"
}
install_with_dnf() { dnf install -qy "$@" >/dev/null; }
install_with_zypper() { ZYPP_LOCK_TIMEOUT=$lock_seconds zypper -qn install "$@" >/dev/null; }

# Installs the packages in $missing. A failure is only a warning, because the command that needs a program checks for it.
# $1 is appended to the warning.
install_missing() {
  [ -n "$missing" ] || return 0
  if [ -n "$manager" ] && [ -z "$skip_packages" ]; then
    say "Installing system packages:$missing"
    # shellcheck disable=SC2086 # a list of words
    if "install_with_$manager" $missing </dev/null; then return 0; fi
  fi
  say "Warning: install these missing system packages:$missing$1"
}

# Finds the package manager, and the names of its packages.
find_manager() {
  ip=iproute2 conntrack=conntrack-tools runtime=runc libatomic=libatomic1 manager='' updated='' restic_source=''
  lock_seconds=600 waited=0 # a first boot may upgrade every package
  if has apt-get; then conntrack=conntrack manager=apt
  elif has dnf; then ip=iproute runtime=crun libatomic=libatomic manager=dnf restic_source='; on RHEL it is in EPEL' # RHEL 10 has no runc
  elif has zypper; then manager=zypper
  fi
}

# Each feature is installed separately, because a package manager installs nothing if it lacks one of the packages.
install_packages() {
  missing=''
  has ip || missing="$missing $ip"
  has nsenter || missing="$missing util-linux"
  has nft || missing="$missing nftables"
  has conntrack || missing="$missing $conntrack"
  has runc || has crun || missing="$missing $runtime"
  install_missing ''
  if wants wireguard; then
    missing=''
    has wg || missing=' wireguard-tools'
    # The trial interface disappears with its namespace.
    has wireguard-go || unshare --net ip link add trial type wireguard 2>/dev/null || missing="$missing wireguard-go"
    install_missing ' (only for WireGuard)'
  fi
  if wants backups && ! has restic; then
    missing=' restic'
    install_missing " (only for backups to a repository$restic_source)"
  fi
}

# On RHEL, sudo's secure_path lacks /usr/local/bin, so "sudo flotilla" would not be found.
link_for_sudo() {
  [ "$prefix" = /usr/local ] && [ -w /usr/bin ] && [ ! -e /usr/bin/flotilla ] && [ ! -L /usr/bin/flotilla ] || return 0
  sudo_path=$(sudo -n printenv PATH 2>/dev/null </dev/null) || return 0
  case ":$sudo_path:" in *":$prefix/bin:"*) return 0 ;; esac
  ln -s "$prefix/bin/flotilla" /usr/bin/flotilla
  say "Linked /usr/bin/flotilla, because sudo does not search $prefix/bin"
}

# The previous version does the rollback, because the new one may be broken in any way.
upgrade() {
  [ "${1:-}" = upgrade ] || set -- upgrade apply
  "$target/bin/flotilla" "$@" --dry-run || fail 'the upgrade did not start; nothing was changed'
  # A copy that a power cut left is the one that the previous version can read.
  [ -s "$state.before-upgrade" ] || cp -p "$state" "$state.before-upgrade"
  sync "$state.before-upgrade"
  trap : HUP INT TERM PIPE
  if "$target/bin/flotilla" "$@"; then rm "$state.before-upgrade"; return; fi
  mv "$state.before-upgrade" "$state"
  [ -n "$previous" ] || fail 'the upgrade failed, and there is no earlier flotilla on PATH to return to'
  say 'The upgrade failed; returning to the previous version'
  "$previous" "$@" || fail 'the upgrade failed, and the previous version is not healthy either; see "flotilla status"'
  fail 'the upgrade failed; the previous version is running again'
}

# Helpers of running containers, such as their shims, still use the version that started them.
remove_unused_versions() {
  # One call per process: Rust's readlink stops at the first link that it cannot read, such as a kernel thread's.
  running=$(for exe in /proc/[0-9]*/exe; do [ ! -e "$exe" ] || readlink "$exe" || true; done)
  for version in "$versions"/*/; do
    case "$target/ $previous $running" in *"$version"*) continue ;; esac
    rm -rf "$staging" && mv "$version" "$staging" # no partly deleted version keeps its name
  done
}

# Prints each argument as a shell word, after a space.
words() {
  for word; do
    case $word in
      *[!A-Za-z0-9_./:-]*) printf " '%s'" "$(printf %s "$word" | sed "s/'/'\\\\''/g")" ;;
      *) printf ' %s' "$word" ;;
    esac
  done
}

# Prints the command that installs the unpacked release, or nothing if it is installed.
install_command() {
  [ "$previous" != "$target/bin/flotilla" ] || return 0
  printf sh
  # If this script came through a pipe, $0 is the shell, so the command uses the unpacked copies.
  if [ -f "$0" ] && grep -q '^install_command()' "$0"; then words "$0" && printf %s "$source_options"
  else words "$target/packages/setup/machine/install.sh" --archive "$target/archive.tar.gz" --sha256 "$sha256"
  fi
  [ "$prefix" = /usr/local ] || words --prefix "$prefix"
}

install() (
  versions=$prefix/lib/flotilla
  { mkdir -p "$versions" "$prefix/bin" && [ -w "$versions" ]; } || fail "cannot write to $prefix; run this as root"
  versions=$(readlink -f "$versions")
  exec 9>"$versions/.lock"
  flock -n 9 || fail 'another installation is running; wait for it to finish'
  staging=$versions/.staging
  trap 'rm -rf "$staging"' EXIT
  rm -rf "$staging" && mkdir "$staging"
  obtain_archive
  target=$versions/$(echo "$sha256" | cut -c1-16)
  [ -d "$target" ] || unpack
  previous=$(readlink -e "$prefix/bin/flotilla" || { has flotilla && readlink -e "$(command -v flotilla)"; } || true)
  # Only the new release knows its own notes.
  if [ "${1:-} ${2:-}" = 'upgrade plan' ]; then FLOTILLA_INSTALL_COMMAND=$(install_command) "$target/bin/flotilla" "$@" 9>&-; return; fi
  case " $* " in ' upgrade apply'*' --dry-run '*) "$target/bin/flotilla" "$@" 9>&-; return ;; esac
  if [ "$previous" = "$target/bin/flotilla" ]; then
    [ "$only" = unpack ] || install_packages 9>&- # those that an earlier run could not install
    say 'flotilla is already installed'
    return
  fi
  state=${FLOTILLA_STATE_DIR:-/var/lib/flotilla}/cluster.json
  saved=''
  # A user who may not read the state installs a private copy, and upgrades nothing.
  if [ -r "$state" ]; then saved=$(cat "$state") || fail "cannot read $state; nothing was changed"; fi
  case $saved in
    *'"machine":'* | *'"storeHost":'*) upgrade "$@" 9>&- ;;
    *) [ "$only" = unpack ] || install_packages 9>&- ;;
  esac
  ln -sfn "$target/bin/flotilla" "$prefix/bin/flotilla"
  sync "$prefix/bin"
  [ "$only" = unpack ] || link_for_sudo
  say 'flotilla installed'
  remove_unused_versions
)

main() {
  archive='' sha256='' prefix=/usr/local skip_packages='' features=backups,wireguard only='' source_options=''
  while [ $# -gt 0 ]; do
    case $1 in --archive | --sha256 | --url) source_options=$source_options$(words "$1" "${2:-}") ;; esac
    case $1 in
      --archive) archive=${2:?--archive needs a file}; shift ;;
      --sha256) sha256=${2:?--sha256 needs a digest}; shift ;;
      --url) url=${2:?--url needs a URL}; shift ;;
      --prefix) prefix=${2:?--prefix needs a directory}; shift ;;
      --with) features=${2:?--with needs a list of features}; shift ;;
      --only) only=${2:?--only needs a step}; shift ;;
      --skip-packages) skip_packages=1 ;;
      -h | --help) echo "$usage"; exit ;;
      -*) fail "unknown option $1; see --help" ;;
      *) break ;;
    esac
    shift
  done
  case $features in
    none | backups | wireguard | backups,wireguard | wireguard,backups) ;;
    *) fail "--with: want backups, wireguard, both with a comma, or none, not \"$features\"" ;;
  esac
  umask 022
  PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:$prefix/bin
  find_manager
  case $only in
    '' | unpack) ;;
    prepare)
      [ $# -eq 0 ] || fail "--only prepare installs no flotilla, so it cannot run \"$1\""
      install_packages
      link_for_sudo
      exit ;;
    *) fail "--only: want prepare or unpack, not \"$only\"" ;;
  esac
  trap : HUP INT # wait for a rollback
  install "$@"
  [ $# -eq 0 ] || [ "$1" = upgrade ] || exec "$prefix/bin/flotilla" "$@"
}

# Last, so that a truncated download runs nothing.
main "$@"
