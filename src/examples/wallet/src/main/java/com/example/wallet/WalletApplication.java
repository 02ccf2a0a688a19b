package com.example.wallet;

import com.example.wallet.Wallet.Balance;
import com.example.wallet.Wallet.Capture;
import com.example.wallet.Wallet.Command;
import com.example.wallet.Wallet.Deposit;
import com.example.wallet.Wallet.Hold;
import com.example.wallet.Wallet.Query;
import com.example.wallet.Wallet.Result;
import com.example.wallet.Wallet.Totals;
import com.example.wallet.Wallet.Transfer;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedReply;
import io.ukehi.typed.TypedSettlement;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

import static org.springframework.web.servlet.function.ServerResponse.badRequest;
import static org.springframework.web.servlet.function.ServerResponse.ok;

@SpringBootApplication
public class WalletApplication
{
    record Outcome(String status, @JsonUnwrapped Result result, boolean repeated) {}

    public static void main(final String[] args)
    {
        SpringApplication.run(WalletApplication.class, args);
    }

    /** The starter supplies the client, and turns refusals and timeouts into HTTP statuses. */
    @Bean
    RouterFunction<ServerResponse> routes(final TypedClient<Command, Query, Result> wallet)
    {
        return RouterFunctions.route()
            .POST("/deposits", r -> send(wallet, r.body(Deposit.class)))
            .POST("/transfers", r -> send(wallet, r.body(Transfer.class)))
            .POST("/holds", r -> send(wallet, r.body(Hold.class)))
            .POST("/captures", r -> send(wallet, r.body(Capture.class)))
            .GET("/accounts/{id}", r -> ok().body(wallet.query(new Balance(r.pathVariable("id"))).join().value()))
            .GET("/totals", r -> ok().body(wallet.query(new Totals()).join().value()))
            .DELETE("/outcomes/{key}", r -> settle(wallet, r.pathVariable("key"), r.param("since")))
            .onError(IllegalArgumentException.class, (error, r) -> badRequest().body(error.getMessage()))
            .onError(DateTimeException.class, (error, r) -> badRequest().body(error.getMessage()))
            .build();
    }

    private static ServerResponse send(final TypedClient<Command, Query, Result> wallet, final Command command)
    {
        final TypedReply<Result> reply = wallet.submit(RequestKey.of(command.key()), command).join();
        return ok().body(new Outcome("OK", reply.value(), reply.isRepeated()));
    }

    /** Refuses a request that is still on its way. The time of its first attempt rules out that it was forgotten. */
    private static ServerResponse settle(
        final TypedClient<Command, Query, Result> wallet, final String key, final Optional<String> since)
    {
        final RequestKey request = RequestKey.of(key);
        final TypedSettlement<Result> settlement =
            (since.isEmpty() ? wallet.settle(request) : wallet.settle(request, Instant.parse(since.get()))).join();
        return ok().body(switch (settlement)
        {
            case TypedSettlement.Applied<Result> applied -> new Outcome("OK", applied.value(), true);
            case TypedSettlement.Declined<Result> declined -> new Outcome(declined.refusal().getMessage(), null, true);
            case TypedSettlement.NeverApplied<Result> never -> new Outcome("ABANDONED", null, false);
            case TypedSettlement.Forgotten<Result> forgotten -> new Outcome("FORGOTTEN", null, false);
        });
    }
}
