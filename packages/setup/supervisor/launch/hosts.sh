#!/bin/sh
# PID 1 of a local cluster: creates its hosts, each with its own network namespace, and then sleeps. The whole cluster runs in the
# namespaces of this process and exits with it.
#   hosts.sh DIR     DIR holds `bridge` and one file per host in `hosts/`, with commands for `ip -batch`
set -e
folder=$1
read -r stat </proc/self/stat # read before /proc is remounted, to get the PID outside the namespace
mount --make-rprivate /
mount -t proc -o nosuid,nodev,noexec proc /proc
mkdir -p "$folder/networks"
forward='echo 1 >/proc/sys/net/ipv4/ip_forward'
eval "$forward"
if grep -q :: "$folder/bridge"; then echo 1 >/proc/sys/net/ipv6/conf/all/forwarding; fi
for host in "$folder"/hosts/*; do
  network=$folder/networks/${host##*/}
  : >"$network"
  unshare --net="$network" true
  nsenter --net="$network" /bin/sh -c "$forward"' && exec ip -batch "$1"' sh "$host"
done
ip -batch "$folder/bridge"
# The egress helper, which may start later, sends ARP requests for each address behind the bridge.
echo 1 >/proc/sys/net/ipv4/conf/default/proxy_arp
echo "$stat" >"$folder/init.new"
mv "$folder/init.new" "$folder/init"
exec env --ignore-signal=CHLD sleep infinity </dev/null >/dev/null 2>&1
