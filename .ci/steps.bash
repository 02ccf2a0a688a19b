# shellcheck shell=bash
# The steps of .ci/run, full, soak and release. A step is called KIND or KIND/PART. The function step_KIND runs it, and
# gets the part and the hash of the step's sources.
. .ci/results.bash
. .ci/maven.bash

# shellcheck disable=SC2034  # The scripts that source this file use it.
readonly FULL_STEPS='lint quick compute system aeron examples'
readonly FAULT_PARTS=20

# Lists the files whose change outdates a step's result: sources_of STEP
sources_of()
{
    local manual='(README|CHANGELOG|CONTRIBUTING)\.md$|^src/site/'
    case $1 in
        seeds/* | faults/* | branches)
            all_files | grep -E '^(\.ci/|\.mvn/|mvnw|pom\.xml|codecs/|engine/|src/build/|src/examples/)' ;;
        campaign/*)
            all_files | grep -vE "$manual|/src/test/|^benchmarks/|^src/trials/(scenarios|measurements)/" ;;
        scenarios/*)
            all_files | grep -vE "$manual|^src/trials/(campaign/|measurements/|scenarios/.*\.sh$)"
            # One scenario may run another.
            { echo "/${1#*/}.sh"; grep -oE '/[a-z-]+\.sh' "src/trials/$1.sh"; } | grep -Ff - <(all_files)
            ! grep -qE 'README|site/' "src/trials/$1.sh" || all_files | grep -E "$manual" ;;
        # JUnit tests read the manual and the scripts too.
        *) all_files ;;
    esac
}

needs_build() { [[ ! $1 =~ ^(lint|quick|examples)$ ]]; }

step_lint()
{
    command -v shellcheck > /dev/null || not_run "it needs shellcheck"
    repeat_with .ci/lint
    .ci/lint
}

# The README's test command.
step_quick() { tests verify; }

# These tests do not depend on real time, so they can share the CPUs, and may then take longer. An endless loop ignores
# JUnit's interrupt, so Surefire gets a timeout too.
compute_tests() { built_tests test -Pstress -DforkCount=2 -Dtest.timeout=30m -Dsurefire.timeout=3600 "$@"; }
step_compute() { compute_tests -Dgroups='long & compute & !search'; }
# The exhaustive tests take fewer cases here, so they end before the JVM's second compiler has paid for itself.
step_sample()
{
    compute_tests -Dgroups='long & compute & !search & !slow' -Dtest.jit=-XX:TieredStopAtLevel=1 \
        -Dukehi.raft.seeds=200 -Dukehi.kv.seeds=200 -Dukehi.async.seeds=20 -Dukehi.crash.subsets=3 \
        -Dukehi.bit.stride=101 -Dukehi.flip.stride=997 -Dukehi.sim.seeds=100
}

# Only the profile "stress" compiles and checks the trials' programs, so these two steps skip neither.
system_tests() { tests -Pstress -Dmaven.compiler.useIncrementalCompilation=false "$@"; }
step_system() { system_tests verify -Dgroups='long & !compute & !search'; }
# The benchmarks have no such test, and their jar is slow to build.
step_smoke() { system_tests package -Dgroups='long & smoke' -pl '!benchmarks'; }

# A program chooses its version of Aeron after Ukehi was compiled. Aeron Cluster keeps its version here, so two tests
# that need equal versions are left out.
step_aeron()
{
    named_tests engine/system-tests -Daeron.version=1.54.4 -Daeron-cluster.version=1.51.0 \
        -Dtest='io/ukehi/internal/aeron/**/*Test,NodeMembersTest,ClientsOfOneProcessTest,!AeronPartTest#shouldTakeTheVersionOfTheBuild,!AeronVersionsTest#shouldRefuseAnOldAgronaAtEachStart'
}

step_examples()
{
    local copy example code=0
    repeat_with .ci/full --retry examples
    ./mvnw -B -DskipTests install && copy=$(mktemp -d) || return
    for example in src/examples/*/pom.xml; do
        cp -r "${example%/*}" "$copy" && ./mvnw -B -f "$copy/${example#src/examples/}" verify || code=1
    done
    rm -rf "$copy"
    return "$code"
}

# The hash chooses the seeds, so changed sources get new ones. But a step keeps its seed until that has passed, or any
# edit would turn a failure into a pass: with_seed NEW-SEED FUNCTION
with_seed()
{
    local kept=${record:?}/../seed
    [ -s "$kept" ] || echo "$1" > "$kept"
    "$2" "$(cat "$kept")" && rm "$kept"
}
swarm()
{
    named_tests engine/simulator -Dtest=SwarmTest#shouldViolateNoRuleWithFurtherSeeds -Dtest.timeout=1h \
        -Dukehi.sim.seeds=1000 -Dukehi.sim.further.seed="$1"
}
step_seeds() { with_seed $((16#$2 + ($1 - 1) * 1000)) swarm; }
step_faults()
{
    named_tests engine/simulator -Dtest=MutantTest#shouldNoticeARuleThatIsBroken -Dukehi.sim.mutants="$1/$FAULT_PARTS"
}
step_branches() { named_tests engine/simulator -Dtest=SwarmTest#shouldReachEveryFaultAndRareBranchWithFixedSeeds; }

# Runs a script of src/trials. One that has found something bad has failed, even if it then lacks something.
trial()
{
    local output=${record:?}/trial.log code=0 need name environment=()
    # Many variables change what a trial does, so it gets only those that describe the machine.
    for name in $(compgen -e); do
        [[ ! $name =~ ^(PATH|HOME|USER|LANG|TMPDIR|PORT|LOGS)$|^(JAVA.*_HOME|JAVA_TOOL_|MAVEN_|AERON_|LC_)|proxy|PROXY ]] ||
            environment+=("$name=${!name}")
    done
    repeat_with "$@"
    env -i "${environment[@]}" "$@" 2>&1 | (trap '' TERM; exec tee "$output") || code=$?
    if [ "$code" = 2 ] && ! grep -q '^BAD' "$output" && need=$(grep -m 1 '^this trial needs ' "$output"); then
        not_run "$need"
    fi
    return "$code"
}
step_scenarios() { trial "src/trials/scenarios/$1.sh"; }
# This measurement has a verdict too: no member may exceed its budget of memory.
step_memory() { trial src/trials/measurements/client-memory.sh; }
# Many seeds of five minutes combine more features than a few long ones.
campaign() { trial src/trials/campaign/seeds.sh "$1" 1; }
step_campaign() { with_seed $((16#${2:0:7} + $1)) campaign; }
