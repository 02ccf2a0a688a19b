#!/usr/bin/env bash
# Measures the store with and without an archive in memory, in turns, and then replays what it has archived.
. "$(dirname "$0")/common.bash"
mounts "$0"
unset UKEHI_IDLE_STRATEGY
mkdir archive
mount -t tmpfs -o size=3g tmpfs archive
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
seconds=${DURATION:-5}

for run in $(seq "${RUNS:-3}"); do
    for directory in "" "$work/archive"; do
        rm -rf 1 2 3 archive/*
        for id in 1 2 3; do UKEHI_ARCHIVE_DIR=$directory start $id "$(members 1 2 3)"; done
        await_leader "$(clients 1 2 3)"
        for outstanding in 1 1024; do
            echo "${directory:+with }${directory:+an archive}${directory:+, }$outstanding in flight:" \
                "$(ukehi load --store --outstanding $outstanding --warm-up 3 --duration "$seconds" --output json | tail -n 1)"
        done
        for id in 1 2 3; do stop $id; done
    done
done

last=$(ukehi archive archive --output json | sed 's/.*"lastIndex":\([0-9]*\).*/\1/')
for to in $((last / 10)) "$last"; do
    began=$(date +%s%N)
    UKEHI_JAVA_OPTS=-Xmx256m ukehi replay archive --quiet --to "$to" 2> replayed.txt || bad "$(cat replayed.txt)"
    echo "a replay of $to entries takes $((($(date +%s%N) - began) / 1000000)) ms"
done
