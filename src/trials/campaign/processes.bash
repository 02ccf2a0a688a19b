# The processes of a run: their settings, and the loops that start them again. A process is named by its member's id,
# or "clients". NAME.pid exists while it runs, and NAME.expected says that a fault has ended it.
export JAVA_HOME=$jdk UKEHI_JAVA_OPTS=-XX:TieredStopAtLevel=1
jvm=("$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -Xlog:disable
    -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx256m "-XX:ErrorFile=$OUT/crash-%p.log")
settings=(-Dukehi.{read.lease=true,segment.length=64k,max.command.length=16k,snapshot.length=384k,keys.retention=120s})
[ "$SHORT_LOG" = 0 ] || settings+=(-Dukehi.snapshot.{tail.entries=50,lag.entries=200,transfer.rate=4m})
class_path="$work/build/engine.jar:$work/build/lib/*:$work/campaign.jar"
# With IPC, the member beside each of these clients. Client 1 keeps to UDP, so both ways share request keys.
beside=([0]=1 [2]=2 [3]=3)

address() { echo "$1=10.77.0.$1:9001:9101"; }

# A member that runs alone for a moment leaves an archive of its classes, with which the many restarts take less time.
# The run has copies of the jars, so a build in the tree does not disturb it.
prepare_build()
{
    local alone
    cp "$jar" build/engine.jar && cp -r "$tree/engine/target/lib" build || return
    "${jvm[@]}" -cp "$class_path" -XX:ArchiveClassesAtExit=build/classes.jsa "${settings[@]}" \
        -Dukehi.{member.id=1,members=1=localhost:9001:9101,http.endpoint=localhost} \
        -Dukehi.{data.dir=build/data,archive.dir=build/archive} campaign.Member > "$OUT/alone.log" 2>&1 &
    alone=$!
    await 60 curl -sf --noproxy '*' -m 2 -o /dev/null localhost:9101/health/ready || return
    kill "$alone"
    wait "$alone" || true
}

prepare_processes()
{
    local id
    mkdir classes build
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$jar:$tree/engine/target/lib/*" -d classes \
        "$trials"/campaign/*.java && "$jdk/bin/jar" cf campaign.jar -C classes . && prepare_build || return
    for id in $ids; do
        echo "-Dukehi.members=$(for peer in $ids; do address "$peer"; done | paste -sd, -)" > "$id.members"
        : > "$OUT/member$id.log"
    done
    export UKEHI_CLIENT_ENDPOINTS=$(for id in $ids; do echo "$id=10.77.0.$id:9101"; done | paste -sd, -)
    [ "$SECURE" = 1 ] || return 0
    # shellcheck disable=SC2046,SC2086 # Each member is a word.
    ukehi certificates pki $(printf 'host%s:member ' $ids) shop:write ops:admin > "$OUT/certificates.txt" 2>&1 &&
        export UKEHI_CLIENT_SECURITY_DIR=$work/pki/ops
}

# Prints the options of a member for one start.
member_options()
{
    local modes=(SYSTEM_CALL MAPPED) mode=$WRITE_MODE
    [ "$mode" != CHANGING ] || mode=${modes[RANDOM % 2]}
    stamp START "$mode" >> "$OUT/member$1.log"
    # shellcheck disable=SC2046,SC2086 # The file and SETTINGS have several options.
    printf '%s\n' -cp "$class_path" -XX:SharedArchiveFile=build/classes.jsa \
        "${settings[@]}" $(< "$1.members") -Dukehi.{member.id="$1",write.mode="$mode",http.endpoint="10.77.0.$1"} \
        -Dukehi.{data.dir="$work/disk$1/data",aeron.dir="$work/shm$1/aeron",archive.dir="$work/archive"} ${SETTINGS:-}
    if [ "$SECURE" = 0 ]; then echo -Dukehi.security.dir=off; else echo "-Dukehi.security.dir=$work/pki/host$1"; fi
}

clients_options()
{
    local client member certificate
    for client in 0 1 2 3; do
        member=${beside[client]:-} certificate=shop
        # An IPC client takes only a member's certificate. Client 1 needs one too, because keys belong to a name.
        [ "$IPC" = 0 ] || certificate=host${member:-1}
        [ "$SECURE" = 0 ] || echo "-D$client.ukehi.client.security.dir=$work/pki/$certificate"
        if [ "$IPC" = 1 ] && [ -n "$member" ]; then
            echo "-D$client.ukehi.client.endpoints=${UKEHI_CLIENT_ENDPOINTS/$member=10.77.0.$member:9101/$member=ipc}"
            echo "-D$client.ukehi.client.aeron.dir=$work/shm$member/aeron"
        else
            echo "-D$client.ukehi.client.embedded.driver=true"
            # With a fixed port, a fault can hit one client. The named sender opens a new driver for each connection.
            [ "$client" = 3 ] || echo "-D$client.ukehi.client.response.channel=10.77.0.$clients_host:$((4000 + client))"
        fi
    done
}

# Waits until the process that was started last has ended, and releases its lock before that: watch NAME
watch()
{
    echo $! > "$1.pid"
    exec 7>&-
    wait $! 2> /dev/null
}

# Starts a member again a second after it has ended. A fault keeps it down by holding its lock.
supervise_member()
{
    local options code
    while exec 7> "$1.lock" && flock 7 && [ ! -e over ]; do
        rm -f "$1.expected"
        mapfile -t options < <(member_options "$1")
        # shellcheck disable=SC2016 # The inner shell expands this.
        nsenter --net="$1.net" unshare --mount --propagation slave \
            sh -c 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"' "$1.boot" \
            "${jvm[@]}" "${options[@]}" campaign.Member >> "$OUT/member$1.log" 2>&1 7>&- &
        watch "$1"
        code=$?
        [ -e "$1.expected" ] || say "STOPPED member $1, by itself, with exit code $code:" \
            "$(tac "$OUT/member$1.log" | sed '/ START /q' | grep -m 1 ' STOPPED [a-z]' | cut -d' ' -f3-)"
        rm "$1.pid"
        sleep 1
    done
}

# Starts the clients again after a kill, and only then.
supervise_clients()
{
    local options
    mapfile -t options < <(clients_options)
    while exec 7> clients.lock && flock 7; do
        rm -f clients.expected
        nsenter --net="$clients_host.net" "${jvm[@]}" -cp "$class_path" -XX:SharedArchiveFile=build/classes.jsa \
            "${options[@]}" campaign.Clients "$OUT/journal" "$SEED" "${RATE:-300}" >> "$OUT/clients.log" 2>&1 7>&- &
        watch clients || [ -e clients.expected ] || bad "the clients have failed: see clients.log"
        [ -e clients.expected ] || { rm clients.pid; return; }
        rm clients.pid
    done
}

signal()
{
    local pid
    { read -r pid < "$2.pid" && kill "-$1" "$pid"; } 2> /dev/null
}

# Keeps a process from starting, and other faults from ending it, until the calling subshell ends.
lock()
{
    local descriptor
    exec {descriptor}> "$1.lock"
    flock "$descriptor"
}

# Ends a process whose lock the caller holds: end NAME SIGNAL
end()
{
    : > "$1.expected"
    signal "$2" "$1"
    signal CONT "$1"
    await 60 test ! -e "$1.pid" && return
    bad "process $1 has not ended 60 s after SIG$2"
    signal QUIT "$1"
    sleep 1
    signal KILL "$1"
    await 60 test ! -e "$1.pid"
}

# The member that the latest term's changes of roles name.
leader()
{
    tail -qn 300 "$OUT"/member*.log |
        awk '$2 == "ROLE" && $5 > 0 && $4 >= term { term = $4; id = $5 } END { print id ? id : 1 }'
}
