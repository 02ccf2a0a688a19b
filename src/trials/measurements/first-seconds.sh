#!/usr/bin/env bash
# Three new members with default settings get 10,000 commands a second. The p50 of each second is within twice its
# steady value from the fifth second on, and again from the second one after the leader's death.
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
wait "${pids[load]}"
unset "pids[load]"

# p50s FIRST LAST. A second without any answer counts as a p50 of one second.
p50s() { tr -d , < load.log | awk "\$2 == \"s\" && \$1 >= $1 && \$1 <= $2 { print \$4 == \"-\" ? 1000000 : \$4 }"; }
steady=$(p50s $((seconds - 9)) "$seconds" | sort -n | sed -n 5p)
echo "p50 of each second, in us: $(p50s 1 $((seconds + 8)) | paste -sd ' ' -)"
tail -n 4 load.log | grep -v '^wrote'
within()
{
    local highest
    highest=$(p50s "$2" "$3" | sort -n | tail -n 1)
    if [ "$highest" -le $((2 * steady)) ]; then
        good "$1: at most $highest us, and $steady us when steady"
    else
        bad "$1: up to $highest us, and $steady us when steady"
    fi
}
within "from the fifth second" 5 "$seconds"
within "from the second one after the kill" $((seconds + 2)) $((seconds + 8))
