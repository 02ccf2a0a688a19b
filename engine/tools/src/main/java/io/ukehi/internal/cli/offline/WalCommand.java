package io.ukehi.internal.cli.offline;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code ukehi wal}: inspects, checks, converts and salvages data directories without a running node. */
@Command(
    name = "wal",
    description = {
        "Inspects the log of a data directory, checks it for corruption, converts it, or salvages what is intact.",
        "No subcommand changes the data directory. inspect, verify and dump may run while a node uses it; if " +
            "the node removes a segment meanwhile, run the command again."},
    subcommands = {
        WalInspectCommand.class, WalVerifyCommand.class, WalDumpCommand.class, WalSalvageCommand.class,
        WalConvertCommand.class, CommandLine.HelpCommand.class})
public final class WalCommand
{
}
