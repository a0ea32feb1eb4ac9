#!/bin/sh
# Logs one item after another. After a signal it needs three more, or goes on while $LOG.stubborn exists.
say() { echo "${ROLLCALL_SHARD:-only} $WRAPPER $$ $1" >> "$LOG"; }
trap 'left=${left:-3}' TERM INT
item=${ROLLCALL_SHARD_CHECKPOINT:-0}
while [ "$left" != 0 ] || [ -e "$LOG.stubborn" ]; do
  item=$((item + 1))
  say $item
  [ "$ROLLCALL_SHARD" ] && echo $item >&3
  [ "${left:-0}" -gt 0 ] && left=$((left - 1))
  sleep 0.1
done
say end
