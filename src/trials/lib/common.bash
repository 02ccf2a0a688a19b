# What the trials share. From the environment:
#   CHECKOUT  a built tree to try, if it is not the one around this directory
#   OLD       a built tree of the last release, for the trials that would otherwise build one
#   PORT      the first of the 200 UDP ports that the members use (25000)
#   LOGS=1    prints the end of what the members said
set -u
arguments=("$@")
last_release=9e71488ef
[ -z "${OLD:-}" ] || OLD=$(cd "$OLD" && pwd) || exit 2
trials=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
script_dir=$(cd "$(dirname "$0")" && pwd)
tree=$(cd "${CHECKOUT:-$trials/../..}" && pwd) || exit 2
jar_of()
{
    local file
    for file in "$1"/engine/target/ukehi-engine-*.jar; do
        [[ ! -e $file || ${file##*/} =~ tests|sources|javadoc ]] || { echo "$file"; return; }
    done
}
jar=$(jar_of "$tree")
jdk=$(grep -lsE 'JAVA_VERSION="(2[5-9]|[3-9][0-9])' "${JAVA_HOME:-/none}/release" /usr/lib/jvm/*/release | head -n 1)
jdk=${jdk%/release}
[ -n "$jar" ] || { echo "there is no jar in $tree/engine/target: run ./ukehi --version there" >&2; exit 2; }
[ -n "$jdk" ] || { echo "this trial needs a JDK of at least 25 in JAVA_HOME" >&2; exit 2; }

PORT=${PORT:-25000}
export UKEHI_NO_BUILD=1
# Three members on a busy machine: one thread each, and elections that bear a pause.
export UKEHI_DRIVER_MODE=INVOKER UKEHI_IDLE_STRATEGY=SLEEP
export UKEHI_ELECTION_TIMEOUT_MIN=${UKEHI_ELECTION_TIMEOUT_MIN:-1s}
export UKEHI_ELECTION_TIMEOUT_MAX=${UKEHI_ELECTION_TIMEOUT_MAX:-2s}

work=$(mktemp -d)
cd "$work" || exit 2
ulimit -c 0
declare -A pids=()
failed=0

good() { echo "good: $*"; }
bad() { echo "BAD: $*"; failed=1; }
# Prints a figure. .ci/measure puts those with the same subject side by side: measured "SUBJECT: FIGURE"
measured() { echo "measured: $*"; }

# Ends a trial that this machine cannot run. The scripts in .ci and TrialsTest know it by these words.
lacks() { echo "this trial needs $*" >&2; exit 2; }

# A need is "root", a program, or a variable with the path of a program.
needs()
{
    for need; do
        case $need in
            root) [ "$(id -u)" = 0 ] && unshare --mount --net true 2> /dev/null ;;
            [[:upper:]]*) [ -x "${!need:-}" ] ;;
            *) command -v "$need" > /dev/null ;;
        esac || lacks "$need"
    done
}

# Sets "old" to the built tree of the last release, with its packages, from this repository's history.
# The build stays in target/releases. It counts only once it has the file "built", so an interrupted one begins anew.
use_last_release()
{
    local root=${trials%/src/trials}
    old=${OLD:-$root/target/releases/$last_release}
    [[ -z ${OLD:-} && ! -e $old/built ]] || return 0
    needs flock
    git -C "$root" cat-file -e "$last_release^{commit}" 2> git.txt ||
        lacks "the commit $last_release, or its built tree in OLD ($(head -n 1 git.txt))"
    mkdir -p "${old%/*}"
    (
        set -o pipefail
        # Maven inherits the lock, so the next trial also waits for a build that has outlived its own trial.
        flock 9 || exit
        [ ! -e "$old/built" ] || exit 0
        rm -rf "$old" && mkdir "$old" && cd "$old" && git -C "$root" archive "$last_release" | tar -x || exit
        # The build ends before the JVM's second compiler has paid for itself.
        JAVA_HOME=$jdk MAVEN_OPTS="-XX:TieredStopAtLevel=1 -Xms512m ${MAVEN_OPTS:-}" ./mvnw -B -q -pl src/packages -am \
            -D{maven.test,maven.source,checkstyle,enforcer}.skip=true package && touch built
    ) > release.txt 2>&1 9> "$old.lock" ||
        { bad "$last_release does not build: $(tail -n 5 release.txt)"; exit; }
}

# The list of members, and of where they take clients: members 1 2 3
members() { for id; do echo "$id=localhost:$((PORT + id)):$((PORT + 100 + id))"; done | paste -sd, -; }
clients() { for id; do echo "$id=localhost:$((PORT + 100 + id))"; done | paste -sd, -; }

# Runs the command line, for a minute at most.
ukehi() { timeout -k 5 60 "$tree/ukehi" "$@"; }

# Starts a member in the background: start ID MEMBERS [COMMAND that runs it...]
start()
{
    UKEHI_MEMBER_ID=$1 UKEHI_MEMBERS=$2 UKEHI_DATA_DIR=$work/$1 "${@:3}" "$tree/ukehi" node >> "$work/$1.log" 2>&1 &
    pids[$1]=$!
}

# Ends a member or another process of the trial: stop NAME [-KILL]
stop()
{
    kill "${2:--TERM}" "${pids[$1]}" 2> /dev/null
    wait "${pids[$1]}" 2> /dev/null
    unset "pids[$1]"
}

has_ended() { ! kill -0 "${pids[$1]}" 2> /dev/null; }

# Tries a command until it succeeds: await SECONDS COMMAND...
await()
{
    local end=$((SECONDS + $1))
    until "${@:2}"; do
        [ "$SECONDS" -lt "$end" ] || return 1
        sleep 0.3
    done
}
leads() { ukehi status -e "$1" 2> /dev/null | grep -q ' leader '; }
await_leader() { await 40 leads "$1" || { bad "there is no leader at $1"; exit; }; }

# Asks a member over HTTP, which is faster than a command: status ID | field NAME, is_back ID, sample ID
status() { curl --noproxy '*' -fs -m 2 "http://localhost:$((PORT + 100 + $1))/status"; }
field() { sed -n "s/.*\"$1\":\"\?\([0-9a-z]*\).*/\1/p"; }
is_back() { curl --noproxy '*' -fs -m 2 "http://localhost:$((PORT + 100 + $1))/health/ready" > /dev/null; }
# A member's status has its index and its digest of one moment.
sample()
{
    local text
    text=$(status "$1") && echo "$(field appliedIndex <<< "$text") $(field stateDigest <<< "$text")"
}
# Whether none of three members has received an unencrypted datagram for ten seconds.
are_quiet() { [ "$(ukehi status | grep -cE 'takes plain datagrams: .*none for [1-9][0-9]+ s')" = 3 ]; }

# Runs a Java program of the script's directory against the jars: java SECONDS FILE [ARGUMENT...]
java()
{
    # In the background, a trial knows only the pid of this shell, so the program must end with it.
    # shellcheck disable=SC2086 # JAVA_FLAGS has several words.
    setpriv --pdeathsig TERM timeout -s KILL "$1" \
        "$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -XX:TieredStopAtLevel=1 \
        -XX:ErrorFile="$work/crash.txt" ${JAVA_FLAGS:-} -cp "$jar:$tree/engine/target/lib/*" "$script_dir/$2" "${@:3}"
}

# Compiles programs of the script's directory that a trial starts often: compile FILE...
compile()
{
    classes=$work/classes
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$jar:$tree/engine/target/lib/*" -d "$classes" \
        "${@/#/$script_dir/}" || { bad "$* does not compile"; exit; }
    use_engine "$tree"
}
# Sets "jvm" to the command that runs the compiled program with the engine of a built tree: use_engine TREE
use_engine()
{
    jvm=("$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -XX:TieredStopAtLevel=1 -Xmx512m
        -cp "$classes:$(jar_of "$1"):$1/engine/target/lib/*")
}

# Good if a program exits with 0: judge SECONDS WHAT-IS-GOOD FILE [ARGUMENT...]
judge()
{
    local code=0
    java "$1" "${@:3}" > program.txt 2>&1 || code=$?
    case $code in
        0) good "$2" ;;
        137) bad "$3 ${*:4}: still runs after $1 s" ;;
        *) bad "$3 ${*:4}: exit code $code, $(grep -E '^(Exception in|Caused by|# *SIG)' program.txt | tail -n 1)" ;;
    esac
}

# Runs the trial with file systems of its own, so that it can mount what it needs: mounts "$0" [OPTION of unshare...]
mounts()
{
    # The variable names the one process that unshare has started, so an inherited one does not count.
    [ "${OWN_MOUNTS:-}" != "of $$" ] || return 0
    CHECKOUT=$tree unshare --mount "${@:2}" sh -c 'export OWN_MOUNTS="of $$"; exec "$@"' sh \
        "$script_dir/${1##*/}" "${arguments[@]}"
    failed=$?
    exit
}

# Runs the trial in a network of its own, at 10.77.0.9, with the hosts host1 to host3 at 10.77.0.1 to 3: hosts "$0"
hosts()
{
    mounts "$1" --net "${@:2}"
    # The hosts end with the trial's own mounts.
    mkdir -p /run/netns
    mount -t tmpfs tmpfs /run/netns
    ip link set lo up
    ip link add lan type bridge
    ip addr add 10.77.0.9/24 dev lan
    ip link set lan up
    for id in 1 2 3; do
        ip netns add "host$id"
        ip link add "to$id" type veth peer name eth0 netns "host$id"
        ip link set "to$id" master lan up
        ip -n "host$id" addr add "10.77.0.$id/24" dev eth0
        ip -n "host$id" link set eth0 up
        ip -n "host$id" link set lo up
    done
}
is_ready() { curl --noproxy '*' -fs -m 3 "http://10.77.0.$1:9101/health/ready" > /dev/null; }

# A client that writes at a steady rate. It is good if each write is committed: begin_load NAME RATE, end_load NAME
begin_load()
{
    # It spins, and must not take a CPU from the members.
    { renice 10 "$BASHPID"; java 300 ../lib/BackupLoad.java write "$UKEHI_CLIENT_ENDPOINTS" "$2" "$1"; } > "$1.log" 2>&1 &
    pids[$1]=$!
    await 90 grep -qs ^connected "$1.log" || { bad "the $1 client does not connect: $(tail -n 5 "$1.log")"; exit; }
    sleep 2
}
end_load()
{
    touch "$1.stop"
    if wait "${pids[$1]}"; then good "the $1 client: $(tail -n 1 "$1.log")"; else bad "$1: $(tail -n 5 "$1.log")"; fi
    unset "pids[$1]"
}

# The highest term of the members that answer.
last_term() { ukehi status --output json | grep -oE '"term": ?[0-9]+' | tr -dc '0-9\n' | sort -n | tail -n 1; }
# Good if there was no election since a term: no_election TERM
no_election() { if [ "${1:-none}" = "$(last_term)" ]; then good "no election"; else bad "term $1 has ended"; fi; }

finish()
{
    # A trial that cannot run exits with 2. One that the shell has aborted is not good either.
    case $? in
        0) ;;
        2) failed=2 ;;
        *) failed=1 ;;
    esac
    if [ "${#pids[@]}" -gt 0 ]; then
        kill "${pids[@]}" 2> /dev/null
        { sleep 10; kill -KILL "${pids[@]}"; } > /dev/null 2>&1 &
        wait "${pids[@]}" 2> /dev/null
        kill $! 2> /dev/null
    fi
    [ -z "${LOGS:-}" ] || tail -n 15 "$work"/*.log 2> /dev/null
    cd /
    [ -z "${OWN_MOUNTS:-}" ] || umount "$work"/* 2> /dev/null
    rm -rf "$work"
    exit "$failed"
}
trap finish EXIT
needs setpriv
