#!/usr/bin/env bash
# A member with a long snapshot starts on a disk without a free block. Then the operator adds a node that has not
# started yet, and whose disk is too small for the state. Needs root.
. "$(dirname "$0")/../lib/common.bash"
needs root mkfs.ext4
mounts "$0"
disk() { mkdir "$1" && truncate -s "$2" "$1.image" && mkfs.ext4 -q -m 0 "$1.image" && mount -o loop "$1.image" "$1"; }
{ disk 1 200M && disk 2 40M; } || lacks "loop devices"
export UKEHI_SEGMENT_LENGTH=2m UKEHI_ELECTION_TIMEOUT_MIN=300ms UKEHI_ELECTION_TIMEOUT_MAX=600ms
one=$(clients 1)
start 1 "$(members 1)"
await_leader "$one"
value=$(printf '%0100000d' 1)
for key in $(seq 120); do echo "{\"key\":\"$key\",\"value\":\"$value\"}"; done > rows.jsonl
{ ukehi import -e "$one" < rows.jsonl && ukehi snapshot 1 -e "$one"; } > fill.txt 2>&1 ||
    { bad "$(cat fill.txt)"; exit; }
stop 1 -KILL

# The other program also takes the blocks that the start frees.
(while sleep 0.01; do cat /dev/zero >> 1/other 2> /dev/null; done) &
pids[other]=$!
sleep 2
start 1 "$(members 1)"
if [ "$(ukehi get 7 -e "$one" --timeout 40)" = "$value" ]; then
    good "the member starts on a full disk, and answers"
else
    bad "no read on a full disk: $(tail -n 1 1.log)"
fi
stop other
sleep 0.5
rm 1/other
if await 20 is_back 1; then good "the member is ready again"; else bad "the member stays full"; fi

ukehi members add "$(members 2)" -e "$one" --timeout 40 > add.txt 2>&1 &
adding=$!
sleep 7
UKEHI_JOINING=true start 2 "$(members 2)"
if ! wait $adding && grep -q 'stays a learner, because it has room for' add.txt; then
    good "$(tail -n 1 add.txt)"
else
    bad "the small node is not refused for its size: $(tail -n 1 add.txt)"
fi
# The learner knows the limits only once it has the leader's snapshot.
shows_small() { ! ukehi status -e "$(clients 1 2)" > status.txt 2>&1 && grep -q '2  is too small' status.txt; }
if await 30 shows_small; then
    good "the status shows the small member"
else
    bad "the status hides the small member: $(cat status.txt)"
fi
