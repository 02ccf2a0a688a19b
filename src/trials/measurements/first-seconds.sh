#!/usr/bin/env bash
# Three new members with default settings get 10,000 commands a second. Then their leader dies. This measures how
# soon the p50 of each second reaches its steady value, after the start and after that death.
# Two cores are too few for that, because the JIT compilers take about half of them at first.
#   first-seconds.sh [SECONDS UNTIL THE KILL]   40 by default. The last ten of them give the steady value.
. "$(dirname "$0")/../lib/common.bash"
[ "$(nproc)" -gt 2 ] || lacks "more than two cores"
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX
seconds=${1:-40}

for id in 1 2 3; do
    UKEHI_MEMBER_ID=$id UKEHI_MEMBERS=$(members 1 2 3) UKEHI_DATA_DIR=$id UKEHI_HTTP_ENDPOINT=off \
        "$tree/ukehi" node --echo > $id.log 2>&1 &
    pids[$id]=$!
done
"$tree/ukehi" load -e "$(clients 1 2 3)" --timeout 30 --rate 10000 --warm-up 0 --duration $((seconds + 8)) \
    --save load > load.log 2>&1 &
pids[load]=$!

# The lines of the load have the second, "s", the rate, p50, p99, the maximum and the leader.
await $((seconds + 60)) grep -qs "^ *$seconds s " load.log || { bad "$(cat load.log)"; exit; }
stop "$(awk '$2 == "s" { leader = $7 } END { print leader }' load.log)" -KILL
wait "${pids[load]}" || { bad "the load has failed: $(tail -n 5 load.log)"; exit; }
unset "pids[load]"

# p50s FIRST LAST. A second without any answer counts as a p50 of one second.
p50s() { tr -d , < load.log | awk "\$2 == \"s\" && \$1 >= $1 && \$1 <= $2 { print \$4 == \"-\" ? 1000000 : \$4 }"; }
steady=$(p50s $((seconds - 9)) "$seconds" | sort -n | sed -n 5p)
measured "p50 of each second, in us: $(p50s 1 $((seconds + 8)) | paste -sd ' ' -)"
tail -n 4 load.log | grep -v '^wrote'
highest() { p50s "$@" | sort -n | tail -n 1; }
measured "steady p50: $steady us"
measured "highest p50 from the fifth second: $(highest 5 "$seconds") us"
measured "highest p50 from the second one after the kill: $(highest $((seconds + 2)) $((seconds + 8))) us"
