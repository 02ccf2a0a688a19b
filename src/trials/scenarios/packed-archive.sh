#!/usr/bin/env bash
# A user unpacks the archive far from any checkout, in a directory with a blank in its name. The commands that start
# further JVMs must run there, as the manual writes them. Needs the package.
. "$(dirname "$0")/../lib/common.bash"
version=${jar##*/ukehi-engine-}
archive=$tree/src/packages/target/ukehi-${version%.jar}.tar.gz
[ -f "$archive" ] || lacks "the package: run ./mvnw -DskipTests package in $tree"
unset "${!UKEHI_@}"
mkdir "my tools"
tar xzf "$archive" -C "my tools" && cd "my tools"/ukehi-* || { bad "$archive cannot be unpacked"; exit; }

# Good if a command exits with 0, and has printed a text: runs TEXT ARGUMENT...
runs()
{
    if timeout -k 5 200 ./ukehi "${@:2}" > "$work/$2.log" 2>&1 && grep -q "$1" "$work/$2.log"; then
        good "./ukehi $2: $(grep -m 1 "$1" "$work/$2.log")"
    else
        bad "./ukehi $2: $(tail -n 5 "$work/$2.log")"
    fi
}

runs '^0 acknowledged writes lost' demo --warm-up 1 --duration 5 --rate 1000
runs 'the history is linearizable' chaos --duration 5s --faults kill --clients 2 --seed 1
