#!/bin/sh
# The parent of one container, in the namespaces of its pod: holds the container's pipes open and leaves its exit status in a file, so that
# the kubelet and the keeper of the logs may come and go. Its one child is the container; the rest it does with the shell's own commands.
#   container.sh FOLDER
here=${0%/*}
cd "$1" || exit 1
. ./parent
enter="unshare --mount ${tied:+--propagation unchanged} --cgroup /bin/sh $here/init.sh $PWD"
if [ -z "$pipes" ]; then # on a terminal, which a shim holds
  exec 5<&0
  $enter <&5 5<&- &
  exec </dev/null 5<&-
  wait $!
  exit $?
fi
exec 3<>out 4<>err
if [ -n "$stdin" ]; then
  exec 5<>in
  trap 'exec 5<&-' USR1 # whoever was attached has left for good
  setsid $enter <in >out 2>err 3>&- 4>&- 5<&- &
else
  setsid $enter </dev/null >out 2>err 3>&- 4>&- &
fi
container=$!
: >ready
while :; do
  wait "$container"
  code=$?
  kill -0 "$container" 2>/dev/null || break
done
echo "$code" >code
read -r _ <done # until the keeper has its end of the pipes: what they still hold must not be lost
