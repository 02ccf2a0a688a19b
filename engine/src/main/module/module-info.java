/** Replicates a state machine: nodes, clients, and the key-value store. All that is not exported may change. */
module io.ukehi
{
    requires transitive io.aeron.client;
    requires transitive io.ukehi.codecs;
    requires transitive org.agrona;
    requires io.aeron.driver;
    requires java.management;
    requires jdk.httpserver;
    requires jdk.management;
    requires org.apache.commons.io;
    requires static HdrHistogram;
    requires static info.picocli;
    requires static io.aeron.archive;
    requires static io.aeron.cluster;
    requires static java.logging;
    requires static org.bouncycastle.pkix;
    requires static org.bouncycastle.provider;
    requires static org.json;

    exports io.ukehi.bridge;
    exports io.ukehi.check;
    exports io.ukehi.cli;
    exports io.ukehi.client;
    exports io.ukehi.fencing;
    exports io.ukehi.kv;
    exports io.ukehi.log;
    exports io.ukehi.metrics;
    exports io.ukehi.node;
    exports io.ukehi.once;
    exports io.ukehi.partition;
    exports io.ukehi.push;
    exports io.ukehi.raft;
    exports io.ukehi.records;
    exports io.ukehi.replay;
    exports io.ukehi.statemachine;
    exports io.ukehi.table;
    exports io.ukehi.tap;
    exports io.ukehi.testkit;
    exports io.ukehi.typed;

    opens io.ukehi.internal.cli to info.picocli;
    opens io.ukehi.internal.cli.common to info.picocli;
    opens io.ukehi.internal.cli.kv to info.picocli;
    opens io.ukehi.internal.cli.load to info.picocli;
    opens io.ukehi.internal.cli.offline to info.picocli;
}
