#!/usr/bin/env bash
# Puts into Ukehi's store and into etcd, each with three members on three hosts and its default settings. Both fsync
# their log before they answer. The keys are 10,000 of 32 bytes, taken in turn; a value has 256 bytes. Needs root, etcd
# on the path, and in BENCHMARK the program that "go build ./tools/benchmark" makes in etcd's sources. ROUNDS=3
. "$(dirname "$0")/../lib/measure.bash"
needs root ip curl etcd BENCHMARK
hosts "$0"
name_hosts
etcd --version | head -n 1

# Both write lines of: puts a second, p50 and p99 in microseconds.
of_ukehi()
{
    start_ukehi
    for outstanding in 1000 1; do
        # The members' compilers need the first warm-up, on a slow machine for half a minute.
        ukehi load --store --length 256 --keys 10000 --outstanding $outstanding \
            --warm-up $((outstanding > 1 ? 40 : 8)) --duration 4 \
            --save puts > puts.log || { bad "$(cat puts.log)"; exit; }
        echo "$(figure perSecond puts.json) $(figure p50Ns puts.json) $(figure p99Ns puts.json)" |
            awk '{ printf "%d %d %d\n", $1, $2 / 1000, $3 / 1000 }' >> "ukehi-$outstanding.txt"
    done
    stop_all
}

# etcd_puts IN-FLIGHT CONNECTIONS TOTAL
etcd_puts()
{
    "$BENCHMARK" --endpoints 10.77.0.1:2379,10.77.0.2:2379,10.77.0.3:2379 --target-leader --clients "$1" --conns "$2" \
        put --key-size 32 --key-space-size 10000 --sequential-keys --val-size 256 --total "$3" > puts.log 2>&1 &&
        ! grep -q 'Error distribution' puts.log
}

of_etcd()
{
    rm -rf 1 2 3
    for id in 1 2 3; do
        on "$id" etcd --name $id --data-dir $id --listen-peer-urls "http://10.77.0.$id:2380" \
            --initial-advertise-peer-urls "http://10.77.0.$id:2380" --listen-client-urls "http://10.77.0.$id:2379" \
            --advertise-client-urls "http://10.77.0.$id:2379" \
            --initial-cluster 1=http://10.77.0.1:2380,2=http://10.77.0.2:2380,3=http://10.77.0.3:2380
    done
    # This writes each key once, and warms it up.
    await 20 etcd_puts 1000 1 10000 || { bad "etcd does not answer: $(tail -n 5 puts.log)"; exit; }
    for load in "1000 ${CONNECTIONS:-1} 40000" "1 1 2000"; do
        # shellcheck disable=SC2086 # A load has three words.
        etcd_puts $load || { bad "$(tail puts.log)"; exit; }
        awk '/Requests\/sec/ { rate = $2 } $1 == "50%" { p50 = $3 } $1 == "99%" { p99 = $3 }
            END { printf "%d %d %d\n", rate, p50 * 1e6, p99 * 1e6 }' puts.log >> "etcd-${load%% *}.txt"
    done
    for id in 1 2 3; do stop $id -KILL; done
}

for _ in $(seq "${ROUNDS:-3}"); do
    of_ukehi
    of_etcd
done
medians puts us {ukehi,etcd}-1.txt {ukehi,etcd}-1000.txt
