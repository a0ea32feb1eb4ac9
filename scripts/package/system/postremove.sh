# The users stay, since they own the data and may read the secrets.
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
