# The program of every drawn service. It serves its name over HTTP, and runs each line that the test writes into its pipe.

# Appends a line to a file. Only root writes into a new volume, which under Flotilla is open to all users.
append() {
  [ "$uid" = 0 ] || case $(stat -c '%a %u' "${2%/*}") in 77[57]' 0') return ;; esac
  echo "$1" >>"$2"
} 2>/dev/null

uid=$(id -u)
for signal in TERM USR1 QUIT; do
  trap "append $signal /state/stops-of-$SERVICE; exit 0" $signal
done

fetch() {
  page=$(timeout 3 wget -qO- "http://$1/" 2>&1) || case $page in *'bad address'*) page='unknown name' ;; *) page='no connection' ;; esac
}

# Prints one line for each fact, with a tab after its name.
fact() { printf '%s\t%s\n' "$1" "$2"; }

text_of() {
  text=
  while read -r line || [ -n "$line" ]; do text="$text${text:+ }$line"; done <"$1"
} 2>/dev/null

report_process() {
  fact 'process ID' "$([ $$ = 1 ] && echo first || echo later)"
  fact arguments "$(tr '\0' '|' </proc/$$/cmdline)"
  tr '\0' '\n' </proc/$$/environ | sed 's/^\([^=]*\)=/variable \1\t/'
  grep -E '^(Umask|Uid|Gid|SigIgn|Cap(Prm|Eff|Bnd|Amb)|NoNewPrivs|Seccomp):' /proc/$$/status
  fact groups "$(id -G | tr ' ' '\n' | sort -nu | xargs)"
  fact 'working directory' "$PWD $(stat -c '%a %u:%g' .)"
  fact 'standard streams' "$(stat -Lc %F /proc/$$/fd/0 /proc/$$/fd/2 | xargs)"
  fact 'legacy host' "$(grep legacy /etc/hosts)"
  fact '/dev/stderr opens' "$( (true >>/dev/stderr) && echo yes)"
  fact 'host name' "$(hostname)"
  fact '/etc/hostname has the host name' "$([ "$(cat /etc/hostname)" = "$(hostname)" ] && echo yes)"
  fact /dev "$(ls /dev | xargs)"
  fact /.dockerenv "$([ -f /.dockerenv ] && echo present)"
  fact '/etc/mtab' "$(readlink /etc/mtab)"
  fact 'size of /dev/shm' "$(stat -fc %b /dev/shm)"
  fact 'options of /scratch' "$(grep ' /scratch ' /proc/mounts | cut -d' ' -f3,4 | sed 's/,mode=[0-9]*//')"
}

report_limits() {
  sed -nE 's/^Max (open files|core file size|processes|stack size|locked memory) +([^ ]+) +([^ ]+).*/limit of \1\t\2 \3/p' /proc/$$/limits
  for path in /proc/$$/oom_score_adj /proc/sys/net/ipv4/ip_unprivileged_port_start /proc/sys/net/ipv4/ping_group_range \
    /proc/sys/net/ipv4/tcp_keepalive_time /sys/fs/cgroup/pids.max /sys/fs/cgroup/*/pids.max /sys/fs/cgroup/memory.max \
    /sys/fs/cgroup/*/memory.limit_in_bytes /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us; do
    [ -e "$path" ] && text_of "$path" && fact "${path##*/}" "$text"
  done
}

report_files() {
  paths='/tmp /dev/shm/rows /scratch /seed /state /bare /cache /site /data /empty /missing /etc/app /run/secrets'
  find $paths -exec stat -c '%n	%F %a %u:%g' {} + 2>/dev/null | sed 's/regular empty/regular/'
  for path in $(find $paths ! -type d 2>/dev/null); do
    if [ -L "$path" ]; then text="link to $(readlink "$path")"
    elif [ "$path" = /site/photo ]; then text=$(md5sum <"$path")
    else text_of "$path" || text=unreadable
    fi
    fact "content of $path" "$text"
  done
  for path in /etc/app/* /run/secrets/* /etc/hosts /etc/resolv.conf; do
    [ -f "$path" ] || continue
    if true 2>/dev/null >>"$path"; then fact "$path is writable" yes; else fact "$path is writable" no; fi
  done
}

# Takes the names of the other services.
report_network() {
  fetch localhost:81
  fact 'own port 81' "$page"
  fetch "$HOSTNAME:8080"
  fact 'own port at the host name' "$page"
  fact '127.0.0.11 knows the service' "$(timeout 3 nslookup -type=a "$SERVICE" 127.0.0.11 2>&1 | grep -q ^Name && echo yes)"
  for name; do
    (
      fetch "$name:8080"
      fact "request to $name" "$page"
    ) &
  done
  wait
}

report() {
  [ -n "$constant" ] || constant=$(report_process; report_limits)
  printf '%s\n' "$constant"
  fact tokens "$tokens"
  report_files
  report_network "$@"
}

# Leaves a token in the process, and wherever the service can write.
write() {
  tokens="$tokens $1"
  for directory in /tmp /dev/shm /scratch /seed /state /bare /cache /site /data /empty /missing; do
    [ -d $directory ] && append "$1" $directory/rows
  done
  [ -f /etc/app/state.ini ] && append "$1" /etc/app/state.ini
}

[ -z "$WAITS_FOR" ] || fetch "$WAITS_FOR:8080"
dependency=$page
# So a service that does not wait for the health check finds the port closed.
[ -z "$IS_SLOW" ] || sleep 2
mkdir -p /dev/shm/www
echo "$SERVICE" >/dev/shm/www/index.html
for port in 8080 81; do httpd -p $port -h /dev/shm/www; done

rm -f /dev/shm/requests
mkfifo /dev/shm/requests
exec 3<>/dev/shm/requests
while :; do
  read -r id request <&3 || continue
  eval "$request" >/dev/shm/draft
  mv /dev/shm/draft "/dev/shm/response-$id"
done
