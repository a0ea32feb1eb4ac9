# dpkg passes "install", and rpm passes 1, unless this is an upgrade.
case "$1" in install | 1) ;; *) exit 0 ;; esac

# Both packages have the same paths, so these files belong to the other one.
if [ -e /usr/lib/rollcall/bin/rollcall ]; then
  # rpm checks the conflict itself, and in a swap it would erase the other package despite a refusal.
  [ "$1" = install ] || exit 0
  if [ -e /usr/lib/rollcall/libexec/etcd ]; then
    echo "This machine has the package rollcall-server, which includes the command and the agent. To upgrade them, install the new rollcall-server." >&2
  else
    echo "This machine has the package rollcall. Remove it, which stops the agent and keeps its configuration, and install this package again." >&2
  fi
  exit 1
fi

# npm's link in /usr/local/bin would hide the command of this package, also from the units. Its link
# in /usr/bin would be overwritten, and a later "npm uninstall" would delete our command.
for command in /usr/local/bin/rollcall /usr/bin/rollcall; do
  case "$(readlink "$command" || true)" in
    */node_modules/rollcall/*)
      echo "$command belongs to an installation by npm. Run \"npm uninstall --global rollcall\", which keeps the data and the configuration, and install this package again." >&2
      exit 1
      ;;
  esac
done
