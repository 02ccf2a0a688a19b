#!/usr/bin/env bash
# Three members have default settings and 512 MiB of shared memory each. For five minutes, 140 clients want more of
# everything than there is. No member ends, there is no election, and a modest client gets every answer.
#   SECURE=1  with certificates      LENGTH  in seconds
. "$(dirname "$0")/../lib/measure.bash"
needs root
mounts "$0"
mount -t tmpfs tmpfs /dev/shm
length=${LENGTH:-300}
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
[ -z "${SECURE:-}" ] || ukehi certificates pki host{1,2,3}:member greedy:write modest:write > /dev/null
for id in 1 2 3; do
    start $id "$(members 1 2 3)" env ${SECURE:+UKEHI_SECURITY_DIR=$work/pki/host$id} \
        unshare --mount sh -c 'mount -t tmpfs -o size=512m tmpfs /dev/shm && exec "$@"' sh
done
[ -z "${SECURE:-}" ] || export UKEHI_CLIENT_SECURITY_DIR=$work/pki/modest
await_leader "$UKEHI_CLIENT_ENDPOINTS"
export JAVA_FLAGS="-Xmx3g -XX:MaxDirectMemorySize=6g"
java $((length + 90)) GreedyClients.java modest $((length + 10)) > modest.log 2>&1 &
pids[modest]=$!
await 60 grep -qs connected modest.log || { bad "the modest client does not connect: $(tail -n 3 modest.log)"; exit; }
term=$(last_term)

# Their twenty threads must not take the CPUs from the members, as they could not from another machine.
greedy()
{
    renice 10 "$BASHPID" > /dev/null
    [ -z "${SECURE:-}" ] || export UKEHI_CLIENT_SECURITY_DIR=$work/pki/greedy
    java $((length + 90)) GreedyClients.java greedy "$length"
}
greedy > greedy.log 2>&1 &
pids[greedy]=$!
most=0
while kill -0 "${pids[modest]}" 2> /dev/null; do
    for id in 1 2 3; do
        used=$(nsenter --mount --target "${pids[$id]}" du -sm /dev/shm 2> /dev/null | cut -f 1)
        most=$((${used:-0} > most ? used : most))
    done
    sleep 1
done

if wait "${pids[modest]}"; then good "the modest client: $(tail -n 1 modest.log)"; else bad "$(tail -n 5 modest.log)"; fi
if wait "${pids[greedy]}"; then good "the greedy ones: $(tail -n 1 greedy.log)"; else bad "$(tail -n 5 greedy.log)"; fi
for id in 1 2 3; do
    kill -0 "${pids[$id]}" 2> /dev/null || bad "member $id has ended: $(tail -n 3 $id.log | cut -c 1-300)"
    ! grep -q OutOfMemoryError $id.log || bad "member $id: $(grep -m 1 OutOfMemoryError $id.log)"
done
[ "$failed" = 1 ] || good "all members live, with at most $most MiB of shared memory"
await 20 last_term > /dev/null
no_election "$term"
