#!/usr/bin/env bash
# Three members archive the store's highest rate for 40 s, or for DURATION. Then a tenth and all of it is replayed.
. "$(dirname "$0")/../lib/common.bash"
unset UKEHI_IDLE_STRATEGY UKEHI_DRIVER_MODE
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)

for id in 1 2 3; do UKEHI_ARCHIVE_DIR=$work/archive start $id "$(members 1 2 3)"; done
await_leader "$(clients 1 2 3)"
rate=$("$tree/ukehi" load --store --outstanding 4096 --warm-up "${DURATION:-40}" --duration 5 --output json 2> load.txt |
    sed -n 's/.*"perSecond":\([0-9]*\).*/\1/p')
for id in 1 2 3; do stop $id; done
[ "${rate:-0}" -gt 0 ] || { bad "the load has failed: $(cat load.txt)"; exit; }
measured "the cluster: $rate commands a second"

last=$(ukehi archive archive --quick --output json | sed 's/.*"lastIndex":\([0-9]*\).*/\1/')
for percent in 10 100; do
    to=$((last * percent / 100))
    began=$(date +%s%N)
    UKEHI_JAVA_OPTS="-Xmx128m -Xlog:gc:file=gc.txt" ukehi replay archive --quiet --to "$to" 2> replayed.txt ||
        { bad "$(cat replayed.txt)"; exit; }
    ms=$((($(date +%s%N) - began) / 1000000))
    measured "a replay of $percent %: $to entries in $ms ms, $((to * 1000 / ms)) a second;" \
        "it keeps $(grep -oP -- '->\K\d+M' gc.txt | tail -n 1) of a heap of 128M"
done
