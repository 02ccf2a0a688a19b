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
import io.ukehi.client.AsyncClient;
import io.ukehi.client.KeyBarredException;
import io.ukehi.client.KeyReusedException;
import io.ukehi.client.OutcomeUnknownException;
import io.ukehi.client.UkehiClientException;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.Codecs;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedReply;
import io.ukehi.typed.TypedSettlement;
import java.time.Duration;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class WalletApplication
{
    record Response(String status, long value, long held, boolean repeated) {}

    private final TypedClient<Command, Query, Result> wallet;

    WalletApplication(final AsyncClient client)
    {
        wallet = new TypedClient<>(client, Codecs.of(Command.class, Query.class, Result.class));
    }

    public static void main(final String[] args)
    {
        SpringApplication.run(WalletApplication.class, args);
    }

    @PostMapping("/deposits")
    Response deposit(@RequestBody final Deposit command)
    {
        return send(command);
    }

    @PostMapping("/transfers")
    Response transfer(@RequestBody final Transfer command)
    {
        return send(command);
    }

    @PostMapping("/holds")
    Response hold(@RequestBody final Hold command)
    {
        return send(command);
    }

    @PostMapping("/captures")
    Response capture(@RequestBody final Capture command)
    {
        return send(command);
    }

    @GetMapping("/accounts/{id}")
    Response balance(@PathVariable final String id)
    {
        return ask(new Balance(id));
    }

    @GetMapping("/totals")
    Response totals()
    {
        return ask(new Totals());
    }

    /** Within a day of the first attempt, the answer is final: a request that is still on its way is refused. */
    @RequestMapping(path = "/outcomes/{key}", method = {RequestMethod.GET, RequestMethod.DELETE})
    Response settle(@PathVariable final String key)
    {
        return switch (wallet.settle(RequestKey.of(key)).join())
        {
            case TypedSettlement.Applied<Result> applied -> ok(applied.value(), true);
            case TypedSettlement.Declined<Result> declined -> refused(declined.refusal());
            case TypedSettlement.NeverApplied<Result> never -> status("ABANDONED");
            case TypedSettlement.Forgotten<Result> forgotten -> status("FORGOTTEN");
        };
    }

    private Response send(final Command command)
    {
        final RequestKey key = RequestKey.of(Objects.requireNonNullElse(command.key(), ""));
        final TypedReply<Result> reply = wallet.submit(key, command, Duration.ofSeconds(5)).join();
        return ok(reply.value(), reply.isRepeated());
    }

    private Response ask(final Query query)
    {
        return ok(wallet.query(query).join().value(), false);
    }

    private Response ok(final Result r, final boolean repeated)
    {
        return new Response("OK", r.value(), r.held(), repeated);
    }

    private Response status(final String status)
    {
        return new Response(status, 0, 0, false);
    }

    @ExceptionHandler
    Response refused(final Refused e)
    {
        return status(e.getMessage());
    }

    @ExceptionHandler
    Response reused(final KeyReusedException e)
    {
        return status("KEY_REUSED");
    }

    @ExceptionHandler
    Response barred(final KeyBarredException e)
    {
        return status("ABANDONED");
    }

    @ExceptionHandler
    ResponseEntity<String> bad(final IllegalArgumentException e)
    {
        return error(400, e);
    }

    @ExceptionHandler
    ResponseEntity<String> notApplied(final UkehiClientException e)
    {
        return error(503, e);
    }

    @ExceptionHandler
    ResponseEntity<String> unknown(final OutcomeUnknownException e)
    {
        return error(504, e);
    }

    private ResponseEntity<String> error(final int code, final Exception e)
    {
        return ResponseEntity.status(code).body(e.getMessage());
    }
}
