#!/usr/bin/env bash
# A box office on three processes goes through a faulty release, its rollback, a correct release and a command that
# throws. Customers buy tickets throughout: each must be served, and no ticket may change. BoxOffice.java has the builds.
. "$(dirname "$0")/../lib/common.bash"
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
compile BoxOffice.java

# Starts a member with a build, in place of the one that runs: deploy BUILD ID
deploy()
{
    [ -z "${pids[$2]:-}" ] || stop "$2"
    : > "$2.log"
    UKEHI_MEMBER_ID=$2 UKEHI_MEMBERS=$(members 1 2 3) UKEHI_DATA_DIR=$work/$2 \
        "${jvm[@]}" -Dbuild="$1" BoxOffice member >> "$2.log" 2>&1 &
    pids[$2]=$!
}
has_opened() { grep -q 'the box office is open' "$1.log"; }
await_open() { await 30 has_opened "$1" || { bad "member $1 is not ready: $(tail -n 5 "$1.log")"; exit; }; }
is_healthy() { ukehi status > status.txt 2>&1; }

# Replaces members one by one: roll BUILD ID...
roll()
{
    for id in "${@:2}"; do
        deploy "$1" "$id"
        await_open "$id"
        await 15 is_healthy || { bad "$(cat status.txt)"; exit; }
    done
    good "the build $1 runs on ${*:2}"
}

# buy KEY SEAT COUPON
buy() { timeout 30 "${jvm[@]}" BoxOffice buy "$@"; }

# Good if a command prints a pattern: expect WHAT-IS-GOOD PATTERN COMMAND...
expect()
{
    local said line
    said=$("${@:3}" 2>&1)
    if line=$(grep -m 1 -E "$2" <<< "$said"); then good "$1: $line"; else bad "expected that $1, but: $said"; fi
}

echo "The first release"
for id in 1 2 3; do deploy FIRST "$id"; done
for id in 1 2 3; do await_open "$id"; done
"${jvm[@]}" BoxOffice customers > customers.log 2>&1 &
pids[customers]=$!
expect "a price is rounded down" 'cents=3331' buy ann 1 THIRD
expect "the operator holds the version" 'version 0 .* held' ukehi rules-version hold

echo "A faulty release changes the rounding without a new version, and is rolled back"
deploy FAULTY 1
if await 20 has_ended 1 && ! has_opened 1; then good "member 1 stops before it serves"; else bad "member 1 goes on"; fi
expect "it says why" 'differs' cat 1.log
roll FIRST 1

echo "A correct release is on trial, and a member can go back until the operator raises the version"
roll SECOND 1 2 3
expect "the old rounding stays" 'cents=3331' buy bob 2 THIRD
roll FIRST 3
expect "the version cannot rise" 'member 3' ukehi rules-version raise 1
roll SECOND 3
expect "the version rises" 'version 1 is in force' ukehi rules-version raise
expect "the new rounding applies" 'cents=3332' buy cy 3 THIRD

echo "A command throws"
expect "it fails alone" 'has failed and changed nothing' buy di 4 TYPO
for id in 1 2 3; do expect "member $id logs the cause" 'NullPointerException.*BoxOffice.java' cat "$id.log"; done

echo "A corrected build replays all of that"
roll CORRECTED 1 2 3
expect "the command stays failed" 'has failed and changed nothing' buy di 4 TYPO
expect "a new request gets its seat" 'cents=4995' buy di-again 4 TYPO
expect "the first request keeps its reply" 'cents=3331' buy ann 1 THIRD
end_load customers
