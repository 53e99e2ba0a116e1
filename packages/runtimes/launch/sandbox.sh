#!/bin/sh
# Holds the namespaces of a pod: the containers join them, and they go when this process does.
#   sandbox.sh HOSTNAME own|shared [SYSCTL=VALUE…]
if [ "$2" = shared ]; then
  # Pid 1 of all containers, since it is the first child of who has unshared the pid namespace. It reaps what they leave.
  env --ignore-signal=CHLD sleep infinity </dev/null >/dev/null 2>&1 &
fi
[ -z "$1" ] || hostname "$1"
shift 2
{
  # As container runtimes have it: who is not root may ping, and listen on ports below 1024.
  echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
  echo "0 2147483647" >/proc/sys/net/ipv4/ping_group_range
} 2>/dev/null
for setting; do
  name=${setting%%=*}
  case $name in */*) ;; *) name=$(IFS=.; set -- $name; IFS=/; echo "$*") ;; esac
  echo "${setting#*=}" >"/proc/sys/$name" || exit 1
done
echo ready
exec env --ignore-signal=CHLD sleep infinity </dev/null >/dev/null 2>&1
