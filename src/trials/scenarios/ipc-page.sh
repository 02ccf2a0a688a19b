#!/usr/bin/env bash
# The examples of the manual's page on IPC, taken from that page. Member 1 is killed, and later its external driver.
. "$(dirname "$0")/../lib/common.bash"
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY
# With a user name of their own, these JVMs find no other member on this machine.
export JAVA_TOOL_OPTIONS=-Duser.name=trial$$ PATH=$jdk/bin:$PATH
unset -f java
ln -s "$tree/engine" "$tree/ukehi" .
: > client.log

# Prints a block of the page by its number: block N
block()
{
    awk -v wanted="$1" '/^```/ { count++; next } count == 2 * wanted - 1' "$trials/../site/markdown/ipc.md" |
        sed -e ':a' -e '/\\$/ { N; s/\\\n//; ba }' -e "s,/dev/shm/ukehi-driver,$work/driver,"
}
# Runs a line of a block in the background, as a process of this trial: run NAME BLOCK LINE
run() { eval "exec env $(block "$2" | sed -n "$3 { s/ &\$//; p }")" >> "$1.log" 2>&1 & pids[$1]=$!; }
lines_at() { grep -c "at member $1" client.log; }
has_more() { [ "$(lines_at "$1")" -gt "$2" ]; }
# Good if the client prints a further line that names one of some members: goes_on MEMBERS WHAT
goes_on() { if await 40 has_more "$1" "$(lines_at "$1")"; then good "$2"; else bad "$2: $(tail -n 3 client.log)"; fi; }
end_client()
{
    stop client
    [ "$(grep -o 'session.*' client.log | sort -u | wc -l)" = 1 ] || bad "the session has changed"
    ! grep -E 'Exception|ukehi:' client.log || bad "the client has printed an error"
    : > client.log
}

eval "$(block 2 | head -n 1)"
run 2 2 2
run 3 2 3
run 1 2 4
block 3 > Counter.java
await_leader 1=localhost:9101,2=localhost:9102,3=localhost:9103
run client 4 1
goes_on 1 "the client writes at member 1"
stop 1 -KILL
goes_on '[23]' "it goes on without member 1"
run 1 2 4
goes_on 1 "it returns to member 1"
end_client

stop 1
run driver 5 1
run 1 5 2
eval "$(block 5 | tail -n 1)"
run client 4 1
goes_on 1 "the client writes through the external driver"
stop driver -KILL
run driver 5 1
sleep 1
before=$SECONDS
goes_on . "it goes on after the driver was killed"
# A client that waits for Aeron to give up on the dead driver takes 10 s.
[ $((SECONDS - before)) -le 5 ] || bad "that took $((SECONDS - before)) s"
goes_on 1 "it returns to member 1"
end_client
stop 1
