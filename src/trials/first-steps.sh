#!/usr/bin/env bash
# A developer follows the manual: installs the engine, takes the dependency that is named there, and runs the README's
# first program. Builds the engine in a copy of the tree, which takes a minute.
. "$(dirname "$0")/common.bash"
mkdir source program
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
maven() { MAVEN_OPTS=-Dmaven.repo.local=$work/repository "$work/source/mvnw" -q -B "$@"; }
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

cat > program/pom.xml <<END
<project>
    <modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>program</artifactId><version>1</version>
    <dependencies>$dependency</dependencies>
</project>
END
plugin=org.apache.maven.plugins:maven-dependency-plugin:3.8.1
if (cd program && maven $plugin:copy-dependencies) > resolve.txt 2>&1; then
    good "it brings: $(cd program/target/dependency && ls | tr '\n' ' ')"
else
    bad "the dependency is not found: $(grep -m 1 ERROR resolve.txt)"
    exit
fi
if ls program/target/dependency | grep -qiE 'picocli|histogram'; then
    bad "libraries of the command line reach the program"
fi

sed -n '/^```java/,/^```/p' source/README.md |
    sed -e '/^```/d' -e "s/9001:9101/$PORT:$((PORT + 1))/" > program/Counter.java
run() { timeout 60 "$jdk/bin/java" "$@" program/Counter.java > program.txt 2>&1; grep -q '^COMMITTED' program.txt; }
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
