# The machines of a run: a network for each member and one for the clients, the members' disks, and the archive's disk.
# Member N is at 10.77.0.N, and the operator is on the bridge between them.
clients_host=100

on() { nsenter --net="$work/$1.net" "${@:2}"; }
http() { curl -sf --noproxy '*' -m 2 "http://10.77.0.$1:9101$2"; }
image() { echo "$work/$IMAGE_NAME-$1.img"; }

# A fault destroys data only on a disk that passes this check.
is_own_disk() { [ "$(losetup -nO BACK-FILE "$(findmnt -no SOURCE -M "$work/disk$1")" 2> /dev/null)" = "$(image "$1")" ]; }

boot()
{
    cat /proc/sys/kernel/random/uuid > "$1.boot"
    rm -rf "shm$1"
    mkdir "shm$1"
    mount -o loop "$(image "$1")" "disk$1" && is_own_disk "$1"
}

make_host()
{
    touch "$1.net" && mount --bind "$1.net" "$1.net" && mount --make-private "$1.net" && unshare --net="$1.net" true &&
        ip link add name "port$1" type veth peer name wire netns "$work/$1.net" &&
        ip link set "port$1" master hub up &&
        on "$1" sh -c "ip link set lo up && ip address add 10.77.0.$1/24 dev wire && ip link set wire up"
}

make_machines()
{
    local id
    # Each member has mounts of its own for its boot id, and must still see the disks come and go.
    mount --make-rshared / && mkdir archive && mount -t tmpfs -o size=512m,mode=755 archive archive &&
        ip link set lo up && ip link add name hub type bridge && ip address add 10.77.0.200/24 dev hub &&
        ip link set hub up && make_host "$clients_host" || return
    for id in $ids; do
        make_host "$id" && mkdir "disk$id" && truncate -s 128m "$(image "$id")" &&
            mkfs.ext4 -q -m 0 -b 4096 "$(image "$id")" && boot "$id" || return
    done
}
