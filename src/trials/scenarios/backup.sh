#!/usr/bin/env bash
# A cluster is backed up while it takes 20,000 writes a second. Each backup restores to exactly the state at its index.
. "$(dirname "$0")/../lib/common.bash"
runs=${RUNS:-3}
rate=${RATE:-20000}
export UKEHI_HTTP_TOKEN=$(head -c 16 /dev/urandom | od -An -tx1 | tr -d ' \n')
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$(clients 1 2 3)"

java 300 ../lib/BackupLoad.java write "$(clients 1 2 3)" "$rate" "$work/writes" > load.txt 2>&1 &
pids[load]=$!
sleep 5
for run in $(seq "$runs"); do
    # Each member in turn, so also the leader.
    ukehi backup "$run.backup" -e "$(clients $((run % 3 + 1)))" --output json > "$run.json" 2> "$run.txt" ||
        bad "backup $run: $(tail -n 1 "$run.txt")"
done
sleep 1
touch writes.stop
wait "${pids[load]}"
unset "pids[load]"
echo "load: $(tail -n 1 load.txt)"
for id in 1 2 3; do stop $id; done

for run in $(seq "$runs"); do
    [ -e "$run.backup" ] || continue
    index=$(sed 's/.*"index":\([0-9]*\).*/\1/' "$run.json")
    rm -rf 4
    ukehi restore "$run.backup" --members "$(members 4)" --member 4 --directory 4 > /dev/null
    start 4 "$(members 4)"
    await_leader "$(clients 4)"
    judge 60 "backup $run is the state at index $index" ../lib/BackupLoad.java compare "$(clients 4)" writes "$index"
    stop 4
done
