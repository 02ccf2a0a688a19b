#!/usr/bin/env bash
# With security, a backup to another machine crosses the network without a readable token or value. Needs root, tcpdump.
. "$(dirname "$0")/../lib/common.bash"
needs root ip tcpdump
mounts "$0" --net
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
ip link set lo up
ip netns add other
ip link add here type veth peer name there netns other
ip addr add 10.77.0.1/24 dev here
ip link set here up
ip -n other addr add 10.77.0.2/24 dev there
ip -n other link set there up
ip -n other link set lo up

ukehi certificates pki one:member ops:admin > /dev/null 2>&1
at=1=10.77.0.1:$((PORT + 101))
export UKEHI_HTTP_TOKEN=the-token-of-this-trial UKEHI_CLIENT_SECURITY_DIR=$work/pki/ops
UKEHI_SECURITY_DIR=$work/pki/one UKEHI_HTTP_ENDPOINT=0.0.0.0 start 1 "1=10.77.0.1:$((PORT + 1)):$((PORT + 101))"
await_leader "$at"
ukehi put key the-value-of-this-trial -e "$at" > /dev/null

# Prints how many of the two secrets the network has seen, or why there is no backup: secrets [OPTION...]
secrets()
{
    rm -f seen backup tcpdump.txt
    tcpdump -i here --immediate-mode -U -Z root -w seen 2> tcpdump.txt &
    local capture=$!
    await 10 grep -qs listening tcpdump.txt
    ip netns exec other "$tree/ukehi" backup backup -e "$at" "$@" > said.txt 2>&1
    ukehi backup --check backup > /dev/null 2>&1 || cat said.txt
    kill "$capture"
    wait "$capture"
    grep -aoE 'the-(token|value)-of-this-trial' seen | sort -u | wc -l
}
# shellcheck disable=SC2053 # The first argument is a pattern.
expect() { if [[ "$2" = $1 ]]; then good "$3"; else bad "$3: $2"; fi; }
expect 0 "$(secrets)" "with a certificate, the network sees no secret"
expect 2 "$(secrets --plain)" "with --plain, it sees both"
expect "*has no certificate*0" "$(UKEHI_CLIENT_SECURITY_DIR='' secrets)" "without a certificate, nothing is sent"
