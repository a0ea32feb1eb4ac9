# dpkg passes "install", and rpm passes 1, unless this is an upgrade.
case "$1" in install | 1) ;; *) exit 0 ;; esac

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
