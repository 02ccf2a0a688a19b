#!/usr/bin/env bash
# Measures echoes with members and a client that are 1 ms apart, where a client must not mistake the network for a queue.
. "$(dirname "$0")/../lib/far.bash"

lan s 4 1
for id in 1 2 3; do
    ip netns exec "s$id" env UKEHI_MEMBER_ID="$id" UKEHI_MEMBERS="$(members 1 2 3)" UKEHI_DATA_DIR="$work/$id" \
        UKEHI_HTTP_ENDPOINT=off UKEHI_SECURITY_DIR=off UKEHI_WARM_UP=false "$tree/ukehi" node --echo >> "$id.log" 2>&1 &
    pids[$id]=$!
done

# load WHAT WARM-UP OPTION...
load()
{
    on s4 load -e "$(clients 1 2 3)" --timeout 30 --warm-up "$2" --duration 5 --save load "${@:3}" > load.log 2>&1 ||
        { bad "the load has failed: $(tail -n 5 load.log)"; exit; }
    measured "$1: $(figure perSecond) a second, p50 $(($(figure p50Ns) / 1000)) us, p99 $(($(figure p99Ns) / 1000)) us"
}
figure() { sed -E "s/.*\"$1\":([0-9]+).*/\1/" load.json; }

# The first load also warms the members up.
load "50,000 a second" 40 --rate 50000
load "10,000 a second" 10 --rate 10000
load "one in flight" 5
