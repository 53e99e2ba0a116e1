#!/bin/sh
# Makes a container's pipes and limits, and becomes the command that leads into its pod's namespaces: in a new pid namespace the first
# child must be the container itself.
#   enter.sh FOLDER COMMAND…
cd "$1" || exit 1
shift
. ./parent
for group in $cgroup; do echo 0 >"$group/cgroup.procs"; done
if [ -n "$pipes" ]; then
  umask 0
  mkfifo $pipes || exit 1 # another parent was first
  umask 022
fi
exec "$@"
