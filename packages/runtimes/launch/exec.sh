#!/bin/sh
# Runs a command inside a container, as the container's user and with its environment.
#   exec.sh FOLDER NAME=VALUE|'' NSENTER-FLAGS COMMAND…
folder=$1 extra=$2 enter=$3
shift 3
. "$folder/parent"
[ -z "$cgroup" ] || for group in $cgroup; do echo 0 >"$group/cgroup.procs"; done
. "$folder/launch"
tools="/dev/.init/ld.so --library-path /dev/.init /dev/.init"
inside "nsenter $enter -- $tools" "$extra" "$@"
