package io.ukehi.internal.cli.offline;

import io.ukehi.internal.cli.common.Output;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.FileErrors;
import io.ukehi.internal.storage.FileStorage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The data directory of a stopped member, which a command changes after the operator has agreed. */
final class StoppedMember
{
    @Parameters(index = "0", paramLabel = "DIR", description = "Data directory of the member.")
    Path directory;

    @Option(names = "--yes", description = "Does not ask.")
    private boolean isAgreed;

    /** How to print the result. Everything else is printed as an explanation. */
    @Mixin
    Output output;

    /** Opens the directory, which no node may use meanwhile. */
    FileStorage open()
    {
        if (!Files.exists(directory.resolve(IdentityFile.FILE_NAME)))
        {
            throw new IllegalStateException(
                FileErrors.unlessBrokenLink(directory, directory + " is no data directory of a member"));
        }
        output.explain();
        return FileStorage.open(directory);
    }

    /** Whether the operator agrees to a change that can be repeated or undone. */
    boolean isAgreedTo() throws IOException
    {
        return isAgreed || isGiven("yes".equalsIgnoreCase(ask("yes")));
    }

    /** Whether the operator agrees to lose data. The operator must type a word, not only "y". */
    boolean isLossAgreedTo() throws IOException
    {
        return isAgreed || isGiven("lost".equals(ask("lost")));
    }

    private static String ask(final String word) throws IOException
    {
        System.out.print("Type \"" + word + "\" to go on: ");
        System.out.flush();
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        final String answer = in.readLine();
        return null == answer ? "" : answer.strip();
    }

    /** Tells the operator if the change is not made. */
    private static boolean isGiven(final boolean isConfirmed)
    {
        if (!isConfirmed)
        {
            System.out.println("nothing was changed");
        }
        return isConfirmed;
    }
}
