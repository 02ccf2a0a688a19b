# One run of the campaign. run.sh starts it as the first process of new namespaces, with the features in its environment.
# shellcheck disable=SC2317 # The sourced parts call these functions.
[ $$ = 1 ] && [ -n "${IMAGE_NAME:-}" ] || { echo "start the campaign with run.sh" >&2; exit 2; }
. "$(dirname "$0")/../lib/common.bash"
for part in machines processes faults damage overload rounds checks; do . "$trials/campaign/$part.bash"; done
# When this process ends, Linux kills all others of the run, and removes its mounts, networks and files.
trap - EXIT
trap 'echo "BAD: the run was interrupted; its logs are in $OUT"; exit 1' TERM INT

now_us() { echo "${EPOCHREALTIME/[.,]/}"; }
stamp() { echo "$(date -u +%FT%T.%3NZ) $*"; }
say() { stamp "$@" >> "$OUT/events.log"; }
# Faults run in subshells, so the verdict comes from that log and not from a variable.
bad() { say "BAD: $*"; echo "BAD: $*"; }
late() { say "LATE: $*"; echo "late: $*"; }
count() { cat "${@:2}" | grep -c -- "$1"; }

ids=$(seq "$MEMBERS")
make_machines || lacks "network namespaces and loop devices"
prepare_processes || { bad "the campaign's programs do not compile or start"; exit 1; }
for id in $ids; do supervise_member "$id" & done
supervise_clients &

RANDOM=$SEED
round=0
if await 90 all_commit_since 0; then run_rounds; else bad "the cluster has not begun"; collect_evidence; fi
end_clients
check_features
check_states
check_journal
check_stops

verdict=good code=0
! grep -q ' LATE: ' "$OUT/events.log" || verdict=overloaded code=3
! grep -q ' BAD: ' "$OUT/events.log" || verdict=BAD code=1
echo "The journal and the logs are in $OUT"
echo "$verdict: $(figures)" | tee "$OUT/figures.txt"
exit "$code"
