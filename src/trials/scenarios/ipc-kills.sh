#!/usr/bin/env bash
# An IPC client sends 1,000,000 commands while the member beside it is killed 20 times, in turn as leader and as follower.
# KILLS and COMMANDS change these numbers. The members have their default settings.
. "$(dirname "$0")/../lib/common.bash"
needs curl
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX
# With a user name of their own, these JVMs find no other member on this machine.
export UKEHI_JAVA_OPTS=-Duser.name=trial$$ JAVA_FLAGS=-Duser.name=trial$$
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
members=$(members 1 2 3)

ask() { curl --noproxy '*' -fs -m 3 "http://localhost:$((PORT + 100 + $1))$2"; }
is_back() { ask 1 /health/ready > /dev/null; }
lead() { ask "$1" /status | grep -qiE '"role": ?"leader"' || ukehi transfer "$1" > /dev/null 2>&1; }
# The client maps the streams of the member's present driver, and none of an earlier one.
uses_ipc()
{
    local streams
    streams=$(grep -E "aeron-trial$$-ukehi-1-0-1-.*/publications/" "/proc/$client/maps") && [[ $streams != *deleted* ]]
}

for id in 1 2 3; do start "$id" "$members"; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
: > client.log
java 900 IpcCommands.java "1=ipc,$(clients 2 3)" "${COMMANDS:-1000000}" 10000 end > client.log 2>&1 &
pids[client]=$!
await 40 grep -q '^process' client.log || { bad "the client does not start: $(cat client.log)"; exit; }
client=$(sed -n 's/^process //p' client.log)

for ((kill = 1; kill <= ${KILLS:-20}; kill++)); do
    await 40 lead $((kill % 2 ? 1 : 2)) || { bad "the leadership does not move before kill $kill"; break; }
    sleep 1
    await 10 uses_ipc || { bad "the client is not back on IPC before kill $kill"; break; }
    stop 1 -KILL
    sleep 1
    start 1 "$members"
    await 60 is_back || { bad "member 1 is not back after kill $kill"; break; }
done
touch end
if wait "${pids[client]}"; then good "$((kill - 1)) kills: $(tail -n 1 client.log)"; else bad "$(tail -n 8 client.log)"; fi
unset 'pids[client]'
