# Creates the users and folders that are missing. It changes none that exist, and starts nothing.

add_user() {
  getent group "$1" > /dev/null || groupadd --system "$1"
  getent passwd "$1" > /dev/null ||
    useradd --system --gid "$1" --home-dir "$2" --shell /usr/sbin/nologin "$1"
}

add_folder() {
  [ -e "$1" ] || install -d -m "$2" -o "$3" -g "$3" "$1"
}

add_folder /etc/rollcall 0755 root
for unit in $UNITS; do
  case "$unit" in
    rollcall)
      add_user rollcall /var/lib/rollcall
      add_folder /var/lib/rollcall 0700 rollcall
      add_folder /var/backups/rollcall 0700 rollcall
      ;;
    rollcall-agent) add_user rollcall-agent /nonexistent ;;
    rollcall-sentinel-fetch) add_user rollcall-sentinel /nonexistent ;;
  esac
  if [ -f "/etc/systemd/system/$unit.service" ]; then
    echo "/etc/systemd/system/$unit.service hides the unit of this package. Unless you have changed that file, delete it, and run \"systemctl reenable $unit\"."
  fi
done

local_command=/usr/local/bin/rollcall
if [ -e "$local_command" ] && [ ! "$local_command" -ef /usr/bin/rollcall ]; then
  local_etcd="$(dirname "$(readlink -f "$local_command")")/../libexec/etcd"
  if [ -e "$local_etcd" ] && [ ! -e /usr/lib/rollcall/libexec/etcd ]; then
    advice="Its installation includes etcd, which this package lacks. If this machine runs a node, keep it, or change to the package rollcall-server."
  else
    advice="Delete it, or remove the installation to which it belongs."
  fi
  echo "$local_command hides the command of this package, also from the units. $advice"
fi

# systemd does not run in a container or a chroot.
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload || true
for unit in $UNITS; do
  if systemctl is-active --quiet "$unit.service"; then
    echo "$unit.service still runs the previous release. Run \"systemctl restart $unit\", on one machine at a time."
  fi
done
