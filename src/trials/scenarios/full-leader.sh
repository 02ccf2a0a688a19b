#!/usr/bin/env bash
# All disks are full when the leader dies, so the next one cannot store a command. Then the other two get more room.
# Needs root.
. "$(dirname "$0")/../lib/common.bash"
needs root
mounts "$0"
for id in 1 2 3; do mkdir $id; mount -t tmpfs -o size=16m tmpfs $id; done
# A snapshot would free the disks.
export UKEHI_SEGMENT_LENGTH=4m UKEHI_SNAPSHOT_ENTRIES=0
all=$(clients 1 2 3)
# Member 2 is always quicker than member 3 to stand for election.
UKEHI_ELECTION_TIMEOUT_MIN=15s UKEHI_ELECTION_TIMEOUT_MAX=20s start 3 "$(members 1 2 3)"
for id in 1 2; do start $id "$(members 1 2 3)"; done
await_leader "$all"
ukehi transfer 1 -e "$all" > transfer.txt 2>&1
java 60 FillDisk.java "$all" > fill.txt 2>&1
grep -q '^[1-9][0-9]* values are stored' fill.txt || { bad "the disks are not full: $(tail -n 3 fill.txt)"; exit; }
sleep 2
stop 1 -KILL
await_leader "$(clients 2)"
for id in 1 3; do mount -o remount,size=1g $id; done
start 1 "$(members 1 2 3)"
sleep 5
if ukehi get a -e "$all" --timeout 20 > get.txt 2>&1; then
    good "reads go on"
else
    bad "no reads: $(tail -n 1 get.txt)"
fi
if ukehi put a 2 -e "$all" --timeout 20 > put.txt 2>&1; then
    good "writes go on"
else
    bad "no writes: $(tail -n 1 put.txt)"
fi
