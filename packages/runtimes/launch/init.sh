#!/bin/sh
# The first process of a container, before it becomes the image's program: makes the root file system and gives up what the program may not
# have. Whatever it has to say goes into the file `fail`.
#   init.sh FOLDER
set -e
folder=$1
exec 9>&2 2>"$folder/fail" 8>"$folder/started"
read -r stat </proc/self/stat
. "$folder/launch"
. "$folder/parent"
{ echo "$oom" >/proc/self/oom_score_adj; } 2>/dev/null || : # not everybody may be less likely to be killed than he is
export LIBMOUNT_FORCE_MOUNT2=always # the newer system calls take no more than 256 bytes of options
if [ -n "$tied" ]; then
  # Still as the host has it, all is shared with it. What is to stay so is held aside, in a place of our own; the container is made on a
  # mount of our own, too.
  tie() {
    mkdir "$devices/.host/$1"
    mount --rbind "$2" "$devices/.host/$1"
    mount "--make-r$3" "$devices/.host/$1"
  }
  mount --make-private "$devices"
  mount -t tmpfs -o mode=755 tmpfs "$devices/.host"
  ties
  mount --make-private "$mountpoint"
fi
cd "$layers"
mount -a -T "$folder/fstab.root"
cd "$root"
pivot_root . dev/.host
cd /
# Nothing of the host runs in a foreign root file system but what brings its own libraries.
tools="/dev/.init/ld.so --library-path /dev/.init /dev/.init"
file() {
  [ -e "$1" ] && return
  $tools/mkdir -p "${1%/*}/"
  : >"$1"
}
files
$tools/mount -a -T "/dev/.host$folder/fstab.volumes"
# Else the host would lose what is mounted there.
[ -z "$tied" ] || $tools/mount --make-rslave /dev/.host
$tools/umount -l /dev/.host
# Below it may lie what was held aside.
[ -z "$tied" ] || $tools/umount -l /dev/.host 2>/dev/null || :
[ -d "$cwd" ] || $tools/mkdir -p "$cwd"
[ -z "$readonly" ] || $tools/mount -o remount,bind,ro /
cd "$cwd"

found=
case $command in
*/*)
  if [ -d "$command" ]; then
    echo "exec: \"$command\": is a directory" >&2
    exit 128
  fi
  [ -e "$command" ] || { echo "exec: \"$command\": stat $command: no such file or directory" >&2; exit 128; }
  [ ! -x "$command" ] || found=yes
  ;;
*)
  IFS=:
  for folder in $path; do [ -f "$folder/$command" ] && [ -x "$folder/$command" ] && found=yes; done
  unset IFS
  [ -n "$found" ] || { echo "exec: \"$command\": executable file not found in \$PATH" >&2; exit 128; }
  ;;
esac
[ -n "$found" ] || { echo "exec: \"$command\": permission denied" >&2; exit 128; }
echo "$stat" >&8
run "$tools" 2>&9 8>&- 9>&-
