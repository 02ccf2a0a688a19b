# Faults that destroy no data. Each runs in a subshell, with its member in m, another member in o, and its length in ms.

# Waits while a fault lasts, or until the round ends: lasts MILLISECONDS
lasts()
{
    local waited
    for ((waited = 0; waited < $1; waited += 250)); do
        [ ! -e healed ] || return 0
        sleep 0.25
    done
}

operator()
{
    local code said
    said=$(ukehi "$@" 2>&1)
    code=$?
    say "  ukehi $*: $code: ${said//$'\n'/ }"
    return "$code"
}

### Processes

fault_kill() { lock "$m"; end "$m" KILL; lasts $((ms / 2)); }
fault_restart() { lock "$m"; end "$m" TERM; lasts $((ms / 2)); }
fault_pause() { lock "$m"; stamp PAUSE >> "$OUT/member$m.log"; signal STOP "$m"; lasts "$ms"; signal CONT "$m"; }
fault_transfer() { operator transfer "$o"; }

fault_killclients()
{
    lock clients
    # The checker expects one start in the journal for each kill, and a process with this file has noted its start.
    await 10 test -e progress || return
    end clients KILL
    rm progress
    say "KILLED clients"
    lasts $((ms / 4))
}

# Lets a member fall behind, waits until a member receives a snapshot, and then hits that one or the leader.
# Another member stands in for the round's keeper.
fault_ambush()
{
    local turn offers hits=(kill power pause isolate full) hit
    ms=12000 fault_isolate
    for ((turn = 0; turn < 300; turn++)); do
        [ ! -e healed ] || return 0
        offers=(disk*/data/snapshot/*.offer)
        [ ! -e "${offers[0]}" ] || break
        sleep 0.05
    done
    ((turn < 300)) || return 0
    m=${offers[0]:4:1} hit=${hits[RANDOM % ${#hits[@]}]}
    ((RANDOM % 2)) || m=$(leader)
    spare_keeper
    say "FAULT $hit member $m, during a snapshot for member ${offers[0]:4:1}"
    "fault_$hit"
}

### The network

# Applies rules of nft while the fault lasts: filter HOOK HOST RULE [HOST RULE]...
filter()
{
    local table=f$BASHPID chain="{ type filter hook $1 priority 0; }" filtered=() host
    shift
    while [ $# -gt 0 ]; do
        on "$1" nft "add table ip $table; add chain ip $table c $chain; add rule ip $table c $2" ||
            bad "nft refuses the campaign's rule $2"
        filtered+=("$1")
        shift 2
    done
    lasts "$ms"
    for host in $(printf '%s\n' "${filtered[@]}" | sort -u); do on "$host" nft delete table ip "$table"; done
}

hears_nobody() { rules+=("$1" "ip saddr 10.77.0.1-10.77.0.9 drop"); }
does_not_hear() { rules+=("$1" "ip saddr 10.77.0.$2 drop"); }
nobody_hears() { local id; for id in $ids; do does_not_hear "$id" "$1"; done; }

fault_isolate() { local rules=(); hears_nobody "$m"; nobody_hears "$m"; filter input "${rules[@]}"; }
fault_partial() { local rules=(); does_not_hear "$m" "$o"; does_not_hear "$o" "$m"; filter input "${rules[@]}"; }
fault_link() { on "$m" ip link set wire down; lasts "$ms"; on "$m" ip link set wire up; }

fault_oneway()
{
    local rules=()
    case $((RANDOM % 3)) in
        0) say "  $m hears no member"; hears_nobody "$m" ;;
        1) say "  no member hears $m"; nobody_hears "$m" ;;
        2) say "  $o does not hear $m"; does_not_hear "$o" "$m" ;;
    esac
    filter input "${rules[@]}"
}

fault_loss()
{
    local host rules=() percent=$((2 + RANDOM % 28))
    say "  $percent %"
    for host in $ids $clients_host; do rules+=("$host" "meta l4proto udp numgen random mod 100 < $percent drop"); done
    filter input "${rules[@]}"
}

fault_duplicate()
{
    local from to rules=()
    for from in $m $o $clients_host; do
        for to in $ids $clients_host; do rules+=("$from" "ip daddr 10.77.0.$to meta l4proto udp dup to 10.77.0.$to"); done
    done
    filter postrouting "${rules[@]}"
}

# One client does not hear a member. With IPC, only client 1 has a fixed port.
fault_client() { filter input "$clients_host" "ip saddr 10.77.0.$m udp dport $((IPC ? 4001 : 4000 + RANDOM % 3)) drop"; }

### Disks

is_detached() { [ -z "$(losetup -j "$(image "$1")")" ]; }

# Without the shutdown, umount would flush the cache, and the fault would test no fsync.
shut_down_disk() { xfs_io -x -c shutdown "$work/disk$1" || bad "the campaign cannot cut the power of member $1"; }

cut_power()
{
    local id
    for id; do lock "$id"; is_own_disk "$id" || return; done
    for id; do : > "$id.expected"; shut_down_disk "$id" & done
    wait
    for id; do signal KILL "$id"; done
    for id; do
        end "$id" KILL
        # The loop device goes with the last user of the file system, and the cache goes with it.
        await 10 umount "disk$id" 2> /dev/null && await 10 is_detached "$id" && boot "$id" ||
            bad "the campaign cannot mount the disk of member $id anew"
    done
}
fault_power() { cut_power "$m"; lasts $((ms / 2)); }
# shellcheck disable=SC2086 # Each member is a word.
fault_blackout() { cut_power $ids; }

fill_disk()
{
    lock "$m"
    is_own_disk "$m" || return
    fallocate -l 128m "disk$m/filler"
    cat /dev/zero >> "disk$m/filler.rest"
    sync "disk$m/filler"
}

# The other program may also take all room that the member frees meanwhile.
fault_full()
{
    local turn turns=$((RANDOM % 2 ? 1 : ms / 250))
    for ((turn = 0; turn < turns; turn++)); do
        (fill_disk) 2> /dev/null
        lasts $((2 * ms / turns))
        [ ! -e healed ] || break
    done
    lock "$m"
    is_own_disk "$m" && rm -f "disk$m"/filler* && sync -f "disk$m"
}

is_full_archive_reported() { grep -q 'cannot archive.*No space left' "$OUT"/member*.log; }
is_absent_archive_reported() { grep -qE 'cannot archive.*(vanished|Read-only)' "$OUT"/member*.log; }

# A healthy archive may be ten seconds behind, so a member need not notice a shorter fault. Other faults may keep all
# members from writing, so the first one of its kind stays until a member has met it: archive_fault_lasts full|absent
archive_fault_lasts()
{
    lasts $((10000 + ms))
    until [ -e healed ] || "is_$1_archive_reported"; do sleep 0.5; done
}

fault_archivefull()
{
    lock archive
    [ ! -e healed ] || return 0
    cat /dev/zero > archive/filler 2> /dev/null
    archive_fault_lasts full
    rm archive/filler
}

# The members see an empty mount point that they cannot write to, as the manual advises.
fault_archiveabsent()
{
    lock archive
    [ ! -e healed ] || return 0
    mount -t tmpfs -o ro,mode=755 absent archive || { bad "the campaign cannot hide the archive"; return; }
    archive_fault_lasts absent
    umount -l archive
}
