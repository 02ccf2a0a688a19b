#!/usr/bin/env bash
# "ukehi load" and "ukehi bench" agree within 10 percent on one machine. They take turns, each with new members.
#   load-agrees.sh [COMMANDS IN FLIGHT]   1 compares p50, more compare the rate. ROUNDS=5
. "$(dirname "$0")/../lib/measure.bash"
unpack
outstanding=${1:-1}
endpoints=$(clients 1 2 3)

# Only the tools may differ. So both measure members that "ukehi node" runs, because the launcher gives those their own
# collector and compiler flags. Both keep Aeron's defaults.
by_bench()
{
    UKEHI_JAVA_OPTS=-Dukehi.bench.defaults=true ukehi bench --systems ukehi-node --processes --drivers PER_NODE \
        --durability ASYNC --outstanding "$outstanding" --rate 0 --rounds 1 --warmup 20 --seconds 5 --port "$PORT" \
        > bench.log || { bad "$(cat bench.log)"; exit; }
    awk '$1 == "round" && /p50/ { print $(NF - 5), $NF + 0 }' bench.log >> bench.txt
}

by_load()
{
    rm -rf 1 2 3
    for id in 1 2 3; do
        UKEHI_DURABILITY=ASYNC UKEHI_MEMBER_ID=$id UKEHI_MEMBERS="$(members 1 2 3)" UKEHI_DATA_DIR=$id \
            "$tree/ukehi" node --echo >> $id.log 2>&1 &
        pids[$id]=$!
    done
    "$tree/ukehi" load -e "$endpoints" --timeout 30 --outstanding "$outstanding" --warm-up 20 --duration 5 \
        --save load > load.log || { bad "$(cat load.log)"; exit; }
    stop_all
    echo "$(figure p50Ns load.json) $(figure perSecond load.json)" | awk '{ print $1 / 1000, int($2) }' >> load.txt
}

for round in $(seq "${ROUNDS:-5}"); do
    if ((round % 2)); then by_bench; by_load; else by_load; by_bench; fi
    echo "round $round, p50 us and answers/s: bench $(tail -n 1 bench.txt), load $(tail -n 1 load.txt)"
done

column=$((outstanding == 1 ? 1 : 2))
bench=$(cut -d ' ' -f $column bench.txt | median)
load=$(cut -d ' ' -f $column load.txt | median)
if awk "BEGIN { exit !($load >= 0.9 * $bench && $load <= 1.1 * $bench) }"; then
    good "the medians agree: bench $bench, load $load"
else
    bad "the medians differ: bench $bench, load $load"
fi
