package io.ukehi.internal.security;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/**
 * The time in which a certificate is valid.
 *
 * @param subject of the certificate, as people read it.
 */
public record Validity(String subject, Instant begin, Instant end)
{
    private static final Duration NOTICE = Duration.ofDays(30);

    static Validity of(final X509Certificate certificate)
    {
        return new Validity(certificate.getSubjectX500Principal().toString(),
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    }

    boolean includes(final Instant time)
    {
        return !time.isBefore(begin) && !time.isAfter(end);
    }

    /** Whether it is time to renew: 30 days before the end, or in the last quarter of a short validity period. */
    public boolean isRenewalDue(final Instant now)
    {
        final Duration left = Duration.between(now, end);
        return left.compareTo(NOTICE) < 0 && left.multipliedBy(4).compareTo(Duration.between(begin, end)) < 0;
    }

    /** A sentence for people, with the remedy if one is due. */
    public String describe(final Instant now)
    {
        return "the certificate '" + subject + "' " + (now.isAfter(end) ? "has expired at " : "is valid until ") + end +
            (isRenewalDue(now) ? ": renew it" : "");
    }
}
