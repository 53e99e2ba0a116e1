#!/bin/sh
# Pid 1 of a laptop cluster: makes its hosts, each with a network of its own, and then does nothing. All of the cluster lives in the
# namespaces of this process and goes with it.
#   hosts.sh FOLDER     holds `bridge` and, in `hosts/`, a file a host: commands for `ip -batch`
set -e
folder=$1
read -r stat </proc/self/stat # before there is a new /proc: the pid as it is outside
mount --make-rprivate /
mount -t proc -o nosuid,nodev,noexec proc /proc
mkdir -p "$folder/networks"
forward='echo 1 >/proc/sys/net/ipv4/ip_forward'
eval "$forward"
for host in "$folder"/hosts/*; do
  network=$folder/networks/${host##*/}
  : >"$network"
  unshare --net="$network" true
  nsenter --net="$network" /bin/sh -c "$forward"' && exec ip -batch "$1"' sh "$host"
done
ip -batch "$folder/bridge"
# The way out, which comes later if at all, asks for each address behind it.
echo 1 >/proc/sys/net/ipv4/conf/default/proxy_arp
echo "$stat" >"$folder/init.new"
mv "$folder/init.new" "$folder/init"
exec env --ignore-signal=CHLD sleep infinity </dev/null >/dev/null 2>&1
