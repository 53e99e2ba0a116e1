# An order leaves Redis only when PostgreSQL has it, so a worker may stop at any time.
while sleep 1; do
  ids=$(redis-cli -h cache smembers orders | xargs)
  [ -n "$ids" ] || continue
  psql -qc "insert into orders select unnest(string_to_array('$ids', ' '))::int on conflict do nothing" &&
    redis-cli -h cache srem orders $ids
done
