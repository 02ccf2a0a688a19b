package com.example.wallet;

import com.example.wallet.Wallet.*;
import io.ukehi.client.*;
import io.ukehi.once.RequestKey;
import io.ukehi.typed.*;
import java.time.Duration;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
@RestController
public class WalletApplication {
    record Response(String status, long value, long held, boolean repeated) {}

    private final TypedClient<Command, Query, Result> wallet;

    WalletApplication(AsyncClient client) {
        wallet = new TypedClient<>(client, Codecs.of(Command.class, Query.class, Result.class));
    }

    public static void main(String[] args) { SpringApplication.run(WalletApplication.class, args); }

    @PostMapping("/deposits") Response deposit(@RequestBody Deposit command) { return send(command); }
    @PostMapping("/transfers") Response transfer(@RequestBody Transfer command) { return send(command); }
    @PostMapping("/holds") Response hold(@RequestBody Hold command) { return send(command); }
    @PostMapping("/captures") Response capture(@RequestBody Capture command) { return send(command); }
    @GetMapping("/accounts/{id}") Response balance(@PathVariable String id) { return ask(new Balance(id)); }
    @GetMapping("/totals") Response totals() { return ask(new Totals()); }

    /** The answer is final: a request with this key that is still on its way will be refused. */
    @RequestMapping(path = "/outcomes/{key}", method = {RequestMethod.GET, RequestMethod.DELETE})
    Response settle(@PathVariable String key) {
        return switch (wallet.settle(RequestKey.of(key)).join()) {
            case TypedSettlement.Applied<Result> applied -> ok(applied.value(), true);
            case TypedSettlement.Declined<Result> declined -> refused(declined.refusal());
            case TypedSettlement.NeverApplied<Result> never -> status("ABANDONED");
            case TypedSettlement.Forgotten<Result> forgotten -> status("FORGOTTEN");
        };
    }

    private Response send(Command command) {
        RequestKey key = RequestKey.of(Objects.requireNonNullElse(command.key(), ""));
        TypedReply<Result> reply = wallet.submit(key, command, Duration.ofSeconds(5)).join();
        return ok(reply.value(), reply.isRepeated());
    }

    private Response ask(Query query) { return ok(wallet.query(query).join().value(), false); }
    private Response ok(Result r, boolean repeated) { return new Response("OK", r.value(), r.held(), repeated); }
    private Response status(String status) { return new Response(status, 0, 0, false); }

    @ExceptionHandler Response refused(Refused e) { return status(e.getMessage()); }
    @ExceptionHandler Response reused(KeyReusedException e) { return status("KEY_REUSED"); }
    @ExceptionHandler Response barred(KeyBarredException e) { return status("ABANDONED"); }
    @ExceptionHandler ResponseEntity<String> bad(IllegalArgumentException e) { return error(400, e); }
    @ExceptionHandler ResponseEntity<String> notApplied(UkehiClientException e) { return error(503, e); }
    @ExceptionHandler ResponseEntity<String> unknown(OutcomeUnknownException e) { return error(504, e); }

    private ResponseEntity<String> error(int code, Exception e) {
        return ResponseEntity.status(code).body(e.getMessage());
    }
}
