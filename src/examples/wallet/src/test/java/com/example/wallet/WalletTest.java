package com.example.wallet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.wallet.Wallet.Balance;
import com.example.wallet.Wallet.Capture;
import com.example.wallet.Wallet.Command;
import com.example.wallet.Wallet.Deposit;
import com.example.wallet.Wallet.Hold;
import com.example.wallet.Wallet.Query;
import com.example.wallet.Wallet.Result;
import com.example.wallet.Wallet.Totals;
import com.example.wallet.Wallet.Transfer;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedTester;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WalletTest
{
    private final TypedTester<Command, Query, Result> wallet = TypedTester.of(Wallet::new);

    @BeforeEach
    void openAccounts()
    {
        wallet.apply(new Deposit("d1", "alice", 100));
        wallet.apply(new Deposit("d2", "bob", 1));
    }

    private String refusalOf(final Command command)
    {
        return assertThrows(Refused.class, () -> wallet.apply(command)).getMessage();
    }

    @Test
    void shouldTransferOnceWhenARequestIsRepeated()
    {
        final Transfer transfer = new Transfer("t1", "alice", "bob", 30);
        wallet.apply(RequestKey.of(transfer.key()), transfer);
        wallet.restart();

        assertTrue(wallet.apply(RequestKey.of(transfer.key()), transfer).isRepeated());
        assertEquals(new Result(70, 0), wallet.query(new Balance("alice")));
        assertEquals(new Result(31, 0), wallet.query(new Balance("bob")));
    }

    @Test
    void shouldChangeNothingWhenACommandIsRefused()
    {
        assertEquals("INSUFFICIENT_FUNDS", refusalOf(new Transfer("t1", "alice", "bob", 101)));
        assertEquals("INSUFFICIENT_FUNDS", refusalOf(new Transfer("t2", "alice", "alice", 101)));
        assertEquals("INSUFFICIENT_FUNDS", refusalOf(new Hold("h1", "alice", 101, 1000)));
        assertEquals("NO_SUCH_ACCOUNT", refusalOf(new Transfer("t3", "alice", "carol", 1)));
        assertEquals("BAD_REQUEST", refusalOf(new Transfer("t4", "alice", "bob", -1)));
        assertEquals("BAD_REQUEST", refusalOf(new Deposit("d3", "", 1)));
        wallet.advance(Duration.ofSeconds(2));

        assertEquals(new Result(100, 0), wallet.query(new Balance("alice")));
        assertEquals(101, wallet.query(new Totals()).value());
    }

    @Test
    void shouldReturnTheMoneyWhenAHoldExpires()
    {
        final long holdId = wallet.apply(new Hold("h1", "alice", 40, 3000)).value();
        assertEquals(new Result(60, 40), wallet.query(new Balance("alice")));

        wallet.restart();
        wallet.advance(Duration.ofSeconds(3));
        assertEquals(new Result(100, 0), wallet.query(new Balance("alice")));
        assertEquals("NO_SUCH_HOLD", refusalOf(new Capture("c1", holdId, "bob")));
    }

    @Test
    void shouldPayWhenAHoldIsCaptured()
    {
        final long holdId = wallet.apply(new Hold("h1", "alice", 40, 3000)).value();
        assertEquals(new Result(41, 0), wallet.apply(new Capture("c1", holdId, "bob")));

        wallet.advance(Duration.ofSeconds(3));
        assertEquals(new Result(60, 0), wallet.query(new Balance("alice")));
    }

    @Test
    void shouldStillReadOldLogsAndSnapshots()
    {
        wallet.checkSchema(Path.of("src/test/resources/wallet.schema"));
    }

    @Test
    void shouldStillGiveOldCommandsTheSameResults()
    {
        wallet.apply(new Transfer("t1", "alice", "bob", 9));
        final long holdId = wallet.apply(new Hold("h1", "alice", 40, 3000)).value();
        wallet.restart();
        wallet.apply(new Hold("h2", "alice", 10, 3000));
        assertEquals(new Result(50, 0), wallet.apply(new Capture("c1", holdId, "bob")));
        wallet.advance(Duration.ofSeconds(3));
        wallet.checkHistory(Path.of("src/test/resources/wallet-0.history"));
    }
}
