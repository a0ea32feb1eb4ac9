#!/bin/sh
# The steps of a deployment, as a team would write them for Nacos 3. Needs NACOS and PASSWORD.
#
#   deploy.sh publish DATA_ID TYPE CONTENT
#   deploy.sh disable SERVICE IP        the hook before a process is stopped
#   deploy.sh enable SERVICE IP         the hook after a process has started
set -eu

call() {
  method=$1 path=$2
  shift 2
  curl --silent --show-error --fail --noproxy '*' --request "$method" "$@" "$NACOS/nacos/$path"
}

admin() {
  method=$1 path=$2
  shift 2
  call "$method" "v3/admin/$path" --header "accessToken: $token" "$@"
}

succeeds() { grep --quiet '"code":0'; }

until call GET actuator/health | grep --quiet UP; do sleep 1; done
token=$(call POST v3/auth/user/login --data username=nacos --data-urlencode "password=$PASSWORD" |
  sed 's/.*"accessToken":"\([^"]*\)".*/\1/')

case $1 in
publish)
  admin POST cs/config --data "groupName=DEFAULT_GROUP&dataId=$2&type=$3" \
    --data-urlencode "content=$4" | succeeds
  ;;
disable)
  admin PUT ns/instance --data "serviceName=$2&ip=$3&port=8080&enabled=false" | succeeds
  ;;
enable)
  until admin GET "ns/instance/list?serviceName=$2&healthyOnly=true" | grep --quiet "\"ip\":\"$3\""; do
    sleep 1
  done
  admin PUT ns/instance/partial --data "serviceName=$2&ip=$3&port=8080&enabled=true" | succeeds
  ;;
*)
  exit 2
  ;;
esac
