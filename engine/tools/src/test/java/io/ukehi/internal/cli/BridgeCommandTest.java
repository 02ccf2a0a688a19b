package io.ukehi.internal.cli;

import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.ukehi.Child;
import io.ukehi.cli.UkehiTool;
import io.ukehi.internal.os.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class BridgeCommandTest
{
    /** Returns the exit code and the output. */
    private static String runWithoutAeronCluster(final String... args) throws Exception
    {
        final List<String> jars = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        final List<String> rest = jars.stream().filter(jar -> !jar.matches(".*aeron-(cluster|archive).*")).toList();
        assertEquals(jars.size() - 2, rest.size());
        final Jvm jvm = Jvm.brief().classPath(String.join(File.pathSeparator, rest));
        try (Child child = new Child(jvm.program(UkehiTool.class, (Object[])args)))
        {
            return child.awaitExit(300) + " " + child.output();
        }
    }

    @Tag("long")
    @Test
    void shouldLoadAllCommandsWithoutAeronClusterAndSayWhichOneNeedsIt() throws Exception
    {
        final String completion = runWithoutAeronCluster("generate-completion");
        assertTrue(completion.startsWith("0 ") && completion.contains("--ingress"), completion);
        final String refusal = runWithoutAeronCluster("bridge", "gateway", "--ingress", "localhost:9002");
        // An untested Aeron causes a warning before that.
        assertTrue(refusal.startsWith("1 ") &&
            refusal.contains("ukehi: this command needs the jars of aeron-cluster"), refusal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "host:9002                     |   | 0 | 0=host:9002",
        "host:9002                     | 2 | 2 | 2=host:9002",
        "' 1 = a:1, 0=[::1]:2 ,'       |   | 1 | 1=a:1,0=[::1]:2",
        "0=a:9002,1=b:9102             | 1 | 1 | 0=a:9002,1=b:9102"})
    void shouldReadIngressEndpointsAsClientsHaveThem(
        final String ingress, final Integer member, final int id, final String endpoints)
    {
        final ConsensusModule.Context context = BridgeCommand.GatewaySettings.of(ingress, member);
        assertEquals(id, context.clusterMemberId());
        assertEquals(endpoints, ClusterMember.ingressEndpoints(ClusterMember.parse(context.clusterMembers())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"host|", "a:1,b:2|", "0=a:1,0=b:2|", "0=a:1|1", "''|", "',' |"})
    void shouldRefuseOtherEndpoints(final String ingress, final Integer member)
    {
        assertTrue(assertThrows(IllegalArgumentException.class, () -> BridgeCommand.GatewaySettings.of(ingress, member))
            .getMessage().startsWith("--ingress"));
    }
}
