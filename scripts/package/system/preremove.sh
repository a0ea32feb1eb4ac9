# dpkg passes "remove", and rpm passes 0, unless this is an upgrade.
case "$1" in remove | 0) ;; *) exit 0 ;; esac

# In a swap, rpm has installed the other package already, which keeps all units but the node's.
is_swap() {
  [ -e /usr/share/doc/rollcall/copyright ] && [ -e /usr/share/doc/rollcall-server/copyright ]
}

for unit in $UNITS; do
  if is_swap && [ "$unit" != rollcall ]; then continue; fi
  # A masked unit, or a failure of systemd, must not prevent the removal.
  if [ -d /run/systemd/system ]; then systemctl stop "$unit.service" || true; fi
  if command -v systemctl > /dev/null; then systemctl --no-reload disable "$unit.service" || true; fi
done
