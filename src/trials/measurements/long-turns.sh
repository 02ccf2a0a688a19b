#!/usr/bin/env bash
# Runs a command, and shows what kept a CPU for a millisecond or longer meanwhile: in ms for each second, as the
# mean of ten seconds. Where members and client fill all CPUs, each such turn delays commands. So 10 ms a second
# are enough to decide the 99th percentile. Needs perf, and the right to sample all CPUs.
set -euo pipefail

[ $# -gt 0 ] || { echo "this trial needs a command to watch: long-turns.sh COMMAND..." >&2; exit 2; }
command -v perf > /dev/null || { echo "this trial needs perf" >&2; exit 2; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A timer takes a sample of each CPU every 0.5 ms, also of an idle one. If samples are missing, the host has
# stopped that virtual CPU.
perf record --quiet --all-cpus --event cpu-clock --freq 2000 --output "$work/samples" -- "$@"
perf script --input "$work/samples" --fields comm,cpu,time | awk '
    function kind(name)
    {
        if (name ~ /Compiler/) return "compilers"
        if (name ~ /^(VM Thread|GC Thread)/) return "collector"
        # Members and client take turns faster than the timer samples, so a row of their samples says nothing.
        if (name ~ /^(swapper|java|ukehi-node-[0-9]+)$/) return ""
        if (name ~ /^ukehi-node-/) return "helpers"
        return name ~ /^(kworker|ksoftirqd|kdamond|kswapd|kcompactd|khugepaged|jbd2|rcu)/ ? "kernel" : "others"
    }
    BEGIN { interval = 0.5; columns = split("host compilers collector helpers kernel others", column) }
    {
        ms = $NF * 1000; cpu = $(NF - 1); NF -= 2; now = kind($0)
        if (NR == 1) began = ms
        window = int((ms - began) / 10000)
        if (cpu in last && ms - last[cpu] >= 1 + interval) sum[window, "host"] += ms - last[cpu] - interval
        row[cpu] = now == before[cpu] ? row[cpu] + 1 : 1
        if (row[cpu] >= 3) sum[window, now] += (row[cpu] == 3 ? 3 : 1) * interval
        last[cpu] = ms; before[cpu] = now
    }
    END {
        printf "\n%-8s", "from s"
        for (i = 1; i <= columns; i++) printf "%10s", column[i]
        for (w = 0; w < window; w++)
        {
            printf "\n%-8d", 10 * w
            for (i = 1; i <= columns; i++) printf "%10.1f", sum[w, column[i]] / 10
        }
        print ""
    }'
