#!/bin/sh
# A script as people write it: it starts its program without `exec`, and passes on no signal.
here=$(dirname "$0")
case $STYLE in
  foreground) sh "$here/program.sh" ;;
  background) sh "$here/program.sh" & wait ;;
  timeout) timeout 600 sh "$here/program.sh" ;;
  daemon) (setsid sh "$here/program.sh" &); sleep 600 ;;
esac
echo "the program has ended" >&2
