#!/usr/bin/env bash
# Members are killed under load, while their archive is absent or full at times. Restores have the digests that the
# cluster had at their indexes, and a damaged or missing file is named.
. "$(dirname "$0")/../lib/common.bash"
needs root curl
mounts "$0"
kills=${KILLS:-20}
restores=${RESTORES:-20}
mkdir archive empty
mount -t tmpfs -o size=400m tmpfs archive
export UKEHI_ARCHIVE_DIR=$work/archive UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
export UKEHI_SEGMENT_LENGTH=2m UKEHI_SNAPSHOT_ENTRIES=5000 UKEHI_SNAPSHOT_TAIL_ENTRIES=0
# The archive gets a snapshot after an eighth of this length. The retention keeps everything.
export UKEHI_ARCHIVE_LENGTH=16m UKEHI_ARCHIVE_RETENTION=1d
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$(clients 1 2 3)"
begin_load writes "${RATE:-1000}"

for kill in $(seq "$kills"); do
    case $((kill * 10 / kills)) in
        2) [ -n "${absent:-}" ] || { mount --bind empty archive; absent=1; } ;;
        4) [ "${absent:-}" != 1 ] || { umount archive; absent=2; } ;;
        6) [ -e archive/filler ] || cat /dev/zero > archive/filler 2> /dev/null ;;
        8) rm -f archive/filler ;;
    esac
    id=$((RANDOM % 3 + 1))
    stop $id -KILL
    sample $((id % 3 + 1)) >> samples
    # A member that starts without its mount would archive to the disk below it, so it gets none that it can write.
    [ "${absent:-}" != 1 ] || mount -o remount,bind,ro archive
    start $id "$(members 1 2 3)"
    await 60 is_back $id || { bad "member $id does not come back"; exit; }
    sample $id >> samples
done
end_load writes
for id in 1 2 3; do stop $id; done
unset UKEHI_ARCHIVE_DIR
grep -qh 'No space left' ./?.log && grep -qhE 'vanished|Read-only' ./?.log || bad "the members have missed a fault"
if ukehi archive archive > verified.txt 2>&1; then good "$(cat verified.txt)"; else bad "$(cat verified.txt)"; fi

equal=0
while read -r index digest; do
    rm -rf 4
    ukehi restore archive --to "$index" --members "$(members 4 5)" --member 4 --directory 4 > restored.txt 2>&1 ||
        { bad "$(cat restored.txt)"; continue; }
    # Without its peer the member elects no leader, so it stays at the index.
    start 4 "$(members 4 5)"
    has_replayed() { [ "$(sample 4 | cut -d' ' -f1)" = "$index" ]; }
    await 60 has_replayed
    found=$(sample 4)
    if [ "$found" = "$index $digest" ]; then equal=$((equal + 1)); else bad "restored $found, not $index $digest"; fi
    stop 4 -KILL
done < <(sort -u samples | shuf -n "$restores")
if [ "$equal" = "$restores" ]; then good "$equal restores have the cluster's digests"; else bad "only $equal are equal"; fi
if ukehi replay archive --quiet 2> replayed.txt; then good "$(cat replayed.txt)"; else bad "$(cat replayed.txt)"; fi

file=$(printf '%s\n' archive/*/*/*.seg | sed -n 3p)
printf x | dd of="$file" bs=1 seek=4100 conv=notrunc status=none
if ukehi archive archive 2>&1 | grep -qF "$file is damaged"; then good "a damaged file is named"; else bad "$file"; fi
rm "$file"
if ukehi archive archive 2>&1 | grep -q 'are missing, between'; then good "a missing file is named"; else bad "$file"; fi
