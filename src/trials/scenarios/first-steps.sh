#!/usr/bin/env bash
# A developer follows the manual: installs the engine, takes the dependency that is named there, and runs the README's
# first program. Then client.md's first program sends a command with ukehi-client alone. Builds the engine in a copy of
# the tree, which takes a minute or two.
. "$(dirname "$0")/../lib/common.bash"
mkdir source
tar -C "$tree" --exclude=.git --exclude=.ukehi --exclude=target -cf - . | tar -C source -xf -
dependency=$(sed -n '/^<dependency>/,/^<\/dependency>/p' source/src/site/markdown/embedding.md)
install=$(grep -o '\./mvnw [^`]* install' source/src/site/markdown/embedding.md | head -n 1)
if [ -z "$dependency" ] || [ -z "$install" ]; then
    bad "the manual names no dependency"
    exit
fi
good "the manual names the dependency, and says: $install"

# A local repository of its own, with what this machine's has.
cp -r "${HOME:-/root}/.m2/repository" repository
rm -rf repository/io/ukehi
maven() { JAVA_HOME=$jdk MAVEN_OPTS=-Dmaven.repo.local=$work/repository "$work/source/mvnw" -q -B "$@"; }
started=$SECONDS
if (cd source && read -ra words <<< "$install" && maven "${words[@]:1}") > install.txt 2>&1; then
    good "installed in $((SECONDS - started)) s"
else
    bad "not installed: $(grep -m 1 ERROR install.txt)"
    exit
fi
for kind in sources javadoc; do
    if ls repository/io/ukehi/ukehi-engine/*/*-$kind.jar > /dev/null 2>&1; then
        good "there is a jar with the $kind"
    else
        bad "no jar with the $kind"
    fi
done

# resolve DIRECTORY DEPENDENCY: makes a Maven project outside the tree, and fetches its jars.
resolve()
{
    mkdir "$1"
    cat > "$1/pom.xml" <<END
<project>
    <modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>$1</artifactId><version>1</version>
    <dependencies>$2</dependencies>
</project>
END
    if (cd "$1" && maven org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies) > resolve.txt 2>&1
    then
        good "the $1 gets: $(cd "$1/target/dependency" && printf '%s ' *)"
    else
        bad "the dependency of the $1 is not found: $(grep -m 1 ERROR resolve.txt)"
        exit
    fi
}
# sample PAGE: prints the page's first Java sample.
# shellcheck disable=SC2016 # The backticks are Markdown's.
sample() { sed -n '/^```java/,/^```$/{/^```$/q;/^```/d;p}' "source/$1"; }

resolve program "$dependency"
if printf '%s\n' program/target/dependency/* | grep -qiE 'picocli|histogram|bcpkix|bcprov'; then
    bad "libraries of the command line reach the program"
fi

sample README.md > program/Hello.java
run() { timeout 60 "$jdk/bin/java" "$@" program/Hello.java > program.txt 2>&1 && grep -q ': hello$' program.txt; }
if run --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -cp 'program/target/dependency/*'; then
    good "the first program says: $(cat program.txt)"
else
    bad "the first program: $(head -n 1 program.txt)"
fi
modules=(-p program/target/dependency --add-modules ALL-MODULE-PATH)
if run --add-opens=java.base/jdk.internal.misc=org.agrona "${modules[@]}"; then
    good "on the module path, too"
else
    bad "the first program on the module path: $(head -n 1 program.txt)"
fi

resolve client "$(sed -n '/^<dependency>/,/^<\/dependency>/p' source/src/site/markdown/client.md)"
if printf '%s\n' client/target/dependency/* | grep -qE 'ukehi-(engine|core|node)|prometheus'; then
    bad "parts of a member reach the client"
fi
sample src/site/markdown/client.md | sed "s/\"1=host1.*\"/\"$(clients 1)\"/" > client/Send.java
UKEHI_MEMBER_ID=1 UKEHI_MEMBERS=$(members 1) UKEHI_DATA_DIR=1 source/ukehi node --echo > 1.log 2>&1 &
pids[1]=$!
# An echo has a cluster id of its own, so that no client of the store reaches it by mistake.
export UKEHI_CLIENT_CLUSTER_ID=-7
if timeout 60 "$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -cp 'client/target/dependency/*' \
    client/Send.java > client.txt 2>&1 && grep -qx hello client.txt
then
    good "the client's first program gets its reply"
else
    bad "the client's first program: $(head -n 1 client.txt)"
fi
