#!/usr/bin/env bash
# Three members talk through WireGuard, set up as in the manual. Needs root, wg-quick, and the module or wireguard-go.
. "$(dirname "$0")/../lib/common.bash"
needs root ip wg wg-quick
unshare --net ip link add wg type wireguard 2> /dev/null || needs wireguard-go
# The programs of the tunnels end with the trial's own processes.
hosts "$0" --pid --fork --mount-proc
mkdir -p /run/wireguard
mount -t tmpfs tmpfs /run/wireguard
recipe=$(sed -n '/^\[Interface\]/,/^```/p' "$tree/src/site/markdown/security.md" | grep -v '```')
umask 077
for id in 1 2 3; do wg genkey | tee "$id.key" | wg pubkey > "$id.pub"; done
for id in 1 2 3; do
    sed "/Peer/,\$d; s|10.9.0.1|10.9.0.$id|; s|\.\.\.|$(cat "$id.key")|" <<< "$recipe" > "wg$id.conf"
    for peer in $((id % 3 + 1)) $(((id + 1) % 3 + 1)); do
        sed "/Peer/,\$!d; s|host2|10.77.0.$peer|; s|10.9.0.2|10.9.0.$peer|; s|\.\.\.|$(cat "$peer.pub")|" <<< "$recipe"
    done >> "wg$id.conf"
    ip netns exec "host$id" wg-quick up "$work/wg$id.conf" > wg.log 2>&1 || { bad "$(tail -n 3 wg.log)"; exit; }
    UKEHI_SECURITY_DIR=off start "$id" 1=10.9.0.1:9001:9101,2=10.9.0.2:9001:9101,3=10.9.0.3:9001:9101 ip netns exec "host$id"
done

export UKEHI_CLIENT_ENDPOINTS=1=10.9.0.1:9101,2=10.9.0.2:9101,3=10.9.0.3:9101
on() { ip netns exec "host$1" timeout 60 "$tree/ukehi" "${@:2}"; }
value=$(head -c 50000 /dev/zero | tr '\0' x)
on 1 put key "$value" --timeout 30
if [ "$(on 2 get key)" = "$value" ] && on 3 status; then good "a long value passes the tunnels"; else bad "no value"; fi
for id in 1 2 3; do
    ip netns exec "host$id" nstat -asz IpFragCreates | grep -q 'Creates  *0 ' || bad "host$id splits datagrams"
done
if ukehi get key -e 1=10.77.0.1:9101,2=10.77.0.2:9101,3=10.77.0.3:9101 --timeout 2 > /dev/null 2>&1; then
    bad "the members answer outside the tunnels"
else
    good "no member answers outside the tunnels"
fi
