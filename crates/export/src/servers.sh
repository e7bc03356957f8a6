#!/bin/sh
# Starts or stops a nats-server for each file in servers/. Their data and logs are in data/.
set -e
cd "$(dirname "$0")"

# Succeeds if the process in a pid file is a nats-server. After a reboot, its number may be another's.
is_running() {
  [ -f "$1" ] || return 1
  pid=$(cat "$1")
  { cat "/proc/$pid/cmdline" || ps -p "$pid" -o args=; } 2>/dev/null | grep -q nats-server
}

stop() {
  for file in data/*.pid; do
    if is_running "$file"; then kill "$(cat "$file")"; fi
  done
  for file in data/*.pid; do
    while is_running "$file"; do sleep 1; done
    rm -f "$file"
  done
}

# Waits until the log of the server $1 has a line that matches $2.
wait_for() {
  seconds=0
  until grep -Eqs "$2" "data/$1.log"; do
    sleep 1
    seconds=$((seconds + 1))
    if [ "$seconds" -ge 90 ] || ! is_running "data/$1.pid"; then
      echo "The server $1 is not ready. Its log ends with:" >&2
      tail -n 5 "data/$1.log" >&2
      stop
      exit 1
    fi
  done
}

start() {
  if ! command -v nats-server >/dev/null; then
    echo "nats-server is not on the PATH: https://github.com/nats-io/nats-server/releases" >&2
    exit 1
  fi
  stop
  mkdir -p data
  for conf in servers/*.conf; do
    name=$(basename -- "$conf" .conf)
    : >"data/$name.log"
    nohup nats-server --config "$conf" >>"data/$name.log" 2>&1 </dev/null &
    echo $! >"data/$name.pid"
  done
  for conf in servers/*.conf; do
    name=$(basename -- "$conf" .conf)
    wait_for "$name" "Server is ready"
    if grep -q "^  remotes:" "$conf"; then wait_for "$name" "Leafnode connection created"; fi
    if grep -q "^jetstream" "$conf" && grep -q "^cluster" "$conf"; then wait_for "$name" "metadata leader"; fi
  done
  # A new leader places streams only on the servers that have reported to it.
  sleep 2
  echo "The servers are running. To stop them: sh servers.sh stop"
}

case "$1" in
  start) start ;;
  stop) stop ;;
  *) echo "Usage: sh servers.sh start|stop" >&2 && exit 2 ;;
esac
