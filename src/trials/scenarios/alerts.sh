#!/usr/bin/env bash
# Real members get into each degraded state that the manual names, and Prometheus evaluates the alert rules on their
# metrics. Arguments name some of the states; without any, all are tried.
. "$(dirname "$0")/../lib/common.bash"
needs root ip promtool nft
mounts "$0" --net
ip link set lo up
mkdir small
mount -t tmpfs -o size=40m tmpfs small

declare -A wanted=(
    [healthy]=""
    [down]="MemberDown NoSpareVoter VoterNotUpToDate"
    [no-leader]="NoLeader"
    [cut-off]="NoSpareVoter VoterNotUpToDate"
    [behind]="MemberBehind"
    [doubtful]="MemberInDoubt NoSpareVoter"
    [emptied]="MemberReplaced NoSpareVoter"
    [disk-full]="DiskNearlyFull"
    [damaged]="Damage"
    [store-full]="StoreNearlyFull"
    [states-differ]="StatesDiffer"
    [threw]="CommandFailed"
    [stopped]="MemberDown"
    [clients-refused]="ClientsRefused"
    [expired]="CertificateExpired"
    [unequal]="Errors"
    [no-archive]="ArchiveBehind")

# A member's two readings as series that go on for half an hour, in which counters rise as they have between the two.
series()
{
    local labels="job=\"ukehi\",instance=\"m$2\""
    echo "{series: 'up{$labels}', values: '$([ -s "$1/after$2" ] && echo 1 || echo 0)x120'},"
    awk -v labels="$labels" -v now="$(date +%s)" '
        /^#|_bucket/ { next }
        { value = $NF; name = $0; sub(/ [^ ]*$/, "", name) }
        FILENAME ~ /before/ { old[name] = value; next }
        {
            step = name ~ /_total|_lag_seconds/ && value > old[name] ? value - old[name] : 0
            if (name ~ /_timestamp_seconds/) value -= now
            if (!sub(/\{/, "{" labels ",", name)) name = name "{" labels "}"
            printf "{series: \047%s\047, values: \047%f+%fx120\047},\n", name, value, step
        }' "$1/before$2" "$1/after$2"
}

# Prints the alerts that fire, except those about a busy machine. promtool names them when it finds them unexpected.
firing()
{
    {
        echo "{rule_files: [$tree/src/main/dist/prometheus-alerts.yml], tests: [{interval: 15s, input_series: ["
        for id in 1 2 3; do series "$1" $id; done
        echo "], promql_expr_test: [{eval_time: 29m, exp_samples: [],"
        echo "expr: 'ALERTS{alertstate=\"firing\",alertname!~\".*(Paused|Slow|SharedMemory).*\"}'}]}]}"
    } > "$1/test.yml"
    promtool test rules "$1/test.yml" 2>&1 | grep -oP 'alertname="Ukehi\K\w+|[Ee]rror.*' | sort -u | paste -sd' '
}

states=("$@")
[ $# -gt 0 ] || mapfile -t states < <(printf '%s\n' "${!wanted[@]}" | sort)
java 900 Degraded.java "$PORT" "${states[@]}" > program.log 2>&1 || bad "$(tail -n 5 program.log)"
for state in "${states[@]}"; do
    [ -e "$state/after3" ] || { bad "$state is not reached: $(grep "^Exception in $state" program.log)"; continue; }
    found=$(firing "$state")
    missing=$(for alert in ${wanted[$state]}; do [[ " $found " = *" $alert "* ]] || echo "$alert"; done)
    if [[ -n $missing || -z ${wanted[$state]} && -n $found ]]; then
        bad "$state: expected '${wanted[$state]}', and found '$found'"
    else
        good "$state: ${found:-no alert}"
    fi
done
