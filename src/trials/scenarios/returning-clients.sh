#!/usr/bin/env bash
# Hundreds of clients keep their sessions when the leader is killed, and when all members restart.
#   CLIENTS  their number (500)
. "$(dirname "$0")/../lib/common.bash"
needs root curl
mounts "$0"
mount -t tmpfs tmpfs /dev/shm
count=${CLIENTS:-500}
export UKEHI_SESSION_LIMIT=$((count + 16)) UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
export JAVA_FLAGS="-Xmx3g -XX:MaxDirectMemorySize=6g"
java 400 ReturningClients.java "$UKEHI_CLIENT_ENDPOINTS" "$count" > clients.log 2>&1 &
pids[clients]=$!
await 120 grep -qs ^connected clients.log || { bad "the clients do not connect: $(tail -n 3 clients.log)"; exit; }

# round NUMBER WHAT-HAS-HAPPENED
round()
{
    touch "round$1"
    await 120 grep -qs "^round $1" clients.log || { bad "after $2, some clients get no answer"; exit; }
    local said
    said=$(sed -n "s/^round $1: //p" clients.log)
    if [[ $said = '0 '* ]]; then good "after $2: $said"; else bad "after $2: $said"; fi
}

# The clients keep both CPUs busy, so a member may not answer in time.
find_leader() { leader=$(status 1 | field leaderId) && [ -n "$leader" ]; }
await 30 find_leader || { bad "member 1 names no leader"; exit; }
stop "$leader" -KILL
round 1 "a failover"
start "$leader" "$(members 1 2 3)"
await 60 is_back "$leader" || bad "member $leader does not return"

for id in 1 2 3; do stop $id; done
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
round 2 "a restart of all members"
