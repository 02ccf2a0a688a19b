#!/usr/bin/env bash
# Measures the memory of a member with 12, 128 and 1,000 clients (COUNTS), idle and busy. It stays within the budget.
. "$(dirname "$0")/../lib/common.bash"
needs root
mounts "$0"
mount -t tmpfs tmpfs /dev/shm
unset UKEHI_IDLE_STRATEGY
ulimit -n "$(ulimit -Hn)"
export UKEHI_SESSION_LIMIT=1000 UKEHI_JAVA_OPTS=-XX:NativeMemoryTracking=summary

# Prints a figure in MiB from the member's lines about its budget: planned PATTERN
planned() { sed -nE "s/.*$1: ([0-9]+) .*/\1/p" 1.log | head -n 1; }

measure()
{
    local pid=${pids[1]} heap direct shared
    heap=$("$jdk/bin/jcmd" "$pid" GC.class_histogram | awk '$1 == "Total" { print int($3 / 2 ^ 20 + 0.5) }')
    direct=$("$jdk/bin/jcmd" "$pid" VM.native_memory scale=MB | sed -nE 's/.* Other \(.*committed=([0-9]+).*/\1/p')
    # The files are sparse. Their whole length is what the budget counts.
    shared=$(du -sm --apparent-size "$(dirname "$(grep -o -m 1 '/.*/cnc.dat' "/proc/$pid/maps")")" | cut -f 1)
    local text="$*: heap $heap of $(planned heap), direct memory $direct of $(planned 'direct memory'),"
    text+=" shared memory $shared of $(planned 'shared memory') MiB"
    if [ "$heap" -le "$(planned heap)" ] && [ "$direct" -le "$(planned 'direct memory')" ] &&
        [ "$shared" -le "$(planned 'shared memory')" ]; then measured "$text"; else bad "$text"; fi
}

for count in ${COUNTS:-12 128 1000}; do
    rm -rf 1 1.log crowd.log busy end /dev/shm/crowd*
    start 1 "$(members 1)"
    await_leader "$(clients 1)"
    JAVA_FLAGS="-Xmx3g -XX:MaxDirectMemorySize=4g" \
        java 300 Crowd.java "$(clients 1)" "$count" > crowd.log 2>&1 &
    pids[crowd]=$!
    await 90 grep -qs '^connected' crowd.log || { bad "$count clients do not connect: $(tail -n 3 crowd.log)"; exit; }
    sleep 12
    measure "$count idle clients"
    touch busy
    sleep 20
    measure "$count busy clients"
    touch end
    wait "${pids[crowd]}"
    if grep -q "^$count are .* least [1-9]" crowd.log; then good "$(tail -n 1 crowd.log)"; else bad "$(tail crowd.log)"; fi
    stop 1
done
