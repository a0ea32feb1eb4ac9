# dpkg passes "remove", and rpm passes 0, unless this is an upgrade.
case "$1" in remove | 0) ;; *) exit 0 ;; esac

# A masked unit, or a failure of systemd, must not prevent the removal.
for unit in $UNITS; do
  if [ -d /run/systemd/system ]; then systemctl stop "$unit.service" || true; fi
  if command -v systemctl > /dev/null; then systemctl --no-reload disable "$unit.service" || true; fi
done
