# What the trials of "ukehi load" share: the built package, unpacked, and members with the default settings.
#   KEEP  a directory that gets the results and pictures
. "$(dirname "${BASH_SOURCE[0]}")/common.bash"
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX

unpack()
{
    # The directory may still have the package of an earlier version.
    local version=${jar##*/ukehi-engine-}
    local package=$tree/src/packages/target/ukehi-${version%.jar}.tar.gz benchmarks=$tree/benchmarks/target/benchmarks.jar
    [[ -f $package && -f $benchmarks ]] || lacks "the package: run ./mvnw -DskipTests package in $tree"
    mkdir package
    tar xzf "$package" -C package --strip-components 1 && cp "$benchmarks" package ||
        { bad "$package cannot be unpacked"; exit; }
    # From here on "ukehi" and "start" run the package.
    tree=$work/package/bin
}

# Gives the hosts their names. Call "hosts $0" before.
name_hosts()
{
    { cat /etc/hosts; for id in 1 2 3; do echo "10.77.0.$id host$id"; done; } > hosts
    mount --bind hosts /etc/hosts
    export UKEHI_CLIENT_ENDPOINTS=1=host1:9101,2=host2:9101,3=host3:9101
    host_members=1=host1:9001:9101,2=host2:9001:9101,3=host3:9001:9101
}

# Runs a command on a host, in the background: on ID COMMAND...
on()
{
    ip netns exec "host$1" "${@:2}" >> "$1.log" 2>&1 &
    pids[$1]=$!
}

# Starts three members with empty directories, and waits for a leader: start_ukehi [OPTION of ukehi node]
start_ukehi()
{
    rm -rf 1 2 3
    for id in 1 2 3; do
        on "$id" env UKEHI_MEMBER_ID=$id UKEHI_DATA_DIR=$id UKEHI_SECURITY_DIR=off ${PKI:+UKEHI_SECURITY_DIR=$PKI/host$id} \
            UKEHI_MEMBERS="$host_members" "$tree/ukehi" node "$@"
    done
    UKEHI_CLIENT_CLUSTER_ID=$([ "${1:-}" = --echo ] && echo -7 || echo 1) await_leader "$UKEHI_CLIENT_ENDPOINTS"
}

stop_all() { for id in "${!pids[@]}"; do stop "$id"; done; }

# Prints a number of a result: figure NAME FILE
figure() { sed -E "s/.*\"$1\":([0-9.]+).*/\1/" "$2"; }

median() { sort -g | awk '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'; }

# Prints the medians of files with a line for each round, which has a rate, p50 and p99: medians WHAT UNIT FILE...
medians()
{
    for file in "${@:3}"; do
        read -r rate p50 p99 <<< "$(for column in 1 2 3; do cut -d ' ' -f $column "$file" | median; done | xargs)"
        measured "${file%.txt} in flight: $rate $1/s, p50 $p50 $2, p99 $p99 $2; rounds: $(paste -sd ';' "$file")"
    done
}

keep() { [ -z "${KEEP:-}" ] || cp ./*.json ./*.svg "$KEEP"; }
