package io.ukehi.internal.cli;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.os.Platform;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.Durability;
import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ukehi doctor --config FILE}: says what would keep a member from running well on this machine. */
@Command(
    name = "doctor",
    description = "Checks this machine for a member: settings, addresses, ports, round trips, UDP offload, " +
        "certificates, disk, shared memory, limits and clock. Run it before the member's first start, as the " +
        "member's user. Exit code 1 if the member would not start or could not be reached.")
final class DoctorCommand implements Callable<Integer>
{
    @Mixin
    private ConfigOption config;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException
    {
        final NodeContext context = config.newContext();
        context.stateMachine(new KvStateMachine()).conclude();
        final List<Finding> findings = new ArrayList<>();
        findings.add(Finding.ok("settings", "member " + context.memberId() + " of " + context.members()));
        context.settingsWarnings().forEach(warning -> findings.add(Finding.warning("settings", warning)));
        Optional.ofNullable(config.warning()).ifPresent(warning -> findings.add(Finding.warning("settings", warning)));
        Addresses.check(context, findings);
        findings.addAll(OffloadChecks.check(context));
        SecurityChecks.check(context, findings);
        final Path data = Path.of(context.dataDirectoryName());
        findings.add(Disk.check(data, 2L * context.segmentLength()));
        Platform.limits(Disk.nearestThatExists(data), Durability.ASYNC != context.durability())
            .forEach(limit -> findings.add(Finding.warning("platform", limit)));
        context.describeBudget().forEach(line -> findings.add(Finding.ok("budget", line)));
        context.budgetWarnings().forEach(warning -> findings.add(Finding.warning("budget", "the member " + warning)));
        if (DriverMode.EXTERNAL == context.driverMode())
        {
            findings.add(Limits.externalDriver(context));
        }
        findings.add(Limits.sharedMemory(context));
        findings.add(Limits.openFiles(context));
        findings.add(Limits.clock());
        for (final Finding finding : findings)
        {
            final String level = finding.level().name().toLowerCase(Locale.ROOT);
            output.print(String.format("%-8s %s: %s", level, finding.what(), finding.detail()),
                "level", level, "what", finding.what(), "detail", finding.detail());
        }
        return findings.stream().anyMatch(finding -> Finding.Level.PROBLEM == finding.level()) ? 1 : 0;
    }
}
