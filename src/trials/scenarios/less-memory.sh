#!/usr/bin/env bash
# A member comes back with less memory than its cluster has agreed on for the built-in store. It says so, and the limit
# stays until no voter has that much.
. "$(dirname "$0")/../lib/common.bash"
needs curl
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
start_with() { UKEHI_JAVA_OPTS=-XX:MaxDirectMemorySize=$2 start "$1" "$(members 1 2 3)"; }
shrink()
{
    stop "$1"
    start_with "$1" 200m
    await 40 is_back "$1" || { bad "member $1 does not return"; exit; }
}
limit() { ukehi status 2>&1 | sed -n 's/^limits: \([0-9]*\)[.0-9]* MiB of state.*/\1/p' | grep .; }
has_fallen() { [ "$(limit || echo "$agreed")" -lt "$agreed" ]; }

for id in 1 2 3; do start_with $id 512m; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
ukehi put a 1 > /dev/null
agreed=$(await 10 limit) || { bad "the status names no limit"; exit; }

shrink 1
if await 10 grep -m 1 'of state, and its group may hold' 1.log > said.txt; then
    good "$(cat said.txt)"
else
    bad "the member says nothing of its memory"
fi
if [ "$(await 10 limit)" = "$agreed" ]; then good "the limit stays at $agreed MiB"; else bad "one member has changed the limit"; fi

shrink 2
shrink 3
if await 20 has_fallen; then good "the limit falls to $(limit) MiB"; else bad "no voter has $agreed MiB, but the limit stays"; fi
