package io.ukehi.internal.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.ukehi.codecs.client.AdminOperation;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.agrona.Strings;

/**
 * Operators' requests over HTTP: {@code POST /admin/OPERATION?member=ID&address=NODE} with the token as {@code
 * Authorization: Bearer TOKEN}.
 * <p>
 * A page of another origin cannot send that header without permission from this server, which gives none. Its requests
 * are refused in any case.
 */
final class Administration
{
    static final String PATH = "/admin/";

    private static final String SCHEME = "Bearer ";
    /** The page sends the token here, because a proxy may need the other header for a password of its own. */
    private static final String PAGE_HEADER = "Ukehi-Token";
    private static final Map<String, AdminOperation> OPERATIONS = Map.of(
        "transfer", AdminOperation.TRANSFER_LEADERSHIP,
        "step-down", AdminOperation.STEP_DOWN,
        "snapshot", AdminOperation.TAKE_SNAPSHOT,
        "add", AdminOperation.ADD_MEMBER,
        "add-learner", AdminOperation.ADD_LEARNER,
        "promote", AdminOperation.PROMOTE_MEMBER,
        "replace", AdminOperation.REPLACE_MEMBER,
        "remove", AdminOperation.REMOVE_MEMBER);

    private final ServedMember member;
    private final Backups backups;
    private final HttpAccess access;

    Administration(final ServedMember member, final HttpAccess access)
    {
        this.member = member;
        this.backups = new Backups(member);
        this.access = access;
    }

    boolean isOn()
    {
        return null != access.token();
    }

    /** Whether a request has this member's token. */
    boolean hasToken(final Headers headers)
    {
        final String bearer = headers.getFirst("Authorization");
        final String given = null != bearer && bearer.regionMatches(true, 0, SCHEME, 0, SCHEME.length()) ?
            bearer.substring(SCHEME.length()) : headers.getFirst(PAGE_HEADER);
        final String token = null == given ? null : access.token();
        return null != token && HttpToken.isSame(token, given.trim());
    }

    /** @param path that begins with {@link #PATH}. */
    Answer answer(final HttpExchange exchange, final String path) throws InterruptedException
    {
        final Headers headers = exchange.getRequestHeaders();
        if (!isOn())
        {
            return Answer.text(Answer.FORBIDDEN, "administration is off: this member has no token" +
                (Strings.isEmpty(access.tokenSetting()) ? "" : " that it can use. \"ukehi doctor\" says why"));
        }
        if (access.isForeign(headers))
        {
            return Answer.text(Answer.FORBIDDEN,
                "a page of another origin may not do this. Behind a proxy, add its name to ukehi.http.hosts");
        }
        if (!hasToken(headers))
        {
            exchange.getResponseHeaders().set("WWW-Authenticate", SCHEME + "realm=\"ukehi\"");
            return Answer.text(Answer.UNAUTHORIZED, "the token is missing or wrong");
        }
        final String name = path.substring(PATH.length());
        final Map<String, String> parameters = parametersOf(exchange.getRequestURI().getRawQuery());
        if (Backups.NAME.equals(name))
        {
            return backups.answer(parameters);
        }
        final AdminOperation operation = OPERATIONS.get(name);
        return null == operation ?
            Answer.text(Answer.NOT_FOUND, "there is no such operation") : carryOut(operation, parameters);
    }

    private Answer carryOut(final AdminOperation operation, final Map<String, String> parameters)
        throws InterruptedException
    {
        final String id = parameters.getOrDefault("member", "0");
        if (!id.matches("[0-9]{1,9}"))
        {
            return Answer.text(Answer.BAD_REQUEST, "member must be an id");
        }
        final ServedMember.Outcome outcome =
            member.administer(operation, Integer.parseInt(id), parameters.getOrDefault("address", ""));
        return Answer.text(outcome.isSuccess() ? Answer.OK : Answer.CONFLICT, outcome.text());
    }

    private static Map<String, String> parametersOf(final String query)
    {
        final Map<String, String> parameters = new HashMap<>();
        for (final String parameter : null == query ? new String[0] : query.split("&"))
        {
            final int equals = parameter.indexOf('=');
            if (equals > 0)
            {
                parameters.put(parameter.substring(0, equals),
                    URLDecoder.decode(parameter.substring(equals + 1), StandardCharsets.UTF_8));
            }
        }
        return parameters;
    }
}
