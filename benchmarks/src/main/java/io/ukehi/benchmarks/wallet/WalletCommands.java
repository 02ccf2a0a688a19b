package io.ukehi.benchmarks.wallet;

import io.ukehi.benchmarks.apply.Commands;
import io.ukehi.records.Codec;

/** The commands of {@link WalletLoad} as bytes. */
public final class WalletCommands
{
    private WalletCommands()
    {
    }

    /** A deposit for each account, and then transfers. One in a thousand is refused after its first change. */
    public static Commands of(final int accounts)
    {
        final Codec<Wallet.Command> codec = Codec.of(Wallet.Command.class);
        return new Commands(Wallet::new, (number, buffer, offset) ->
        {
            final String key = Commands.keyOf(number);
            final String from = WalletLoad.account(number < accounts ? number : Commands.rowOf(number, 0, accounts));
            final String to = 0 == number % 1000 ? "nobody" : WalletLoad.account(Commands.rowOf(number, 1, accounts));
            return codec.encode(number < accounts ?
                new Wallet.Deposit(key, from, WalletLoad.FIRST_BALANCE) : new Wallet.Transfer(key, from, to, 1),
                buffer, offset, 0);
        });
    }
}
