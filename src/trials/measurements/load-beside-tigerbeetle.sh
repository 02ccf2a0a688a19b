#!/usr/bin/env bash
# Transfers between 10,000 random accounts, in the manual's ledger and in TigerBeetle. Each has three members on three
# hosts, which share this machine's disk and CPUs, and has its log on disk before it answers. The work differs:
# the ledger logs 104 bytes and changes two numbers in memory. TigerBeetle logs 128 bytes, checks that the transfer's id
# is new, and stores the transfer with its indexes on disk.
# Needs root, 16 GiB of memory, and in TIGERBEETLE the absolute path of a release build. ROUNDS=3
#   CACHE=2GiB  TigerBeetle advises a host's memory less 4 GiB, and at least 6 GiB for a host
. "$(dirname "$0")/../lib/measure.bash"
needs root ip TIGERBEETLE
[ "$(awk '/^MemTotal/ { print $2 }' /proc/meminfo)" -gt $((15 * 1024 * 1024)) ] || lacks "16 GiB of memory"
hosts "$0"
name_hosts
"$TIGERBEETLE" version

accounts=10000
# The most transfers in one request of TigerBeetle.
batch=8189
replicas=10.77.0.1:3000,10.77.0.2:3000,10.77.0.3:3000

# The commands of buffers.md, and the option that embedding.md advises for Linux.
classes="classes:$jar:$tree/engine/target/lib/*"
"$jdk/bin/javac" -cp "$classes" -d classes \
    "$tree"/src/examples/ledger/src/main/java/com/example/ledger/Ledger{,Node}.java \
    "$script_dir/LedgerLoad.java" || { bad "the ledger does not compile"; exit; }
program=("$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -cp "$classes")

# Both write lines of: transfers a second, p50 and p99.
of_ukehi()
{
    for id in 1 2 3; do on "$id" "${program[@]}" com.example.ledger.LedgerNode $id "$host_members"; done
    await_leader "$UKEHI_CLIENT_ENDPOINTS"
    timeout 60 "${program[@]}" LedgerLoad $accounts $batch 1 > figures.txt 2> transfers.log ||
        { bad "$(cat transfers.log)"; exit; }
    while read -r outstanding figures; do echo "$figures" >> "ukehi-$outstanding.txt"; done < figures.txt
    stop_all
    rm -rf ledger-data-?
}

# Each load needs new replicas, because it uses the same ids: of_tigerbeetle CLIENTS BATCH TOTAL
of_tigerbeetle()
{
    for id in 1 2 3; do
        "$TIGERBEETLE" format --cluster=0 --replica=$((id - 1)) --replica-count=3 $id.tigerbeetle 2> format.log ||
            { bad "$(cat format.log)"; exit; }
        # The first write to a block costs more. A replica that has run for a while has written all of its log.
        dd if=$id.tigerbeetle of=$id.tigerbeetle bs=4M iflag=direct oflag=direct conv=notrunc,fsync status=none ||
            { bad "cannot write $work/$id.tigerbeetle"; exit; }
        rm -f $id.log
        on "$id" "$TIGERBEETLE" start --addresses=$replicas --cache-grid="${CACHE:-2GiB}" $id.tigerbeetle
    done
    for id in 1 2 3; do await 60 grep -qs 'listening on' $id.log || { bad "$(tail $id.log)"; exit; }; done
    # Rising ids are its best case, and the ledger keeps no earlier balances either. After the measurement the
    # benchmark reads each transfer back; with several clients it can do that only if all batches are full.
    timeout 180 "$TIGERBEETLE" benchmark --addresses=$replicas --account-count=$accounts --account-batch-count=1000 \
        --clients="$1" --transfer-batch-count="$2" --transfer-count="$3" --id-order=sequential --no-history \
        --query-count=0 --validate > transfers.log 2>&1 &&
        grep -q "^validated $3 transfers" transfers.log || { bad "$(tail transfers.log ./?.log)"; exit; }
    ! grep -E 'must be built with|Extra assertions|Direct IO is disabled' transfers.log ||
        { bad "this is no release build: use \"zig build -Drelease\""; exit; }
    awk '/^load accepted/ { rate = $4 } $3 == "p50" { p50 = $5 } $3 == "p99" { p99 = $5 }
        END { print rate, p50, p99; exit !(rate > 0 && p50 != "" && p99 != "") }' transfers.log \
        >> "tigerbeetle-$(($1 * $2)).txt" || { bad "no figures in: $(cat transfers.log)"; exit; }
    stop_all
    rm ./?.tigerbeetle
}

for _ in $(seq "${ROUNDS:-3}"); do
    of_ukehi
    of_tigerbeetle 1 1 2000
    of_tigerbeetle 1 $batch $((200 * batch))
    # A client waits for each batch, while Ukehi's sends the next transfers meanwhile. Several clients do that too.
    of_tigerbeetle 4 $batch $((200 * batch))
done
medians transfers us ukehi-{1,$batch}.txt
medians transfers "ms (rounded down)" tigerbeetle-{1,$batch,$((4 * batch))}.txt
