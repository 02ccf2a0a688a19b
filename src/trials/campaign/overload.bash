# Evidence that tells an overloaded machine from a cluster that is slow by its own fault.
highest_load=0 highest_steal_percent=0

# Prints the ticks that the host of this virtual machine has taken away, and all ticks.
cpu_ticks() { awk '$1 == "cpu" { print $9, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9 }' /proc/stat; }

# The most milliseconds that a member has taken from a start to its first role, unless a fault has paused it meanwhile.
# A quiet machine needs a second or two: slowest_start [SINCE, as the logs write a time]
slowest_start()
{
    awk -v since="${1:-}" '
        { split(substr($1, 12), time, /[:Z]/); now = time[1] * 3600 + time[2] * 60 + time[3] }
        FNR == 1 || $2 == "PAUSE" { isStarting = 0 }
        $2 == "START" && $1 >= since { began = now; isStarting = 1 }
        $2 == "ROLE" && isStarting { took = (now - began + 86400) % 86400; if (took > most) most = took; isStarting = 0 }
        END { printf "%d", most * 1000 }' "$OUT"/member*.log
}

# Sets load, steal_percent and start_ms for the time since an earlier moment: measure_machine TICKS TIME
measure_machine()
{
    local before after
    read -ra before <<< "$1"
    read -ra after < <(cpu_ticks)
    steal_percent=$((100 * (after[0] - before[0]) / (after[1] - before[1] + 1)))
    read -r load _ < /proc/loadavg
    load=${load%.*}
    start_ms=$(slowest_start "$2")
    ((load < highest_load)) || highest_load=$load
    ((steal_percent < highest_steal_percent)) || highest_steal_percent=$steal_percent
}

# Members that spin would raise the load too, and a fault could slow their starts. So neither counts alone.
is_overloaded() { ((steal_percent >= 25 || (load >= 3 * $(nproc) && start_ms >= 10000))); }

machine_text() { echo "load $load on $(nproc) CPUs, $steal_percent % steal time, slowest start $start_ms ms"; }
